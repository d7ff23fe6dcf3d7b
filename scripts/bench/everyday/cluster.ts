// The interface and the settings that all orchestrators share in the everyday benchmark.

import { waitUntil } from "../../lib/base/run.ts";
import type { ContainerHosts } from "../../lib/hosts/container-hosts.ts";
import type { GoEngine } from "../../lib/hosts/go-engine.ts";

export const roles = ["manager", "worker"] as const;
/** Also the name of the host that has the role. */
export type Role = (typeof roles)[number];

export const updateParallelism = 5;
/** How long an updated task must run to count as healthy. Zero would select a default. */
export const monitorNanos = 1_000_000;
/** The container label that holds `Workload.revision`. */
export const revisionLabel = "bench.revision";
const waitTimeoutMs = 600_000;

export interface Workload {
  readonly name: string;
  /** An image ID. Given a tag, Docker's swarm mode would contact the registry before it starts each task. */
  readonly image: string;
  readonly replicas: number;
  /** A new value replaces every task. */
  readonly revision: string;
  /** Keeps the orchestrator's default restart policy, instead of restarting without a delay. */
  readonly hasDefaultRestart?: boolean;
}

/** A manager that runs no tasks, and a worker. Methods that change a workload return once the change is accepted. */
export interface Cluster {
  readonly hosts: ContainerHosts;
  /** The PIDs of the orchestrator, the engine and their helpers on a host. */
  listProcesses(role: Role): readonly string[];
  /** Starts a second worker, and waits until it accepts tasks. */
  addWorker(name: string): Promise<void>;
  create(workload: Workload): Promise<void>;
  update(workload: Workload): Promise<void>;
  /** Whether the manager reports all tasks as running and no update as in progress. */
  hasConverged(workload: Workload): Promise<boolean>;
  remove(workload: Workload): Promise<void>;
  destroy(): Promise<void>;
}

export async function until(
  what: string,
  signal: AbortSignal,
  check: () => Promise<boolean>,
): Promise<void> {
  const options = { what, signal, timeoutMs: waitTimeoutMs };
  await waitUntil(async () => (await check()) || undefined, options);
}

export function listRunningHosts(hosts: ContainerHosts): readonly GoEngine[] {
  return [...hosts.engines.values()].filter(({ pid }) => pid > 0);
}
