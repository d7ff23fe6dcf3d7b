// Warns about local volumes that a task would leave behind if it were replaced on another node.
import type { ClusterSpec, Node, ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { hasStickyVolumes, localVolumesOf } from "@swarmkit/spec/local-data";
import { isPending } from "@swarmkit/spec/problems";

export function hasUnboundVolumes(spec: ServiceSpec, cluster?: ClusterSpec): boolean {
  const hasVolumes = spec.replicated !== undefined && localVolumesOf(spec.task).length > 0;
  return hasVolumes && !hasStickyVolumes(spec, cluster);
}

/** A service that can run on only one node is safe without the policy. */
export function isUnprotected(
  spec: ServiceSpec,
  nodes: readonly Node[],
  cluster: ClusterSpec | undefined,
): boolean {
  const isEligible = (node: Node): boolean => !isPending(node) && meetsConstraints(spec.task, node);
  return hasUnboundVolumes(spec, cluster) && nodes.filter(isEligible).length > 1;
}

export const unprotectedRisk =
  "if the task's node fails or is drained, it starts on another node without its data";
