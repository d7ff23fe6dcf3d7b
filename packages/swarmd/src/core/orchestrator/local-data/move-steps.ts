// Advances one move by one phase, in one transaction. docs/inside/stateful.md describes the phases.

import type { Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { adviseAcceptance, formatFinding } from "@swarmkit/spec/admission";
import { findMount, tracksSlots } from "@swarmkit/spec/data-model";
import { type MoveRecord, newMove } from "@swarmkit/spec/local-data";
import { findSilentWriters, isOfReplica } from "@swarmkit/spec/local-data-operations";
import { describeRefusedStop } from "@swarmkit/spec/problems";
import { awaitedServicesOf } from "@swarmkit/spec/stack";
import type { Millis } from "../../lib/time.ts";
import { claimVolumes } from "../../local-data/claim-volumes.ts";
import { putCopy } from "../../local-data/volume-copies.ts";
import { hasFailedToStart } from "../../model/start-failure.ts";
import { withMoveMarker, withTaskLabels } from "../../model/task-markers.ts";
import { creationTime } from "../../model/task-time.ts";
import { recordDataNode } from "../../records/slot-data.ts";
import type { WriteTransaction } from "../../store/types.ts";
import { Budget, startsFirst } from "../budget.ts";
import { isNodeLost, mayRun, takesTraffic } from "../task-health.ts";
import { mustWrite, setDesiredState } from "../writes.ts";
import { beginMove, createIncoming } from "./begin-move.ts";
import { checkProgress, copiesVolumes } from "./check-move.ts";
import { blame, listMembers, type Member, type MoveWorld } from "./move-members.ts";
import { chooseTargetCopies, recordMovedCopies } from "./move-records.ts";

/** The changes to the record, or when to try again if no event comes first. */
export type MoveStep =
  { readonly changes: Partial<MoveRecord> } | { readonly waitsUntil: Millis | undefined };

/** A dependency that is running counts only some seconds after its node or the leader has changed. */
const dependencyWaitMs: Millis = 10_000;

const lostWhileStopping =
  "its node went down before the task had stopped; wait for that node, or make sure that it is off and move the task again";

const waits: MoveStep = { waitsUntil: undefined };

export function stepMove(world: MoveWorld, move: MoveRecord): MoveStep {
  if (move.phase === "requested") return { changes: beginMove(world, move) };
  const members = listMembers(world.transaction, world.service, move);
  if (move.phase === "starting") return awaitStart(world, move, members);
  const incoming = members.flatMap((member) => member.incoming ?? []);
  const gated = incoming.filter((task) => isWanted(task) && awaitedServicesOf(task).length > 0);
  const patientUntil = Math.max(...gated.map(creationTime)) + dependencyWaitMs;
  if (move.error === "" && world.now < patientUntil) return { waitsUntil: patientUntil };
  const problem = move.error || checkProgress(world, move, members);
  if (problem) return abort(world, members, problem);
  switch (move.phase) {
    case "placing":
      return place(world, move, members);
    case "copied":
      return stopSource(world, move, members);
    case "stopping":
      return awaitStop(world, move, members);
    case "synced":
      return release(world, move, members);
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

function abort(world: MoveWorld, members: readonly Member[], error: string): MoveStep {
  for (const { service, incoming } of members) {
    if (incoming !== undefined) withdraw({ ...world, service }, incoming);
  }
  return { changes: { phase: "failed", error } };
}

/** The companions follow the move's own task, for which a drain lets the scheduler choose the node. */
function place(world: MoveWorld, move: MoveRecord, members: readonly Member[]): MoveStep {
  const own = world.transaction.get("task", move.taskId);
  if (own !== undefined && own.nodeId === "") return waits;
  const targetId = own?.nodeId ?? move.targetId;
  const companions = members.filter(({ taskId }) => taskId !== move.taskId);
  if (move.companionTaskIds.length === 0 && companions.length > 0) {
    const ids = companions.map((member) => createIncoming(world, { ...move, targetId }, member));
    const keys = companions.map(({ key }) => key);
    return { changes: { targetId, companions: keys, companionTaskIds: ids } };
  }
  if (members.some(({ incoming }) => incoming?.status.state !== "READY")) return waits;
  return { changes: { phase: copiesVolumes(move) ? "copying" : "copied", targetId } };
}

function stopSource(world: MoveWorld, move: MoveRecord, members: readonly Member[]): MoveStep {
  const { transaction, now } = world;
  // A job cannot be resumed elsewhere, and the scheduler starts no new one meanwhile.
  const isJobRunning = (task: Task): boolean =>
    task.jobIteration !== undefined && mayRun(transaction, task);
  if (findSourceUsers(world, move).some(isJobRunning)) return waits;
  // A drain and an older client make no request, and the node may have gone down since one.
  const isGivenUp = (task: Task): boolean =>
    !copiesVolumes(move) && isOfReplica(task, world.service.spec.annotations.name, move.slot);
  const open = findSilentWriters(transaction, isGivenUp).find(
    ({ risk }) => !move.acceptedRisks.includes(risk),
  );
  if (open !== undefined) {
    const consent = `${adviseAcceptance([open.risk])} to 'swarmctl service move'`;
    return abort(world, members, `${formatFinding(open)}; ${consent}`);
  }
  for (const { service, others } of members) {
    const serving = others.find((task) => takesTraffic(transaction, task));
    if (serving === undefined) continue;
    const hasData = copiesVolumes(move) || tracksSlots(transaction, service.spec);
    const isStartFirst = !hasData && startsFirst(transaction, service, serving);
    const { starts, stops, changesAt } = new Budget(transaction, service, now);
    if ((isStartFirst ? starts : stops) <= 0) return { waitsUntil: changesAt };
    if (isStartFirst) return release(world, move, members);
  }
  for (const task of members.flatMap(({ others }) => others)) {
    // A task that has terminated may still be waiting for its restart.
    if (!isWanted(task) && isTerminal(task.status.state)) continue;
    // By moving without the data, the user declares that a lost node will not come back with the task.
    const isLost = task.nodeId !== "" && isNodeLost(transaction.get("node", task.nodeId));
    if (isLost && !copiesVolumes(move)) abandon(transaction, task);
    setDesiredState(transaction, task.id, "SHUTDOWN");
  }
  return { changes: { phase: "stopping" } };
}

function awaitStop(world: MoveWorld, move: MoveRecord, members: readonly Member[]): MoveStep {
  const { transaction } = world;
  const own = members.flatMap(({ others }) => others);
  const users = [...own, ...findSourceUsers(world, move)].filter((it) => mayRun(transaction, it));
  const [refusal] = users.flatMap((task) => describeRefusedStop(task) ?? []);
  if (refusal !== undefined) return abort(world, members, `the task ${refusal}`);
  // Only a user who knows that the node is lost can give up its task.
  const isStuck = (task: Task): boolean =>
    own.includes(task) && isNodeLost(transaction.get("node", task.nodeId));
  if (move.skipsCopy && users.some(isStuck)) return abort(world, members, lostWhileStopping);
  if (users.length > 0) return waits;
  return { changes: { phase: copiesVolumes(move) ? "syncing" : "synced" } };
}

/** Omits global services, which can only be reading. */
function findSourceUsers({ transaction }: MoveWorld, move: MoveRecord): readonly Task[] {
  const names = move.volumes;
  const tasks =
    names.length === 0 ? [] : transaction.find("task", { by: "node", nodeId: move.sourceId });
  return tasks.filter(
    (task) =>
      (task.slot > 0 || task.jobIteration !== undefined) &&
      names.some((name) => findMount(task, name) !== undefined),
  );
}

function release(world: MoveWorld, move: MoveRecord, members: readonly Member[]): MoveStep {
  const { transaction } = world;
  if (move.skipsCopy) chooseTargetCopies(world, move);
  else recordMovedCopies(world, move);
  const target = transaction.get("node", move.targetId);
  for (const { service, slot, incoming } of members) {
    if (incoming === undefined || target === undefined) continue;
    recordDataNode(transaction, service, slot, target.id);
    const { labels, records } = claimVolumes(transaction, incoming, target);
    for (const record of records) putCopy(transaction, record);
    const released = { ...withTaskLabels(incoming, labels), desiredState: "RUNNING" } as const;
    mustWrite(transaction.update("task", released));
  }
  return { changes: { phase: "starting", error: "" } };
}

/** The data belongs to the target by now, and a task may have written to it even if it has failed. */
function awaitStart(world: MoveWorld, move: MoveRecord, members: readonly Member[]): MoveStep {
  const complete = (error: string): MoveStep => ({ changes: { phase: "done", error } });
  const late = members.filter(({ incoming }) => incoming?.status.state !== "RUNNING");
  for (const member of late) {
    const { incoming } = member;
    const who = member.taskId === move.taskId ? "the task" : member.key;
    if (incoming === undefined || !isWanted(incoming))
      return complete(`${who} was replaced before the task was running there`);
    const { err, state } = incoming.status;
    if (!isTerminal(state)) continue;
    if (move.skipsCopy || !hasFailedToStart(incoming.status))
      return complete(`${who} has ended there: ${err || state}`);
    const reason = blame(world, move, member, `the task did not start on the target: ${err}`);
    if (!copiesVolumes(move)) {
      recordDataNode(world.transaction, member.service, member.slot, move.sourceId);
      return abort(world, members, reason);
    }
    return move.isDrain || move.returnReason !== ""
      ? complete(reason)
      : turnBack(world, move, reason);
  }
  if (late.length === 0) return complete("");
  const isLost = isNodeLost(world.transaction.get("node", move.targetId));
  return isLost ? complete("the target went down before the task was running there") : waits;
}

/** Moves the slot back with whatever its task has written on the target. */
function turnBack(world: MoveWorld, move: MoveRecord, returnReason: string): MoveStep {
  const { serviceId, slot, sourceId: targetId } = move;
  const request = { ...newMove, serviceId, slot, targetId, returnReason };
  return { changes: { ...request, ...beginMove(world, request) } };
}

function abandon(transaction: WriteTransaction, task: Task): void {
  mustWrite(transaction.update("task", withMoveMarker(task, "abandoned")));
}
