// The gossip tables of each network. An entry belongs to the member that wrote it. A deleted entry stays as a tombstone
// until all members have had time to receive it.
import type { Millis } from "../lib/time.ts";

export const deletedKeptMs: Millis = 30 * 60_000;
/** Maximum number of entries per network, far more than a network has addresses. */
const entriesMax = 1_000_000;

export interface EntryKey {
  readonly table: string;
  readonly key: string;
}

export interface TableEntry extends EntryKey {
  readonly owner: string;
  readonly time: number;
  readonly value: Uint8Array;
  /** When the tombstone expires. Set only for deleted entries. */
  readonly forgetAt: Millis | undefined;
  /** True if this member wrote the entry before a restart and has not yet confirmed it. */
  readonly isInherited: boolean;
}

export class TableEntries {
  readonly #networks = new Map<string, Map<string, TableEntry>>();

  get(network: string, key: EntryKey): TableEntry | undefined {
    return this.#networks.get(network)?.get(idOf(key));
  }

  /** Returns false if the network's tables are full. */
  set(network: string, entry: TableEntry): boolean {
    const entries = this.#networks.get(network) ?? new Map<string, TableEntry>();
    const id = idOf(entry);
    if (!entries.has(id) && entries.size >= entriesMax) return false;
    this.#networks.set(network, entries.set(id, entry));
    return true;
  }

  of(network: string): readonly TableEntry[] {
    return [...(this.#networks.get(network)?.values() ?? [])];
  }

  /**
   * Removes the entries that fail the predicate, leaving no tombstones. Returns the networks that lost live entries.
   */
  keep(isKept: (entry: TableEntry, network: string) => boolean): readonly string[] {
    const changed = new Set<string>();
    for (const [network, entries] of this.#networks) {
      for (const [id, entry] of entries) {
        if (isKept(entry, network)) continue;
        entries.delete(id);
        if (entry.forgetAt === undefined) changed.add(network);
      }
      if (entries.size === 0) this.#networks.delete(network);
    }
    return [...changed];
  }
}

function idOf({ key, table }: EntryKey): string {
  return `${table}/${key}`;
}
