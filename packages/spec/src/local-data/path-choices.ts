// Decides what the choice of a node's directory changes.

import type { Finding, Node, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "../constraint.ts";
import { isEqual } from "../equal.ts";
import { isNodeLost } from "../fitness/judge-fitness.ts";
import { isCurrent, isWanted, mayBeRunning } from "../liveness.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import { listRecords, type SwarmState } from "../swarm-state.ts";
import {
  type DirectoryRecord,
  directoryRecords,
  hostPathOf,
  isOnShare,
  isWithin,
  leaveShare,
  toHostName,
  unknownDirectory,
} from "./directories.ts";
import { toWarning } from "./left-data.ts";
import { isTemplated } from "./local-volumes.ts";
import { judgePaths, listOpenPaths, type PathSurvey, toSurveyKey } from "./path-surveys.ts";
import { protectsPlace, roleOf } from "./protection.ts";
import { type Binding, bindingsOf } from "./read-model/bindings.ts";
import {
  findNodeOf,
  isLeftOver,
  listDirectories,
  listOfPath,
} from "./read-model/directory-locator.ts";
import { listPathPeers } from "./read-model/path-peers.ts";
import {
  findObstacle,
  listPathUsers,
  listTies,
  type Obstacle,
  type PathUser,
} from "./read-model/path-users.ts";
import { listSeparateWriters } from "./read-model/separate-writers.ts";
import { keyOfSlot } from "./read-model/slot-locator.ts";

interface PathChoice {
  /** The slots that have had another directory at the path accept the present one. */
  readonly directories: ReadonlyMap<string, DirectoryRecord>;
  /** The tasks that have no directory yet go to the node. */
  readonly surveys: ReadonlyMap<string, PathSurvey>;
  /** The hosts that the path's writers leave. Empty if the choice is meant for a replica that has its own files on the node. */
  readonly leftHostnames: readonly string[];
}

/** Records have a path as its mounts spell it, whereas a shell's completion adds a slash. */
export function findSpelling(state: SwarmState, typed: string): string {
  const mounted = listPathPeers(state, { isWritable: true, name: typed }).map(
    (it) => it.mount.name,
  );
  if (mounted.includes(typed)) return typed;
  return mounted.find((it) => isWithin(it, typed) && isWithin(typed, it)) ?? typed;
}

/** A choice does not release a task that waits for a lost node which may still write to its share. */
export function findWaitingOnShare(state: SwarmState, path: string): Task | undefined {
  const awaitsLostNode = ({ directory, name, place }: Binding): boolean =>
    name === path &&
    isOnShare(directory) &&
    place?.isRequired === true &&
    isNodeLost(state.get("node", place.nodeId));
  return [...new Set(listDirectories(state, path).map(({ service }) => service))]
    .flatMap((name) => state.find("service", { by: "name", name }))
    .flatMap(({ id }) => state.find("task", { by: "service", serviceId: id }))
    .filter((it) => isCurrent(it) && (it.slot > 0 || it.jobIteration !== undefined))
    .find((it) => bindingsOf(state, it).some(awaitsLostNode));
}

export function choosePath(state: SwarmState, path: string, node: Node): PathChoice {
  const open = state
    .find("task", { by: "task-state", state: "PENDING" })
    .filter((task) => isWanted(task) && meetsConstraints(task.spec, node))
    .flatMap((task) => listOpenPaths(state, task).map((it) => ({ ...it, task })))
    .filter(({ survey }) => survey.path === path);
  // The node would reject a waiting task that still expects the files that it has read elsewhere.
  const isGivenUp = (record: DirectoryRecord): boolean =>
    !record.isWritable && open.some(({ binding }) => isEqual(binding.directory, record));
  const surveys = open.map(
    ({ survey }) => [toSurveyKey(survey), { ...survey, chosenId: node.id }] as const,
  );
  const hosts = listWriterHosts(state, path, node);
  const isWritersNode = (id: string): boolean =>
    hosts.includes(state.get("node", id)?.description?.hostname ?? "");
  const followsWriter = ({ binding, task }: (typeof open)[number]): boolean =>
    hosts.includes(binding.directory?.hostname ?? "") ||
    judgePaths(state, task).some(
      (it) => it.path === path && it.nodeIds?.length === 1 && it.nodeIds.every(isWritersNode),
    );
  const records = listOfPath(state, path).filter(([, it]) => !isScratch(state, it));
  const isSeparate =
    records.some(([, it]) => needsChoice(state, it, node)) || !open.every(followsWriter);
  const leftHostnames = isSeparate ? [] : hosts;
  const keepsShare = (it: DirectoryRecord): boolean =>
    isOnShare(it) && !leftHostnames.includes(it.hostname);
  const directories = records
    .filter(([, it]) => keepsShare(it) || findNodeOf(state, it)?.id === node.id || isGivenUp(it))
    .map(([key, it]) => [key, { ...it, ...unknownDirectory }] as const);
  return { directories: new Map(directories), surveys: new Map(surveys), leftHostnames };
}

/** Any directory will do for scratch space, so a choice is never meant for it. */
function isScratch(state: SwarmState, { path, service: name }: DirectoryRecord): boolean {
  return state.find("service", { by: "name", name }).some(({ spec }) => {
    const mounts = spec.task.container?.mounts ?? [];
    const own = mounts.filter((it) => hostPathOf(it) === path || isTemplated(hostPathOf(it)));
    return own.length > 0 && own.every((it) => roleOf(spec, it) === "scratch");
  });
}

/** Neither a former user of the path nor a reader that runs has to accept the node's directory, and a share is no separate copy. */
function needsChoice(state: SwarmState, record: DirectoryRecord, node: Node): boolean {
  if (isOnShare(record)) return false;
  const [service] = state.find("service", { by: "name", name: record.service });
  if (service === undefined || findNodeOf(state, record)?.id !== node.id) return false;
  const sources = service.spec.task.container?.mounts.map(hostPathOf) ?? [];
  if (!sources.some((it) => it === record.path || isTemplated(it))) return false;
  return (
    record.isWritable ||
    state
      .find("task", { by: "service", serviceId: service.id })
      .some(
        (it) => isWanted(it) && it.status.state !== "RUNNING" && [node.id, ""].includes(it.nodeId),
      )
  );
}

export interface Relocation {
  readonly directories: ReadonlyMap<string, DirectoryRecord>;
  readonly findings: readonly Finding[];
  readonly discardedNodeIds: readonly string[];
}

/** Returns the other hosts on which protected services write to the path, or to a part of it, or read the writers' share. */
function listWriterHosts(state: SwarmState, path: string, node: Node): readonly string[] {
  const peers = listPathPeers(state, { isWritable: true, name: path }).filter(({ service }) =>
    protectsPlace(state, service.spec),
  );
  if (!peers.some(({ mount }) => mount.name === path)) return [];
  const isMounted = (it: DirectoryRecord): boolean =>
    peers.some(
      ({ mount, service }) =>
        mount.isWritable && mount.name === it.path && service.spec.annotations.name === it.service,
    );
  const written = listWithin(state, path).filter(([, it]) => it.isWritable && isMounted(it));
  const sharing = written.some(([, it]) => isOnShare(it))
    ? listWithin(state, path).filter(
        ([, it]) =>
          isOnShare(it) &&
          peers.some(({ service }) => service.spec.annotations.name === it.service),
      )
    : [];
  const others = [...written, ...sharing].filter(([, it]) => findNodeOf(state, it)?.id !== node.id);
  return [...new Set(others.map(([, { hostname }]) => hostname))];
}

/** Makes the node's directory the one copy for everything that has used the path, or a part of it, on the given hosts. */
export function relocatePath(
  state: SwarmState,
  path: string,
  hostnames: readonly string[],
  node: Node,
): Obstacle | Relocation {
  // All hosts that have the path on a share have one copy.
  const isSharing = (hostname: string): boolean =>
    listWithin(state, path).some(([, it]) => it.hostname === hostname && isOnShare(it));
  if (new Set(hostnames.map((it) => isSharing(it) || it)).size > 1)
    return {
      why: "several replicas have a directory at that path",
      remedy: "take one of them there with 'swarmctl service move SERVICE.SLOT NODE --no-copy'",
    };
  const host = toHostName(node);
  const sources = hostnames.flatMap(
    (hostname) => findNodeOf(state, { hostname, nodeId: "" }) ?? [],
  );
  const users = sources.flatMap((source) => listPathUsers(state, path, source));
  const obstacle =
    users.flatMap(
      (it) => findObstacle(state, it, path, node) ?? findRival(state, it, node) ?? [],
    )[0] ??
    sources.flatMap((it) => findUser(state, path, it, isSharing(toHostName(it).hostname)) ?? [])[0];
  if (obstacle !== undefined) return obstacle;
  const moved = listWithin(state, path)
    .filter(([key, it]) => hostnames.includes(it.hostname) && !key.endsWith(`.${it.nodeId}`))
    .filter(([, it]) => !isLeftOver(state, it) || it.isWritable);
  const move = (it: DirectoryRecord): DirectoryRecord => {
    const isOwn = it.isWritable && !isOnShare(it);
    const left = new Set([...it.formerHostnames, ...(isOwn ? [it.hostname] : [])]);
    left.delete(host.hostname);
    const history = { ...leaveShare(it), formerHostnames: [...left], rivalHostnames: [] };
    return { ...it, ...unknownDirectory, ...host, ...history };
  };
  const findings = users.flatMap((it) =>
    listTies(state, it, path, node).map(({ kind, name }) => {
      const key = keyOfSlot(it.service, it.user.slot);
      const remedy =
        kind === "path"
          ? `copy that too, and run '${formatShellLine(["swarmctl", "volume", "choose", name, "--node", host.hostname])}'`
          : `once the replica exists, bring that along with '${formatShellLine(["swarmctl", "service", "move", key, host.hostname])}'`;
      const what = `${key} cannot start on ${host.hostname} yet: it also needs ${name}, which is on another node`;
      return toWarning("data-split", key, what, remedy);
    }),
  );
  return {
    directories: new Map(moved.map(([key, it]) => [key, move(it)])),
    findings,
    discardedNodeIds: sources.map(({ id }) => id),
  };
}

function listWithin(state: SwarmState, path: string): readonly [string, DirectoryRecord][] {
  return [...listRecords(state, directoryRecords)].filter(([, it]) => isWithin(it.path, path));
}

/** The node's directory must not be the separate data of another replica. */
function findRival(
  state: SwarmState,
  { binding, user }: PathUser,
  node: Node,
): Obstacle | undefined {
  if (binding.directory?.formerHostnames.includes(toHostName(node).hostname)) return undefined;
  const writer = listSeparateWriters(state, user).find(
    ({ nodeId, own }) => nodeId === node.id && own.name === binding.name && own.role !== "shared",
  );
  return (
    writer && {
      why: `${writer.key} has its own data in it on that node`,
      remedy: "choose another node",
    }
  );
}

/** What a running program has yet to write cannot be in the user's copy. Nothing would take a reader off a share. */
function findUser(
  state: SwarmState,
  path: string,
  source: Node,
  isShare: boolean,
): Obstacle | undefined {
  if (isNodeLost(source)) return undefined;
  const task = state
    .find("task", { by: "node", nodeId: source.id })
    .filter(mayBeRunning)
    .find((it) =>
      bindingsOf(state, it).some(
        ({ isWritable, kind, name }) =>
          kind === "path" && (isWritable || (isShare && it.slot > 0)) && isWithin(name, path),
      ),
    );
  if (task === undefined) return undefined;
  return {
    why: `${task.serviceAnnotations.name} is still ${isShare ? "using" : "writing to"} it on ${toHostName(source).hostname}`,
    remedy:
      "scale that service to 0, and wait until it has stopped; then copy its last changes, and choose again",
  };
}
