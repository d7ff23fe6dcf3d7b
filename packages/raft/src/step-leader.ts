// The leader uses responses to track how much of each follower's log matches its own (§5.3).
import type { AppendRejection, AppendResponseMessage, Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import { answerConfirmed, takeRead } from "./read-index.ts";
import { maybeCommit } from "./replication.ts";
import type { Progress } from "./tracker/progress.ts";
import { maybeSendTimeoutNow, transferLeadership } from "./transfer.ts";

/** Handles a message from the current term on the leader. Messages from non-members are ignored. */
export function stepLeader(raft: Raft, message: Message): void {
  const progress = raft.tracker.progress(message.from);
  if (progress === undefined) return;
  switch (message.type) {
    case "append-response":
      progress.isActive = true;
      if (message.rejection === undefined) takeAcceptance(raft, progress, message);
      else takeRejection(raft, progress, message.index, message.rejection);
      return;
    case "heartbeat-response":
      progress.isActive = true;
      takeHeartbeatResponse(raft, progress);
      raft.readOnly.recordAnswer(message.from, message.context);
      answerConfirmed(raft);
      return;
    case "transfer-leader":
      transferLeadership(raft, message.from);
      return;
    case "read-index":
      takeRead(raft, message);
      return;
    case "append":
    case "heartbeat":
    case "snapshot":
      // A term cannot have two leaders (§5.2) unless a member lost its disk or was started twice. Ignore the message so
      // that it cannot crash a healthy leader.
      return;
    case "vote":
    case "vote-response":
    case "pre-vote":
    case "pre-vote-response":
    case "timeout-now":
    case "read-index-response":
      return;
  }
}

function takeAcceptance(raft: Raft, progress: Progress, message: AppendResponseMessage): void {
  if (message.index > raft.log.lastIndex()) return;
  const isNews = progress.maybeUpdate(message.index);
  switch (progress.state) {
    case "probe":
      // A successful probe locates the match point even if the match index did not advance.
      if (isNews || message.index === progress.match) progress.becomeReplicate();
      break;
    case "replicate":
      progress.inflights.freeTo(message.index);
      break;
    case "snapshot":
      // Resume replication once the follower is within the log, whether through the snapshot or a delayed append.
      if (progress.match + 1 >= raft.log.firstIndex()) progress.becomeReplicate();
      break;
  }
  if (!isNews) return;
  maybeCommit(raft);
  maybeSendTimeoutNow(raft, message.from);
}

function takeRejection(
  raft: Raft,
  progress: Progress,
  rejectedIndex: number,
  { hintIndex, hintTerm }: AppendRejection,
): void {
  // Without a term to compare, probe at the hinted index.
  const nextProbe =
    hintTerm === 0 ? hintIndex : raft.log.findMeetingPoint(hintIndex, hintTerm).hintIndex;
  if (!progress.maybeDecrease(rejectedIndex, nextProbe)) return;
  if (progress.state === "replicate") progress.becomeProbe();
}

function takeHeartbeatResponse(raft: Raft, progress: Progress): void {
  progress.isProbeSent = false;
  // An append may have been lost. Send another so that the follower's response reveals any gap.
  if (progress.match < raft.log.lastIndex()) progress.isAppendDue = true;
}
