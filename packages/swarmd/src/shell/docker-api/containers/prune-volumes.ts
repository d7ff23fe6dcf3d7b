// `docker volume prune` on one engine. Since API 1.42, named volumes are kept unless `all` is set. Older engines would
// delete them with their data, so this module emulates the newer behavior. It also keeps the data of services, which an
// engine regards as unused while they have no task.

import { listResources } from "@swarmkit/proto/records";
import type { Node } from "@swarmkit/proto/types";
import { anonymousVolumeName } from "@swarmkit/spec/local-data";
import { findBindWriters, holderKinds, listHolds } from "@swarmkit/spec/local-data-operations";
import { toSwarmState } from "@swarmkit/spec/swarm-state";
import { sum } from "@swarmkit/spec/text";
import { type Filters, readFilters } from "../../../core/docker-api/filters.ts";
import { ApiProblem, take, toProblem } from "../http/api-problem.ts";
import { readPruneRule } from "../swarm/prune-rule.ts";
import type { Engines } from "./engines.ts";
import type { PruneReport } from "./prune-report.ts";
import { findServiceData, withRemovalLease } from "./standalone/volume-copies.ts";

const namesStaySince = 42;

interface UnusedVolume {
  readonly Name: string;
  readonly Driver: string;
  readonly Options?: object | null;
  readonly Labels?: Readonly<Record<string, string>> | null;
  /** The size is -1 if unknown. */
  readonly UsageData?: { readonly Size: number };
}

export async function pruneVolumes(engines: Engines, node: Node): Promise<PruneReport> {
  const { query, version } = engines.call;
  // Old and new engines accept different filters, and none may prune if another would refuse.
  const filters = take(readFilters(query.get("filters"), ["all", "label", "label!"]));
  const [all = "false", ...more] = filters.get("all") ?? [];
  if (more.length > 0 || !/^(1|t|true|0|f|false)$/i.test(all))
    throw new ApiProblem(400, "the all filter takes one value: true or false");
  const isOld = (await engines.versionOf(node)) < namesStaySince;
  const claimed = await findServiceData(engines, { node });
  const written = findBindWriters(await engines.ask(node, "/containers/json"));
  const isAllFree = claimed.length === 0 && written.size === 0 && !(await hasHeldVolumes(engines));
  if ((version < namesStaySince || !isOld) && isAllFree) {
    return await engines.command(node, "POST", `/volumes/prune?${query}`);
  }
  const others = new Map([...filters].filter(([key]) => key !== "all"));
  const isAll = version < namesStaySince || /^(1|t|true)$/i.test(all);
  if (isAll && isAllFree)
    return await engines.command(node, "POST", `/volumes/prune?${toQuery(others)}`);
  const isPrunable = (name: string): boolean =>
    !written.has(name) &&
    !claimed.some((copy) => copy.name === name) &&
    (isAll || anonymousVolumeName.test(name));
  return await removeUnused(engines, node, others, isPrunable);
}

/** A backup holds only the data of a service, which is never pruned. */
async function hasHeldVolumes({ swarm }: Engines): Promise<boolean> {
  const state = toSwarmState({ resource: await listResources(swarm, holderKinds) });
  return [...listHolds(state)].some(({ operation }) => operation !== "backup");
}

async function removeUnused(
  engines: Engines,
  node: Node,
  filters: Filters,
  isPrunable: (name: string) => boolean,
): Promise<PruneReport> {
  const isUnwanted = take(readPruneRule(filters, 0));
  const path = `/volumes?${toQuery(new Map([["dangling", ["true"]]]))}`;
  type Listed = { readonly Volumes?: readonly UnusedVolume[] | null };
  const { Volumes } = await engines.ask<Listed>(node, path);
  const names = (Volumes ?? []).flatMap(({ Driver, Labels, Name, Options }) =>
    Driver === "local" &&
    Object.keys(Options ?? {}).length === 0 &&
    isPrunable(Name) &&
    isUnwanted({ labels: Labels ?? {}, createdAt: undefined })
      ? [Name]
      : [],
  );
  if (names.length === 0) return { VolumesDeleted: [], SpaceReclaimed: 0 };
  // Measuring can time out, which must not keep the disk full.
  const usage = await engines
    .with({ version: namesStaySince })
    .ask<Listed>(node, "/system/df?type=volume")
    .catch(() => undefined);
  const removed: string[] = [];
  for (const name of names) {
    try {
      await withRemovalLease(engines, name, node, () =>
        engines.command(node, "DELETE", `/volumes/${name}`),
      );
      removed.push(name);
    } catch (error) {
      if (toProblem(error).status !== 409) throw error;
    }
  }
  const freed = (usage?.Volumes ?? []).filter(({ Name }) => removed.includes(Name));
  const bytes = sum(freed, ({ UsageData }) => Math.max(UsageData?.Size ?? 0, 0));
  return { VolumesDeleted: removed, SpaceReclaimed: bytes };
}

function toQuery(filters: Filters): string {
  return `filters=${encodeURIComponent(JSON.stringify(Object.fromEntries(filters)))}`;
}
