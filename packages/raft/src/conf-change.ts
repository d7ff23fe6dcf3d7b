// Configuration changes. A change takes effect when it is applied. That is safe for a single member, because majorities
// of two configurations that differ by one member always overlap (Raft thesis, §4.1). Changing several members uses
// joint consensus (§6): one entry enters the joint configuration and another leaves it.
import { type CompleteConfState, compactConfState, completeConfState } from "./conf-state.ts";
import { assert } from "./errors.ts";
import { assertRaftId, type RaftId } from "./raft-id.ts";
import type { ConfState } from "./state.ts";

/**
 * "add-node" adds a voter or promotes a learner. "add-learner-node" adds a learner or demotes a voter. "update-node" is
 * only meaningful to the host.
 */
export type ConfChangeType = "add-node" | "remove-node" | "update-node" | "add-learner-node";

/** A single change, carried by "conf-change" entries. `context` is opaque to Raft. */
export interface ConfChange {
  /** A decimal uint64 that lets the proposer recognize its own change. Opaque to Raft. */
  readonly id: string;
  readonly type: ConfChangeType;
  readonly nodeId: RaftId;
  readonly context: Uint8Array;
}

/** One element of a ConfChangeV2. */
export interface ConfChangeSingle {
  readonly type: ConfChangeType;
  readonly nodeId: RaftId;
}

/**
 * Controls the use of joint consensus.
 * - "auto": apply a single change directly; handle several like "joint-implicit".
 * - "joint-implicit": enter a joint configuration, which the leader leaves automatically.
 * - "joint-explicit": enter a joint configuration and stay in it until the host proposes to leave.
 */
export type ConfChangeTransition = "auto" | "joint-implicit" | "joint-explicit";

/**
 * A batch of changes, carried by "conf-change-v2" entries. "auto" with no changes leaves the joint configuration. That
 * value encodes to empty data, so the leader can append it without a codec.
 */
export interface ConfChangeV2 {
  readonly transition: ConfChangeTransition;
  readonly changes: readonly ConfChangeSingle[];
  readonly context: Uint8Array;
}

/**
 * Why a change is invalid for the current configuration.
 * - "last-voter": the group would have no voters.
 * - "joint-membership": the configuration is joint, so the only valid change is to leave it.
 * - "not-joint": there is no joint configuration to leave.
 */
export type ConfChangeRefusal = "last-voter" | "joint-membership" | "not-joint";

/** The resulting configuration, or the reason the change was rejected. */
export type ConfChangeResult =
  | { readonly ok: true; readonly confState: ConfState }
  | { readonly ok: false; readonly reason: ConfChangeRefusal };

/**
 * Computes the result of applying `change` to `confState`. Adding an existing voter or removing a non-member is a
 * no-op. Removals are also accepted while there are no voters, which is the case until the log supplies them.
 */
export function tryConfChange(
  confState: ConfState,
  change: ConfChange | ConfChangeV2,
): ConfChangeResult {
  const before = completeConfState(confState);
  const { transition, changes } = toV2(change);
  const wasJoint = before.votersOutgoing.length > 0;
  const isLeave = transition === "auto" && changes.length === 0;
  if (isLeave) return wasJoint ? done(leaveJoint(before)) : refuse("not-joint");
  if (wasJoint) return refuse("joint-membership");
  const entersJoint = transition !== "auto" || changes.length > 1;
  if (entersJoint && before.voters.length === 0) return refuse("last-voter");
  const start = entersJoint
    ? { ...before, votersOutgoing: before.voters, autoLeave: transition !== "joint-explicit" }
    : before;
  const after = changes.reduce(applySingle, start);
  if (after.voters.length === 0 && before.voters.length > 0) return refuse("last-voter");
  return done(after);
}

/** Returns the configuration after a committed change. The leader validated the change, so it must be valid. */
export function changedConfState(
  confState: ConfState,
  change: ConfChange | ConfChangeV2,
): ConfState {
  const result = tryConfChange(confState, change);
  assert(result.ok, `committed configuration change is invalid: ${result.ok || result.reason}`);
  return result.confState;
}

/** Reports whether the change belongs in a "conf-change-v2" entry. */
export function isConfChangeV2(change: ConfChange | ConfChangeV2): change is ConfChangeV2 {
  return "changes" in change;
}

function toV2(change: ConfChange | ConfChangeV2): Omit<ConfChangeV2, "context"> {
  return isConfChangeV2(change) ? change : { transition: "auto", changes: [change] };
}

function applySingle(confState: CompleteConfState, change: ConfChangeSingle): CompleteConfState {
  const { nodeId, type } = change;
  assertRaftId(nodeId);
  switch (type) {
    case "add-node": {
      const rest = without(confState, nodeId);
      return { ...rest, voters: [...rest.voters, nodeId] };
    }
    case "add-learner-node": {
      const rest = without(confState, nodeId);
      // An outgoing voter becomes a learner only when the group leaves the joint configuration.
      if (confState.votersOutgoing.includes(nodeId)) {
        return { ...rest, learnersNext: [...rest.learnersNext, nodeId] };
      }
      return { ...rest, learners: [...rest.learners, nodeId] };
    }
    case "remove-node":
      return without(confState, nodeId);
    case "update-node":
      return confState;
  }
}

function without(confState: CompleteConfState, nodeId: RaftId): CompleteConfState {
  const isOther = (id: RaftId): boolean => id !== nodeId;
  return {
    ...confState,
    voters: confState.voters.filter(isOther),
    learners: confState.learners.filter(isOther),
    learnersNext: confState.learnersNext.filter(isOther),
  };
}

function leaveJoint({ voters, learners, learnersNext }: CompleteConfState): ConfState {
  return { voters, learners: [...learners, ...learnersNext] };
}

function done(confState: ConfState): ConfChangeResult {
  return { ok: true, confState: compactConfState(confState) };
}

function refuse(reason: ConfChangeRefusal): ConfChangeResult {
  return { ok: false, reason };
}
