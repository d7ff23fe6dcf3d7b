// A restore fills each directory once. These rules apply when the hosts share their directories differently from the
// time of the backup.
import type { BackupEntry } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import { loadsSameArchives, type SlotTarget } from "./restore-plan.ts";
import { isPath } from "./saved-paths.ts";

/** Maps each slot that fills its directories to the other slots that have the same ones. */
export type Sharers = ReadonlyMap<SlotTarget, readonly SlotTarget[]>;

export interface SharingConflict {
  readonly what: string;
  readonly remedy: string;
  /** What a forced restore leaves. */
  readonly result: string;
}

/** Returns the names of the data that both slots load from archives, if they are the same. */
export function listCommonNames(first: SlotTarget, other: SlotTarget): readonly string[] {
  const namesOf = ({ volumes }: SlotTarget): readonly string[] =>
    volumes.map(({ name }) => name).sort();
  return first.load === undefined && isEqual(namesOf(first), namesOf(other)) ? namesOf(first) : [];
}

/** The first slot of a directory fills it. That should be the one whose archive was saved from the share. */
export function sortByPrecedence(
  slots: readonly SlotTarget[],
  { files }: BackupEntry,
): readonly SlotTarget[] {
  const countSharers = ({ volumes }: SlotTarget): number =>
    files.filter(({ path }) => path === volumes.find(isPath)?.archive?.path).length;
  const hasStayed = ({ hostname, volumes }: SlotTarget): number =>
    Number(volumes.find(isPath)?.archive?.hostname === hostname);
  // A slot that only follows another must not be recorded before its data is there.
  const fills = ({ volumes }: SlotTarget): number => Number(volumes.length > 0);
  return slots.toSorted(
    (a, b) =>
      fills(b) - fills(a) || countSharers(b) - countSharers(a) || hasStayed(b) - hasStayed(a),
  );
}

/** A dump may leave a directory alone, and no slot must then follow it to a node that lacks its files. */
export function omitUnloadedPaths(loaded: readonly SlotTarget[]): readonly SlotTarget[] {
  return loaded.map((target) => {
    const volumes = loaded.flatMap((it) => (it.nodeId === target.nodeId ? it.volumes : []));
    const sharedPaths = target.sharedPaths.filter((path) => volumes.some((it) => it.name === path));
    return { ...target, sharedPaths };
  });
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
  const hostsOf = (first: SlotTarget): readonly string[] =>
    [first, ...(groups.get(first) ?? [])].map(({ hostname }) => hostname);
  // The largest group most likely has the share.
  const left = new Set([...groups.keys()].sort((a, b) => hostsOf(b).length - hostsOf(a).length));
  const conflicts: SharingConflict[] = [];
  for (const first of left) {
    left.delete(first);
    const apart = [...left].filter((other) => loadsSameArchives(first, other));
    if (apart.length === 0 || !first.volumes.every(isPath)) continue;
    for (const other of apart) left.delete(other);
    conflicts.push({
      what: `${namePaths(first)} was saved as one directory, but ${apart.flatMap(hostsOf).join(", ")} cannot be shown to share it with ${hostsOf(first).join(", ")}`,
      remedy: `mount ${isDrill ? "a share other than production's" : "the share"} on each host and check that the directory exists and is writable`,
      result: "separate copies",
    });
  }
  return conflicts;
}

/** A directory can hold only one archive, as when a replica moves from its own disk to a host with the share. */
function listMerges(groups: Sharers): readonly SharingConflict[] {
  return [...groups].flatMap(([first, sharers]) =>
    sharers
      .filter((other) => !loadsSameArchives(first, other))
      .map((other) => ({
        what: `replicas ${first.slot} and ${other.slot} were saved separately, but ${first.hostname} and ${other.hostname} share ${namePaths(first)}`,
        remedy:
          "choose a backup in which they shared it with --id, or provide a node without that share",
        result: `only the files of replica ${first.slot} there`,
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

function namePaths({ volumes }: SlotTarget): string {
  return volumes.map(({ name }) => name).join(", ");
}
