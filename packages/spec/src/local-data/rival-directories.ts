// The swarm's backup may predate a move, so after a recovery, a directory that it does not know may be the current one.

import type { Node } from "@swarmkit/proto/types";
import { type RestoreRecord, restoreRecords } from "../backups/records.ts";
import { parseCopyKey } from "../backups/restore-steps.ts";
import { meetsConstraints } from "../constraint.ts";
import { findRecord, listRecords, type SwarmState } from "../swarm-state.ts";
import {
  type DirectoryRecord,
  directoryRecords,
  toHostName,
  unknownDirectory,
} from "./directories.ts";
import { findNodeOf, findStackHome, listDirectories, toPathPrefix } from "./directory-locator.ts";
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
  | { readonly why: string; readonly remedy: string }
  | {
      readonly directories: ReadonlyMap<string, DirectoryRecord>;
      /** These continue with the chosen directory. */
      readonly restores: ReadonlyMap<string, RestoreRecord>;
    };

/** Returns undefined unless a recovery or a replica waits for the choice. */
export function chooseRival(state: SwarmState, path: string, node: Node): RivalChoice | undefined {
  const written = [...listRecords(state, directoryRecords, toPathPrefix(path))].filter(
    ([, it]) => it.path === path && it.isWritable,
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
  const obstacle = moved.flatMap((it) => findObstacle(state, it, node) ?? [])[0];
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
  return {
    directories: new Map(users.map(([key, it]) => [key, choose(it)])),
    restores: new Map(waiting.map(([key, it]) => [key, resume(it)])),
  };
}

function findObstacle(
  state: SwarmState,
  { service: name }: DirectoryRecord,
  node: Node,
): RivalChoice | undefined {
  const [service] = state.find("service", { by: "name", name });
  if (service === undefined) return undefined;
  if (!meetsConstraints(service.spec.task, node))
    return {
      why: `service ${name} uses it, and its constraints exclude that node`,
      remedy: "change the service's constraints or the node's labels first",
    };
  const home = findStackHome(state, slotOfService(service, 1));
  if (home === undefined || findNodeOf(state, home)?.id === node.id) return undefined;
  return {
    why: `service ${name} uses it, and its stack's home is on ${home.hostname}`,
    remedy: `first run 'swarmctl stack deploy --home ${toHostName(node).hostname}:${home.directory} --detach'`,
  };
}
