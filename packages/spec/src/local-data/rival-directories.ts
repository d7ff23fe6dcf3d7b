// Two hosts can each have a directory that may be the current one: the swarm's backup may predate a move, or a part of the
// directory may have been restored on another host. The user then chooses.

import type { Node, Task } from "@swarmkit/proto/types";
import { type RestoreRecord, restoreRecords } from "../backups/records.ts";
import { parseCopyKey } from "../backups/restore-steps.ts";
import { findRecord, listRecords, type SwarmState } from "../swarm-state.ts";
import { bindingsOf } from "./bindings.ts";
import {
  type DirectoryRecord,
  directoryRecords,
  isOnOwnDisk,
  isWithin,
  toHostName,
  unknownDirectory,
} from "./directories.ts";
import { findNodeOf, findStackHome, listDirectories, toPathPrefix } from "./directory-locator.ts";
import { choosePath, findSpelling, relocatePath } from "./path-choices.ts";
import { checkPlacement, describeLeftUser, type Obstacle } from "./path-users.ts";
import { protectsData } from "./protection.ts";
import { listSeparateWriters } from "./separate-writers.ts";
import { slotOfService } from "./volume-mounts.ts";

/** Makes old copies of the rivals, except those that a writer uses now. */
export function withoutRivals(state: SwarmState, record: DirectoryRecord): DirectoryRecord {
  const { formerHostnames, path, rivalHostnames = [] } = record;
  const used = listDirectories(state, path).flatMap((it) => (it.isWritable ? it.hostname : []));
  const left = rivalHostnames.filter((it) => !used.includes(it));
  const formers = [...new Set([...formerHostnames, ...left])];
  return { ...record, formerHostnames: formers, rivalHostnames: [] };
}

export type RivalChoice =
  | Obstacle
  | {
      readonly directories: ReadonlyMap<string, DirectoryRecord>;
      /** These continue with the chosen directory. */
      readonly restores: ReadonlyMap<string, RestoreRecord>;
      /** The hosts from which the directory's other users, and those of its parts, must follow. */
      readonly leftHostnames: readonly string[];
    };

/** Returns undefined unless a recovery or a replica waits for the choice. */
export function chooseRival(state: SwarmState, path: string, node: Node): RivalChoice | undefined {
  const written = [...listRecords(state, directoryRecords, toPathPrefix(path))].filter(
    ([, it]) => it.path === path && (it.isWritable || it.rivalHostnames?.length),
  );
  const waiting = [...listRecords(state, restoreRecords)].filter(
    ([, { isIncomplete, phase, survivors }]) =>
      isIncomplete && phase === "failed" && survivors.some((it) => parseCopyKey(it).name === path),
  );
  const mayChoose = (service: string): boolean =>
    waiting.some(([key]) => key === service) ||
    !findRecord(state, restoreRecords, service)?.isIncomplete;
  const host = toHostName(node);
  const contested = written
    .map(([, it]) => it)
    .filter((it) => it.rivalHostnames?.length && mayChoose(it.service));
  const isOwn = (it: DirectoryRecord): boolean => findNodeOf(state, it)?.id === node.id;
  const isRival = contested.some((it) => it.rivalHostnames?.includes(host.hostname));
  const isKept = contested.some(isOwn);
  if (!isKept && !isRival) return undefined;
  const hosts = new Set(contested.map(({ hostname }) => hostname));
  if (!isKept && hosts.size > 1)
    return {
      why: "several replicas have a directory at that path",
      remedy:
        "choose one of their nodes, and then run 'swarmctl service move SERVICE.SLOT NODE --no-copy'",
    };
  const users = written.filter(([, it]) => hosts.has(it.hostname));
  const moved = isKept ? [] : users.map(([, it]) => it);
  const [obstacle] = moved
    .flatMap(({ service: name }) => state.find("service", { by: "name", name }))
    .flatMap((service) => checkPlacement(state, service, path, node) ?? []);
  if (obstacle !== undefined) return obstacle;
  const givenUp = contested
    .flatMap((it) => [...(it.rivalHostnames ?? []), ...(isKept ? [] : [it.hostname])])
    .filter((it) => it !== host.hostname);
  const choose = (it: DirectoryRecord): DirectoryRecord => ({
    ...it,
    ...(isKept ? {} : host),
    ...(!isKept || isOwn(it) ? unknownDirectory : {}),
    formerHostnames: [...new Set([...it.formerHostnames, ...givenUp])],
    rivalHostnames: [],
  });
  const survives = (copy: string): boolean => {
    const { name, nodeId } = parseCopyKey(copy);
    const other = state.get("node", nodeId);
    return name !== path || (other !== undefined && !givenUp.includes(toHostName(other).hostname));
  };
  const resume = (it: RestoreRecord): RestoreRecord => ({
    ...it,
    phase: "waiting",
    error: "",
    survivors: it.survivors.filter(survives),
  });
  const departed = listDirectories(state)
    .filter((it) => it.isWritable && it.path !== path && isWithin(it.path, path))
    .filter((it) => it.formerHostnames.includes(host.hostname) && givenUp.includes(it.hostname));
  const left = isKept ? new Set(departed.map(({ hostname }) => hostname)) : hosts;
  return {
    // A recovery places each service itself.
    leftHostnames: waiting.length > 0 ? [] : [...left],
    directories: new Map(users.map(([key, it]) => [key, choose(it)])),
    restores: new Map(waiting.map(([key, it]) => [key, resume(it)])),
  };
}

