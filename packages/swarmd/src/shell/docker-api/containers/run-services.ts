// Queries for the services that `docker run` creates, and for their tasks.
import type { Service, Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { fromTimestamp } from "../../../core/lib/time.ts";
import { goesWithItsTask, isRun, runLabel } from "../../../core/model/run-labels.ts";
import { ApiProblem } from "../http/api-problem.ts";
import type { SwarmClient } from "../swarm/swarm-client.ts";

export function hasEnded({ status }: Task): boolean {
  return isTerminal(status.state);
}

export interface Run {
  readonly service: Service;
  /** Newest first. */
  readonly tasks: readonly Task[];
}

export async function listRuns(swarm: SwarmClient): Promise<readonly Run[]> {
  const filters = { labels: { [runLabel]: "" } };
  const { services } = await swarm.call("ListServices", { filters });
  const runs = services.filter(({ spec }) => isRun(spec));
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

/** Finds a run by name, `NODE/NAME`, service ID or container ID. An ID prefix is enough. */
export async function findRun(swarm: SwarmClient, word: string): Promise<Service | undefined> {
  const name = word.replace(/^\/?([^/]+\/)?/, "");
  for (const filters of [{ labels: { [runLabel]: name } }, { idPrefixes: [name] }]) {
    const { services } = await swarm.call("ListServices", { filters });
    const found = services.filter(({ spec }) => isRun(spec));
    if (found.length === 1) return found[0];
  }
  if (!/^[0-9a-f]+$/.test(name)) return undefined;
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
  await awaitChange(swarm, serviceId, async () => {
    const task = await newestTask(swarm, serviceId);
    return task === undefined || hasEnded(task) || undefined;
  });
}

/** Calls `look` now and after each change to the service or its tasks, and returns its first defined result. */
export async function awaitChange<T>(
  swarm: SwarmClient,
  serviceId: string,
  look: () => Promise<T | undefined>,
): Promise<T> {
  const entries = [
    { kind: "task", action: anyAction, filters: [{ serviceId }] },
    { kind: "service", action: anyAction, filters: [{ id: serviceId }] },
  ];
  // The watch sends its first message immediately, before any change.
  for await (const _ of swarm.watch({ entries })) {
    const found = await look();
    if (found !== undefined) return found;
  }
  throw new ApiProblem(503, "this manager is shutting down; retry the request");
}

/** Bit mask of the create, update and remove actions. */
const anyAction = 7 as never;
