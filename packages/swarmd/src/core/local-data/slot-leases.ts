// The stored leases of fenced tasks, and the rule for who may acquire one. See docs/inside/fencing.md.
import type { Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { isFenced, leaseDurationMs, runMsMax } from "@swarmkit/spec/fencing";
import { listVersions } from "@swarmkit/spec/in-force";
import { readLabel, resourceKinds } from "@swarmkit/spec/labels";
import { fencingGraceMs } from "@swarmkit/spec/pods";
import { defineRecordKind, type RecordKind } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import type { Millis } from "../lib/time.ts";
import { newTask } from "../model/new-task.ts";
import { findResource, findResources, listRecords, putRecord } from "../records/records.ts";
import { mayRun } from "../records/task-liveness.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** How much faster the leader's clock may run than a node's. */
const clockRateRatioMax = 1.1;
/** How late a node's watchdog and kernel may be in killing a task. */
const killMarginMs: Millis = 5000;

/** The wait for the longest lease and grace period that a service can have. */
export const waitMsMax: Millis = toWaitMs(runMsMax);

/** Keyed by task ID. A lease can outlive its task, its service and its node. */
export interface SlotLease {
  readonly serviceId: string;
  /** In lowercase, because service names ignore case. */
  readonly serviceName: string;
  readonly stack: string;
  readonly slot: number;
  /** The only node that can renew or release the lease. Empty after a restore. */
  readonly nodeId: string;
  readonly durationMs: Millis;
  /** This long after a renewal, the task has no processes. */
  readonly waitMs: Millis;
}

export const slotLeases: RecordKind<SlotLease> = defineRecordKind<SlotLease>(
  resourceKinds.slotLease,
  "The fenced tasks that may be running",
  { serviceId: "", serviceName: "", stack: "", slot: 0, nodeId: "", durationMs: 0, waitMs: 0 },
);

export function holdsLease(view: ReadView, taskId: string): boolean {
  return findResource(view, slotLeases, taskId) !== undefined;
}

export function hasLeases(view: ReadView, serviceId: string): boolean {
  return findResources(view, slotLeases).some(
    ({ annotations }) => readLabel(annotations.labels, "serviceId") === serviceId,
  );
}

/** Returns the task's new lease, or undefined if the task must not start while the leases in `held` exist. */
export function planLease(
  view: ReadView,
  task: Task,
  held: readonly SlotLease[],
): SlotLease | undefined {
  const lease = toLease(task);
  if (lease === undefined || view.get("service", task.serviceId) === undefined) return undefined;
  if (task.desiredState !== "RUNNING" || isTerminal(task.status.state)) return undefined;
  const hasUnfenced = findSlotTasks(view, lease).some(
    (other) => !isFenced(other) && other.desiredState !== "READY" && mayRun(view, other),
  );
  return hasUnfenced || held.some((other) => excludes(view, other, lease)) ? undefined : lease;
}

/** A task may also succeed one in a slot that was scaled away, or in a service that its stack has renamed. */
function excludes(view: ReadView, held: SlotLease, next: SlotLease): boolean {
  if (held.serviceId === next.serviceId)
    return held.slot === next.slot || !findSlotTasks(view, held).some(isWanted);
  if (held.serviceName === next.serviceName) return true;
  const isSameStack = held.stack !== "" && held.stack === next.stack;
  return isSameStack && view.get("service", held.serviceId) === undefined;
}

/**
 * A store that has gone back in time may name the wrong holders, or none. Its leases can therefore only expire, and each
 * fenced service gets one in slot 0, which stands for the unknown holders.
 */
export function distrustLeases(transaction: WriteTransaction): void {
  for (const [taskId, lease] of listRecords(transaction, slotLeases))
    putRecord(transaction, slotLeases, taskId, { ...lease, nodeId: "" });
  for (const stored of transaction.find("service", { by: "all" })) {
    for (const [index, service] of listVersions(transaction, stored).entries()) {
      const id = `${service.id}.${index}`;
      const task = newTask({ id, service, cluster: undefined, slot: 0, nodeId: "", now: 0 });
      const lease = toLease(task);
      if (lease !== undefined) putRecord(transaction, slotLeases, id, lease);
    }
  }
}

function toLease(task: Task): SlotLease | undefined {
  const { nodeId, serviceAnnotations: annotations, serviceId, slot } = task;
  const durationMs = leaseDurationMs(task);
  if (durationMs === undefined) return undefined;
  return {
    serviceId,
    serviceName: annotations.name.toLowerCase(),
    stack: stackOf({ spec: { annotations } }) ?? "",
    slot,
    nodeId,
    durationMs: Math.floor(durationMs),
    waitMs: toWaitMs(durationMs + fencingGraceMs(task)),
  };
}

function toWaitMs(nodeMs: Millis): Millis {
  return Math.round(nodeMs * clockRateRatioMax) + killMarginMs;
}

function findSlotTasks(view: ReadView, { serviceId, slot }: SlotLease): readonly Task[] {
  return view.find("task", { by: "slot", serviceId, slot });
}
