// The store on top of the replicated log. Writes go to the speculative root and into the log, and take effect when
// their entry is committed. Writes that arrive during an fsync share one entry and the next fsync. Each result is
// delivered exactly once through a callback, either immediately or later.
import type { ConfChange } from "@swarmkit/raft";
import { assert } from "../lib/assert.ts";
import type { Load } from "../lib/load.ts";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import type { DroppedUpdate } from "../store/batch-writer.ts";
import { MemoryStore, type StoreFork, type Transacted } from "../store/memory-store.ts";
import type {
  Batch,
  Commit,
  Proposal,
  ReadView,
  Scratch,
  WriteTransaction,
} from "../store/types.ts";
import type { EntryCodec } from "./codec.ts";
import { FreshReads } from "./fresh-reads.ts";
import type { Replica, ReplicaProposal } from "./replica.ts";

/** The subset of the replica that the store needs. */
export type ReplicaLog = Pick<
  Replica,
  "defer" | "isLeader" | "lastIndex" | "propose" | "proposeConfChange" | "readIndex"
>;

/** The number of proposals waiting for room in the log above which client writes are rejected. */
const waitingProposalsMax = 64;

/**
 * The size of in-flight changes, in bytes, above which the leader's components pause. Each in-flight state normally
 * shares most of its memory with the previous one, but writes to thousands of tasks on thousands of nodes touch much of
 * it.
 */
const inFlightBytesMax = 2 * 1024 * 1024;

/** Maximum number of queued membership changes. They are applied one at a time. */
const waitingChangesMax = 64;

/** The outcome of a proposal. */
type Settlement =
  | "committed"
  /** The proposal reached the log, and may or may not be committed later. */
  | "lost"
  /** The proposal never reached the log, and never will. */
  | "not-proposed";

type Settle = (settlement: Settlement) => void;

interface InFlight {
  readonly index: number;
  /** Undefined for a membership change. */
  proposal: Proposal | undefined;
  /** The callbacks waiting for this entry, in arrival order. */
  readonly waiting: Settle[];
}

interface WaitingChange {
  readonly change: ConfChange;
  readonly done: (outcome: Outcome<void>) => void;
}

export interface ReplicatedStoreOptions {
  readonly codec: EntryCodec;
  /** Only needs to differ from the request IDs of other leaders whose entries are still in flight. */
  readonly firstRequestId: bigint;
  /** Called for each update that is dropped because it is too large for an entry. */
  updateDropped?(update: DroppedUpdate): void;
}

export class ReplicatedStore {
  readonly #options: ReplicatedStoreOptions;
  readonly #memory: MemoryStore;
  /** All uncommitted proposals: first those in the log, then those waiting for room in it. */
  readonly #inFlight: InFlight[] = [];
  /** The number of `#inFlight` entries that are in the log. */
  #loggedCount = 0;
  #inFlightBytes = 0;
  /** The last `#inFlight` entry, while later writes can still be merged into it without delaying it. */
  #open: InFlight | undefined;
  #waitingChanges: WaitingChange[] = [];
  readonly #listeners = new Set<(commit: Commit) => void>();
  readonly #reads: FreshReads;
  #log: ReplicaLog | undefined;
  #requestId: bigint;

  constructor(options: ReplicatedStoreOptions) {
    this.#options = options;
    this.#requestId = options.firstRequestId;
    this.#memory = new MemoryStore({ encodeAction: options.codec.encodeAction });
    this.#reads = new FreshReads((context) => this.#leadingLog()?.readIndex(context).ok === true);
  }

  attach(log: ReplicaLog): void {
    this.#log = log;
  }

  /**
   * The number of proposals waiting for room in the log. It can exceed the limit, since the leader's own are never
   * rejected.
   */
  get load(): Load {
    const used = this.#inFlight.length - this.#loggedCount;
    return { name: "proposals", used, max: waitingProposalsMax };
  }

  /** Whether so much data is in flight that optional writes should wait. The next commit may clear this. */
  get isBehind(): boolean {
    return this.#inFlightBytes > inFlightBytesMax;
  }

  /** Returns the committed state as known to this member. */
  view(): ReadView {
    return this.#memory.view();
  }

  scratch(now: Millis): Scratch {
    return this.#memory.scratch(now);
  }

  fork(): StoreFork {
    return this.#memory.fork();
  }

