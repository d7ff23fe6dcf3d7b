// Decides which copies of a volume are current. Every function takes the records of one volume name.

import type { CopyMarker, CopyRecord } from "../../records/volume-copies.ts";
import { isUnusedCopy } from "../../records/volume-copies.ts";
import { splitList } from "../records.ts";

/** The newest known state of one data ID. */
export interface CurrentCopy {
  /** Missing or superseded if the copy that holds the data is not known. */
  readonly record: CopyRecord;
  /** Several, the last used first, if a host has rejoined, was cloned, or shares its engine. Empty if no node is known to have the data. */
  readonly onNodes: readonly CopyRecord[];
  /** The copies from which this one has diverged, the most recently used first. One without files is no rival. */
  readonly rivals: readonly CurrentCopy[];
}

/**
 * Returns one entry for each separate data. A copy that has disappeared counts for as long as the service that wrote it
 * exists, so that the service does not start on an empty volume.
 */
export function findCurrentCopies(
  copies: readonly CopyRecord[],
  hasService: (id: string) => boolean,
): readonly CurrentCopy[] {
  const givenUp = listGivenUp(copies);
  const candidates = copies.filter(
    (copy) =>
      copy.state !== "remote" &&
      (copy.state !== "incoming" || isMoveCommitted(copies, copy)) &&
      !givenUp.has(copy.dataId),
  );
  const newest = groupBy(candidates, ({ dataId }) => dataId).flatMap(
    (versions) => findNewest(versions, hasService) ?? [],
  );
  return groupBy(newest, ({ record }) => originOf(record)).flatMap((diverged) => {
    const [used, ...rivals] = diverged.toSorted(
      (left, right) => right.record.divergence - left.record.divergence,
    );
    return used === undefined
      ? []
      : { ...used, rivals: rivals.filter((it) => !isUnusedCopy(it.record)) };
  });
}

export function isSuperseded({ state }: CopyMarker): boolean {
  return state === "outdated" || state === "discarded";
}

/** Returns the copy that a user of this data should use now. */
export function followData(
  copies: readonly CopyRecord[],
  current: readonly CurrentCopy[],
  data: CopyRecord,
): CurrentCopy | undefined {
  let last = data;
  // Markers come from the nodes, and could form a cycle.
  for (const seen = new Set<CopyRecord>(); !seen.has(last);) {
    seen.add(last);
    last = findChooser(copies, last.dataId) ?? last;
  }
  const { dataId } = last;
  return (
    current.find((one) => withRivals(one).some(({ record }) => record.dataId === dataId)) ??
    current.find(({ record }) => originOf(record) === originOf(last))
  );
}

/** Returns the IDs of the data that the user has given up. */
export function listGivenUp(copies: readonly CopyRecord[]): ReadonlySet<string> {
  return new Set(copies.flatMap(({ replaces }) => splitList(replaces)));
}

/** Returns the copy that the user has chosen instead of this data. */
export function findChooser(copies: readonly CopyRecord[], dataId: string): CopyRecord | undefined {
  return copies.find(({ replaces }) => splitList(replaces).includes(dataId));
}

/** A move takes effect when its source marks the original as outdated. A target that has rejoined also has its former record as proof. */
export function isMoveCommitted(copies: readonly CopyRecord[], { moveId }: CopyRecord): boolean {
  return copies.some(
    (copy) => ["outdated", "current"].includes(copy.state) && copy.moveId === moveId,
  );
}

export function isOnNode({ onNodes }: CurrentCopy, nodeId: string): boolean {
  return onNodes.some((copy) => copy.nodeId === nodeId);
}

export function withRivals(current: CurrentCopy): readonly CurrentCopy[] {
  return [current, ...current.rivals];
}

function findNewest(
  versions: readonly CopyRecord[],
  hasService: (id: string) => boolean,
): CurrentCopy | undefined {
  const generation = Math.max(...versions.map((copy) => copy.generation));
  const newest = versions.filter((copy) => copy.generation === generation);
  const isAwaited = ({ presence, serviceId }: CopyRecord): boolean =>
    presence !== "missing" || hasService(serviceId);
  const superseded = newest.find((copy) => isSuperseded(copy) && isAwaited(copy));
  if (superseded !== undefined) return { record: superseded, onNodes: [], rivals: [] };
  // The record of a host's former node ID can predate the first files.
  const onNodes = newest
    .filter(({ presence }) => presence !== "missing")
    .sort(
      (left, right) =>
        right.usedAt - left.usedAt || Number(isUnusedCopy(left)) - Number(isUnusedCopy(right)),
    );
  const [record] = onNodes.length > 0 || !newest.every(isAwaited) ? onNodes : newest;
  return record && { record, onNodes, rivals: [] };
}

export function originOf({ dataId, divergedFrom }: CopyRecord): string {
  return divergedFrom || dataId;
}

function groupBy<T>(items: readonly T[], keyOf: (item: T) => string): readonly (readonly T[])[] {
  return [...Map.groupBy(items, keyOf).values()];
}
