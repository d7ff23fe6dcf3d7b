// A database server that is given another data directory starts empty, although its mounts stay the same.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import {
  findStatedDirectory,
  isRedis,
  listDefaultDirectories,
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
  if (old === next || !hasSettings(before)) return [];
  const hints = [old, next, ...mountsOf(before.spec).map(targetOf)];
  const defaults = asRedis ? ["/data"] : listDefaultDirectories(hints);
  const [from, to] = [old ? [old] : defaults, next ? [next] : defaults];
  const left = owned.filter(({ mount, slot }) => {
    const sees = (spec: ServiceSpec, path: string, source: string | undefined): boolean =>
      source !== undefined && listSeenAt(spec, slot, path).some((it) => it.source === source);
    // A directory that the service no longer mounts is a loss of its own.
    const kept = from.flatMap((path) => {
      const source = sourceAt(before.spec, mount, slot, path);
      return sees(before.spec, path, source) && sees(after, path, source) ? [source] : [];
    });
    return kept.length > 0 && !kept.some((source) => to.some((path) => sees(after, path, source)));
  });
  const describe = (stated: string): string => stated || "its image's default";
  return [...new Set(left.map(({ mount }) => targetOf(mount)))].map((place) => ({
    kind: "drop",
    code: "dropped-volume",
    place,
    reason: `the data directory of ${after.annotations.name} changes from ${describe(old)} to ${describe(next)}, so its server would start without the data that it has in the mount at ${place}`,
    remedy:
      "keep the earlier setting, or first stop the service and move its files; they stay where they are in any case",
    isOnlyRisk: true,
  }));
}

/** The record of a service that an earlier release has removed has no environment, and no version. */
function hasSettings({ meta, spec }: Service): boolean {
  return meta.version.index > 0 || Boolean(spec.task.container?.env.length);
}
