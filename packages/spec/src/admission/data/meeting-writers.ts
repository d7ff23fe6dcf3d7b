// Says whether a change brings two writers, which have had separate data on their own nodes, to one node.

import type { Mount, ServiceSpec, Task } from "@swarmkit/proto/types";
import { mayBeRunning } from "../../liveness.ts";
import { findHomeOf, hostPathOf } from "../../local-data/directories.ts";
import { findNodeOf, listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { cachePerProposal, type Proposal } from "../proposal.ts";

interface ChangedWriter {
  readonly before: ServiceSpec;
  readonly after: ServiceSpec;
  readonly mount: Mount;
}

export function startToMeet(own: ChangedWriter, other: ChangedWriter, proposal: Proposal): boolean {
  const canMeet = (one: ServiceSpec, its: ServiceSpec): boolean => {
    const nodes = proposal.eligibleNodes(its);
    return [...proposal.eligibleNodes(one)].some((node) => nodes.has(node));
  };
  return (
    canMeet(own.after, other.after) &&
    (!canMeet(own.before, other.before) ||
      spreadsTo(own.before, own.after, other.after, proposal) ||
      joinsAtHome(own, other, proposal))
  );
}

/** Whether a global service gains a node on which the other one has a task. */
function spreadsTo(
  old: ServiceSpec,
  spec: ServiceSpec,
  other: ServiceSpec,
  proposal: Proposal,
): boolean {
  if (!spec.global) return false;
  const { state } = proposal;
  const [stored] = state.find("service", { by: "name", name: other.annotations.name });
  const isOther = (it: Task): boolean => it.serviceId === stored?.id && mayBeRunning(it);
  return [...proposal.eligibleNodes(spec)]
    .filter((it) => !proposal.eligibleNodes(old).has(it))
    .some(({ id }) => state.find("task", { by: "node", nodeId: id }).some(isOther));
}

/** A path has a record for each of its users, and each pair of them asks. */
const groupByService = cachePerProposal(({ state }, path: string) =>
  Map.groupBy(listDirectories(state, path), ({ service }) => service),
);

/** Unlike a constraint, a stack's home does not let a replica wait for its directory, but gives it the home's copy. */
function joinsAtHome(own: ChangedWriter, other: ChangedWriter, proposal: Proposal): boolean {
  const { state } = proposal;
  const home = findHomeOf(state, own.after);
  if (home === undefined) return false;
  const listNodeIds = ({ after, mount }: ChangedWriter): readonly string[] =>
    (groupByService(proposal, hostPathOf(mount)).get(after.annotations.name) ?? []).map(
      (it) => findNodeOf(state, it)?.id ?? it.nodeId,
    );
  const [ownIds, otherIds] = [listNodeIds(own), listNodeIds(other)];
  const isLeaving = ownIds.some((id) => id !== home.nodeId && !otherIds.includes(id));
  return (
    isLeaving && (otherIds.includes(home.nodeId) || findHomeOf(state, other.after) !== undefined)
  );
}
