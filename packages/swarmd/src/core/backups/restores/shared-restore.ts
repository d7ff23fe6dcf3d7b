// A restore fills each directory once. These rules apply when the hosts share their directories differently from the
// time of the backup.

import type { BackupEntry } from "@swarmkit/proto/types";
import { restoreRecords, toCopyKey } from "@swarmkit/spec/backups";
import type { Binding } from "@swarmkit/spec/data-model";
import { isOnOwnDisk } from "@swarmkit/spec/directories";
import { listRecords } from "@swarmkit/spec/swarm-state";
import type { ReadView } from "../../store/types.ts";
import { findLineage } from "../lineage.ts";
import { listReplaceable } from "../saved-data.ts";
import { hasSameArchive } from "./restore-plan.ts";
import type { Fill, Load, RestoreRequest } from "./restore-types.ts";

/** A directory to fill, as one node sees it. */
export interface Directory extends Load {
  readonly fill: Fill;
}

/** Maps each directory that is filled to the others that are the same one. */
export type Sharers = ReadonlyMap<Directory, readonly Directory[]>;

export interface SharingConflict {
  readonly what: string;
  readonly remedy: string;
  /** What a forced restore leaves. */
  readonly result: string;
  /** False if the hosts may share the directory just as they did. */
  readonly isCertain: boolean;
}

/** Of equal directories the first is filled. That should be the one whose archive was saved from the share. */
export function listFilledPaths(
  loads: readonly Load[],
  { files }: BackupEntry,
): readonly Directory[] {
  const countSharers = ({ fill }: Directory): number =>
    files.filter(({ path }) => path === fill.archive?.path).length;
  const hasStayed = ({ fill, hostname }: Directory): number =>
    Number(fill.archive?.hostname === hostname);
  return loads
    .flatMap((load) => load.fills.map((fill) => ({ ...load, fill })))
    .filter(({ fill }) => fill.kind === "path")
    .sort((a, b) => countSharers(b) - countSharers(a) || hasStayed(b) - hasStayed(a));
}

/** Makes the slots of equal directories follow the first. */
export function mergeSharers(loads: readonly Load[], groups: Sharers): readonly Load[] {
  const followers = new Map(
    [...groups].map(([{ fill }, others]) => [fill, others.map((it) => it.fill)]),
  );
  const merged = new Set([...followers.values()].flat());
  // Without a staging volume of its own, a dump would be loaded into another replica's data.
  const needed = loads.filter(({ fills }) => fills.some((it) => !merged.has(it)));
  return needed.map((load) => ({
    ...load,
    fills: load.fills
      .filter((fill) => !merged.has(fill))
      .map((fill) => ({
        ...fill,
        users: [fill, ...(followers.get(fill) ?? [])].flatMap((it) => it.users),
      })),
  }));
}

/** Returns all conflicts at once, because one `--force` accepts them all. */
export function listSharingConflicts(
  groups: Sharers,
  isDrill: boolean,
): readonly SharingConflict[] {
  return [...listSplits(groups, isDrill), ...listMerges(groups)];
}

/** A host that has lost the share would get its own copy, and its replicas would serve other files from then on. */
function listSplits(groups: Sharers, isDrill: boolean): readonly SharingConflict[] {
  const hostsOf = (first: Directory): readonly string[] =>
    [first, ...(groups.get(first) ?? [])].map(({ hostname }) => hostname);
  // The largest group most likely has the share.
  const bySize = [...groups.keys()].sort((a, b) => hostsOf(b).length - hostsOf(a).length);
  return [...Map.groupBy(bySize, ({ fill }) => fill.archive?.path).values()].flatMap(
    ([first, ...apart]) => {
      if (first === undefined || apart.length === 0 || first.fill.archive === undefined) return [];
      return {
        what: `${first.fill.name} was saved as one directory, but ${apart.flatMap(hostsOf).join(", ")} cannot be shown to share it with ${hostsOf(first).join(", ")}`,
        remedy: `mount ${isDrill ? "a share other than production's" : "the share"} on each host and check that the directory exists and is writable`,
        result: "separate copies",
        isCertain: true,
      };
    },
  );
}

/** A directory can hold only one archive, as when a replica moves from its own disk to a host with the share. */
function listMerges(groups: Sharers): readonly SharingConflict[] {
  const merged = [...groups.values()].flat().map(({ fill }) => fill);
  return [...groups].flatMap(([first, sharers]) =>
    sharers
      .filter((other) => !hasSameArchive(first.fill, other.fill))
      .map((other) => ({
        what: `replicas ${first.slot} and ${other.slot} were saved separately, but ${first.hostname} and ${other.hostname} share ${first.fill.name}`,
        remedy:
          "choose a backup in which they shared it with --id, or provide a node without that share",
        result: `only the files of replica ${first.slot} there`,
        // A backup records that replicas share their data only if they share all of it, and it is not a dump.
        isCertain:
          other.fill.isSoleDump === true ||
          (other.fill.archive?.source ?? other.fill.name) !== other.fill.name ||
          (other.dump === undefined && other.fills.every((it) => merged.includes(it))),
      })),
  );
}

/** `forced` is the command that repeats the restore with `--force`. */
export function describeSharingRefusal(
  forced: string,
  conflicts: readonly SharingConflict[],
): string {
  const list = (part: keyof SharingConflict): string =>
    [...new Set(conflicts.map((conflict) => conflict[part]))].join(", and ");
  return `${list("what")}; ${list("remedy")}, or run '${forced}' to accept ${list("result")}`;
}

/** Whether this is a drill whose host may have mounted production's share at the path. */
export function mayBeProduction(view: ReadView, { directory, isProject, kind }: Binding): boolean {
  return findLineage(view).isDrill && kind === "path" && !(isProject && isOnOwnDisk(directory));
}

/** Returns the directories in which a drill must neither replace nor use any files. */
export function listGuardedPaths(
  { view, service, restore }: RestoreRequest,
  { fills, nodeId, slot }: Load,
): readonly string[] {
  if (restore.isForced) return [];
  const loaded = [...listRecords(view, restoreRecords).values()].flatMap((it) => it.loadedVolumes);
  return listReplaceable(view, service, slot)
    .filter((data) => mayBeProduction(view, data) && fills.some((it) => it.name === data.name))
    .map(({ name }) => name)
    .filter((path) => !loaded.includes(toCopyKey(path, nodeId)));
}
