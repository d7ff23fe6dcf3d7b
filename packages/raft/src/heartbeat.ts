// The leader's timers: heartbeats and the quorum check.
import type { Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import { makeWay, toldCommit } from "./removal.ts";
import { abortTransfer } from "./transfer.ts";

/**
 * Advances the leader's timers. Broadcasts a heartbeat every heartbeatTicks. Every electionTicks (longer with backoff,
 * see caution.ts), steps down if no quorum has responded (Raft thesis, §6.2) and aborts any unfinished leadership
 * transfer (Raft thesis, §3.10).
 */
export function tickLeader(raft: Raft): void {
  if (!raft.tracker.isVoter(raft.id) && isTimeToGo(raft)) {
    raft.becomeFollower(raft.term, undefined);
    return;
  }
  raft.elapsedTicks += 1;
  if (raft.elapsedTicks >= raft.config.electionTicks * raft.caution.factor) {
    raft.elapsedTicks = 0;
    if (raft.config.checkQuorum === true && !raft.tracker.isQuorumActive(raft.id)) {
      raft.becomeFollower(raft.term, undefined);
      return;
    }
    raft.tracker.forgetActivity();
    abortTransfer(raft);
  }
  makeWay(raft);
  raft.heartbeatElapsedTicks += 1;
  if (raft.heartbeatElapsedTicks < raft.config.heartbeatTicks) return;
  raft.heartbeatElapsedTicks = 0;
  writeHeartbeats(raft);
}

/** Queues the heartbeats that pending reads need, unless a tick has already done so. */
export function writeReadHeartbeats(raft: Raft): void {
  if (raft.role === "leader" && raft.readOnly.isRoundDue()) writeHeartbeats(raft);
}

/** Removes and returns queued heartbeats and heartbeat responses, which acknowledge no entries or votes. */
export function takeBeats(raft: Raft): readonly Message[] {
  const isBeat = ({ type }: Message): boolean =>
    type === "heartbeat" || type === "heartbeat-response";
  const beats = raft.messages.filter(isBeat);
  raft.messages = raft.messages.filter((message) => !isBeat(message));
  return beats;
}

function writeHeartbeats(raft: Raft): void {
  // Keep at most one queued heartbeat per follower while a slow disk delays the Ready.
  raft.messages = raft.messages.filter(({ type }) => type !== "heartbeat");
  const context = raft.readOnly.nextContext();
  for (const { id, progress } of raft.tracker.followers(raft.id)) {
    // Beyond its match index, a follower's log may diverge from the leader's and must not be committed.
    const commit = Math.min(progress.match, toldCommit(raft, id));
    raft.send({ type: "heartbeat", to: id, commit, context });
  }
}

/**
 * After applying its own removal, a leader stays in office for one election timeout and rejects proposals. It could
 * step down at once (Raft thesis, §4.2.2), but the followers must first learn that the removal is committed. Otherwise,
 * the remaining member of a two-member group could never be elected. That can still happen if the leader fails
 * permanently in this window, so hosts should transfer leadership first.
 */
function isTimeToGo(raft: Raft): boolean {
  raft.removedTicks += 1;
  return raft.removedTicks > raft.config.electionTicks;
}
