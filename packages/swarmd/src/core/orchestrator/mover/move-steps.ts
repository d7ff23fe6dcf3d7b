// Advances one move by one phase, in one transaction. The slot's data has a single owner throughout: the source until
// `release`, and the target from then on. docs/inside/stateful.md describes the phases.

import type { Service, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted } from "@swarmkit/spec";
import { taskMarkers } from "@swarmkit/spec/labels";
import { moveVolumesPolicy, readPolicy } from "@swarmkit/spec/policies";
import { awaitedServicesOf } from "@swarmkit/spec/stack";
import { isStateful, type MoveRecord } from "@swarmkit/spec/stateful";
import type { Millis } from "../../lib/time.ts";
import { hasFailedToStart } from "../../model/start-failure.ts";
import { withMoveMarker, withTaskLabels } from "../../model/task-markers.ts";
import { creationTime } from "../../model/task-time.ts";
import { findDataNode, recordDataNode } from "../../store/slot-data.ts";
import type { WriteTransaction } from "../../store/types.ts";
import { awaitsUpdate } from "../held-versions.ts";
import type { RestartSupervisor } from "../restart/restart-supervisor.ts";
import { isNodeLost, isServing, mayRun } from "../task-health.ts";
import { createTask, mustWrite, setDesiredState } from "../writes.ts";
import { findHeadroom, startsFirst } from "./budget.ts";
import { checkRequest, checkSource, checkTarget, copiesVolumes } from "./check-move.ts";
import { recordIdleSharers } from "./shared-volumes.ts";

export interface MoveWorld {
  readonly transaction: WriteTransaction;
  readonly restarts: RestartSupervisor;
  readonly service: Service;
  readonly now: Millis;
}

/** The changes to the record, or when to try again if no event comes first. */
export type MoveStep =
  | { readonly changes: Partial<MoveRecord> }
  | { readonly waitsUntil: Millis | undefined };

/** A dependency that is running counts only some seconds after its node or the leader has changed. */
const dependencyWaitMs: Millis = 10_000;

const waits: MoveStep = { waitsUntil: undefined };

export function stepMove(world: MoveWorld, move: MoveRecord): MoveStep {
  if (move.phase === "requested") return begin(world, move);
  const incoming = world.transaction.get("task", move.taskId);
  if (move.phase === "starting") return awaitStart(world, move, incoming);
  if (incoming === undefined) return abort(world, move, "the service was scaled down");
  const patientUntil = creationTime(incoming) + dependencyWaitMs;
  const awaitsDependency = isWanted(incoming) && awaitedServicesOf(incoming).length > 0;
  if (awaitsDependency && move.error === "" && world.now < patientUntil)
    return { waitsUntil: patientUntil };
  const problem = move.error || findProblem(world, move, incoming);
  if (problem) return abort(world, move, problem);
  switch (move.phase) {
    case "placing": {
      if (incoming.status.state !== "READY") return waits;
      const phase = copiesVolumes(world.service, move) ? "copying" : "copied";
      return { changes: { phase, targetId: incoming.nodeId } };
    }
    case "copied":
      return stopSource(world, move, incoming);
    case "stopping":
      if (othersOf(world, move).some((task) => mayRun(world.transaction, task))) return waits;
      return { changes: { phase: copiesVolumes(world.service, move) ? "syncing" : "synced" } };
    case "synced":
      return release(world, move, incoming);
    default:
      // The leader's copy service completes the other phases.
      return waits;
  }
}

/** Stops a move's new task, and gives the slot a task on the source again if it has none. */
export function withdraw(world: MoveWorld, incoming: Task): void {
  const { transaction, restarts, service, now } = world;
  // A task that was never released has not started, so its replacement need not wait for it.
  if (incoming.desiredState === "READY") abandon(transaction, incoming);
  if (!setDesiredState(transaction, incoming.id, "SHUTDOWN")) return;
  const { serviceId, slot } = incoming;
  if (transaction.find("task", { by: "slot", serviceId, slot }).some(isWanted)) return;
  restarts.refill(transaction, { serviceId, slot, nodeId: "" }, service, now);
}

export function abort(world: MoveWorld, move: MoveRecord, error: string): MoveStep {
  const incoming = world.transaction.get("task", move.taskId);
  if (incoming !== undefined) withdraw(world, incoming);
  return { changes: { phase: "failed", error } };
}

/** Creates the new task first. That reserves its resources and pulls its image while the old task still runs. */
function begin(world: MoveWorld, request: MoveRecord): MoveStep {
  const { transaction, restarts, service, now } = world;
  const wanted = othersOf(world, request).filter(isWanted);
  const sourceId = findDataNode(transaction, service, request.slot) ?? wanted[0]?.nodeId ?? "";
  const move = { ...request, sourceId };
  const { slot, targetId } = move;
  const error =
    move.error ||
    (checkRequest(transaction, service, move, wanted) ??
      (targetId === "" ? undefined : checkTarget(transaction, service, move, targetId)));
  if (error) return { changes: { phase: "failed", sourceId, error } };
  const instance = { serviceId: service.id, slot, nodeId: "" };
  const task = withMoveMarker(
    restarts.newReadyTask(transaction, instance, service, now),
    "planned",
  );
  const labels = {
    ...(targetId !== "" && { [taskMarkers.moveTarget]: targetId }),
    ...(copiesVolumes(service, move) && { [taskMarkers.awaitsVolumes]: "true" }),
  };
  createTask(transaction, withTaskLabels(task, labels));
  return { changes: { phase: "placing", sourceId, taskId: task.id } };
}

