// Converts between the two forms of a configuration. ConfState omits empty fields, since most groups have only voters.
import { type RaftId, sortRaftIds } from "./raft-id.ts";
import type { ConfState } from "./state.ts";

/** A configuration with every field present and every list in numeric order. */
export type CompleteConfState = Required<ConfState>;

/** Fills in omitted fields and sorts the lists. */
export function completeConfState(confState: ConfState): CompleteConfState {
  return {
    voters: sortRaftIds(confState.voters),
    learners: sortRaftIds(confState.learners ?? []),
    votersOutgoing: sortRaftIds(confState.votersOutgoing ?? []),
    learnersNext: sortRaftIds(confState.learnersNext ?? []),
    autoLeave: confState.autoLeave ?? false,
  };
}

/** Sorts the lists and omits empty fields. */
export function compactConfState(confState: ConfState): ConfState {
  const { voters, learners, votersOutgoing, learnersNext, autoLeave } =
    completeConfState(confState);
  return {
    voters,
    ...(learners.length === 0 ? {} : { learners }),
    ...(votersOutgoing.length === 0 ? {} : { votersOutgoing }),
    ...(learnersNext.length === 0 ? {} : { learnersNext }),
    ...(autoLeave ? { autoLeave } : {}),
  };
}

/** Reports whether the configuration is joint. */
export function isJoint(confState: ConfState): boolean {
  return (confState.votersOutgoing ?? []).length > 0;
}

/** Returns all incoming voters, outgoing voters and learners, in numeric order. */
export function confStateMembers(confState: ConfState): readonly RaftId[] {
  const { voters, learners, votersOutgoing } = completeConfState(confState);
  return sortRaftIds([...voters, ...votersOutgoing, ...learners]);
}
