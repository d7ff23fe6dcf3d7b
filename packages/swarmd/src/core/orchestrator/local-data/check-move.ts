// The conditions under which a slot can be moved. Each function returns the reason why it cannot.

import type { Node } from "@swarmkit/proto/types";
import {
  compareTaskStates,
  isTerminal,
  isWanted,
  meetsConstraints,
  restartCondition,
} from "@swarmkit/spec";
import {
  adviseOnChoice,
  bindingsOf,
  describeLeftUser,
  findCopy,
  findLeftPath,
  findMount,
  findNodeOf,
  findStackHome,
  listSeparateWriters,
  protectsPlace,
  usersOf,
  volumeOn,
} from "@swarmkit/spec/data-model";
import { isDataPath } from "@swarmkit/spec/directories";
import { isNodeInvalid, judgeFitness } from "@swarmkit/spec/fitness";
import {
  localVolumesOf,
  type MoveRecord,
  nameVolumes,
  slotOfService,
} from "@swarmkit/spec/local-data";
import {
  findMoveGroup,
  hasOtherData,
  lostSourceErrors,
} from "@swarmkit/spec/local-data-operations";
import {
  findUnawareManagers,
  moveVolumesPolicy,
  readPolicy,
  supportsStateful,
} from "@swarmkit/spec/policies";
import { isOneOff } from "@swarmkit/spec/records";
import { listEarlierWriters } from "../../local-data/predecessors.ts";
import { hostOf } from "../../model/engine-support.ts";
import type { ReadView } from "../../store/types.ts";
import { awaitsUpdate } from "../held-versions.ts";
import { isNodeLost } from "../task-health.ts";
import { blame, type Member, type MoveWorld } from "./move-members.ts";

export function copiesVolumes(move: MoveRecord): boolean {
  return move.volumes.length > 0;
}

export function checkRequest(
  world: MoveWorld,
  move: MoveRecord,
  members: readonly Member[],
): string | undefined {
  const { transaction: view, service } = world;
  if (service.spec.replicated === undefined && move.slot > 0)
    return "only a replicated service's tasks can move";
  const unready = findReason(world, move, members, (member) => checkSlot(view, member));
  if (unready !== undefined) return unready;
  if (move.sourceId === "" && !move.skipsCopy) return "the task has no node yet";
  if (move.sourceId === move.targetId) return "it is already on that node";
  const unaware = findUnawareManagers(view.find("node", { by: "all" }));
  if (unaware.length > 0) {
    // Such a leader would start the held task on incomplete volumes.
    return `these managers do not support moves: ${unaware.join(", ")}; upgrade or demote them`;
  }
  const merge = move.skipsCopy
    ? (describeMerge(world, move) ?? describeSplit(world, move) ?? describeLeft(world, move))
    : undefined;
  return merge ?? checkNodes(world, move, members);
}

/** A move without a copy takes whatever its target has, but must not become a further writer of another replica's data. */
function describeMerge(
  { transaction: view, service }: MoveWorld,
  move: MoveRecord,
): string | undefined {
  const writer = listSeparateWriters(view, slotOfService(service, move.slot)).find(
    ({ nodeId, own }) => nodeId === move.targetId && own.role !== "shared",
  );
  return (
    writer &&
    `${writer.key} writes to its own ${writer.own.name} on that node; choose another node or, if the program is made for several writers, mark the mount as shared`
  );
}

/** Nor may it leave a volume on which another protected replica of the service keeps running. */
function describeSplit(
  { transaction: view, service }: MoveWorld,
  { isDrain, slot, sourceId }: MoveRecord,
): string | undefined {
  if (isDrain || !protectsPlace(view, service.spec) || isNodeInvalid(view.get("node", sourceId)))
    return undefined;
  for (const { isFree, isWritable, location, name } of bindingsOf(
    view,
    slotOfService(service, slot),
  )) {
    if (isFree || !isWritable || location === undefined) continue;
    const other = usersOf(view, volumeOn(name, sourceId)).find(
      (it) => it.serviceId === service.id && it.slot !== slot,
    );
    if (other !== undefined)
      return `replica ${other.slot} would continue on its own copy of volume ${name}; omit --no-copy, which moves both, or scale the service to one replica first`;
  }
  return undefined;
}

