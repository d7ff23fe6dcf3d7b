// Queries for runs. A run is a single-task service that is presented as a container. Earlier releases created every
// container that way, and it is still the only way to use a node that does not support standalone containers.

import type { Service, Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { fromTimestamp } from "../../../../core/lib/time.ts";
import { goesWithItsTask, isRun, runLabel, runNameOf } from "../../../../core/model/run-labels.ts";
import type { SwarmClient } from "../../swarm/swarm-client.ts";
import { awaitChange } from "../await-change.ts";

export function nameOf({ spec }: Service): string {
  return runNameOf(spec.annotations.labels) ?? "";
}

export function hasEnded({ status }: Task): boolean {
  return isTerminal(status.state);
}

export interface Run {
  readonly service: Service;
  /** Newest first. */
  readonly tasks: readonly Task[];
}

async function listRunServices(swarm: SwarmClient): Promise<readonly Service[]> {
  const filters = { labels: { [runLabel]: "" } };
  const { services } = await swarm.call("ListServices", { filters });
  return services.filter(({ spec }) => isRun(spec));
}

export async function listRuns(swarm: SwarmClient): Promise<readonly Run[]> {
  const runs = await listRunServices(swarm);
  if (runs.length === 0) return [];
  const serviceIds = runs.map(({ id }) => id);
  const { tasks } = await swarm.call("ListTasks", { filters: { serviceIds } });
  const tasksOf = Map.groupBy(tasks, ({ serviceId }) => serviceId);
  return runs.map((service) => ({ service, tasks: newestFirst(tasksOf.get(service.id) ?? []) }));
}

/**
 * Whether a `--rm` run has exited. The user considers it removed, but the service stays until its output has been read.
 */
export function isOver({ service, tasks }: Run): boolean {
  return goesWithItsTask(service.spec) && tasks.length > 0 && tasks.every(hasEnded);
}

/** Returns the ID of the run's most recent container. */
export function containerOf({ tasks }: Run): string | undefined {
  return tasks.map(({ status }) => status.container?.containerId ?? "").find((id) => id !== "");
}

/** Finds a run by name, service ID or container ID. An ID prefix is enough. */
export async function findRun(swarm: SwarmClient, name: string): Promise<Service | undefined> {
  const services = await listRunServices(swarm);
  const named = services.filter((service) => nameOf(service) === name);
  const matches = named.length > 0 ? named : services.filter(({ id }) => id.startsWith(name));
  if (matches.length === 1) return matches[0];
  if (services.length === 0 || !/^[0-9a-f]+$/.test(name)) return undefined;
  const isMeant = ({ status }: Task): boolean =>
    status.container?.containerId.startsWith(name) === true;
  const found = (await listRuns(swarm)).filter(({ tasks }) => tasks.some(isMeant));
  return found.length === 1 ? found[0]?.service : undefined;
}

export async function newestTask(swarm: SwarmClient, serviceId: string): Promise<Task | undefined> {
  const { tasks } = await swarm.call("ListTasks", { filters: { serviceIds: [serviceId] } });
  return newestFirst(tasks)[0];
}

function newestFirst(tasks: readonly Task[]): readonly Task[] {
  const ageOf = ({ meta }: Task): number =>
    meta.createdAt === undefined ? 0 : fromTimestamp(meta.createdAt);
  return [...tasks].sort((left, right) => ageOf(right) - ageOf(left));
}

/** Resolves when the service's newest task has terminated. */
export async function awaitEnded(swarm: SwarmClient, serviceId: string): Promise<void> {
  await awaitChange(swarm, { serviceId }, async () => {
    const task = await newestTask(swarm, serviceId);
    return task === undefined || hasEnded(task) || undefined;
  });
}
