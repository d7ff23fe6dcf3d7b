import type { ClusterMember } from "../model/cluster-member.ts";

const remedy = "run 'swarmctl node demote self' first, then leave as a worker";

/**
 * Explains the consequences of a manager leaving without being demoted, and what to do first. `members` is undefined if
 * the manager does not know the membership yet.
 */
export function whyManagerStays(
  members: readonly ClusterMember[] | undefined,
  nodeId: string,
): string {
  if (members === undefined) {
    return `this node is a manager that is not accepting requests yet, and the other managers would still count it toward quorum; ${remedy}`;
  }
  const others = members.filter((member) => member.nodeId !== nodeId);
  if (others.length === 0) {
    return (
      "this node is the swarm's only manager, so leaving would delete all services, secrets and configs; " +
      "back them up first with 'swarmctl cluster snapshot save FILE'"
    );
  }
  const left = others.filter(({ reachability }) => reachability === "REACHABLE").length;
  // The manager still counts toward quorum, because nothing removes it from the Raft group.
  const needed = Math.floor(members.length / 2) + 1;
  const loss =
    left < needed
      ? "so the swarm would lose quorum"
      : left === needed
        ? "so the swarm could not tolerate another manager failure"
        : "and this node would still count as a failed manager";
  return (
    `this node is a manager: ${left} of ${members.length} managers would remain and quorum requires ${needed}, ` +
    `${loss}; ${remedy}`
  );
}
