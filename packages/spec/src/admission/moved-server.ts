// A database server that is given another data directory, or other file names, starts empty, although its mounts stay the same.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import {
  findStatedDirectory,
  isRedis,
  listDefaultDirectories,
  listRedisFileFlags,
} from "../local-data/server-directory.ts";
import { listSeenAt, mountsOf, sourceAt, targetOf } from "./mounted-data.ts";
import type { OwnedData } from "./owned-data.ts";
import type { DataChange } from "./risks.ts";

export function findMovedServer(
  before: Service,
  owned: readonly OwnedData[],
  after: ServiceSpec,
): readonly DataChange[] {
  // An image that replaces Redis has its settings, whatever its name.
  const asRedis = isRedis(before.spec.task) || isRedis(after.task);
  const [old = "", next = ""] = [before.spec, after].map(({ task }) =>
    findStatedDirectory(task, asRedis),
  );
  const ignored = asRedis ? findIgnoredFiles(before.spec, after) : undefined;
  if ((old === next && ignored === undefined) || !hasSettings(before)) return [];
  const hints = [old, next, ...mountsOf(before.spec).map(targetOf)];
  const defaults = asRedis ? ["/data"] : listDefaultDirectories(hints);
  const [from, to] = [old ? [old] : defaults, next ? [next] : defaults];
  const describe = (stated: string): string => stated || "its image's default";
  const moved: Advice = {
    reason: `the data directory of ${after.annotations.name} changes from ${describe(old)} to ${describe(next)}, so its server would start without the data that it has`,
    remedy:
      "keep the earlier setting, or first stop the service and move its files; they stay where they are in any case",
  };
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

type Advice = Record<"reason" | "remedy", string>;

function findIgnoredFiles(before: ServiceSpec, after: ServiceSpec): Advice | undefined {
  const [old, next] = [listRedisFileFlags(before.task), listRedisFileFlags(after.task)];
  const at = old.findIndex((flag, index) => flag !== next[index]);
  if (at < 0) return undefined;
  // With the append-only file, Redis does not load its snapshot, and overwrites it at the next save.
  const carry =
    next[at] === "--appendonly yes"
      ? "run 'CONFIG SET appendonly yes' in the running server, wait until 'INFO persistence' shows no rewrite in progress or scheduled"
      : next[at] === "--appendonly no"
        ? "stop the writes, run 'SAVE' in the running server"
        : "stop the service, rename its files to match";
  return {
    reason: `${after.annotations.name} changes from '${old[at]}' to '${next[at]}', so Redis would load other files, and may lose the keys that it has`,
    remedy: `keep the earlier setting, or first ${carry}, and then accept the risk${at === 0 ? " without changing a file name" : ""}`,
  };
}

/** The record of a service that an earlier release has removed has no environment, and no version. */
function hasSettings({ meta, spec }: Service): boolean {
  return meta.version.index > 0 || Boolean(spec.task.container?.env.length);
}