  /** Calls `listener` for each commit, in order. Returns a function that unsubscribes it. */
  onCommit(listener: (commit: Commit) => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /**
   * Runs a transaction and calls `done` when it is committed. A rejected transaction has no effect. The state that it
   * read may itself be in flight, so even a rejection is reported only once that state is committed. `change` may run
   * twice, in which case the second run is used, so it must have no side effects outside its transaction.
   */
  write<T>(
    now: Millis,
    change: (transaction: WriteTransaction) => Outcome<T>,
    done: (outcome: Outcome<T>) => void,
    author = "",
  ): void {
    const log = this.#leadingLog();
    const refusal = this.#findRefusal(log);
    if (log === undefined || refusal !== undefined) {
      done(refusal ?? notLeader);
      return;
    }
    const transacted = this.#transact(log, now, change, author);
    if (!transacted.ok) {
      done(refuse("invalid-argument", transacted.message));
      return;
    }
    const { value, proposal } = transacted;
    if (proposal === undefined) {
      this.#answerUnchanged(value, done);
      return;
    }
    const entry = this.#enqueue(proposal);
    entry.waiting.push((settlement) => done(toOutcome(settlement, value)));
    this.#open = log.defer(this.#closeEntry) ? entry : undefined;
    this.#fillLog();
  }

  /**
   * Runs the leader's own updates, which are exempt from backpressure. Returns false without running them if this
   * member is not the leader. `done` reports whether all of them were committed.
   */
  batch(now: Millis, run: (batch: Batch) => void, done?: (isCommitted: boolean) => void): boolean {
    const log = this.#leadingLog();
    if (log === undefined) return false;
    const proposals = this.#memory.batch({ nextIndex: this.#nextIndex(log), now }, run);
    for (const dropped of this.#memory.takeDroppedUpdates()) {
      this.#options.updateDropped?.(dropped);
    }
    if (proposals.length === 0) done?.(true);
    else this.#propose(proposals, (settlement) => done?.(settlement === "committed"));
    return true;
  }

  /** Changes the Raft group's membership, and calls `done` when the change is applied. */
  changeMembership(change: ConfChange, done: (outcome: Outcome<void>) => void): void {
    if (this.#leadingLog() === undefined) {
      done(notLeader);
    } else if (this.#waitingChanges.length >= waitingChangesMax) {
      done(refuse("resource-exhausted", "too many membership changes are pending; try again"));
    } else {
      this.#waitingChanges.push({ change, done });
      this.#fillLog();
    }
  }

  /**
   * Performs a linearizable read. A quorum confirms that this member is still the leader, so the view includes every
   * write acknowledged before this call.
   */
  readFresh(done: (outcome: Outcome<ReadView>) => void): void {
    if (this.#leadingLog() === undefined) {
      done(notLeader);
      return;
    }
    this.#reads.add((isFresh) => done(isFresh ? succeed(this.view()) : notLeader));
  }

  /** Called by the replica when the read with this context can be served. */
  readReady(context: Uint8Array): void {
    this.#reads.ready(context);
  }

  /** Called on every Raft tick. */
  tick(): void {
    this.#reads.tick();
    // Retry proposals that were blocked by a leadership transfer that did not complete.
    this.#fillLog();
  }

  /** Applies a committed entry from the replica. */
  applyEntry(entry: { readonly index: number; readonly data: Uint8Array }): void {
    const first = this.#inFlight[0];
    if (first?.proposal !== undefined && first.index === entry.index) {
      this.#takeFirst();
      this.#publish(this.#memory.commit(first.proposal));
      settle(first, "committed");
      this.#fillLog();
      return;
    }
    const { action, authors } = this.#options.codec.decodeEntry(entry.data);
    this.#publish(this.#memory.apply({ index: entry.index, actions: action, authors }));
  }

  /** Called when the membership change at `index` has been applied. */
  confChangeApplied(index: number): void {
    const first = this.#inFlight[0];
    if (first?.index === index) {
      this.#takeFirst();
      settle(first, "committed");
    }
    this.#fillLog();
  }

  /** Fails everything in flight after leadership is lost. */
  abandon(): void {
    this.#memory.abandon();
    const loggedCount = this.#loggedCount;
    this.#loggedCount = 0;
    this.#inFlightBytes = 0;
    this.#open = undefined;
    const waiting = this.#waitingChanges;
    this.#waitingChanges = [];
    this.#inFlight.splice(0).forEach((entry, position) => {
      settle(entry, position < loggedCount ? "lost" : "not-proposed");
    });
    for (const { done } of waiting) done(notLeader);
    this.#reads.abandon();
  }

  /** Returns an immutable copy of the state for a snapshot, which can be encoded at any later time. */
  save(): ReturnType<MemoryStore["save"]> {
    return this.#memory.save();
  }

  restore(snapshot: Parameters<MemoryStore["restore"]>[0], index: number): void {
    this.#publish(this.#memory.restore(snapshot, index));
  }

  #findRefusal(log: ReplicaLog | undefined): Refusal | undefined {
    if (log === undefined) return notLeader;
    if (this.#inFlight.length - this.#loggedCount <= waitingProposalsMax) return undefined;
    return refuse("resource-exhausted", "too many changes are in flight; try again in a moment");
  }

  #leadingLog(): ReplicaLog | undefined {
    return this.#log?.isLeader === true ? this.#log : undefined;
  }

  #transact<T>(
    log: ReplicaLog,
    now: Millis,
    change: (transaction: WriteTransaction) => Outcome<T>,
    author: string,
  ): Transacted<Outcome<T>> {
    const shared =
      this.#open === undefined ? undefined : this.#memory.extend(now, change, isOk, author);
    return (
      shared ?? this.#memory.transact({ index: this.#nextIndex(log), now, author }, change, isOk)
    );
  }

  readonly #closeEntry = (): void => {
    this.#open = undefined;
    this.#fillLog();
  };

  /**
   * Completes a transaction that wrote nothing, once the in-flight state that it read is committed or a quorum confirms
   * leadership.
   */
  #answerUnchanged<T>(value: Outcome<T>, done: (outcome: Outcome<T>) => void): void {
    const last = this.#inFlight.at(-1);
    if (last === undefined) {
      this.readFresh((fresh) => done(fresh.ok ? value : fresh));
      return;
    }
    last.waiting.push((settlement) => done(settlement === "committed" ? value : notLeader));
  }

  /**
   * Must run before any callback, because a callback's write may detect lost leadership and abandon everything in
   * flight.
   */
  #takeFirst(): void {
    this.#inFlightBytes -= this.#inFlight.shift()?.proposal?.bytes ?? 0;
    this.#loggedCount -= 1;
  }

  /**
   * Queues all the proposals before submitting the first, so that they are abandoned together if the log rejects it.
   * `done` gets the outcome of the last proposal, which implies that of the others.
   */
  #propose(proposals: readonly Proposal[], done: Settle): void {
    for (const proposal of proposals) this.#enqueue(proposal);
    this.#inFlight.at(-1)?.waiting.push(done);
    this.#closeEntry();
  }

  /** Appends a proposal to the queue, or replaces the open one that it extends. */
  #enqueue(proposal: Proposal): InFlight {
    this.#inFlightBytes += proposal.bytes;
    const open = this.#open;
    if (open?.index === proposal.index) {
      this.#inFlightBytes -= open.proposal?.bytes ?? 0;
      open.proposal = proposal;
      return open;
    }
    const entry = { index: proposal.index, proposal, waiting: [] };
    this.#inFlight.push(entry);
    return entry;
  }

  /** Submits proposals to the log in order while it has room, followed by membership changes. */
  #fillLog(): void {
    const log = this.#leadingLog();
    if (log === undefined) return;
    for (;;) {
      const next = this.#inFlight[this.#loggedCount];
      if (next === undefined) break;
      if (next === this.#open) return;
      assert(next.index === log.lastIndex() + 1, "the log and the store have diverged");
      assert(next.proposal !== undefined, "a membership change was queued as a proposal");
      this.#requestId += 1n;
      const { authors, encodedActions } = next.proposal;
      const data = this.#options.codec.encodeEntry(this.#requestId, encodedActions, authors);
      const result = log.propose(data);
      if (!result.ok) {
        if (!isTransient(result.reason)) this.abandon();
        return;
      }
      this.#loggedCount += 1;
    }
    this.#proposeChange(log);
  }

  /**
   * Proposes the next membership change. It takes a log index, so it waits until no transaction is waiting for room.
   */
  #proposeChange(log: ReplicaLog): void {
    const [next] = this.#waitingChanges;
    if (next === undefined) return;
    const result = log.proposeConfChange(next.change);
    if (!result.ok && (isTransient(result.reason) || result.reason === "conf-change-pending"))
      return;
    this.#waitingChanges.shift();
    if (!result.ok) {
      const isLost = result.reason === "no-leader" || result.reason === "not-leader";
      const message = `raft: cannot change the membership: ${result.reason}`;
      next.done(isLost ? notLeader : refuse("failed-precondition", message));
      return;
    }
    this.#inFlight.push({
      index: result.index,
      proposal: undefined,
      waiting: [(settlement) => next.done(toOutcome(settlement, succeed(undefined)))],
    });
    this.#loggedCount += 1;
  }

  #nextIndex(log: ReplicaLog): number {
    return (this.#inFlight.at(-1)?.index ?? log.lastIndex()) + 1;
  }

  #publish(commit: Commit): void {
    for (const listener of this.#listeners) listener(commit);
  }
}

function settle({ waiting }: InFlight, settlement: Settlement): void {
  for (const tell of waiting) tell(settlement);
}

function isOk({ ok }: Outcome<unknown>): boolean {
  return ok;
}

/** SwarmKit's error message for a manager that has lost leadership. */
const lostLeadership = "raft: failed to process the request: node lost leader status";

/** The request had no effect, and can be retried on the current leader. */
const notLeader: Refusal = refuse("not-leader", lostLeadership);

function toOutcome<T>(settlement: Settlement, value: Outcome<T>): Outcome<T> {
  if (settlement === "committed") return value;
  return settlement === "lost" ? refuse("unavailable", lostLeadership) : notLeader;
}

/**
 * Whether a rejection is temporary. A full queue drains and a transfer ends, but any other reason means that leadership
 * was lost.
 */
function isTransient(reason: (ReplicaProposal & { readonly ok: false })["reason"]): boolean {
  return reason === "queue-full" || reason === "transfer-pending";
}
