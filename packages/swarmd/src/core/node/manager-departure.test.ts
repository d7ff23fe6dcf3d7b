import { expect, test } from "vitest";
import type { ClusterMember } from "../model/cluster-member.ts";
import { whyManagerStays } from "./manager-departure.ts";

/** A group whose first member asks; `R` is one that answers. */
function groupOf(answering: string): readonly ClusterMember[] {
  return [...answering].map((letter, index) => ({
    raftId: String(index + 1),
    nodeId: `node${index}`,
    addr: "",
    isLeader: index === 0,
    reachability: letter === "R" ? "REACHABLE" : "UNREACHABLE",
  }));
}

test.each([
  ["R", "the swarm's only manager"],
  ["RR", "1 of 2 managers would remain and quorum requires 2, so the swarm would lose quorum"],
  ["RRR", "2 of 3 managers would remain and quorum requires 2, so the swarm could not tolerate"],
  ["RR-", "1 of 3 managers would remain and quorum requires 2, so the swarm would lose quorum"],
  ["RRRRR", "4 of 5 managers would remain and quorum requires 3, and this node would still count"],
])("a leaving manager of %s is warned what its swarm would lose", (answering, said) => {
  expect(whyManagerStays(groupOf(answering), "node0")).toContain(said);
});

test("a leaving manager that knows no peers yet is told to demote itself first", () => {
  expect(whyManagerStays(undefined, "node0")).toContain("node demote self");
});
