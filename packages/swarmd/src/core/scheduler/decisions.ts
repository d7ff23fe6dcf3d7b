// The scheduler's writes. Each rereads the task in its own transaction, and does nothing if the task's state has
// changed.

import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { withKeepLabel } from "../local-data/anonymous-volumes.ts";
import type { Claims } from "../local-data/claim-volumes.ts";
import { putCopy } from "../local-data/volume-copies.ts";
import { emptyList } from "../model/empty.ts";
import { withTaskLabels } from "../model/task-markers.ts";
import type { Batch } from "../store/types.ts";
import { borrowReservations } from "./borrow-reservations.ts";
import { toGenericRequest } from "./generic-resources.ts";
import type { NodeInfo } from "./node-info.ts";
import { publishVolume } from "./volume-writes.ts";

/** SwarmKit's status messages for tasks assigned to a chosen node and to a preassigned node. */
const assignedMessage = "scheduler assigned task to node";
const confirmedMessage = "scheduler confirmed task can run on preassigned node";

/** The node chosen for a task, and the cluster volumes and local volumes that the task uses there. */
export interface Place {
  readonly node: NodeInfo;
  readonly volumes: Task["volumes"];
  readonly claims: Claims | undefined;
}

/** Assigns a pending task. Returns the stored task, or undefined if it could not be assigned. */
export function assignTask(
  task: Task,
  { node, volumes, claims }: Place,
  store: Batch,
  now: Millis,
): Task | undefined {
  const spec = borrowReservations(task, node);
  const request = toGenericRequest(spec.resources?.reservations?.generic ?? []);
  const generic = request.size === 0 ? task.assignedGenericResources : node.chooseGeneric(request);
  store.update((transaction) => {
    const current = transaction.get("task", task.id);
    if (current?.status.state !== "PENDING" || !isWanted(current)) return;
    for (const record of claims?.records ?? []) putCopy(transaction, record);
    const claimed = claims === undefined ? current : withTaskLabels(current, claims.labels);
    transaction.update("task", {
      ...withKeepLabel(transaction, { ...claimed, spec }, node.node),
      nodeId: node.id,
      assignedGenericResources: generic,
      volumes: volumes.length === 0 ? emptyList : volumes,
      status: {
        ...current.status,
        state: "ASSIGNED",
        message: current.nodeId === "" ? assignedMessage : confirmedMessage,
        err: "",
        timestamp: toTimestamp(now),
      },
    });
    for (const { id } of volumes) publishVolume(transaction, id, node.id);
  });
  const stored = store.get("task", task.id);
  return stored?.status.state === "ASSIGNED" ? stored : undefined;
}

/** Records why a pending task cannot be scheduled. Skips the write if the reason is unchanged. */
export function describeFailure(taskId: string, reason: string, store: Batch, now: Millis): void {
  if (store.get("task", taskId)?.status.err === reason) return;
  store.update((transaction) => {
    const current = transaction.get("task", taskId);
    if (current?.status.state !== "PENDING") return;
    const status = { ...current.status, err: reason, timestamp: toTimestamp(now) };
    transaction.update("task", { ...current, status });
  });
}

/**
 * Marks an unscheduled task that is no longer meant to run as SHUTDOWN, if anything depends on that. No agent will ever
 * do so, but an update waits for its outdated tasks, and only a task that has ended releases its addresses.
 */
export function shutDownTask(task: Task, store: Batch, now: Millis): void {
  const service = store.get("service", task.serviceId);
  const newest = service?.specVersion?.index;
  const own = task.specVersion?.index;
  const isOutdated = newest !== undefined && own !== undefined && newest > own;
  if (!isOutdated && task.networks.length === 0) return;
  store.update((transaction) => {
    const current = transaction.get("task", task.id);
    if (current?.status.state !== "PENDING") return;
    const timestamp = toTimestamp(now);
    const status = { ...current.status, state: "SHUTDOWN", err: "", timestamp } as const;
    transaction.update("task", { ...current, status });
  });
}
