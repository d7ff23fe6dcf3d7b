import * as fc from "fast-check";
import { expect, test } from "vitest";
import { compareRaftIds, type RaftId } from "../raft-id.ts";
import { type JointVoters, jointIndex, jointVote } from "./joint.ts";
import { majorityIndex, majoritySize, majorityVote } from "./majority.ts";

const ids: readonly RaftId[] = ["1", "2", "3", "4", "5", "6", "7"];
const someVoters = fc.subarray([...ids], { minLength: 1 });
const someHalves: fc.Arbitrary<JointVoters> = fc.record({
  incoming: someVoters,
  outgoing: fc.subarray([...ids]),
});
const someAnswers = fc.array(fc.constantFrom(true, false, undefined), {
  minLength: ids.length,
  maxLength: ids.length,
});
const someMatches = fc.array(fc.nat({ max: 9 }), {
  minLength: ids.length,
  maxLength: ids.length,
});

test("a joint quorum intersects every quorum of the old and new configurations (§6)", async () => {
  await fc.assert(
    fc.property(someHalves, someVoters, (voters, granting) => {
      if (jointVote(voters, votesOf(granting, true)) !== "won") return;
      const others = ids.filter((id) => !granting.includes(id));
      const rest = votesOf(others, true);
      for (const half of [voters.incoming, voters.outgoing]) {
        expect(majorityVote(half, rest)).not.toBe("won");
      }
      expect(jointVote(voters, rest)).not.toBe("won");
    }),
  );
});

test("quorums of configurations that differ by one voter intersect (the thesis, §4.1)", async () => {
  await fc.assert(
    fc.property(someVoters, fc.constantFrom(...ids), someVoters, (voters, changed, granting) => {
      const after = voters.includes(changed)
        ? voters.filter((id) => id !== changed)
        : [...voters, changed].sort(compareRaftIds);
      if (after.length === 0) return;
      if (majorityVote(voters, votesOf(granting, true)) !== "won") return;
      const others = ids.filter((id) => !granting.includes(id));
      expect(majorityVote(after, votesOf(others, true))).not.toBe("won");
    }),
  );
});

test("a joint vote is won with both majorities, lost with either, and pending otherwise", async () => {
  await fc.assert(
    fc.property(someHalves, someAnswers, (voters, answers) => {
      const votes = votesBy(answers);
      const halves = [voters.incoming, voters.outgoing].filter((half) => half.length > 0);
      const results = halves.map((half) => majorityVote(half, votes));
      const expected = results.includes("lost")
        ? "lost"
        : results.every((result) => result === "won")
          ? "won"
          : "pending";
      expect(jointVote(voters, votes)).toBe(expected);
    }),
  );
});

test("a decided vote result does not change with further responses", async () => {
  await fc.assert(
    fc.property(someHalves, someAnswers, fc.boolean(), (voters, answers, rest) => {
      const early = jointVote(voters, votesBy(answers));
      const late = jointVote(voters, votesBy(answers.map((answer) => answer ?? rest)));
      expect(late).not.toBe("pending");
      if (early !== "pending") expect(late).toBe(early);
    }),
  );
});

test("the joint commit index is the lower of the two, or the majority's if not joint", async () => {
  await fc.assert(
    fc.property(someHalves, someMatches, (voters, matches) => {
      const matchOf = (id: RaftId): number => matches[Number(id) - 1] ?? 0;
      const index = jointIndex(voters, matchOf);
      for (const half of [voters.incoming, voters.outgoing]) {
        if (half.length === 0) continue;
        const holders = half.filter((id) => matchOf(id) >= index);
        expect(holders.length).toBeGreaterThanOrEqual(majoritySize(half.length));
      }
      const plain = { incoming: voters.incoming, outgoing: [] };
      expect(jointIndex(plain, matchOf)).toBe(majorityIndex(voters.incoming, matchOf));
      expect(jointIndex(plain, matchOf)).toBeGreaterThanOrEqual(index);
    }),
  );
});

function votesOf(voters: readonly RaftId[], granted: boolean): ReadonlyMap<RaftId, boolean> {
  return new Map(voters.map((id) => [id, granted]));
}

function votesBy(answers: readonly (boolean | undefined)[]): ReadonlyMap<RaftId, boolean> {
  return new Map(
    ids.flatMap((id, position) => {
      const answer = answers[position];
      return answer === undefined ? [] : [[id, answer] as const];
    }),
  );
}
