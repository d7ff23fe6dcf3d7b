// Decides which nodes may run a protected replica whose host paths no record places yet. The leader asks the nodes who has
// files there, and stores the answers as a survey.

import type { Node, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "../constraint.ts";
import { isNodeInvalid } from "../fitness/judge-fitness.ts";
import { resourceKinds } from "../labels.ts";
import { isWanted } from "../liveness.ts";
import { nameSome } from "../parse/name-some.ts";
import { hasFeature } from "../policies/node-features.ts";
import { isPending } from "../problems/membership.ts";
import { defineRecordKind, escapeKey, type RecordKind } from "../records/record-kind.ts";
import { findRecord, type SwarmState } from "../swarm-state.ts";
import { newestFirst } from "../text/time.ts";
import {
  fitsOnOneNode,
  hostPathOf,
  isDataPath,
  isOnOwnDisk,
  isOnShare,
  isWithin,
  listParents,
  pathsOverlap,
  placesWriter,
  toHostName,
} from "./directories.ts";
import { findLabels, protectsPlace } from "./protection.ts";
import { type Binding, bindingsOf, findDataNode } from "./read-model/bindings.ts";
import {
  findNodeOf,
  findServiceAndStack,
  findStackHome,
  listDirectories,
  listOfPath,
  omitPerNodeCopies,
} from "./read-model/directory-locator.ts";
import { listDataOn } from "./read-model/node-data.ts";
import {
  listPathPeers,
  listPathSharers,
  listSoleWriters,
  listWritten,
} from "./read-model/path-peers.ts";
import { hasRejectedBind } from "./read-model/places.ts";
import { ownerOf } from "./read-model/volume-locator.ts";
import {
  deadMountDoubt,
  formatDoubt,
  hasStarted,
  moveMarkerOf,
  rivalFilesDoubt,
  silentNodesDoubt,
} from "./task-moves.ts";
import { withSlotPaths } from "./templated-sources.ts";
import type { VolumeUser } from "./volume-mounts.ts";

/** What the nodes, by ID, have last said about one of a service's paths. A node that does not answer keeps its last answer. */
export interface PathSurvey {
  readonly service: string;
  readonly path: string;
  /** The nodes with files on their own disks, with the path on a share, and with neither. */
  readonly local: readonly string[];
  readonly shared: readonly string[];
  readonly empty: readonly string[];
  /** The nodes that have reported a dead mount during this wait, and have shown neither a share nor files since. */
  readonly unreadable: readonly string[];
  /** How many different exports with files the shared ones have. A node with an export that the path cannot mean is empty. */
  readonly exportCount: number;
  /** Set only while tasks wait, so that each placement gets new answers. */
  readonly isCurrent: boolean;
  /** The node that the user has chosen for the tasks that wait. */
  readonly chosenId: string;
}

export const noSurvey: PathSurvey = {
  service: "",
  path: "",
  local: [],
  shared: [],
  empty: [],
  unreadable: [],
  exportCount: 0,
  isCurrent: false,
  chosenId: "",
};

export const surveyRecords: RecordKind<PathSurvey> = defineRecordKind<PathSurvey>(
  resourceKinds.pathSurvey,
  "The nodes that have files at the absolute paths of new tasks",
  { ...noSurvey, local: [], shared: [], empty: [], unreadable: [] },
);

export function toSurveyKey({ path, service }: Pick<PathSurvey, "path" | "service">): string {
  return `${escapeKey(path)}:${service}`;
}

export interface OpenPath {
  readonly binding: Binding;
  readonly survey: PathSurvey;
  /** The nodes that meet the task's constraints. */
  readonly nodes: readonly Node[];
}

export interface PathVerdict {
  readonly path: string;
  /** Whether the nodes have yet to answer. */
  readonly isAwaited?: boolean;
  /** Undefined if any node will do. */
  readonly nodeIds?: readonly string[] | undefined;
  /** Set if no node may run the task. */
  readonly doubt?: string;
}

export function awaitsPaths(task: Task): boolean {
  const mounts = task.nodeId === "" ? withSlotPaths(task).spec.container?.mounts : undefined;
  return mounts?.some((it) => isDataPath(hostPathOf(it))) === true;
}

/** Returns the paths of an unassigned task for which there is a choice of nodes, and which neither a home nor a record decides. */
export function listOpenPaths(state: SwarmState, given: Task): readonly OpenPath[] {
  if (!awaitsPaths(given) || !protectsPlace(state, findLabels(state, given))) return [];
  const task = withSlotPaths(given);
  const nodes = state
    .find("node", { by: "all" })
    .filter((it) => !isPending(it) && meetsConstraints(task.spec, it));
  if (nodes.length === 0) return [];
  const { service } = findServiceAndStack(state, task);
  const own = findDataNode(state, task);
  const bindings = bindingsOf(state, task);
  // A volume that seems unused may be getting its first files from the task that is being replaced.
  const hasVolume = bindings.some(
    (it) =>
      it.isWritable &&
      it.location &&
      it.role !== "scratch" &&
      !isNodeInvalid(it.node) &&
      it.node?.id === own?.nodeId,
  );
  // Such a node is only preferred, so the files that the replica has read there still limit the alternatives.
  const isStaying = ({ directory, isUnused, isWritable }: Binding): boolean =>
    (own?.isRequired || (hasVolume && (isWritable || isUnused || !directory?.identity))) &&
    moveMarkerOf(task) !== "planned";
  const homePaths = findStackHome(state, task)?.paths ?? [];
  return bindings.flatMap((binding) => {
    const { kind, name: path, role } = binding;
    if (kind !== "path" || role === "scratch" || !isDataPath(path)) return [];
    if (homePaths.includes(path)) return [];
    const subject = { service, path };
    const stored = findRecord(state, surveyRecords, toSurveyKey(subject));
    const open = { binding, nodes, survey: stored ?? { ...noSurvey, ...subject } };
    if (nodes.length === 1 && listRemovedHosts(state, task, open).length === 0) return [];
    // Asking before the first attempt would make every failover wait for the node that has just failed.
    if (mayLeaveShare(binding) && hasRejectedBind(state, task)) return open;
    if (isPlacedByRecord(state, binding)) return [];
    // A replica that its other data keeps on its node continues with what it has had there.
    if (isStaying(binding) && own?.nodeId === findLastNodeId(state, task, binding)) return [];
    return open;
  });
}

function mayLeaveShare({ directory, isFree, isWritable }: Binding): boolean {
  return isFree && isWritable && isOnShare(directory);
}

/** A stack's home overrides a record on another host. Only the loss of a writer's files there has needed the user's consent. */
function isPlacedByRecord(state: SwarmState, binding: Binding): boolean {
  const { directory, isFree, isUnused, isWritable, node } = binding;
  if (!isWritable || !directory || !placesWriter(directory) || (isFree && isUnused)) return false;
  return directory.isWritable || findNodeOf(state, directory)?.id === node?.id;
}

export function judgePaths(state: SwarmState, task: Task): readonly PathVerdict[] {
  return listOpenPaths(state, task).map((open) => {
    const left = listLeftHosts(state, open.binding);
    const nodes = open.nodes.filter((it) => !left.includes(toHostName(it).hostname));
    const verdict = judgePath(state, task, { ...open, nodes });
    const isAny = !verdict.nodeIds && !verdict.isAwaited && !verdict.doubt;
    const rest = isAny && left.length > 0 && { nodeIds: nodes.map(({ id }) => id) };
    return { path: open.survey.path, ...verdict, ...rest };
  });
}

/** Returns the hosts that a reader's writers have left. A survey can predate a restore, and then shows files only there. */
function listLeftHosts(state: SwarmState, binding: Binding): readonly string[] {
  if (binding.isWritable) return [];
  const written = listWritten(state, binding);
  return written
    .flatMap((it) => (isWithin(binding.name, it.path) ? it.formerHostnames : []))
    .filter((host) => !written.some(({ hostname }) => hostname === host));
}

function judgePath(state: SwarmState, task: Task, open: OpenPath): Omit<PathVerdict, "path"> {
  const { binding, nodes, survey } = open;
  if (survey.chosenId !== "") return { nodeIds: [survey.chosenId] };
  if (!survey.isCurrent) return { isAwaited: true };
  const eligible = new Set(nodes.map(({ id }) => id));
  const among = (ids: readonly string[]): string[] =>
    [...new Set(ids)].filter((id) => eligible.has(id));
  const [local, shared] = [among(survey.local), among(survey.shared)];
  if (mayLeaveShare(binding)) return { nodeIds: orAny(shared) };
  const found = [...local, ...shared];
  // A global service's hook may use any node's files.
  const isPerNode =
    ownerOf(state, task)?.spec.global !== undefined ||
    !fitsOnOneNode(state.get("service", task.serviceId)?.spec ?? {});
  // Any other node would give the replica the share's bare mount point.
  const isShare = shared.length > 0 && (binding.role === "shared" || local.length === 0);
  const mayDiffer = isPerNode && binding.role !== "shared";
  if (survey.exportCount > 1 && binding.isWritable && !mayDiffer) return doubtRivals(open, shared);
  if (isPerNode && binding.isWritable)
    return { nodeIds: isShare ? shared : orAny(omitTaken(state, task, found)) };
  const ownId = findOwnCopy(state, task, binding)?.id;
  // Its node is presumed to have the files that the record shows, until it says otherwise.
  const presumed = isOnOwnDisk(binding.directory)
    ? omit(among([ownId ?? ""]), survey.empty)
    : local;
  const ownIds = presumed.filter((id) => id === ownId);
  if (ownIds.length > 0) return { nodeIds: ownIds };
  const users = isPerNode ? [] : listUsers(state, task, binding);
  const writerIds = among(users.flatMap((it) => (it.isWritable ? it.nodeId : [])));
  if (omit(writerIds, shared).length < writerIds.length) return { nodeIds: shared };
  // A writer's node that has not answered is presumed to have the files.
  const withFiles = omit(writerIds, survey.empty);
  // A writer inside the path says nothing about the rest of it.
  const isDecided = users.some((it) => it.isWritable && isWithin(binding.name, it.path));
  const rivalIds = isDecided ? [] : omit(local, withFiles);
  if (withFiles.length > 0 && rivalIds.length === 0)
    return { nodeIds: keepClosest(withFiles, users, task, binding) };
  const isWritten = binding.isWritable || (!isPerNode && listPathPeers(state, binding).length > 0);
  const havingIds = among([...found, ...withFiles]);
  if (isWritten && (local.length > 0 || survey.exportCount > 1) && havingIds.length > 1)
    return doubtRivals(open, havingIds);
  const nodeIds = orAny(found) ?? orAny(writerIds) ?? orAny(among(users.map((it) => it.nodeId)));
  const removed = isPerNode || havingIds.length > 0 ? [] : listRemovedHosts(state, task, open);
  const isFirst = users.length === 0 && local.length === 0 && binding.directory === undefined;
  const silentIds = nodeIds ? (isFirst ? listUnreadable(open) : []) : listSilent(state, task, open);
  // A drain gives up a dead mount, unless the replica has used it.
  const lastId = findLastNodeId(state, task, binding);
  const drainedIds = survey.unreadable.filter(
    (id) => id !== lastId && state.get("node", id)?.spec.availability === "DRAIN",
  );
  return doubtSilence(open, omit(silentIds, drainedIds), removed) ?? { nodeIds };
}

function doubtSilence(
  open: OpenPath,
  nodeIds: readonly string[],
  removed: readonly string[],
): Pick<PathVerdict, "doubt"> | undefined {
  const { path, unreadable } = open.survey;
  const deadIds = nodeIds.filter((id) => unreadable.includes(id));
  const [hosts, why] =
    deadIds.length > 0
      ? [nameNodes(open, deadIds), deadMountDoubt]
      : [[...removed, ...nameNodes(open, nodeIds)], silentNodesDoubt];
  if (hosts.length === 0) return undefined;
  const doubt = `no node has reported files there, but ${nameSome(hosts)} ${why}`;
  return { doubt: formatDoubt(path, doubt) };
}

function doubtRivals(open: OpenPath, nodeIds: readonly string[]): Pick<PathVerdict, "doubt"> {
  const why = `${nameSome(nameNodes(open, nodeIds))} ${rivalFilesDoubt}`;
  return { doubt: formatDoubt(open.survey.path, why) };
}

/** Of writers with separate files, a replica joins those of its own service, or else those of the very same path. */
function keepClosest(
  nodeIds: readonly string[],
  users: readonly PathUser[],
  { serviceId }: Task,
  { name }: Binding,
): readonly string[] {
  const same = users.filter((it) => it.isWritable && it.path === name);
  const keep = (some: readonly PathUser[]): readonly string[] | undefined =>
    orAny(nodeIds.filter((id) => some.some(({ nodeId }) => nodeId === id)));
  return keep(same.filter((it) => it.serviceId === serviceId)) ?? keep(same) ?? nodeIds;
}

/** Returns the hosts on which the path's writers or the slot itself have had files, and which are no longer in the swarm. */
function listRemovedHosts(
  state: SwarmState,
  task: Task,
  { binding, survey }: OpenPath,
): readonly string[] {
  const records = listPathPeers(state, binding).flatMap(({ mount, service }) =>
    listDirectories(state, mount.name).filter((it) => it.service === service.spec.annotations.name),
  );
  const lost = records.filter((it) => it.isWritable && isOnOwnDisk(it) && !findNodeOf(state, it));
  if (lost.length > 0) return [...new Set(lost.map(({ hostname }) => hostname))];
  return survey.local.filter(
    (id) => !state.get("node", id) && id === findLastNodeId(state, task, binding),
  );
}

/** Whether, by the nodes' last answers, a replica would find the files that it only reads on no other node. */
export function readsOnlyCopy(state: SwarmState, user: VolumeUser, binding: Binding): boolean {
  if (binding.isWritable || binding.role === "scratch" || !binding.directory) return false;
  const { service } = findServiceAndStack(state, user);
  const key = toSurveyKey({ path: binding.name, service });
  const { local, shared } = findRecord(state, surveyRecords, key) ?? noSurvey;
  const ownId = findLastNodeId(state, user, binding) ?? "";
  if (!local.includes(ownId)) return false;
  const others = omit([...local, ...shared], [ownId]).flatMap((id) => state.get("node", id) ?? []);
  return (
    findOwnCopy(state, user, binding) !== undefined ||
    !others.some((it) => meetsConstraints(user.spec, it))
  );
}

/** A reader continues with the files that it has had, unless no service writes them, or a writer has taken them to a new host. */
function findOwnCopy(state: SwarmState, task: VolumeUser, binding: Binding): Node | undefined {
  const node = state.get("node", findLastNodeId(state, task, binding) ?? "");
  if (node === undefined || binding.isWritable || binding.isUnused) return undefined;
  const isWritten = listDataOn(state, binding.directory?.nodeId ?? node.id).directories.some(
    (it) => it.isWritable && pathsOverlap(it.path, binding.name),
  );
  // A global writer's record ends with its node's ID, although the host may have rejoined.
  if (!isWritten && listPathSharers(state, binding).length === 0) return undefined;
  const { hostname } = toHostName(node);
  const hasMoved = [binding.name, ...listParents(binding.name)]
    .flatMap((path) => listDirectories(state, path))
    .some((it) => it.formerHostnames.includes(hostname));
  return hasMoved ? undefined : node;
}

function omit(nodeIds: readonly string[], others: readonly string[]): readonly string[] {
  const omitted = new Set(others);
  return nodeIds.filter((id) => !omitted.has(id));
}

function orAny(nodeIds: readonly string[]): readonly string[] | undefined {
  return nodeIds.length > 0 ? nodeIds : undefined;
}

function nameNodes({ nodes }: OpenPath, nodeIds: readonly string[]): readonly string[] {
  const named = new Set(nodeIds);
  return nodes.flatMap((it) => (named.has(it.id) ? toHostName(it).hostname : [])).sort();
}

/** Replicas that each have their own node take those with files first. */
function omitTaken(state: SwarmState, task: Task, nodeIds: readonly string[]): readonly string[] {
  const others = state
    .find("task", { by: "service", serviceId: task.serviceId })
    .filter((it) => isWanted(it) && it.slot !== task.slot);
  return omit(
    nodeIds,
    others.map(({ nodeId }) => nodeId),
  );
}

interface PathUser {
  readonly serviceId: string;
  readonly nodeId: string;
  readonly path: string;
  readonly isWritable: boolean;
}

/** Returns where the path's other users are: by their records, and by their tasks, which may not have started yet. */
function listUsers(state: SwarmState, task: Task, binding: Binding): readonly PathUser[] {
  const isOwnSlot = (it: Task): boolean => it.serviceId === task.serviceId && it.slot === task.slot;
  const globals = listSoleWriters(state, binding.name).map(
    ({ directory: { nodeId, path }, serviceId }) => ({ serviceId, nodeId, path, isWritable: true }),
  );
  const peers = listPathPeers(state, binding).flatMap(({ mount, service }) => {
    const { isWritable, name } = mount;
    const recorded = omitPerNodeCopies(listOfPath(state, name))
      .map(([, it]) => it)
      .filter((it) => it.service === service.spec.annotations.name && it.isWritable)
      .filter((it) => !isOnShare(it) && !(it.isUnused && service.id === task.serviceId))
      .flatMap((it) => findNodeOf(state, it)?.id ?? []);
    const assigned = state
      .find("task", { by: "service", serviceId: service.id })
      .filter(
        (it) => isWanted(it) && !isOwnSlot(it) && !isNodeInvalid(state.get("node", it.nodeId)),
      )
      .filter(({ spec }) => spec.container?.mounts.some((it) => hostPathOf(it) === name))
      .map(({ nodeId }) => nodeId);
    return [...recorded, ...assigned].map((nodeId) => ({
      serviceId: service.id,
      nodeId,
      path: name,
      isWritable,
    }));
  });
  return [...peers, ...globals];
}

/**
 * Returns the nodes that may have the files, but have never answered. A node that is unable to answer holds up only a
 * writer that it could run, and a slot that has run before waits only for the node on which it has, unless that may have
 * rejoined under another ID.
 */
function listSilent(
  state: SwarmState,
  task: Task,
  { binding, nodes, survey }: OpenPath,
): readonly string[] {
  if (binding.isUnused) return [];
  const lastId = state.get("node", findLastNodeId(state, task, binding) ?? "")?.id;
  const mayHave = (node: Node): boolean =>
    hasFeature(node, "host-paths") || (binding.isWritable && node.spec.availability === "ACTIVE");
  const asked = nodes.filter((it) => mayHave(it) && it.id === (lastId ?? it.id));
  return omit(
    asked.map(({ id }) => id),
    survey.empty,
  );
}

/** An empty share may be another export than that of a node which has had a dead mount, or is up but does not answer. */
function listUnreadable({ nodes, survey }: OpenPath): readonly string[] {
  if (survey.exportCount > 0) return [];
  const asked = nodes.filter((it) => it.status.state === "READY" && hasFeature(it, "host-paths"));
  const silentIds = omit(
    asked.map(({ id }) => id),
    [...survey.empty, ...survey.shared],
  );
  return [...silentIds, ...survey.unreadable];
}

function findLastNodeId(
  state: SwarmState,
  { serviceId, slot }: VolumeUser,
  binding: Binding,
): string | undefined {
  if (binding.directory !== undefined) return findNodeOf(state, binding.directory)?.id;
  const [last] = state
    .find("task", { by: "slot", serviceId, slot })
    .filter(
      (it) =>
        it.nodeId !== "" && (hasStarted(it) || ["SHUTDOWN", "ORPHANED"].includes(it.status.state)),
    )
    .filter(({ status }) => status.state !== "FAILED" || status.container?.containerId)
    .map(withSlotPaths)
    .filter((it) => it.spec.container?.mounts.some((one) => hostPathOf(one) === binding.name))
    .sort(newestFirst);
  return last?.nodeId;
}
