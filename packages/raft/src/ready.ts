// The contract between Raft and its host: Raft describes the work in a Ready, and the host performs it.
import { committedBytesPerReadyMax } from "./config.ts";
import type { Entry } from "./entry.ts";
import { writeReadHeartbeats } from "./heartbeat.ts";
import type { Message } from "./message.ts";
import type { Raft } from "./raft.ts";
import type { ReadState } from "./read-index.ts";
import { hasAppendsToWrite, writeAppends } from "./replication.ts";
import { type HardState, isSameHardState, type Snapshot, type SoftState } from "./state.ts";

/**
 * Work that the host must perform in order: persist `snapshot`, `entries` and `hardState`; fsync if `mustSync` is set;
 * send `messages`; apply `committedEntries`; call advance(). A Ready is immutable.
 */
export interface Ready {
  /** Present only if changed. Does not need to be persisted. */
  readonly softState?: SoftState;
  /** Present only if changed. Must be persisted before messages are sent. */
  readonly hardState?: HardState;
  /**
   * Must be persisted before messages are sent, overwriting any stored entries at or after the first index. If there is
   * also a snapshot, these entries follow it.
   */
  readonly entries: readonly Entry[];
  /** Must be persisted and restored into the state machine before anything else in this Ready is applied. */
  readonly snapshot?: Snapshot;
  /**
   * Entries to apply in order. They are already persisted, so the host may apply them while it persists this Ready.
   * Pass configuration changes to applyConfChange() before calling advance().
   */
  readonly committedEntries: readonly Entry[];
  /** Reads that may be served once their index is applied, which can happen before or after this Ready. */
  readonly readStates: readonly ReadState[];
  /** Must be sent only after persisting, because a response guarantees that the state is on disk (§5.1). */
  readonly messages: readonly Message[];
  /** Whether an fsync is required. False if only the commit index changed. */
  readonly mustSync: boolean;
}

/** The state returned to the host in earlier Readys. */
export interface Handed {
  readonly hardState: HardState;
  readonly softState: SoftState;
}

/** Reports whether the next Ready would be non-empty. */
export function hasWork(raft: Raft, handed: Handed): boolean {
  return (
    raft.messages.length > 0 ||
    raft.readStates.length > 0 ||
    raft.readOnly.isRoundDue() ||
    raft.log.unstable.hasNext() ||
    raft.log.hasNextCommitted() ||
    changedSoftState(raft, handed) !== undefined ||
    !isSameHardState(raft.hardState(), handed.hardState) ||
    hasAppendsToWrite(raft)
  );
}

/** Collects all pending work and marks it as in progress. */
export function takeReady(raft: Raft, handed: Handed): Ready {
  writeAppends(raft);
  writeReadHeartbeats(raft);
  const hardState = raft.hardState();
  const softState = changedSoftState(raft, handed);
  const entries = raft.log.unstable.nextEntries();
  const snapshot = raft.log.unstable.nextSnapshot();
  const committedEntries = raft.log.nextCommitted(committedBytesPerReadyMax);
  const messages = raft.messages;
  const readStates = raft.readStates;
  raft.messages = [];
  raft.readStates = [];
  raft.log.unstable.acceptInProgress();
  const isVoteNew =
    hardState.term !== handed.hardState.term || hardState.vote !== handed.hardState.vote;
  return {
    ...(softState === undefined ? {} : { softState }),
    ...(isSameHardState(hardState, handed.hardState) ? {} : { hardState }),
    entries,
    ...(snapshot === undefined ? {} : { snapshot }),
    committedEntries,
    readStates,
    messages,
    mustSync: entries.length > 0 || snapshot !== undefined || isVoteNew,
  };
}

/** Records that the host has processed `ready`. `hardState` is the latest persisted hard state. */
export function finishReady(raft: Raft, ready: Ready, hardState: HardState): void {
  if (ready.snapshot !== undefined) raft.installed(ready.snapshot.metadata);
  const last = ready.entries.at(-1);
  if (last !== undefined) raft.log.unstable.stableTo(last.index, last.term);
  raft.applied(ready.committedEntries);
  raft.saved(hardState);
}

function changedSoftState(raft: Raft, handed: Handed): SoftState | undefined {
  const { leader, role } = raft;
  const isSame = leader === handed.softState.leader && role === handed.softState.role;
  return isSame ? undefined : { leader, role };
}
