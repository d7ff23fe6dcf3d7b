// Log replication (§5.3) and commitment (§5.3, §5.4.2).
//
// Append messages are generated when the host takes a Ready, not on each proposal. This batches all entries since the
// last Ready into one message per follower and one local fsync.
import { confStateMembers } from "./conf-state.ts";
import { entryBytes } from "./entry.ts";
import { assert } from "./errors.ts";
import type { Raft } from "./raft.ts";
import { type RaftId, sortRaftIds } from "./raft-id.ts";
import { startEarlyReads } from "./read-index.ts";
import { commitLimit, type Leaver, takeFreeLeavers, toldCommit } from "./removal.ts";
import type { ConfState } from "./state.ts";
import type { Progress } from "./tracker/progress.ts";
import type { TrackedMember } from "./tracker/tracker.ts";

/** Reports whether writeAppends() would queue any messages. */
export function hasAppendsToWrite(raft: Raft): boolean {
  if (raft.role !== "leader") return false;
  return raft.tracker.followers(raft.id).some((follower) => needsAppend(raft, follower));
}

/** Queues as many appends as each follower's in-flight window allows. */
export function writeAppends(raft: Raft): void {
  if (raft.role !== "leader") return;
  for (const follower of raft.tracker.followers(raft.id)) {
    while (needsAppend(raft, follower)) writeAppend(raft, follower);
  }
}

/**
 * Commits the highest index that a quorum has persisted, if that entry is from the current term. An entry from an
 * earlier term can be overwritten even when a majority has it (§5.4.2, figure 8), so it is committed only indirectly.
 */
export function maybeCommit(raft: Raft): boolean {
  const index = Math.min(raft.tracker.committableIndex(), commitLimit(raft));
  if (index <= raft.log.committed || !raft.log.hasEntry(index, raft.term)) return false;
  raft.log.commitTo(index);
  startEarlyReads(raft);
  for (const leaver of takeFreeLeavers(raft)) writeFarewell(raft, leaver);
  return true;
}

/**
 * Sends a removed member its missing entries and the commit index that covers its removal. The message is not retried:
 * if it is lost, the member starts requesting votes and the host rejects it.
 */
function writeFarewell(raft: Raft, leaver: Leaver): void {
  leaver.progress.becomeProbe();
  if (leaver.progress.next >= raft.log.firstIndex()) writeAppend(raft, leaver);
}

function needsAppend(raft: Raft, { id, progress }: TrackedMember): boolean {
  switch (progress.state) {
    case "probe":
      return !progress.isProbeSent;
    case "replicate":
      return (
        progress.isAppendDue ||
        (progress.next <= raft.log.lastIndex() && !progress.inflights.isFull()) ||
        isCommitNews(raft, id, progress)
      );
    case "snapshot":
      return false;
  }
}

/** Reports whether the follower needs an append just to update its commit index. */
function isCommitNews(raft: Raft, to: RaftId, { next, sentCommit }: Progress): boolean {
  const commit = Math.min(toldCommit(raft, to), next - 1);
  if (sentCommit >= commit) return false;
  const urgent = raft.pendingConfChangeIndex;
  return raft.config.lazyCommits !== true || (sentCommit < urgent && urgent <= commit);
}

function writeAppend(raft: Raft, { id: to, progress }: TrackedMember): void {
  const previousIndex = progress.next - 1;
  const previousTerm = raft.log.term(previousIndex);
  const isWindowFull = progress.state === "replicate" && progress.inflights.isFull();
  const end = isWindowFull ? progress.next : raft.log.lastIndex() + 1;
  const entries = raft.log.slice(progress.next, end, raft.config.entryBytesMax);
  if (entries === "compacted" || typeof previousTerm !== "number") {
    writeSnapshot(raft, to, progress);
    return;
  }
  const commit = toldCommit(raft, to);
  raft.send({ type: "append", to, previousIndex, previousTerm, entries, commit });
  const bytes = entries.reduce((sum, entry) => sum + entryBytes(entry.data), 0);
  progress.sent({ lastIndex: previousIndex + entries.length, bytes, commit });
}

/** Sends a snapshot when the entries that a follower needs are compacted (§7). Skips inactive followers. */
function writeSnapshot(raft: Raft, to: RaftId, progress: Progress): void {
  if (!progress.isActive) {
    progress.awaitSignOfLife();
    return;
  }
  const { metadata, data } = raft.log.snapshot();
  assert(
    metadata.index + 1 >= raft.log.firstIndex(),
    `the log was compacted to ${raft.log.firstIndex()}, beyond the snapshot at ${metadata.index}`,
  );
  const confState = withReceiver(metadata.confState, to);
  raft.send({ type: "snapshot", to, snapshot: { metadata: { ...metadata, confState }, data } });
  progress.becomeSnapshot(metadata.index);
}

/**
 * Adds the receiver to the snapshot's configuration if it joined later, because some implementations ignore a snapshot
 * that does not list them. It is added as a learner, which affects no quorum until later entries assign its real role.
 * Those entries remain valid because the rest of the configuration is unchanged.
 */
function withReceiver(confState: ConfState, to: RaftId): ConfState {
  if (confStateMembers(confState).includes(to)) return confState;
  return { ...confState, learners: sortRaftIds([...(confState.learners ?? []), to]) };
}
