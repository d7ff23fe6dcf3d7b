// Checks Raft's safety properties (figure 3 of the extended paper) with one lookup per entry:
//
// - Election Safety: only one member ever acts as leader in a term.
// - Log Matching: entries with the same index and term are identical and have the same predecessor, so by
//   induction all earlier entries match.
// - Leader Completeness: a new leader has the latest committed entry, and by Log Matching all earlier ones.
// - Durability: after a restart, a member's snapshot or log contains everything that it had applied.
// - State Machine Safety: an index is committed with only one term, and no member replaces a committed entry.
import type { Entry, MemoryStorage, Message, Snapshot } from "../../../packages/raft/src/index.ts";
import type { Work } from "../../../packages/swarmd/src/core/replica/replica.ts";
import { Violation } from "../engine/world.ts";
import type { BadMoment } from "../run-config.ts";

interface KnownEntry {
  readonly previousTerm: number;
  readonly entry: Entry;
}

/** An upper bound that the terms of a run never approach. */
const termsMax = 2 ** 20;

export class LogCheck {
  /** Called at points where injecting a crash is likely to expose bugs. */
  momentFound: ((moment: BadMoment, raftId: string) => void) | undefined;
  readonly #leaders = new Map<number, string>();
  readonly #entries = new Map<number, KnownEntry>();
  /** Term of the committed entry at each index. */
  readonly #committed = new Map([[0, 0]]);
  #committedIndex = 0;
  /** The commit index of each member. */
  readonly #commits = new Map<string, number>();
  /** The last applied index of each member. */
  readonly #applied = new Map<string, number>();
  /** The term of the latest message that each member sent as leader. */
  readonly #lastLed = new Map<string, number>();
  /** The entries in each member's latest batch of work, which may not be persisted yet. */
  readonly #taken = new Map<string, readonly Entry[]>();

  get leadersCount(): number {
    return this.#leaders.size;
  }

  get committedCount(): number {
    return this.#committedIndex;
  }

