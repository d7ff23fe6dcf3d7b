// A database server that is given another data directory, or other file names, starts empty, although its mounts stay the same.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isEqual } from "../../equal.ts";
import {
  noRedisFiles,
  type RedisFiles,
  readRedisFiles,
  redisDirectory,
} from "../../local-data/redis-files.ts";
import { filesReadMark } from "../../local-data/removed-services.ts";
import {
  findStatedDirectory,
  isRedis,
  listDefaultDirectories,
  listRedisFileFlags,
} from "../../local-data/server-directory.ts";
import { listMembers } from "../../pods/members.ts";
import type { Proposal } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { listSeenAt, mountsOf, sourceAt, targetOf } from "./mounted-data.ts";
import type { OwnedData } from "./owned-data.ts";

type Advice = Record<"reason" | "remedy", string>;

export interface ServerChange {
  /** The directories that the server may use before and after the change. */
  readonly from: readonly string[];
  readonly to: readonly string[];
  readonly moved: Advice;
  /** Set if Redis would load other files even from the same directory. */
  readonly ignored: Advice | undefined;
}

/** Returns undefined if the server looks for its data where it did. */
export function compareServers(
  before: Service,
  after: ServiceSpec,
  proposal: Proposal,
): ServerChange | undefined {
  if (!hasSettings(before) || mountsOf(before.spec).length === 0) return undefined;
  const [oldTask, task] = [before.spec.task, after.task];
  const asRedis = isRedis(oldTask) || isRedis(task);
  const files = asRedis ? readComparableFiles(before, after, proposal) : [];
  const old = findStatedDirectory(oldTask, task, files[0]);
  const next = findStatedDirectory(task, oldTask, files[1]);
  const ignored = asRedis ? findIgnoredFiles(before.spec, after, files) : undefined;
  if (old === next && ignored === undefined) return undefined;
  const hints = [old, next, ...mountsOf(before.spec).map(targetOf)];
  const defaults = asRedis ? [redisDirectory] : listDefaultDirectories(hints);
  const describe = (stated: string): string => stated || "its image's default";
  const how = isFromFile(files, "dir")
    ? "with 'dir' in its configuration file"
    : `from ${describe(old)} to ${describe(next)}`;
  const moved: Advice = {
    reason: `the data directory of ${after.annotations.name} changes ${how}, so its server would start without the data that it has`,
    remedy:
      "keep the earlier setting, or first stop the service and move its files; they stay where they are in any case",
  };
  return { from: old ? [old] : defaults, to: next ? [next] : defaults, moved, ignored };
}

/** Returns nothing if settings may have moved to or from a file that cannot be read. */
function readComparableFiles(
  before: Service,
  after: ServiceSpec,
  proposal: Proposal,
): readonly RedisFiles[] {
  const isRecord = before.meta.version.index === 0;
  if (isRecord && !before.spec.task.container?.env.includes(filesReadMark)) return [];
  const files = [before.spec, after].map(({ task }) => {
    const { container } = listMembers(task)[0].spec;
    return container ? readRedisFiles(container, (it) => proposal.readFile(it)) : noRedisFiles;
  });
  return isEqual(files[0]?.unread, files[1]?.unread) ? files : [];
}

/** A finding must not quote a config or a secret. */
function isFromFile(files: readonly RedisFiles[], name: string): boolean {
  return files.some(({ settings }) => settings.has(name));
}

export function findMovedServer(
  before: Service,
  owned: readonly OwnedData[],
  after: ServiceSpec,
  { from, ignored, moved, to }: ServerChange,
): readonly DataChange[] {
  const left = owned.flatMap(({ mount, slot }) => {
    const sees = (spec: ServiceSpec, path: string, source: string | undefined): boolean =>
      source !== undefined && listSeenAt(spec, slot, path).some((it) => it.source === source);
    // A directory that the service no longer mounts is a loss of its own.
    const kept = from.flatMap((path) => {
      const source = sourceAt(before.spec, mount, slot, path);
      return sees(before.spec, path, source) && sees(after, path, source) ? [source] : [];
    });
    const stays = kept.some((source) => to.some((path) => sees(after, path, source)));
    const advice = stays ? ignored : moved;
    return kept.length > 0 && advice ? [[targetOf(mount), advice] as const] : [];
  });
  return [...new Map(left)].map(([place, { reason, remedy }]) => ({
    kind: "drop",
    code: "dropped-volume",
    place,
    reason: `${reason} in the mount at ${place}`,
    remedy,
    isOnlyRisk: true,
  }));
}

function findIgnoredFiles(
  before: ServiceSpec,
  after: ServiceSpec,
  files: readonly RedisFiles[],
): Advice | undefined {
  const old = listRedisFileFlags(before.task, files[0]);
  const next = listRedisFileFlags(after.task, files[1]);
  const at = old.findIndex((flag, index) => flag !== next[index]);
  if (at < 0) return undefined;
  // With the append-only file, Redis does not load its snapshot, and overwrites it at the next save.
  const carry =
    next[at] === "--appendonly yes"
      ? "run 'CONFIG SET appendonly yes' in the running server, wait until 'INFO persistence' shows no rewrite in progress or scheduled"
      : next[at] === "--appendonly no"
        ? "stop the writes, run 'SAVE' in the running server"
        : "stop the service, rename its files to match";
  const name = /\w+/.exec(old[at] ?? "")?.[0] ?? "";
  const how = isFromFile(files, name)
    ? `'${name}' with its configuration file`
    : `from '${old[at]}' to '${next[at]}'`;
  return {
    reason: `${after.annotations.name} changes ${how}, so Redis would load other files, and may lose the keys that it has`,
    remedy: `keep the earlier setting, or first ${carry}, and then accept the risk${at === 0 ? " without changing a file name" : ""}`,
  };
}

/** The record of a service that an earlier release has removed has no environment, and no version. */
function hasSettings({ meta, spec }: Service): boolean {
  return meta.version.index > 0 || Boolean(spec.task.container?.env.length);
}
