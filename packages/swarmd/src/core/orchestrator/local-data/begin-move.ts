// Turns a request into a move: finds its source and what moves along, and creates the new task.

import type { Node } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { drainedFrom } from "@swarmkit/spec/clusters";
import { describeDoubt, findDataNode, isPortable, locateVolumes } from "@swarmkit/spec/data-model";
import { takesTasks } from "@swarmkit/spec/fitness";
import { overtimeMsMax } from "@swarmkit/spec/health";
import { taskMarkers } from "@swarmkit/spec/labels";
import type { MoveRecord } from "@swarmkit/spec/local-data";
import { slotOfService } from "@swarmkit/spec/local-data";
import {
  describeHolder,
  findMoveGroup,
  findMoveHolder,
  hasOtherData,
  type MoveGroup,
} from "@swarmkit/spec/local-data-operations";
import { supportsStateful } from "@swarmkit/spec/policies";
import { hostOf } from "../../model/engine-support.ts";
import { withMoveMarker, withTaskLabels } from "../../model/task-markers.ts";
import { createTask } from "../writes.ts";
import { checkRequest, copiesVolumes } from "./check-move.ts";
import { listMembers, type Member, type MoveWorld } from "./move-members.ts";
import { checkChoice, chooseTargetCopies } from "./move-records.ts";

/** Returns no changes while the move has to wait. */
export function beginMove(world: MoveWorld, request: MoveRecord): Partial<MoveRecord> {
  const { transaction, restarts, service } = world;
  const [task] = listMembers(transaction, service, request)[0]?.wanted ?? [];
  const { nodeId: runsOn = "", status } = task ?? {};
  const lastNodeId = runsOn || (task && drainedFrom(task)) || "";
  const { sourceId: dataNodeId = lastNodeId, doubt } = findSource(world, request);
  // A drain's move keeps the drained node as its source, because the drain recognizes its failed moves by that.
  const sourceId = request.isDrain ? request.sourceId : dataNodeId;
  const user = slotOfService(service, request.slot);
  const group = findGroup(world, request, sourceId);
  const holder = findMoveHolder(transaction, user, { ...request, sourceId }, group);
  // Backups start on a schedule, which must not decide whether a move succeeds. Replicas leave a common scratch volume in turn.
  const waits =
    holder?.operation === "backup" || (holder?.operation === "move" && request.leavesScratch);
  if (waits && request.error === "") return {};
  const held = request.error || (holder && describeHolder(holder));
  const refusal = held ?? (request.skipsCopy ? checkChoice(world, request) : undefined);
  if (refusal !== undefined) return { phase: "failed", sourceId, error: refusal };
  const isRunning = status?.state === "RUNNING";
  // A task that has only been assigned to the target would be followed by one that waits for the source.
  const hasArrived = runsOn === request.targetId && (isRunning || ["", runsOn].includes(sourceId));
  if (request.skipsCopy && hasArrived && runsOn !== "") {
    const node = transaction.get("node", runsOn);
    if (node?.spec.availability === "DRAIN")
      return { phase: "failed", sourceId, error: `${hostOf(node)} is drained` };
    chooseTargetCopies(world, { ...request, taskId: restarts.newTaskId() });
    return { phase: "done", sourceId, error: isRunning ? "" : "the task has yet to start there" };
  }
  // A drain's move is complete once neither the task nor any of its volumes is on the source.
  if (request.isDrain && ![sourceId, ""].includes(runsOn) && group?.volumes.length === 0)
    return { phase: "done", sourceId, targetId: runsOn };
  const targetId = group && request.slot === 0 ? chooseTarget(world, group) : request.targetId;
  const volumes = group?.volumes ?? [];
  const companions = group?.companions ?? [];
  const found = { sourceId, targetId, volumes, companions };
  const move = { ...request, ...found };
  const members = listMembers(transaction, service, move);
  const noTarget = move.slot === 0 && targetId === "" && "no other node can run the job";
  const error = doubt || noTarget || checkRequest(world, move, members);
  if (error) return { phase: "failed", sourceId, error };
  const [own] = move.slot === 0 ? [] : members;
  const taskId = own === undefined ? restarts.newTaskId() : createIncoming(world, move, own);
  return { ...found, phase: "placing", taskId };
}

/** A move that takes what its target has gets no group. The marks can have changed since the request. */
function findGroup(
  { transaction, service }: MoveWorld,
  { leavesScratch, skipsCopy, slot }: MoveRecord,
  sourceId: string,
): MoveGroup | undefined {
  if (skipsCopy) return undefined;
  const user = slotOfService(service, slot);
  return leavesScratch && isPortable(transaction, user)
    ? { volumes: [], companions: [], tasks: [], services: [], globalWriter: undefined }
    : findMoveGroup(transaction, user, sourceId);
}

/** The new task comes first. That reserves its resources and pulls its image while the old task still runs. */
export function createIncoming(world: MoveWorld, move: MoveRecord, member: Member): string {
  const { transaction, restarts, now } = world;
  const { service, slot } = member;
  const instance = { serviceId: service.id, slot, nodeId: "" };
  const task = restarts.newReadyTask(transaction, instance, service, now);
  const labels = {
    // The move turns back if the task does not start, which ends the outage sooner than overtime would.
    ...(overtimeMsMax(task.annotations.labels) > 0 && { [taskMarkers.overtime]: "0" }),
    ...(move.targetId !== "" && { [taskMarkers.moveTarget]: move.targetId }),
    ...(copiesVolumes(move) && { [taskMarkers.awaitsVolumes]: "true" }),
  };
  createTask(transaction, withTaskLabels(withMoveMarker(task, "planned"), labels));
  return task.id;
}

/** If some of the slot's volumes are on the target already, the move brings the others. */
function findSource(
  { transaction, service }: MoveWorld,
  { slot, sourceId, targetId, skipsCopy }: MoveRecord,
): { readonly sourceId?: string | undefined; readonly doubt?: string | undefined } {
  if (slot === 0) return { sourceId };
  const user = slotOfService(service, slot);
  const located = locateVolumes(transaction, user);
  const [doubt] = located.flatMap((location) => describeDoubt(location) ?? []);
  if (doubt !== undefined) return skipsCopy ? { sourceId: "" } : { doubt: `it ${doubt}` };
  const nodeIds = new Set(located.map(({ node, current }) => node?.id ?? current.record.nodeId));
  nodeIds.delete(targetId);
  if (nodeIds.size > 1 && !skipsCopy)
    return { doubt: "its volumes are on several nodes; move it to one of those nodes first" };
  return { sourceId: [...nodeIds][0] ?? findDataNode(transaction, user)?.nodeId };
}

/** A job has no task for the scheduler to place. Returns an empty ID if no node qualifies. */
function chooseTarget({ transaction: view }: MoveWorld, { volumes, services }: MoveGroup): string {
  const countTasks = ({ id }: Node): number => view.find("task", { by: "node", nodeId: id }).length;
  const [node] = view
    .find("node", { by: "all" })
    .filter(takesTasks)
    .filter((it) => services.every(({ spec }) => meetsConstraints(spec.task, it)))
    .filter(
      (it) => supportsStateful(it) && !volumes.some((name) => hasOtherData(view, name, it.id)),
    )
    .sort((left, right) => countTasks(left) - countTasks(right));
  return node?.id ?? "";
}
