// ReadIndex: linearizable reads that bypass the log (Raft thesis, §6.4). A member requests an index from the leader and
// serves the read once it has applied that index.
import { pendingReadsMax } from "./config.ts";
import type { Raft } from "./raft.ts";
import type { RaftId } from "./raft-id.ts";
import type { IndexedRead, ReadRequest } from "./read-only.ts";

/** The result of readIndex(). The read with this context may be served once `index` is applied. */
export interface ReadState {
  readonly context: Uint8Array;
  readonly index: number;
}

/**
 * Whether the request was accepted. A leader change or a lost message can still drop it, so the host must retry.
 * - "no-leader": no leader is known in this term. Retry once there is one.
 * - "queue-full": pendingReadsMax reads are already pending.
 */
export type ReadIndexResult =
  { readonly ok: true } | { readonly ok: false; readonly reason: "no-leader" | "queue-full" };

/** Requests a read index for the local host. */
export function readIndex(raft: Raft, context: Uint8Array): ReadIndexResult {
  if (raft.role === "leader") {
    const isTaken = takeRead(raft, { from: raft.id, context });
    return isTaken ? { ok: true } : { ok: false, reason: "queue-full" };
  }
  if (raft.leader === undefined) return { ok: false, reason: "no-leader" };
  if (raft.messages.length >= pendingReadsMax) return { ok: false, reason: "queue-full" };
  forwardRead(raft, raft.leader, { from: raft.id, context });
  return { ok: true };
}

/** Forwards a request with its original sender, so that the leader responds directly. */
export function forwardRead(raft: Raft, to: RaftId, { from, context }: ReadRequest): void {
  raft.send({ type: "read-index", to, context }, { from, term: 0 });
}

/** Queues a request on the leader. Returns false if the queue is full. */
export function takeRead(raft: Raft, request: ReadRequest): boolean {
  if (raft.readOnly.count + raft.readStates.length >= pendingReadsMax) return false;
  if (hasCommittedInTerm(raft)) raft.readOnly.add(request, raft.log.committed);
  else raft.readOnly.addEarly(request);
  answerConfirmed(raft);
  return true;
}

/** Records the leader's response. The queue is bounded because the network can duplicate messages. */
export function takeReadState(raft: Raft, { context, index }: ReadState): void {
  if (raft.readStates.length < pendingReadsMax) raft.readStates.push({ context, index });
}

/** Starts the deferred reads. Call this when the commit index advances. */
export function startEarlyReads(raft: Raft): void {
  if (!hasCommittedInTerm(raft)) return;
  raft.readOnly.startEarly(raft.log.committed);
  answerConfirmed(raft);
}

/**
 * Responds to confirmed reads. Call this after a heartbeat response or a configuration change. The leader's own
 * acknowledgment is implicit.
 */
export function answerConfirmed(raft: Raft): void {
  const { id, readOnly, tracker } = raft;
  const round = tracker.quorumIndex((voter) =>
    voter === id ? Number.MAX_SAFE_INTEGER : readOnly.answeredRound(voter),
  );
  for (const read of readOnly.takeConfirmed(round)) answer(raft, read);
}

function answer(raft: Raft, { context, from, index }: IndexedRead): void {
  if (from === raft.id) raft.readStates.push({ context, index });
  else raft.send({ type: "read-index-response", to: from, index, context });
}

/** Until it commits an entry in its term, a leader's commit index may lag behind its predecessor's (§8). */
function hasCommittedInTerm(raft: Raft): boolean {
  return raft.log.hasEntry(raft.log.committed, raft.term);
}