  /** Discards entries before `index`. The term of the entry at `index` is still needed. */
  forget(index: number): void {
    for (const known of this.#committed.keys()) if (known < index) this.#committed.delete(known);
    for (const key of this.#entries.keys()) if (key < index * termsMax) this.#entries.delete(key);
  }

  /** Checks that the log recovered from disk is consistent with the other members' logs. */
  sawStart(raftId: string, storage: MemoryStorage): void {
    const first = storage.firstIndex();
    const last = storage.lastIndex();
    const applied = this.#applied.get(raftId) ?? 0;
    if (last < applied) {
      const message = `${raftId} starts with entries up to ${last}, and had applied ${applied}`;
      throw new Violation("durability", message);
    }
    const entries = storage.entries(first, last + 1, Number.MAX_SAFE_INTEGER);
    if (entries === "compacted") return;
    this.#matchEntries(raftId, entries, storage, undefined);
    this.#commits.set(raftId, 0);
    this.#taken.delete(raftId);
    this.#lastLed.delete(raftId);
    this.#sawCommitted(raftId, storage, [], storage.initialState().hardState.commit);
  }

  sawWork(raftId: string, storage: MemoryStorage, work: Work): void {
    const { entries, hardState, snapshot } = work;
    this.#taken.set(raftId, entries);
    if (entries.length > 0) {
      this.#refuseRewriting(raftId, entries, storage);
      this.#matchEntries(raftId, entries, storage, snapshot);
    }
    if (hardState === undefined) return;
    if (snapshot === undefined) {
      const before = this.#commits.get(raftId) ?? 0;
      this.#sawCommitted(raftId, storage, entries, hardState.commit);
      if (this.#hasConfChange(before + 1, hardState.commit)) {
        this.momentFound?.("conf-change", raftId);
      }
    }
    // When the leader commits, the followers do not know about the commit yet.
    if (this.#leaders.get(hardState.term) === raftId) this.momentFound?.("commit", raftId);
  }

  sawApplied(raftId: string, index: number): void {
    this.#applied.set(raftId, index);
  }

  /** Called before every message is sent. `storage` is the sender's persisted state. */
  sawSent(raftId: string, storage: MemoryStorage, message: Message): void {
    const { type, term } = message;
    if (type === "vote-response" && message.granted) this.momentFound?.("vote", raftId);
    if (type === "append-response" && message.rejection === undefined) {
      this.momentFound?.("append", raftId);
    }
    if (
      type !== "append" &&
      type !== "heartbeat" &&
      type !== "snapshot" &&
      type !== "timeout-now"
    ) {
      return;
    }
    if (this.#lastLed.get(raftId) === term) return;
    this.#lastLed.set(raftId, term);
    const leader = this.#leaders.get(term);
    if (leader !== undefined && leader !== raftId) {
      throw new Violation("election safety", `${leader} and ${raftId} both lead term ${term}`);
    }
    this.#leaders.set(term, raftId);
    this.#sawLead(raftId, storage, term);
    this.momentFound?.("lead", raftId);
  }

  #sawLead(raftId: string, storage: MemoryStorage, term: number): void {
    const index = this.#committedIndex;
    const committedTerm = this.#committed.get(index) ?? 0;
    const taken = this.#taken.get(raftId) ?? [];
    const unsaved = taken.find((entry) => entry.index === index);
    const own = unsaved?.term ?? storage.term(index);
    if (own === committedTerm || own === "compacted" || committedTerm >= term) return;
    throw new Violation(
      "leader completeness",
      `${raftId} leads term ${term} without the committed entry ${committedTerm}/${index}; it has ${own}`,
    );
  }

  sawSnapshot(raftId: string, { metadata }: Snapshot): void {
    const { index, term } = metadata;
    const known = this.#committed.get(index);
    if (known !== term) {
      const message = `${raftId} installs a snapshot of ${term}/${index}, committed is ${known}`;
      throw new Violation("state machine safety", message);
    }
    this.#commits.set(raftId, index);
    this.momentFound?.("install", raftId);
  }

  /** Whether any committed entry from `first` to `last` is a configuration change. */
  #hasConfChange(first: number, last: number): boolean {
    for (let index = first; index <= last; index += 1) {
      const key = index * termsMax + (this.#committed.get(index) ?? 0);
      if ((this.#entries.get(key)?.entry.type ?? "normal") !== "normal") return true;
    }
    return false;
  }

  #matchEntries(
    raftId: string,
    entries: readonly Entry[],
    storage: MemoryStorage,
    snapshot: Snapshot | undefined,
  ): void {
    const [first] = entries;
    if (first === undefined) return;
    const before = snapshot?.metadata.term ?? storage.term(first.index - 1);
    let previousTerm = typeof before === "number" ? before : undefined;
    for (const entry of entries) {
      if (previousTerm !== undefined) this.#matchEntry(raftId, entry, previousTerm);
      previousTerm = entry.term;
    }
  }

  #matchEntry(raftId: string, entry: Entry, previousTerm: number): void {
    const key = entry.index * termsMax + entry.term;
    const known = this.#entries.get(key);
    if (known === undefined) {
      if (previousTerm > entry.term) {
        const message = `${raftId} has ${entry.term}/${entry.index} after an entry of term ${previousTerm}`;
        throw new Violation("log matching", message);
      }
      this.#entries.set(key, { previousTerm, entry });
      return;
    }
    if (known.entry === entry && known.previousTerm === previousTerm) return;
    const isSame = known.previousTerm === previousTerm && isSameEntry(known.entry, entry);
    if (isSame) return;
    const what = `${entry.term}/${entry.index}, which is another one elsewhere or follows another`;
    throw new Violation("log matching", `${raftId} has the entry ${what}`);
  }

  #refuseRewriting(raftId: string, entries: readonly Entry[], storage: MemoryStorage): void {
    const commit = this.#commits.get(raftId) ?? 0;
    for (const { index, term } of entries) {
      if (index > commit) return;
      if (storage.term(index) === term) continue;
      const message = `${raftId} replaces entry ${index}, which it has committed, by one of term ${term}`;
      throw new Violation("state machine safety", message);
    }
  }

  #sawCommitted(
    raftId: string,
    storage: MemoryStorage,
    entries: readonly Entry[],
    commit: number,
  ): void {
    const before = this.#commits.get(raftId) ?? 0;
    if (commit <= before) return;
    this.#commits.set(raftId, commit);
    const [first] = entries;
    for (let index = before + 1; index <= commit; index += 1) {
      const unsaved = first !== undefined && index >= first.index;
      const term = unsaved ? entries[index - first.index]?.term : storage.term(index);
      if (typeof term !== "number") continue;
      const known = this.#committed.get(index) ?? term;
      if (known !== term) {
        const message = `${raftId} commits ${term}/${index}, where ${known}/${index} was committed`;
        throw new Violation("state machine safety", message);
      }
      this.#committed.set(index, term);
      this.#committedIndex = Math.max(this.#committedIndex, index);
    }
  }
}

function isSameEntry(left: Entry, right: Entry): boolean {
  if (left.type !== right.type || left.data.length !== right.data.length) return false;
  return left.data === right.data || left.data.every((byte, at) => byte === right.data[at]);
}