/** Nor may it leave a directory whose other users cannot follow it. */
function describeLeft(
  { transaction: view, service }: MoveWorld,
  { isDrain, slot, targetId }: MoveRecord,
): string | undefined {
  const target = isDrain ? undefined : view.get("node", targetId);
  return target && describeLeftUser(view, service, slot, target);
}

/** Holds from the creation of the new task until its release. */
export function checkProgress(
  world: MoveWorld,
  move: MoveRecord,
  members: readonly Member[],
): string | undefined {
  const source = world.transaction.get("node", move.sourceId);
  const isDraining =
    source?.spec.availability === "DRAIN" && readPolicy(moveVolumesPolicy, source.spec);
  if (move.isDrain && !isDraining) return "the drain was canceled";
  const problem = findReason(world, move, members, (it) => checkTask(world.transaction, move, it));
  const [incoming] = members.flatMap((member) => member.incoming ?? []);
  const isPlaced = incoming && compareTaskStates(incoming.status.state, "ASSIGNED") >= 0;
  const targetId = isPlaced ? incoming.nodeId : move.targetId;
  return problem ?? checkNodes(world, { ...move, targetId }, members);
}

function findReason(
  world: MoveWorld,
  move: MoveRecord,
  members: readonly Member[],
  check: (member: Member) => string | undefined,
): string | undefined {
  for (const member of members) {
    const reason = check(member);
    if (reason !== undefined) return blame(world, move, member, reason);
  }
  return undefined;
}

function checkSlot(view: ReadView, { service, wanted }: Member): string | undefined {
  const [task] = wanted;
  if (task === undefined) return "the slot has no task";
  if (restartCondition(task) === "NONE") return "its restart condition allows no replacement";
  if (wanted.length === 1 && !awaitsUpdate(view, service, task)) return undefined;
  return "the task is being replaced; wait for the update to finish, or roll it back";
}

function checkTask(view: ReadView, move: MoveRecord, member: Member): string | undefined {
  const { service, taskId, incoming, wanted } = member;
  if (taskId === "") return wanted.length === 0 ? "the service was scaled down" : undefined;
  if (incoming === undefined || incoming.desiredState === "REMOVE")
    return "the service was scaled down";
  const { err, state } = incoming.status;
  const isUpdated = [incoming, ...wanted].some((task) => awaitsUpdate(view, service, task));
  if (isUpdated || !isWanted(incoming)) return "the service was updated";
  if (isTerminal(state)) return `the target rejected the task: ${err}`;
  // A slot that had no data yet, or is not bound to it, can restart anywhere.
  const hasLeft = wanted.some(({ nodeId }) => nodeId !== "" && nodeId !== move.sourceId);
  if (hasLeft && copiesVolumes(move)) return "the task was restarted on another node";
  if (state === "NEW" && err !== "") return err;
  // A drain waits for capacity, as a replacement task does, until it has chosen a node.
  const waitsForCapacity = move.isDrain && taskId === move.taskId;
  return state === "PENDING" && err !== "" && !waitsForCapacity ? `the new task ${err}` : undefined;
}

