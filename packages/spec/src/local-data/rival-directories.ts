// Two hosts can each have a directory that may be the current one: the swarm's backup may predate a move, or a part of the
// directory may have been restored on another host. The user then chooses.

import type { Node } from "@swarmkit/proto/types";
import { type RestoreRecord, restoreRecords } from "../backups/records.ts";
import { parseCopyKey } from "../backups/restore-steps.ts";
import { findRecord, listRecords, type SwarmState } from "../swarm-state.ts";
import {
  type DirectoryRecord,
  directoryRecords,
  isOnOwnDisk,
  isWithin,
  listLaterRivals,
  toHostName,
  unknownDirectory,
} from "./directories.ts";
import { findNodeOf, listDirectories, toPathPrefix } from "./read-model/directory-locator.ts";
import { listPathPeers } from "./read-model/path-peers.ts";
import { checkPlacement, type Obstacle } from "./read-model/path-users.ts";

/** Makes old copies of the rivals, except those that a writer uses now, or that are a reader's own. */
export function withoutRivals(state: SwarmState, record: DirectoryRecord): DirectoryRecord {
  const { formerHostnames, path, rivalHostnames = [] } = record;
  const used = listDirectories(state, path).flatMap((it) => (it.isWritable ? it.hostname : []));
  const read = listSeparateReaders(state, record).map(({ hostname }) => hostname);
  const left = rivalHostnames.filter((it) => !used.includes(it) && !read.includes(it));
  const formers = [...new Set([...formerHostnames, ...left])];
  return { ...record, formerHostnames: formers, rivalHostnames: [] };
}

/**
 * Returns the records of the replicas that have read their own files at the path, or inside it, on a rival to which the
 * writer is not known to have moved. Calling those files an old copy would send the readers after the writer.
 */
function listSeparateReaders(
  state: SwarmState,
  written: DirectoryRecord,
): readonly DirectoryRecord[] {
  const { isWritable, path, rivalHostnames = [] } = written;
  const later = listLaterRivals(written);
  return (isWritable ? listPathPeers(state, { isWritable, name: path }) : [])
    .filter(({ mount }) => !mount.isWritable && isWithin(mount.name, path))
    .flatMap(({ mount, service }) =>
      listDirectories(state, mount.name).filter(
        (it) => it.service === service.spec.annotations.name,
      ),
    )
    .filter(
      (it) =>
        isOnOwnDisk(it) && rivalHostnames.includes(it.hostname) && !later.includes(it.hostname),
    );
}

export type RivalChoice =
  | Obstacle
  | {
      readonly directories: ReadonlyMap<string, DirectoryRecord>;
      /** These continue with the chosen directory. */
      readonly restores: ReadonlyMap<string, RestoreRecord>;
      /** The hosts from which the directory's other users, and those of its parts, must follow. */
      readonly leftHostnames: readonly string[];
      /** The hosts whose directories are known to be later than the chosen one. */
      readonly laterHostnames: readonly string[];
      /** The services that continue with the separate files that they have read. */
      readonly separateReaders: readonly string[];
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
  // A recovery asks only where the writer's files are.
  const readers =
    waiting.length > 0 ? contested.flatMap((it) => listSeparateReaders(state, it)) : [];
  const outdated = givenUp.filter((it) => !readers.some(({ hostname }) => hostname === it));
  const choose = (it: DirectoryRecord): DirectoryRecord => ({
    ...it,
    ...(isKept ? {} : host),
    ...(!isKept || isOwn(it) ? unknownDirectory : {}),
    formerHostnames: [...new Set([...it.formerHostnames, ...outdated])],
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
    laterHostnames:
      isKept && waiting.length === 0 ? [...new Set(contested.flatMap(listLaterRivals))] : [],
    separateReaders: readers.map(({ service }) => service),
    directories: new Map(users.map(([key, it]) => [key, choose(it)])),
    restores: new Map(waiting.map(([key, it]) => [key, resume(it)])),
  };
}