export interface GivenUpPath {
  readonly node: Node;
  readonly path: string;
  /** Whether the chosen node has had the path before. */
  readonly isReturn: boolean;
}

/**
 * Returns the directories of which the chosen one is meant to be a copy. There are none if the leader will refuse the choice,
 * or after a recovery, whose rivals are expected to differ.
 */
export function listGivenUpPaths(
  state: SwarmState,
  typed: string,
  node: Node,
): readonly GivenUpPath[] {
  const path = findSpelling(state, typed);
  const rival = chooseRival(state, path, node);
  if (rival && "why" in rival) return [];
  const left = (rival ?? choosePath(state, path, node)).leftHostnames;
  if ("why" in relocatePath(state, path, left, node)) return [];
  const written = listDirectories(state).filter((it) => it.isWritable && isWithin(it.path, path));
  const parts = written.filter((it) => it.path !== path && it.formerHostnames.length > 0);
  if (rival && parts.length === 0) return [];
  const { hostname } = toHostName(node);
  return left.flatMap((source) => {
    const from = findNodeOf(state, { hostname: source, nodeId: "" });
    const returning = written.filter(
      (it) => it.hostname === source && it.formerHostnames.includes(hostname),
    );
    // A part has been the only files of the directory on its new host.
    const paths = rival && returning.length > 0 ? returning.map((it) => it.path) : [path];
    const isReturn = returning.length > 0;
    return from ? [...new Set(paths)].map((it) => ({ node: from, path: it, isReturn })) : [];
  });
}

/**
 * Returns the same for a move without a copy, with each directory's path in the container. A deployment has compared those of
 * a stack's home.
 */
export function listPathsLeftByMove(
  state: SwarmState,
  { serviceId, slot }: Task,
  node: Node,
): readonly (GivenUpPath & { readonly target: string })[] {
  const service = state.get("service", serviceId);
  if (!service || !protectsData(state, service.spec)) return [];
  const user = slotOfService(service, slot);
  const isRefused =
    describeLeftUser(state, service, slot, node) !== undefined ||
    listSeparateWriters(state, user).some(
      (it) => it.nodeId === node.id && it.own.role !== "shared",
    );
  if (isRefused || findStackHome(state, user)) return [];
  return bindingsOf(state, user).flatMap(({ directory, isWritable, name: path, role }) => {
    if (!directory || !isWritable || role === "scratch" || !isOnOwnDisk(directory)) return [];
    const from = findNodeOf(state, directory);
    if (!from || from.id === node.id || directory.rivalHostnames?.length) return [];
    const isReturn = directory.formerHostnames.includes(toHostName(node).hostname);
    return { node: from, path, isReturn, target: directory.target };
  });
}