function checkNodes(
  world: MoveWorld,
  move: MoveRecord,
  members: readonly Member[],
): string | undefined {
  const { transaction: view } = world;
  const bind = findReason(world, move, members, ({ service, slot }) => {
    const { spec } = service;
    const home = findStackHome(view, slotOfService(service, slot));
    if (home !== undefined)
      return findNodeOf(view, home)?.id === move.targetId
        ? undefined
        : `it needs directory ${home.directory} on ${home.hostname}; remove the stack, copy the directory, and run 'swarmctl stack deploy --home NODE'`;
    const path = move.skipsCopy
      ? undefined
      : findLeftPath(view, slotOfService(service, slot), move);
    if (path === undefined) return undefined;
    const target = view.get("node", move.targetId);
    const host = target ? hostOf(target) : "NODE";
    const hasVolumes = localVolumesOf(spec.task).length > 0;
    if (protectsPlace(view, spec) && isDataPath(path)) {
      const then = hasVolumes ? "; then move it again for its volumes" : "";
      return `bind mount ${path} cannot be copied; ${adviseOnChoice(path, host)}${then}`;
    }
    if (hasVolumes)
      return `bind mount ${path} cannot be copied, and --no-copy would leave ${nameVolumes(spec)} behind too; activate the task's node if it is drained, copy the directory's files into a volume, remove the bind mount, and try again`;
    return `bind mount ${path} cannot be copied; have the program save its data and stop writing, and then copy it yourself and use --no-copy`;
  });
  const problem = bind ?? (copiesVolumes(move) ? checkSource(world, move) : undefined);
  if (problem !== undefined || move.targetId === "") return problem;
  const target = view.get("node", move.targetId);
  if (target === undefined) return "the target node was removed";
  if (isNodeLost(target)) return `${hostOf(target)} is down`;
  if (judgeFitness(target).isDisabled) return `${hostOf(target)} is unfit`;
  if (target.spec.availability === "DRAIN") return `${hostOf(target)} is drained`;
  if (target.id === move.sourceId) return "no other node can run the task";
  return copiesVolumes(move) ? (checkAgent(target) ?? checkGroup(world, move, target)) : undefined;
}

function checkSource(
  { transaction: view, service }: MoveWorld,
  move: MoveRecord,
): string | undefined {
  const source = view.get("node", move.sourceId);
  if (source === undefined) return lostSourceErrors.removed;
  if (isNodeLost(source)) return hostOf(source) + lostSourceErrors.down;
  const writers = listEarlierWriters(view, slotOfService(service, move.slot), source.id);
  // A one-off task only delays the move, as any job does, whether or not its service still exists.
  if (writers.some(({ serviceAnnotations: annotations }) => !isOneOff({ annotations })))
    return "a task of a removed service is still stopping on its volumes";
  return checkAgent(source);
}

function checkAgent(node: Node): string | undefined {
  if (supportsStateful(node)) return undefined;
  return `${hostOf(node)} cannot copy volumes; it must run a current version of swarmd`;
}

/** Once the last copy has begun, the index shows the move's own effects, and the nodes do the checking. */
function checkGroup(world: MoveWorld, move: MoveRecord, target: Node): string | undefined {
  if (move.phase === "syncing" || move.phase === "synced") return undefined;
  const { transaction: view, service } = world;
  const group = findMoveGroup(view, slotOfService(service, move.slot), move.sourceId);
  const { companions, volumes } = move;
  const joined = group.companions.find((key) => !companions.includes(key));
  if (joined !== undefined) return `${joined} has begun to use its volumes`;
  if (volumes.some((name) => !group.volumes.includes(name)))
    return "the users of its volumes have changed";
  if (group.globalWriter !== undefined)
    return `global service ${group.globalWriter.serviceAnnotations.name} also writes to its volumes`;
  const host = hostOf(target);
  for (const name of volumes) {
    const user = usersOf(view, volumeOn(name, target.id)).find(
      (task) => findMount(task, name)?.isWritable,
    );
    if (user !== undefined)
      return `${user.serviceAnnotations.name}.${user.slot} also writes to volume ${name} on ${host}; choose another node`;
    if (hasOtherData(view, name, target.id))
      return `${describeOtherData(view, name, target)}; choose another node`;
  }
  const tied = group.services.find(
    ({ id, spec }) => id !== service.id && !meetsConstraints(spec.task, target),
  );
  if (tied === undefined) return undefined;
  return `service ${tied.spec.annotations.name} also uses its volumes, and its constraints exclude ${host}`;
}

function describeOtherData(view: ReadView, name: string, node: Node): string {
  const { writer, usedBy } = findCopy(view, name, node.id) ?? {};
  return `volume ${name} on ${hostOf(node)} has the only copy of other data, from ${writer || usedBy || "an unknown user"}`;
}
