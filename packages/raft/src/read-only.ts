// The leader's queue of unconfirmed reads. A read is confirmed once a quorum acknowledges a heartbeat sent after the
// request arrived, which proves that no newer leader had committed anything by then (Raft thesis, §6.4). Heartbeats
// carry a round number instead of the hosts' contexts, so one round confirms all earlier reads and contexts cannot
// collide.
import type { RaftId } from "./raft-id.ts";

/** The requesting member, and the context that identifies its request. */
export interface ReadRequest {
  readonly from: RaftId;
  readonly context: Uint8Array;
}

/** A read and the index at which it can be served once confirmed. */
export interface IndexedRead extends ReadRequest {
  readonly index: number;
}

interface PendingRead extends IndexedRead {
  /** The heartbeat round that confirms this read. */
  readonly round: number;
}

const contextBytes = 8;
const wordValues = 0x1_0000_0000;

/** Invariant: rounds in `pending` never decrease, and the last is at most `writtenRound + 1`. */
export class ReadOnly {
  /** Requests received before the leader committed an entry in its term. */
  private early: ReadRequest[] = [];
  private pending: PendingRead[] = [];
  /** The latest round sent in a heartbeat. */
  private writtenRound = 0;
  private readonly answeredRounds: Map<RaftId, number> = new Map();

  get count(): number {
    return this.early.length + this.pending.length;
  }

  addEarly(request: ReadRequest): void {
    this.early.push(request);
  }

  add(request: ReadRequest, index: number): void {
    this.pending.push({ ...request, index, round: this.writtenRound + 1 });
  }

  /** Starts the deferred reads once the leader has committed an entry in its term (§8). */
  startEarly(index: number): void {
    for (const request of this.early.splice(0)) this.add(request, index);
  }

  /** Reports whether any read is waiting for a round that has not been sent. */
  isRoundDue(): boolean {
    return (this.pending.at(-1)?.round ?? 0) > this.writtenRound;
  }

  /** Returns the context for the next heartbeats: the latest round needed, or empty if no reads are pending. */
  nextContext(): Uint8Array {
    const newest = this.pending.at(-1);
    if (newest === undefined) return new Uint8Array();
    this.writtenRound = Math.max(this.writtenRound, newest.round);
    return encodeRound(this.writtenRound);
  }

  recordAnswer(from: RaftId, context: Uint8Array): void {
    const round = decodeRound(context);
    if (round === undefined || round > this.writtenRound) return;
    this.answeredRounds.set(from, Math.max(round, this.answeredRound(from)));
  }

  answeredRound(id: RaftId): number {
    return this.answeredRounds.get(id) ?? 0;
  }

  /** Removes and returns the reads of all rounds up to and including `round`. */
  takeConfirmed(round: number): readonly IndexedRead[] {
    const kept = this.pending.findIndex((read) => read.round > round);
    return this.pending.splice(0, kept < 0 ? this.pending.length : kept);
  }
}

function encodeRound(round: number): Uint8Array {
  const bytes = new Uint8Array(contextBytes);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, Math.floor(round / wordValues));
  view.setUint32(4, round % wordValues);
  return bytes;
}

function decodeRound(context: Uint8Array): number | undefined {
  if (context.length !== contextBytes) return undefined;
  const view = new DataView(context.buffer, context.byteOffset, context.byteLength);
  return view.getUint32(0) * wordValues + view.getUint32(4);
}
