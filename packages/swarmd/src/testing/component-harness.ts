// Runs leader components on a store that commits proposals immediately and in order, like a single-member Raft group
// with a very fast disk.
import { getCodec } from "@swarmkit/proto";
import { earliest, type Millis } from "../core/lib/time.ts";
import type { Component } from "../core/store/component.ts";
import { MemoryStore } from "../core/store/memory-store.ts";
import type {
  Batch,
  Commit,
  Proposal,
  ReadView,
  TableName,
  Tables,
  WriteResult,
  WriteTransaction,
} from "../core/store/types.ts";
import { testEpoch } from "./builders.ts";

/** A component, or any object with the same methods. */
export type Participant = Pick<Component, "handle" | "tick" | "nextDeadline" | "start">;

/** The number of commits after which the harness assumes that a change caused an infinite loop. */
const commitsMax = 100_000;

export class ComponentHarness {
  readonly #store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  #participants: readonly Participant[];
  #queue: Proposal[] = [];
  readonly #commits: Commit[] = [];
  #now: Millis;
  #nextIndex = 1;
  #isStarted = false;

  constructor(participants: readonly Participant[], now: Millis = testEpoch) {
    this.#participants = participants;
    this.#now = now;
  }

  get now(): Millis {
    return this.#now;
  }

  /** All commits, oldest first. */
  get commits(): readonly Commit[] {
    return this.#commits;
  }

  /** The committed state. */
  get view(): ReadView {
    return this.#store.view();
  }

  /** Returns an object by ID. Throws if it does not exist. */
  get<T extends TableName>(table: T, id: string): Tables[T] {
    const object = this.view.get(table, id);
    if (object === undefined) throw new Error(`there is no ${table} ${id}`);
    return object;
  }

  /** Starts leadership. Participants receive no commits before this call. */
  start(): void {
    this.#isStarted = true;
    for (const participant of this.#participants) {
      this.batch((store) => participant.start(store, this.#now));
    }
    this.settle();
  }

  /**
   * Simulates a leader change with new components. The first `survivingCount` in-flight proposals are committed and the
   * rest are lost.
   */
  changeLeader(participants: readonly Participant[], survivingCount: number): void {
    this.#store.abandon();
    const surviving = this.#queue.slice(0, survivingCount);
    this.#nextIndex = (this.#queue[0]?.index ?? this.#nextIndex) + surviving.length;
    this.#queue = [];
    for (const { index, actions } of surviving) {
      this.#commits.push(this.#store.apply({ index, actions }));
    }
    this.#participants = participants;
    for (const participant of participants) {
      this.batch((store) => participant.start(store, this.#now));
    }
  }

  /** The number of uncommitted proposals. */
  get inFlightCount(): number {
    return this.#queue.length;
  }

  /** The latest state, including uncommitted proposals. */
  get latest(): ReadView {
    return this.#store.latest();
  }

  /** Commits a change and runs the participants until they are idle. */
  change(change: (transaction: WriteTransaction) => void): void {
    this.batch((store) => store.update(change));
    this.settle();
  }

  create<T extends TableName>(table: T, ...objects: readonly Tables[T][]): void {
    this.batch((store) => {
      for (const object of objects) {
        store.update((transaction) => mustBeDone(transaction.create(table, object)));
      }
    });
    this.settle();
  }

  /** Replaces the given fields of an object. */
  patch<T extends TableName>(table: T, id: string, parts: Partial<Tables[T]>): void {
    this.change((transaction) => {
      const object = transaction.get(table, id);
      if (object === undefined) throw new Error(`there is no ${table} ${id}`);
      mustBeDone(transaction.update(table, { ...object, ...parts }));
    });
  }

  remove(table: TableName, id: string): void {
    this.change((transaction) => mustBeDone(transaction.remove(table, id)));
  }

  /** Advances the clock, processing deadlines in order. */
  advance(spanMs: Millis): void {
    const end = this.#now + spanMs;
    for (;;) {
      const next = earliest(this.#participants.map((participant) => participant.nextDeadline()));
      if (next === undefined || next > end) break;
      this.#now = Math.max(this.#now, next);
      for (const participant of this.#participants) {
        this.batch((store) => participant.tick(store, this.#now));
      }
      this.settle();
    }
    this.#now = end;
  }

  /** Proposes changes without committing them, so the latest state runs ahead of the committed state. */
  batch(run: (store: Batch) => void): void {
    const proposals = this.#store.batch({ nextIndex: this.#nextIndex, now: this.#now }, run);
    this.#nextIndex += proposals.length;
    this.#queue.push(...proposals);
  }

  /** Commits all proposals, including any that result from those commits. */
  settle(): void {
    const commitsBefore = this.#commits.length;
    while (this.commitNext()) {
      if (this.#commits.length - commitsBefore > commitsMax) {
        throw new Error("the components did not converge");
      }
    }
  }

  /** Commits the oldest proposal. Returns false if there is none. */
  commitNext(): boolean {
    const proposal = this.#queue.shift();
    if (proposal === undefined) return false;
    const commit = this.#store.commit(proposal);
    this.#commits.push(commit);
    if (!this.#isStarted) return true;
    for (const participant of this.#participants) {
      this.batch((store) => participant.handle(commit, store, this.#now));
    }
    return true;
  }
}

function mustBeDone(result: WriteResult): void {
  if (!result.ok) throw new Error(result.message);
}
