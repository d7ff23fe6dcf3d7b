// `docker volume prune` on one engine. Since API 1.42, named volumes are kept unless `all` is set. Older engines would
// delete them with their data, so this module emulates the newer behavior.

import type { Node } from "@swarmkit/proto/types";
import { type Filters, readFilters } from "../../../core/docker-api/filters.ts";
import { take } from "../http/api-problem.ts";
import { readPruneRule } from "../swarm/prune-rule.ts";
import type { Engines } from "./engines.ts";
import type { PruneReport } from "./prune-report.ts";
import { anonymousVolumeName } from "./standalone/volume-locations.ts";

const namesStaySince = 42;

interface UnusedVolume {
  readonly Name: string;
  readonly Labels?: Readonly<Record<string, string>> | null;
}

export async function pruneVolumes(engines: Engines, node: Node): Promise<PruneReport> {
  const { query, version } = engines.call;
  const isOld = (await engines.versionOf(node)) < namesStaySince;
  if (version < namesStaySince || !isOld) {
    return await engines.command(node, "POST", `/volumes/prune?${query}`);
  }
  const filters = take(readFilters(query.get("filters"), ["all", "label", "label!"]));
  const others = new Map([...filters].filter(([key]) => key !== "all"));
  const isAll = filters.get("all")?.some((word) => /^(1|t|true)$/i.test(word)) === true;
  return isAll
    ? await engines.command(node, "POST", `/volumes/prune?${toQuery(others)}`)
    : { VolumesDeleted: await removeUnnamed(engines, node, others), SpaceReclaimed: 0 };
}

async function removeUnnamed(
  engines: Engines,
  node: Node,
  filters: Filters,
): Promise<readonly string[]> {
  const isUnwanted = take(readPruneRule(filters, 0));
  const path = `/volumes?${toQuery(new Map([["dangling", ["true"]]]))}`;
  const { Volumes } = await engines.ask<{ readonly Volumes: readonly UnusedVolume[] | null }>(
    node,
    path,
  );
  const names = (Volumes ?? []).flatMap(({ Labels, Name }) =>
    anonymousVolumeName.test(Name) && isUnwanted({ labels: Labels ?? {}, createdAt: undefined })
      ? [Name]
      : [],
  );
  for (const name of names) await engines.command(node, "DELETE", `/volumes/${name}`);
  return names;
}

function toQuery(filters: Filters): string {
  return `filters=${encodeURIComponent(JSON.stringify(Object.fromEntries(filters)))}`;
}
