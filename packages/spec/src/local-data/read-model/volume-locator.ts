// Decides which copy of a local volume a task must use. This is the one rule for replicas, jobs, cron runs and hooks.

import type { Node, Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "../../constraint.ts";
import { takesTasks } from "../../fitness/judge-fitness.ts";
import { type CopyRecord, isUnusedCopy } from "../../records/volume-copies.ts";
import { findServiceOf, inForce, listVersions } from "../../releases/in-force.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { isGlobal } from "../../service-mode.ts";
import { cacheByIdentity, findRecord, groupByEach, type SwarmState } from "../../swarm-state.ts";
import { newestFirst } from "../../text/time.ts";
import { fitsOnOneNode } from "../directories.ts";
import { findSoleImports, isFreshImport, isImported, mayReadAnyImport } from "../imports.ts";
import { takenOverBy } from "../kept-mounts.ts";
import { protectsPlace } from "../protection.ts";
import { type SlotRecord, slotRecords } from "../records.ts";
import {
  isPerNodeWriter,
  isSpread,
  listVolumeMounts,
  slotOfService,
  staysTogether,
  toVolumeMount,
  type VolumeMount,
  type VolumeUser,
} from "../volume-mounts.ts";
import { usersOf } from "./copy-users.ts";
import { type CurrentCopy, followData, isOnNode } from "./current-copies.ts";
import { volumeOn } from "./data.ts";
import { keyOfSlot, tracksSlots } from "./slot-locator.ts";
import { findCopy, findCurrent, listCopies } from "./volume-index.ts";

/** A service that names a volume. The owner of a cron job or a hook stands for its runs. */
export interface Sharer {
  readonly service: Service;
  readonly mount: VolumeMount;
}

export interface Location {
  readonly mount: VolumeMount;
  readonly current: CurrentCopy;
  /** Undefined if no node of the swarm has the copy. */
  readonly node: Node | undefined;
  /** Copies with other data that have an equal right to the name. */
  readonly alternatives: readonly CurrentCopy[];
  /** Whether the slot has used this data before. */
  readonly isOwn: boolean;
}

interface Request {
  readonly state: SwarmState;
  readonly user: VolumeUser;
  readonly mount: VolumeMount;
  readonly service: Service;
  /** The same as `service`, except for a run. */
  readonly owner: Service;
}

export function sharersOf(state: SwarmState, name: string): readonly Sharer[] {
  return (indexServices(state.find("service", { by: "all" })).get(name) ?? []).flatMap((newest) => {
    // The hook of a held version uses that version's volumes.
    const sharers = [...listVersions(state, newest), newest].flatMap((service) => {
      const mount = findMount(slotOfService(service, 1), name);
      return mount === undefined ? [] : { service, mount };
    });
    return sharers.slice(0, 1);
  });
}

/** Returns the global services that write to the node's copy. They cannot follow the data elsewhere, even while they have no task there. */
export function listGlobalWriters(
  state: SwarmState,
  name: string,
  nodeId: string,
): readonly Service[] {
  const node = state.get("node", nodeId);
  return sharersOf(state, name).flatMap(({ mount, service }) =>
    service.spec.global && mount.isWritable && node && meetsConstraints(service.spec.task, node)
      ? service
      : [],
  );
}

/** Maps each volume to the services that may have a version with it in force. */
const indexServices = cacheByIdentity((services: readonly Service[]) =>
  groupByEach(
    services.filter(({ spec }) => ownerIdOf(spec) === undefined),
    ({ id, previousSpec, spec }) =>
      [spec, previousSpec ?? spec]
        .flatMap((it) => listVolumeMounts(slotOfService({ id, spec: it }, 1)))
        .map(({ name }) => name),
  ),
);

export function ownerOf(
  state: SwarmState,
  { serviceAnnotations: annotations, serviceId }: VolumeUser,
): Service | undefined {
  const owner = state.get("service", ownerIdOf({ annotations }) ?? "");
  const service = owner ?? state.get("service", serviceId);
  return service && inForce(state, service);
}

/** Omits the volumes that have no data yet, and those for which any node will do. */
export function locateVolumes(state: SwarmState, user: VolumeUser): readonly Location[] {
  return listVolumeMounts(user).flatMap((mount) => locateVolume(state, user, mount) ?? []);
}

export function locateVolume(
  state: SwarmState,
  user: VolumeUser,
  mount: VolumeMount,
  among?: readonly CopyRecord[],
): Location | undefined {
  const [service, owner] = [findServiceOf(state, user), ownerOf(state, user)];
  if (service === undefined || owner === undefined || isGlobal(service.spec)) return undefined;
  const copies = among ?? listCopies(state, mount.name);
  if (copies.length === 0 || copies.some(({ state }) => state === "remote")) return undefined;
  // A task that was waiting when a hook began has a version that is no longer in force.
  const itsVersion = { ...service, spec: { ...service.spec, task: user.spec } };
  const request = { state, user, mount, service: itsVersion, owner };
  const known = withoutIdleReservations(state, findCurrent(state, copies));
  const isFollowing =
    protectsPlace(state, owner.spec) && !isPerNodeWriter(owner.spec, mount, state);
  const imports = isFollowing ? findSoleImports(state, known) : undefined;
  const all = imports ?? known;
  const used = findLastCopy(request, copies);
  const last = imports && used && isFreshImport(used) ? undefined : used;
  const followed = last && followData(copies, all, last);
  const own = followed && (findOwnRival(request, followed, last) ?? followed);
  const [current, ...alternatives] = own
    ? [own]
    : findCandidates(request, all, imports !== undefined);
  if (current === undefined) return undefined;
  const node = chooseNode(request, current, last);
  return { mount, current, alternatives, node, isOwn: own !== undefined };
}

/** Returns the anonymous volume whose files the volume with this source gets before its first use. */
export function locateOrigin(
  state: SwarmState,
  user: VolumeUser,
  source: string,
): Location | undefined {
  const own = user.spec.container?.mounts.find((it) => it.source === source);
  const from = own && takenOverBy(own);
  const mount = from === undefined ? undefined : toVolumeMount(from, true, user);
  const origin = mount && locateVolume(state, user, mount);
  return origin?.current.onNodes.length && !isUnusedCopy(origin.current.record)
    ? origin
    : undefined;
}

/** A protected writer does not follow another service that has left their common copy without its files. */
function findOwnRival(
  { mount, owner, state }: Request,
  { record, rivals }: CurrentCopy,
  last: CopyRecord,
): CurrentCopy | undefined {
  const other = state.get("service", record.serviceId);
  if (!mount.isWritable || other === undefined || other.id === owner.id) return undefined;
  const own = rivals.find((it) => it.record.dataId === last.dataId);
  return own && protectsPlace(state, owner.spec) ? own : undefined;
}

/** A volume that was reserved for a task that never started yields to data that has arrived since. */
function withoutIdleReservations(
  state: SwarmState,
  all: readonly CurrentCopy[],
): readonly CurrentCopy[] {
  const isIdle = ({ record, rivals }: CurrentCopy): boolean =>
    record.presence === "reserved" &&
    record.generation === 1 &&
    !record.isPerNode &&
    rivals.length === 0 &&
    usersOf(state, volumeOn(record.name, record.nodeId)).length === 0;
  return all.length < 2 || all.every(isIdle) ? all : all.filter((current) => !isIdle(current));
}

/** Returns the copy that the slot has last written to. A hook uses the data of its owner's first slot. */
function findLastCopy(
  { state, user, mount, service, owner }: Request,
  copies: readonly CopyRecord[],
): CopyRecord | undefined {
  if (owner.spec.replicated === undefined) return undefined;
  const key = keyOfSlot(owner, owner.id === service.id ? user.slot : 1);
  const { nodeId = "", volumes = [] } = findRecord(state, slotRecords, key) ?? {};
  // A template that depends on the node or the task can stand for any name.
  const hasUsed = volumes.some(
    (it) =>
      it === mount.source || [undefined, mount.name].includes(toVolumeMount(it, true, user)?.name),
  );
  const recorded = hasUsed ? copies.find((copy) => copy.nodeId === nodeId) : undefined;
  // A copy without files draws a slot back only if it was meant to be separate.
  const written = copies.filter((it) => it.writer === key && (it.isPerNode || !isUnusedCopy(it)));
  return recorded ?? written.sort((left, right) => right.usedAt - left.usedAt)[0];
}

/** Returns the copies for a task that has none of its own. Several mean that it is in doubt. */
function findCandidates(
  request: Request,
  all: readonly CurrentCopy[],
  areImports: boolean,
): readonly CurrentCopy[] {
  const { state, user, mount, service, owner } = request;
  const sharers = sharersOf(state, mount.name);
  const last = findLastRecord(request);
  const globals = sharers.filter((one) => isGlobal(one.service.spec) && one.mount.isWritable);
  const differ = sharers.some((it) => it.mount.isWritable && !fitsOnOneNode(it.service.spec));
  if (areImports && differ && !mount.isWritable) return spreadReaders(request, all) ?? [];
  if (globals.length > 0)
    return hasEmptyCopy(request, last, all) ? [] : findSoleCopy(request, globals, all);
  let candidates = all.filter((current) => !isSeparate(request, current));
  const inherited = isPerNodeWriter(service.spec, mount) ? findInherited(request, candidates) : [];
  if (inherited.length > 0 || isPerNodeWriter(service.spec, mount, state)) return inherited;
  // Readers follow replicas that stay together, even if their copy dates from a time when each node had its own.
  const isFollower =
    !mount.isWritable &&
    fitsOnOneNode(service.spec) &&
    sharers.some((it) => it.mount.isWritable && staysTogether(state, it.service.spec, it.mount));
  const isOneOfMany = isSpread(service.spec, mount, state) && !isFollower;
  candidates = candidates.filter(
    (current) => !current.record.isPerNode || (!isOneOfMany && nodesOf(state, current).length > 0),
  );
  if (hasEmptyCopy(request, last, candidates)) return [];
  const lastNodeId = mount.isWritable ? undefined : (last?.nodeId ?? findReaderNodeId(request));
  const preferences: readonly ((current: CurrentCopy) => boolean)[] = [
    (current) => nodesOf(state, current).some(({ id }) => hasWriter(state, id, mount.name)),
    ({ record }) => record.nodeId === lastNodeId && !(areImports && isFreshImport(record)),
    ({ record }) => record.serviceId === owner.id,
    ({ record }) => state.get("service", record.serviceId) !== undefined,
    (current) => nodesOf(state, current).some((node) => meetsConstraints(user.spec, node)),
    // The first replica's copy may date from before its service had others.
    ({ record }) =>
      record.writer.endsWith(".1") &&
      candidates.some((it) => it.record.isPerNode && it.record.serviceId === record.serviceId),
  ];
  for (const isPreferred of preferences) {
    if (candidates.length > 1 && candidates.some(isPreferred))
      candidates = candidates.filter(isPreferred);
  }
  const isReader = service.spec.replicated !== undefined && !mount.isWritable;
  const toRead = isReader && candidates.length > 1 && findCopiesToRead(request, candidates);
  if (toRead) return toRead;
  if (candidates.length > 1 && isOneOfMany) return [];
  // Any of the copies will do if they were meant to differ, or if they were prepared by hand for a reader.
  // A protected writer would take one node's files of a global service for all of its data.
  const isChoice = (record: CopyRecord): boolean =>
    record.writer === "" &&
    !isUnusedCopy(record) &&
    mount.isWritable &&
    service.spec.replicated !== undefined &&
    protectsPlace(state, owner.spec);
  const areEqual = candidates.every(
    ({ record }) =>
      (record.isPerNode && !isChoice(record)) || (isReader && record.generation === 0),
  );
  if (areEqual) return candidates.slice(0, 1);
  // A copy that has never had files is no alternative to one that has.
  const filled = candidates.filter(({ record }) => !isUnusedCopy(record));
  return filled.length > 0 && protectsPlace(state, owner.spec) ? filled : candidates;
}

/**
 * A protected reader gets what tasks have written, as it would while they ran. Otherwise, the replicas spread over the
 * copies that the user has prepared, which for imports needs consent. Returns undefined if the copies are no reason to avoid any node.
 */
function findCopiesToRead(
  request: Request,
  candidates: readonly CurrentCopy[],
): readonly CurrentCopy[] | undefined {
  const { mount, owner, state } = request;
  if (!protectsPlace(state, owner.spec)) return undefined;
  const filled = candidates.filter(({ record }) => !isUnusedCopy(record));
  if (filled.some(({ record }) => record.isPerNode)) return undefined;
  const written = filled.filter(({ record }) => record.serviceId !== "");
  if (written.length > 0) return written;
  const needsChoice =
    filled.every(({ record }) => isImported(record)) && !mayReadAnyImport(state, mount.name, owner);
  return needsChoice && filled.length > 0 ? filled : spreadReaders(request, filled);
}

function spreadReaders(
  { mount, service, state, user }: Request,
  filled: readonly CurrentCopy[],
): readonly CurrentCopy[] | undefined {
  const isEverywhere = state
    .find("node", { by: "all" })
    .filter((node) => takesTasks(node) && meetsConstraints(user.spec, node))
    .every(({ id }) => filled.some((it) => isOnNode(it, id)));
  if (isEverywhere && isSpread(service.spec, mount)) return undefined;
  const usable = filled.filter((it) => nodesOf(state, it).some(takesTasks));
  const pool = usable.length > 0 ? usable : filled;
  const chosen = pool[user.slot % pool.length];
  return chosen && [chosen];
}

/** Global writers give each node separate data, unless their constraints leave them one node, on which the task can join them. */
function findSoleCopy(
  { owner, service, state, user }: Request,
  writers: readonly Sharer[],
  all: readonly CurrentCopy[],
): readonly CurrentCopy[] {
  if (!protectsPlace(state, owner.spec) || !fitsOnOneNode(service.spec)) return [];
  const [node, other] = state
    .find("node", { by: "all" })
    .filter((it) => writers.some((one) => meetsConstraints(one.service.spec.task, it)));
  if (node === undefined || other !== undefined || !meetsConstraints(user.spec, node)) return [];
  return all.filter((it) => isOnNode(it, node.id));
}

/** A slot's record outlasts its last writable mount, but no longer follows its tasks. */
function findLastRecord(request: Request): SlotRecord | undefined {
  const { owner, state, user } = request;
  const record = findRecord(state, slotRecords, keyOfSlot(owner, user.slot));
  if (record === undefined || tracksSlots(state, owner.spec)) return record;
  return (findReaderNodeId(request) ?? record.nodeId) === record.nodeId ? record : undefined;
}

/** A slot that writes nothing has no record, so only its tasks tell which copy it has read. */
function findReaderNodeId({
  mount,
  state,
  user: { serviceId, slot },
}: Request): string | undefined {
  return state
    .find("task", { by: "slot", serviceId, slot })
    .filter((it) => it.status.container?.containerId && findMount(it, mount.name))
    .sort(newestFirst)[0]?.nodeId;
}

/**
 * Where each node has separate data, or constraints keep the writer apart, a reader keeps the volume beside its own data,
 * even if no writer has filled it.
 */
function hasEmptyCopy(
  request: Request,
  last: SlotRecord | undefined,
  candidates: readonly CurrentCopy[],
): boolean {
  const { mount, state } = request;
  if (mount.isWritable || !last?.readVolumes?.includes(mount.source)) return false;
  const own = findCopy(state, mount.name, last.nodeId);
  if (state.get("node", last.nodeId) === undefined || (own && !isUnusedCopy(own))) return false;
  const others = candidates.filter(({ record }) => record.nodeId !== last.nodeId);
  return others.length > 0 && others.every((it) => it.record.isPerNode || isKeptApart(request, it));
}

/** A new slot of several takes over from the same slot of a removed service. The first also takes a sole copy that is no other slot's. */
function findInherited(
  { state, user, service }: Request,
  candidates: readonly CurrentCopy[],
): readonly CurrentCopy[] {
  const inherited = candidates.find(
    ({ record }) =>
      record.writer.endsWith(`.${user.slot}`) &&
      state.get("service", record.serviceId) === undefined,
  );
  if (inherited !== undefined) return [inherited];
  const isFree = ({ record }: CurrentCopy): boolean =>
    record.serviceId !== service.id && !(record.isPerNode && record.writer !== "");
  return user.slot === 1 && candidates.length === 1 ? candidates.filter(isFree) : [];
}

/** Two services whose constraints keep them apart cannot be meant to share their data. */
function isSeparate(request: Request, current: CurrentCopy): boolean {
  return request.mount.isWritable && isKeptApart(request, current);
}

function isKeptApart({ state, user, service }: Request, current: CurrentCopy): boolean {
  const other = state.get("service", current.record.serviceId);
  if (other === undefined || other.id === service.id) return false;
  if (service.spec.replicated === undefined) return false;
  const suitsOther = (node: Node): boolean => meetsConstraints(other.spec.task, node);
  return (
    nodesOf(state, current).some(suitsOther) &&
    !state
      .find("node", { by: "all" })
      .some((node) => suitsOther(node) && meetsConstraints(user.spec, node))
  );
}

/** A cloned host has the same markers, so a slot leaves a node that still exists only for the same host. */
function chooseNode(
  { state, user, mount }: Request,
  current: CurrentCopy,
  last: CopyRecord | undefined,
): Node | undefined {
  const nodes = nodesOf(state, current);
  if (nodes.length < 2) return nodes[0];
  const isUp = ({ status }: Node): boolean => status.state !== "DOWN";
  const known =
    nodes.find(({ id }) => id === last?.nodeId) ??
    nodes.find(({ id }) => hasWriter(state, id, mount.name));
  if (known === undefined) {
    const isOpen = (node: Node): boolean => isUp(node) && node.spec.availability === "ACTIVE";
    return nodes.find((node) => isOpen(node) && meetsConstraints(user.spec, node)) ?? nodes[0];
  }
  const hostname = known.description?.hostname;
  const rejoined = nodes.find((node) => isUp(node) && node.description?.hostname === hostname);
  return isUp(known) ? known : (rejoined ?? known);
}

function nodesOf(state: SwarmState, { onNodes }: CurrentCopy): readonly Node[] {
  return onNodes.flatMap(({ nodeId }) => state.get("node", nodeId) ?? []);
}

function hasWriter(state: SwarmState, nodeId: string, name: string): boolean {
  return usersOf(state, volumeOn(name, nodeId)).some((task) => findMount(task, name)?.isWritable);
}

export function findMount(user: VolumeUser, name: string): VolumeMount | undefined {
  return listVolumeMounts(user).find((mount) => mount.name === name);
}
