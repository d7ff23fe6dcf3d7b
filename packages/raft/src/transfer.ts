// Leadership transfer (Raft thesis, §3.10). The leader brings the transferee up to date, then tells it to start an
// election immediately. It rejects proposals in the meantime so that the transferee can catch up.
import { maybeLeaveJoint } from "./proposal.ts";
import type { Raft } from "./raft.ts";
import type { RaftId } from "./raft-id.ts";

/**
 * Whether the transfer started. It can still fail, and is aborted after electionTicks.
 * - "no-leader": no leader is known in this term.
 * - "already-leader": the transferee is already the leader.
 * - "not-a-voter": the transferee is not a voter.
 */
export type TransferResult =
  | { readonly ok: true }
  | { readonly ok: false; readonly reason: "no-leader" | "already-leader" | "not-a-voter" };

/** Starts a transfer to `transferee`, or forwards the request to the leader. */
export function transferLeadership(raft: Raft, transferee: RaftId): TransferResult {
  if (raft.leader === undefined) return { ok: false, reason: "no-leader" };
  if (raft.leader === transferee) return { ok: false, reason: "already-leader" };
  if (!raft.tracker.isVoter(transferee)) return { ok: false, reason: "not-a-voter" };
  if (raft.role === "leader") startTransfer(raft, transferee);
  else raft.send({ type: "transfer-leader", to: raft.leader }, { from: transferee });
  return { ok: true };
}

/** Sends TimeoutNow if `id` is the transferee and has caught up. Call this when its match index advances. */
export function maybeSendTimeoutNow(raft: Raft, id: RaftId): void {
  if (raft.transferee !== id) return;
  if (raft.tracker.progress(id)?.match !== raft.log.lastIndex()) return;
  raft.send({ type: "timeout-now", to: id });
}

/** Cancels the transfer and resumes normal operation. */
export function abortTransfer(raft: Raft): void {
  if (raft.transferee === undefined) return;
  raft.transferee = undefined;
  maybeLeaveJoint(raft);
}

/** A repeated request does not extend the timeout. A request for another member replaces the current transfer. */
function startTransfer(raft: Raft, transferee: RaftId): void {
  if (raft.transferee === transferee) return;
  raft.transferee = transferee;
  raft.elapsedTicks = 0;
  maybeSendTimeoutNow(raft, transferee);
}
