import type { Entry } from "./entry.ts";
import { assert, assertCounter } from "./errors.ts";
import { assertRaftId, type RaftId } from "./raft-id.ts";
import type { Storage } from "./storage.ts";

/** The startup parameters of a member. */
export interface RawNodeConfig {
  readonly id: RaftId;
  /**
   * Minimum election timeout in ticks. Must be greater than heartbeatTicks. The actual timeout is randomized in
   * [electionTicks, 2 * electionTicks) to make split votes rare (§5.2), and grows up to fourfold after a live leader
   * was falsely suspected (see caution.ts). If ten of the leader's observed heartbeat intervals are longer than this
   * value, they are used instead.
   */
  readonly electionTicks: number;
  /** Heartbeat interval in ticks. Must be at least 1. */
  readonly heartbeatTicks: number;
  readonly storage: Storage;
  /** The last index applied to the host's state machine: the index of its snapshot, or 0. */
  readonly applied: number;
  /** Maximum bytes of entries per append message. A larger entry is sent on its own. */
  readonly entryBytesMax: number;
  /** Maximum number of in-flight append messages per follower. Must be at least 1. */
  readonly inflightMessagesMax: number;
  /**
   * Maximum in-flight bytes of entries per follower. Must be at least entryBytesMax. The append that crosses the limit
   * is still sent. By default, only inflightMessagesMax and entryBytesMax apply.
   */
  readonly inflightBytesMax?: number;
  /** Maximum bytes of unapplied entries on the leader. Further proposals are rejected. */
  readonly uncommittedBytesMax: number;
  /**
   * Enables Pre-Vote (Raft thesis, §9.6), so that a partitioned member can rejoin without deposing the leader. Best
   * used together with checkQuorum. Defaults to false.
   */
  readonly preVote?: boolean;
  /**
   * Makes the leader step down when it has not heard from a quorum for electionTicks, and makes members ignore vote
   * requests within electionTicks of hearing from the leader (Raft thesis, §6.2 and §4.2.3). Must be the same on all
   * members. Defaults to false. Neither this nor preVote affects a single-member group.
   */
  readonly checkQuorum?: boolean;
  /**
   * Piggybacks the commit index on the next append or heartbeat instead of sending it separately. This halves the
   * messages for an isolated proposal, but followers may apply it one heartbeat later. Commits of configuration changes
   * and of a new leader's first entry are still sent immediately. Defaults to false.
   */
  readonly lazyCommits?: boolean;
  /**
   * Returns the member that a configuration change removes, if any. When this is set, a removed member is notified only
   * once the remaining members can recover from any crash without it, and a leader transfers leadership instead of
   * committing its own removal. The host must propose another entry after each removal takes effect. By default, all
   * members, including the removed one, are notified as soon as the change is committed.
   */
  readonly removedBy?: (entry: Entry) => RaftId | undefined;
  /** Returns a uniformly distributed number in [0, 1). */
  readonly prng: () => number;
}

/**
 * Maximum bytes of committed entries per Ready. Splits a long replay at startup, or a burst of writes, into batches so
 * that heartbeats are not delayed.
 */
export const committedBytesPerReadyMax: number = 256 * 1024;

/** Maximum number of pending ReadIndex requests per member. Further requests are rejected. */
export const pendingReadsMax = 4096;

/** Asserts the constraints documented on RawNodeConfig. An invalid setting is a bug in the host. */
export function assertConfig(config: RawNodeConfig): void {
  assertRaftId(config.id);
  assertCounter(config.applied, "applied");
  assertAtLeastOne(config.heartbeatTicks, "heartbeatTicks");
  assertAtLeastOne(config.electionTicks, "electionTicks");
  assert(
    config.electionTicks > config.heartbeatTicks,
    "electionTicks must exceed heartbeatTicks, or followers time out between heartbeats",
  );
  assertAtLeastOne(config.entryBytesMax, "entryBytesMax");
  assertAtLeastOne(config.inflightMessagesMax, "inflightMessagesMax");
  assertAtLeastOne(config.uncommittedBytesMax, "uncommittedBytesMax");
  assert(
    config.inflightBytesMax === undefined || config.inflightBytesMax >= config.entryBytesMax,
    "inflightBytesMax must be at least entryBytesMax, or a full append cannot be sent",
  );
}

function assertAtLeastOne(value: number, name: string): void {
  assertCounter(value, name);
  assert(value >= 1, `${name} must be at least 1`);
}
