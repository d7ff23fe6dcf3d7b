// Decides whether a store has every acknowledged write, and whether a restore has returned to its backup.

/** The ID of an order or the name of a file, and the time of its request. */
export interface Write {
  readonly id: number;
  readonly startMs: number;
  readonly endMs: number;
}

/** The creation time of each row or file, by ID. */
export type Stored = ReadonlyMap<number, number>;

export interface RestoreTimes {
  /** The backup has read the data between these two times. */
  readonly backupStartMs: number;
  readonly backupEndMs: number;
  readonly restoreStartMs: number;
  readonly restoreEndMs: number;
}

export interface RestoreVerdict {
  /** Missing writes that the restore was allowed to undo. Any other missing write is lost. */
  readonly undone: readonly Write[];
  /** Writes that the restore should have undone. */
  readonly surviving: readonly Write[];
}

/** Compares times as well, because a database that has returned to an earlier state reuses IDs. */
export function findMissing(writes: readonly Write[], stored: Stored): readonly Write[] {
  return writes.filter(({ id, startMs, endMs }) => {
    const createdMs = stored.get(id);
    return createdMs === undefined || createdMs < startMs || createdMs > endMs;
  });
}

export function judgeRestore(
  writes: readonly Write[],
  stored: Stored,
  { backupStartMs, backupEndMs, restoreStartMs, restoreEndMs }: RestoreTimes,
): RestoreVerdict {
  const missing = new Set(findMissing(writes, stored));
  return {
    undone: [...missing].filter(
      ({ startMs, endMs }) => endMs >= backupStartMs && startMs <= restoreEndMs,
    ),
    surviving: writes.filter(
      (write) => !missing.has(write) && write.startMs > backupEndMs && write.endMs < restoreStartMs,
    ),
  };
}

/** Reads lines that end in `ID:TIME`. */
export function parseStored(text: string): Stored {
  return new Map(
    [...text.matchAll(/(\d+):(\d+)$/gm)].map(([, id, time]) => [Number(id), Number(time)]),
  );
}
