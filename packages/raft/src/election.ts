// Leader election (§5.2), the election restriction (§5.4.1), Pre-Vote (Raft thesis, §9.6), and the leader lease that
// prevents disruptive elections (Raft thesis, §4.2.3).
import { isConfChange } from "./entry.ts";
import type { Message, PreVoteMessage, VoteMessage } from "./message.ts";
import type { Raft } from "./raft.ts";

/** Starts an election, preceded by a pre-vote if enabled. Does nothing if this member is not eligible. */
export function campaign(raft: Raft): void {
  if (!mayCampaign(raft)) return;
  if (raft.config.preVote === true) askAround(raft);
  else runElection(raft, false);
}

/** Starts an election for a leadership transfer, which bypasses the leader lease. */
export function campaignForTransfer(raft: Raft): void {
  if (mayCampaign(raft)) runElection(raft, true);
}

/**
 * Advances the election timer. The timeout is randomized to avoid split votes, and scales with the leader's observed
 * heartbeat interval.
 */
export function tickElection(raft: Raft): void {
  raft.elapsedTicks += 1;
  raft.leaderBeat.tick();
  if (raft.elapsedTicks < campaignTicks(raft)) return;
  if (raft.leader !== undefined) raft.caution.gaveUp(raft.term);
  if (raft.tracker.isVoter(raft.id)) campaign(raft);
  // It cannot campaign, but must not keep reporting a leader that it no longer hears from.
  else if (raft.leader !== undefined) raft.becomeFollower(raft.term, undefined);
}

/**
 * Returns the effective election timeout. All members learn at the same time that the leader's process has exited, so
 * in that case their timeouts are staggered.
 */
function campaignTicks(raft: Raft): number {
  const { config, electionTimeoutTicks, leader, leaderBeat } = raft;
  if (leader !== undefined && leaderBeat.isSaidDead) {
    return patienceTicks(raft) + 1 + findTurn(raft) * ticksPerTurn;
  }
  return (electionTimeoutTicks * patienceTicks(raft)) / config.electionTicks;
}

/** Enough time for an uncontested election. */
const ticksPerTurn = 2;

/** Returns the number of members that campaign before this one. */
function findTurn({ id, leader, tracker }: Raft): number {
  const rivals = tracker.voterIds().filter((voter) => voter !== leader);
  return Math.max(0, rivals.toSorted().indexOf(id));
}

/**
 * Returns the minimum election timeout: the configured value, adjusted for slow heartbeats, for election backoff, and
 * for a leader that is known to have exited.
 */
function patienceTicks({ leader, leaderBeat, caution, config }: Raft): number {
  const { electionTicks, heartbeatTicks } = config;
  return leader === undefined
    ? electionTicks
    : leaderBeat.patienceTicks(electionTicks * caution.factor, heartbeatTicks);
}

/** Grants at most one vote per term, to the first candidate whose log is at least as up-to-date as this one. */
export function answerVote(raft: Raft, message: VoteMessage): void {
  const granted = wouldVote(raft, message);
  if (granted) {
    raft.vote = message.from;
    raft.elapsedTicks = 0;
  }
  raft.send({ type: "vote-response", to: message.from, granted });
}

/**
 * Responds to a pre-vote, which is not binding. When two pre-candidates poll each other, only one continues. Otherwise
 * they would split the vote and leave the group without a leader until the next election.
 */
export function answerPreVote(raft: Raft, message: PreVoteMessage): void {
  const { from: to, lastIndex, lastTerm, term } = message;
  const isAhead = term > raft.term && raft.log.isUpToDate(lastIndex, lastTerm);
  if (isAhead || (term === raft.term && wouldVote(raft, message))) {
    raft.send({ type: "pre-vote-response", to, granted: true }, { term });
    if (raft.role === "pre-candidate" && to < raft.id) raft.becomeFollower(raft.term, undefined);
  } else {
    // Reject with the current term, which may be newer than the sender's.
    raft.send({ type: "pre-vote-response", to, granted: false });
  }
}

/**
 * Reports whether a vote request must be ignored because the leader lease is still valid. Requests that are part of a
 * leadership transfer are exempt.
 */
export function isAgainstLease(raft: Raft, message: Message): boolean {
  if (message.type !== "vote" && message.type !== "pre-vote") return false;
  if (message.type === "vote" && message.isTransfer === true) return false;
  const { checkQuorum } = raft.config;
  return (
    checkQuorum === true && raft.leader !== undefined && raft.elapsedTicks < patienceTicks(raft)
  );
}

/** Records a vote or pre-vote, and changes state once the outcome is decided. */
export function countVote(raft: Raft, from: string, granted: boolean): void {
  raft.tracker.recordVote(from, granted);
  const result = raft.tracker.voteResult();
  if (result === "lost") raft.becomeFollower(raft.term, undefined);
  if (result !== "won") return;
  if (raft.role === "pre-candidate") runElection(raft, false);
  else raft.becomeLeader();
}

function askAround(raft: Raft): void {
  raft.becomePreCandidate();
  const lastIndex = raft.log.lastIndex();
  const lastTerm = raft.log.lastTerm();
  for (const to of raft.tracker.voterIds()) {
    if (to === raft.id) continue;
    raft.send({ type: "pre-vote", to, lastIndex, lastTerm }, { term: raft.term + 1 });
  }
  // A pre-vote is not persisted, so the member's own counts immediately.
  countVote(raft, raft.id, true);
}

function runElection(raft: Raft, isTransfer: boolean): void {
  raft.becomeCandidate();
  const lastIndex = raft.log.lastIndex();
  const lastTerm = raft.log.lastTerm();
  const mark = isTransfer ? { isTransfer } : {};
  for (const to of raft.tracker.voterIds()) {
    if (to !== raft.id) raft.send({ type: "vote", to, lastIndex, lastTerm, ...mark });
  }
}

function wouldVote(raft: Raft, message: VoteMessage | PreVoteMessage): boolean {
  const isFree = raft.vote === undefined && raft.leader === undefined;
  return (
    (isFree || raft.vote === message.from) &&
    raft.log.isUpToDate(message.lastIndex, message.lastTerm)
  );
}

/**
 * Only a voter with an up-to-date configuration may campaign. That excludes a member that is installing a snapshot or
 * has a committed but unapplied configuration change.
 */
function mayCampaign(raft: Raft): boolean {
  return (
    raft.role !== "leader" &&
    raft.tracker.isVoter(raft.id) &&
    raft.log.unstable.snapshot === undefined &&
    !hasUnappliedConfChange(raft)
  );
}

function hasUnappliedConfChange(raft: Raft): boolean {
  const end = raft.log.committed + 1;
  let index = raft.log.applied + 1;
  while (index < end) {
    const entries = raft.log.slice(index, end, raft.config.entryBytesMax);
    // The host only compacts entries that its snapshot covers, so these were applied.
    if (entries === "compacted") return false;
    if (entries.some(isConfChange)) return true;
    index += entries.length;
  }
  return false;
}
