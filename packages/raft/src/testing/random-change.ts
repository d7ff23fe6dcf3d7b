import { completeConfState } from "../conf-state.ts";
import type { RaftId } from "../raft-id.ts";
import type { Member } from "./member.ts";
import { drawBelow } from "./prng.ts";

const verbs = ["add-node", "add-node", "remove-node", "add-learner-node"] as const;
const transitions = ["auto", "auto", "joint-implicit", "joint-explicit"] as const;

/**
 * Returns a random configuration change in the syntax of parseConfChange(): a single change, a batch, or leaving a
 * joint configuration. Returns undefined if a leader would remove itself from a two-member group, because a crash could
 * then leave no electable member (see heartbeat.ts).
 */
export function randomChange(
  prng: () => number,
  member: Member,
  ids: readonly RaftId[],
): string | undefined {
  const { voters, votersOutgoing } = completeConfState(member.node.status().confState);
  if (votersOutgoing.length > 0 && prng() < 0.7) return "";
  const draw = <Value>(values: readonly Value[]): Value =>
    values[drawBelow(prng, values.length)] as Value;
  const single = (): string => `${draw(verbs)} ${draw(ids)}`;
  const text =
    prng() < 0.5
      ? single()
      : [draw(transitions), ...Array.from({ length: 1 + drawBelow(prng, 3) }, single)].join(" ");
  const isOwnEnd = [`remove-node ${member.id}`, `add-learner-node ${member.id}`].some((part) =>
    text.includes(part),
  );
  return isOwnEnd && voters.length <= 2 ? undefined : text;
}