function findProblem(world: MoveWorld, move: MoveRecord, incoming: Task): string | undefined {
  const { transaction, service } = world;
  const { err, state } = incoming.status;
  if (incoming.desiredState === "REMOVE") return "the service was scaled down";
  const wanted = othersOf(world, move).filter(isWanted);
  const isUpdated = [incoming, ...wanted].some((task) => awaitsUpdate(transaction, service, task));
  if (isUpdated || !isWanted(incoming)) return "the service was updated";
  if (isTerminal(state)) return `the target rejected the task: ${err}`;
  if (hasLeftSource(world, move, wanted)) return "the task was restarted on another node";
  const source = transaction.get("node", move.sourceId);
  const isDraining =
    source?.spec.availability === "DRAIN" && readPolicy(moveVolumesPolicy, source.spec);
  if (move.isDrain && !isDraining) return "the drain was canceled";
  if (state === "NEW" && err !== "") return err;
  // A drain waits for capacity, as a replacement task does.
  if (state === "PENDING" && err !== "" && !move.isDrain) return `the new task ${err}`;
  const isPlaced = compareTaskStates(state, "ASSIGNED") >= 0;
  return (
    checkSource(transaction, service, move) ??
    (isPlaced ? checkTarget(transaction, service, move, incoming.nodeId) : undefined)
  );
}

/** A slot that had no data yet, or is not bound to it, can restart anywhere. The source's copy is then not the current one. */
function hasLeftSource(
  { transaction, service }: MoveWorld,
  move: MoveRecord,
  wanted: readonly Task[],
): boolean {
  const nodeIds = [
    findDataNode(transaction, service, move.slot) ?? "",
    ...wanted.map(({ nodeId }) => nodeId),
  ];
  return copiesVolumes(service, move) && nodeIds.some((id) => id !== "" && id !== move.sourceId);
}

function stopSource(world: MoveWorld, move: MoveRecord, incoming: Task): MoveStep {
  const { transaction, service, now } = world;
  const others = othersOf(world, move);
  const serving = others.find((task) => isServing(transaction, task));
  if (serving !== undefined) {
    const isStartFirst = !isStateful(service.spec) && startsFirst(transaction, service, serving);
    const { starts, stops, changesAt } = findHeadroom(transaction, service, now);
    if ((isStartFirst ? starts : stops) <= 0) return { waitsUntil: changesAt };
    if (isStartFirst) return release(world, move, incoming);
  }
  // A task that has terminated may still be waiting for its restart.
  for (const task of others.filter((other) => isWanted(other) || !isTerminal(other.status.state))) {
    // By moving without the data, the user declares that a lost node will not come back with the task.
    const isLost = task.nodeId !== "" && isNodeLost(transaction.get("node", task.nodeId));
    if (isLost && !copiesVolumes(service, move)) abandon(transaction, task);
    setDesiredState(transaction, task.id, "SHUTDOWN");
  }
  return { changes: { phase: "stopping" } };
}

function release({ transaction, service }: MoveWorld, move: MoveRecord, incoming: Task): MoveStep {
  recordDataNode(transaction, service, move.slot, incoming.nodeId);
  mustWrite(transaction.update("task", { ...incoming, desiredState: "RUNNING" }));
  return { changes: { phase: "starting", error: "" } };
}

/**
 * A task that fails before it is RUNNING has received no traffic, so the source's copy is still current. In all other
 * cases the task may have written on the target, which therefore keeps the slot.
 */
function awaitStart(world: MoveWorld, move: MoveRecord, incoming: Task | undefined): MoveStep {
  const { transaction, service } = world;
  if (incoming?.status.state === "RUNNING") return complete(world, move, "");
  const isCurrent = incoming !== undefined && isWanted(incoming);
  const hasEnded = isCurrent && isTerminal(incoming.status.state);
  if (hasEnded && (move.skipsCopy || !hasFailedToStart(incoming.status))) {
    return complete(
      world,
      move,
      `the task has ended there: ${incoming.status.err || incoming.status.state}`,
    );
  }
  if (hasEnded) {
    recordDataNode(transaction, service, move.slot, move.sourceId);
    return abort(world, move, `the task did not start on the target: ${incoming.status.err}`);
  }
  if (isCurrent && !isNodeLost(transaction.get("node", incoming.nodeId))) return waits;
  const cause = isCurrent ? "the target went down" : "the task was replaced";
  return complete(world, move, `${cause} before the task was running there`);
}

function complete({ transaction, service }: MoveWorld, move: MoveRecord, error: string): MoveStep {
  if (copiesVolumes(service, move)) recordIdleSharers(transaction, service, move);
  return { changes: { phase: "done", error } };
}

function abandon(transaction: WriteTransaction, task: Task): void {
  mustWrite(transaction.update("task", withMoveMarker(task, "abandoned")));
}

function othersOf({ transaction, service }: MoveWorld, move: MoveRecord): readonly Task[] {
  const tasks = transaction.find("task", { by: "slot", serviceId: service.id, slot: move.slot });
  return tasks.filter(({ id }) => id !== move.taskId);
}
