// Sorts a service's replicas by what is known about their usage. It counts slots, because a slot has two tasks during
// a start-first update or a move.
import type { GetUsageResponse, Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import type { AutoscaleMetric } from "@swarmkit/spec/autoscale";
import { isAvailable, isUnrouted } from "@swarmkit/spec/health";
import { listLongRunning, withContainer } from "@swarmkit/spec/pods";
import type { Millis } from "../lib/time.ts";
import { statusTime } from "../model/task-time.ts";
import type { ReadView } from "../store/types.ts";

type Amounts = Readonly<Record<AutoscaleMetric["resource"], number>>;

export interface Usage {
  /** By task ID, and by `TASK/NAME` for the containers of a pod. */
  readonly byTask: ReadonlyMap<string, Amounts>;
  /** Returns why a node's tasks are absent, if that is known. */
  explain(nodeId: string): string | undefined;
}

export interface Observation {
  /** The usage of each measured slot, as a fraction of its reservation. */
  readonly measured: readonly Amounts[];
  /** Slots whose task is unrouted or has just started, so that its usage is not typical. */
  readonly warmingCount: number;
  /** Slots that run nothing because no node has accepted their task. */
  readonly unscheduledCount: number;
  /** One reason for each slot that should have reported its usage and has not. */
  readonly missing: readonly string[];
}

export type UsageResult =
  Pick<GetUsageResponse, "tasks" | "unavailable"> | { readonly error: string };

export function toUsage(result: UsageResult): Usage {
  if ("error" in result) return { byTask: new Map(), explain: () => result.error };
  const reasons = new Map(result.unavailable.map(({ nodeId, reason }) => [nodeId, reason]));
  const byTask = new Map(
    result.tasks.flatMap((row) =>
      [{ ...row, name: "" }, ...row.containers].map(
        ({ latest, name, recentCpuCores }) =>
          [
            withContainer(row.taskId, name),
            { nanoCpus: recentCpuCores * 1e9, memoryBytes: latest.memoryBytes },
          ] as const,
      ),
    ),
  );
  return { byTask, explain: (nodeId) => reasons.get(nodeId) };
}

/** A task is warm if it was already running at `warmSince`. A task that recovers from being unhealthy warms up again. */
export function observe(
  view: ReadView,
  service: Service,
  usage: Usage,
  warmSince: Millis,
): Observation {
  const measured: Amounts[] = [];
  const missing: string[] = [];
  let [warmingCount, unscheduledCount] = [0, 0];
  for (const task of listSlotTasks(view, service)) {
    const used = usage.byTask.get(task.id);
    if (task.nodeId === "") unscheduledCount += 1;
    if (task.status.state !== "RUNNING") continue;
    if (statusTime(task) > warmSince || isUnrouted(task)) warmingCount += 1;
    else if (used !== undefined) measured.push(toShares(used, task, service, usage));
    else missing.push(usage.explain(task.nodeId) ?? explainAbsence(view, task));
  }
  return { measured, warmingCount, unscheduledCount, missing: missing.sort() };
}

/** Returns one task for each slot, preferring the one that has been running for longest. */
function listSlotTasks(view: ReadView, { id: serviceId }: Service): Iterable<Task> {
  const runningSince = (task: Task): Millis =>
    isAvailable(task.status) ? statusTime(task) : Number.POSITIVE_INFINITY;
  const slots = new Map<number, Task>();
  for (const task of view.find("task", { by: "service", serviceId }).filter(isWanted)) {
    const other = slots.get(task.slot);
    if (other === undefined || runningSince(task) < runningSince(other)) slots.set(task.slot, task);
  }
  return slots.values();
}

/** A task of an earlier version may have a different reservation, or none. */
function toShares(used: Amounts, task: Task, { spec }: Service, { byTask }: Usage): Amounts {
  const members = listLongRunning(task.spec);
  const share = (resource: keyof Amounts): number => {
    const reserved =
      task.spec.resources?.reservations?.[resource] ||
      spec.task.resources?.reservations?.[resource];
    // A container that reserves nothing must not count against the reservations of the others.
    const parts = members
      .filter((member) => member.spec.resources?.reservations?.[resource])
      .map(({ name }) => byTask.get(withContainer(task.id, name))?.[resource] ?? 0);
    const total = parts.length === 0 ? used[resource] : parts.reduce((sum, part) => sum + part);
    return reserved ? total / reserved : 0;
  };
  return { nanoCpus: share("nanoCpus"), memoryBytes: share("memoryBytes") };
}

function explainAbsence(view: ReadView, { nodeId }: Task): string {
  const name = view.get("node", nodeId)?.description?.hostname || nodeId;
  return `node ${name} has not reported the usage of a running task`;
}
