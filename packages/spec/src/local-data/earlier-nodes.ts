// A node of an earlier release can neither keep an image's VOLUME nor check a directory, so safe defaults exclude it.

import type { ClusterSpec, Node } from "@swarmkit/proto/types";
import { mixedManagersPolicy } from "../policies/cluster-policies.ts";
import { hasSafeDefaults } from "../policies/defaults.ts";
import { listFeatures } from "../policies/mixed-managers.ts";
import { type Labeled, readPolicy } from "../policies/policy.ts";
import { findCluster, type SwarmState } from "../swarm-state.ts";
import { swarmdVersionOf } from "../swarmd-version.ts";
import { protectsData } from "./protection.ts";

export function runsEarlierRelease(node: Node): boolean {
  return swarmdVersionOf(node) !== "" && !listFeatures(node).includes("safe-defaults");
}

/** Whether the node's release makes a switch to safe defaults fail. */
export function blocksSafeDefaults(node: Node, cluster: ClusterSpec | undefined): boolean {
  if (!runsEarlierRelease(node)) return false;
  return node.role === "WORKER" || !(cluster && readPolicy(mixedManagersPolicy, cluster));
}

/** Returns the test for the nodes that start no task of the service, or undefined if every release may. */
export function findReleaseBar(
  state: SwarmState,
  spec: Labeled,
): ((node: Node) => boolean) | undefined {
  const cluster = findCluster(state)?.spec;
  if (!hasSafeDefaults(cluster) || !protectsData(state, spec)) return undefined;
  return (node) => blocksSafeDefaults(node, cluster);
}
