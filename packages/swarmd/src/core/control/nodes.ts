import type {
  GetNodeRequest,
  GetNodeResponse,
  ListNodesRequest,
  ListNodesRequestFilters,
  ListNodesResponse,
  Node,
  NodeSpec,
  UpdateNodeRequest,
  UpdateNodeResponse,
} from "@swarmkit/proto/types";
import { isDemotionForced, withoutForcedDemotion } from "@swarmkit/spec";
import { nodePolicies, withPolicy } from "@swarmkit/spec/policies";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { withManagerStatus } from "../model/cluster-member.ts";
import { isPendingNode } from "../model/pending-node.ts";
import { canRemoveMember } from "../model/quorum.ts";
import type { Query, ReadView, WriteTransaction } from "../store/types.ts";
import type { ClusterMember, ControlContext } from "./context.ts";
import { getById, mapValue } from "./find-objects.ts";
import { invalidArgument, notFound, toOutcome } from "./refusals.ts";
import { matchesLabels, passes, selectAll, type Traits } from "./select.ts";

const traits: Traits<"node"> = {
  table: "node",
  name: ({ description }) => description?.hostname,
  labels: ({ description }) => description?.engine?.labels,
};

export function getNode(
  { nodeId }: GetNodeRequest,
  view: ReadView,
  { members }: ControlContext,
): Outcome<GetNodeResponse> {
  return mapValue(getById(view, "node", nodeId), (node) => ({
    node: withManagerStatus(node, members),
  }));
}

export function listNodes(
  { filters }: ListNodesRequest,
  view: ReadView,
  { members }: ControlContext,
): Outcome<ListNodesResponse> {
  const found = selectAll(view, traits, filters, filters && narrowingQueries(filters));
  const nodes = found.filter((node) => filters === undefined || passesAll(node, filters));
  return succeed({ nodes: nodes.map((node) => withManagerStatus(node, members)) });
}

export function updateNode(
  { nodeId, nodeVersion, spec }: UpdateNodeRequest,
  tx: WriteTransaction,
  { members }: ControlContext,
): Outcome<UpdateNodeResponse> {
  if (nodeId === "" || nodeVersion === undefined || spec === undefined) return invalidArgument;
  const node = tx.get("node", nodeId);
  if (node === undefined) return notFound("node", nodeId);
  const refusal = checkDemotion(node, spec, tx, members);
  if (refusal !== undefined) return refusal;
  // Clear the force marker, so that it does not carry over to a later demotion.
  const unforced = spec.desiredRole === "MANAGER" ? withoutForcedDemotion(spec) : spec;
  const hasDrainEnded = node.spec.availability === "DRAIN" && spec.availability !== "DRAIN";
  const next = withSpec(node, hasDrainEnded ? withoutDrainPolicies(unforced) : unforced);
  if (!next.ok) return next;
  const meta = { ...node.meta, version: nodeVersion };
  const updated = tx.update("node", { ...next.value, meta });
  return toOutcome(updated, () => ({ node: tx.get("node", nodeId) }));
}

function withoutDrainPolicies(spec: NodeSpec): NodeSpec {
  return nodePolicies.reduce((rest, policy) => withPolicy(rest, policy, policy.default), spec);
}

function narrowingQueries({
  roles,
  memberships,
}: ListNodesRequestFilters): readonly Query<"node">[] {
  if (roles.length > 0) return roles.map((role) => ({ by: "role", role }));
  return memberships.map((membership) => ({ by: "membership", membership }));
}

function passesAll(node: Node, filters: ListNodesRequestFilters): boolean {
  return (
    passes(filters.roles, (role) => role === node.role) &&
    passes(filters.memberships, (membership) => membership === node.spec.membership) &&
    matchesLabels(node.spec.annotations.labels, filters.nodeLabels)
  );
}

/**
 * Rejects demotions that would endanger the swarm. A node that never joined the Raft group can be demoted, so that a
 * mistaken promotion can be undone. SwarmKit rejects that with "can't find manager in raft memberlist".
 */
function checkDemotion(
  node: Node,
  spec: NodeSpec,
  view: ReadView,
  members: readonly ClusterMember[],
): Refusal | undefined {
  if (node.spec.desiredRole !== "MANAGER" || spec.desiredRole === "MANAGER") return undefined;
  // Exclude managers that are already being demoted, or two concurrent demotions could remove the last two.
  const others = view
    .find("node", { by: "role", role: "MANAGER" })
    .filter(({ id, spec: { desiredRole } }) => id !== node.id && desiredRole === "MANAGER");
  if (others.length === 0) {
    return refuse("failed-precondition", "attempting to demote the last manager of the swarm");
  }
  const member = members.find(({ nodeId }) => nodeId === node.id);
  if (member === undefined || isDemotionForced(spec)) return undefined;
  if (canRemoveMember(members, member.raftId)) return undefined;
  return refuse(
    "failed-precondition",
    "can't remove member from the raft: this would result in a loss of quorum",
  );
}

/**
 * Applies a new spec to a node. Accepting a pending node also sets its role: its first certificate has the role that
 * the operator chose, whatever the node requested. An accepted node stays accepted, because clients that are unaware of
 * the membership field omit it.
 */
export function withSpec(node: Node, spec: NodeSpec): Outcome<Node> {
  if (!isPendingNode(node)) {
    return succeed({ ...node, spec: { ...spec, membership: "ACCEPTED" } });
  }
  const { desiredRole: role, membership } = spec;
  if (membership === "ACCEPTED") {
    const status = { ...node.status, message: "" };
    return succeed({ ...node, spec, role, status, certificate: { ...node.certificate, role } });
  }
  if (role === "WORKER") return succeed({ ...node, spec });
  const message = `node ${node.id} is awaiting acceptance: accept it before promoting it`;
  return refuse("failed-precondition", message);
}
