/** The type of an entry's data. Raft itself only distinguishes configuration changes from normal entries. */
export type EntryType = "normal" | "conf-change" | "conf-change-v2";

/** An entry of the replicated log. `data` is opaque, and empty in a new leader's no-op entry (§5.4.2). */
export interface Entry {
  readonly term: number;
  readonly index: number;
  readonly type: EntryType;
  readonly data: Uint8Array;
}

/**
 * An upper bound on the wire overhead of an entry. Counting it ensures that byte limits also bound the number of empty
 * entries.
 */
const entryOverheadBytes = 32;

/** Returns the size of an entry as counted against byte limits. */
export function entryBytes(data: Uint8Array): number {
  return data.length + entryOverheadBytes;
}

/** Returns the longest prefix within `bytesMax`. Always includes the first entry, so a large one cannot stall. */
export function limitEntries(entries: readonly Entry[], bytesMax: number): readonly Entry[] {
  let bytes = 0;
  for (const [position, entry] of entries.entries()) {
    bytes += entryBytes(entry.data);
    if (bytes > bytesMax && position > 0) return entries.slice(0, position);
  }
  return entries;
}

/** Reports whether the entry is a configuration change. */
export function isConfChange(entry: Entry): boolean {
  return entry.type !== "normal";
}
