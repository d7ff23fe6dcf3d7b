// Compares the executor that a host has used with the one that its settings will name.

import type { Task } from "@swarmkit/proto/types";
import { mayBeRunning } from "@swarmkit/spec";
import { isGatewayTask } from "@swarmkit/spec/gateway";
import { formatShellLine } from "@swarmkit/spec/parse";
import type { HostPlan } from "./plan.ts";
import type { Obstacle } from "./preflight.ts";
import { readSettings } from "./settings-file.ts";

function findFutureExecutor({ settings }: HostPlan): string {
  return readSettings(settings.lines).get("executor")?.at(-1) ?? "auto";
}

/** Whether a member's next start replaces an executor whose tasks outlive swarmd. */
export function changesExecutor(plan: HostPlan): boolean {
  const { executor, hasOwnUnit } = plan.host;
  if (plan.membership !== "stay" || hasOwnUnit || executor === undefined) return false;
  return executor.kind !== "fake" && !["auto", executor.kind].includes(findFutureExecutor(plan));
}

/** An executor cannot see the tasks of another, so they would keep running while the swarm replaces them. */
export function findExecutorObstacles(plan: HostPlan, tasks: readonly Task[]): readonly Obstacle[] {
  const { executor, facts, wanted } = plan.host;
  const nodeId = facts.certificate?.nodeId;
  const running = tasks.filter((task) => task.nodeId === nodeId && mayBeRunning(task));
  if (running.length === 0) return [];
  const more = running.some(isGatewayTask)
    ? ", and exclude the node with 'swarmctl gateway enable --constraint'"
    : "";
  const drain = `run 'swarmctl node drain ${nodeId}'`;
  // Only a running swarmd can stop the tasks, and it does not start with the new executor.
  const revert = `start swarmd with 'swarmctl up ${formatShellLine([wanted.name])} --setting executor=${executor?.kind}'`;
  return [
    {
      host: wanted.name,
      what: `the executor cannot change from ${executor?.kind} to ${findFutureExecutor(plan)}`,
      why: `${running.length} of the node's tasks would keep running unmanaged`,
      remedy:
        facts.swarmdState === "active"
          ? `${drain} first${more}`
          : `${revert}, then ${drain}${more}`,
    },
  ];
}

/** Warns if the user may expect the default executor: after removing the setting, or on a host that joins again. */
export function describeKeptExecutor(plan: HostPlan): string | undefined {
  const { executor, wanted } = plan.host;
  const expectsDefault = wanted.settings.has("executor") || plan.membership !== "stay";
  if (!expectsDefault || findFutureExecutor(plan) !== "auto") return undefined;
  if (!executor?.isAsked || executor.kind === "docker") return undefined;
  return `swarmd keeps the ${executor.kind} executor, which was selected earlier; to run containers, use --setting executor=docker`;
}
