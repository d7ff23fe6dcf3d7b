// The features that a node reports. features/feature-table.ts says what follows if a manager lacks one.
import type { Node } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";
import type { LeaderFeature, Policy } from "./policy.ts";

export const statefulFeature: LeaderFeature = "stateful";
export const imagesFeature: LeaderFeature = "images";
export const volumeIndexFeature: LeaderFeature = "volume-index";
export const backupsFeature: LeaderFeature = "backups";
export const lanNetworksFeature: LeaderFeature = "lan-networks";
const routeOptionsFeature: LeaderFeature = "route-options";
const extendedRoutesFeature: LeaderFeature = "extended-routes";

/** Whether the node can enforce the policies as a leader, and copy volumes as an agent. */
export function supportsStateful(node: Node): boolean {
  return listFeatures(node).includes(statefulFeature);
}

/** Whether the node, as a manager, keeps the blobs of pushed images. */
export function storesImages(node: Node): boolean {
  return listFeatures(node).includes(imagesFeature);
}

/** Whether the node, as a leader, keeps a task that is pulling its image from starting beside its predecessor. */
export function pullsFirst(node: Node): boolean {
  return listFeatures(node).includes(imagesFeature);
}

/** Whether the node, as a leader, keeps the index of volume copies up to date. */
export function indexesVolumes(node: Node): boolean {
  return listFeatures(node).includes(volumeIndexFeature);
}

/** An older leader ignores the nodes' reports, so any copy records are outdated. */
export function hasVolumeIndex(nodes: readonly Node[]): boolean {
  return nodes.some((node) => node.managerStatus?.leader && indexesVolumes(node));
}

/** Whether the node, as a manager or with a proxy, serves routes that have options. */
export function supportsRouteOptions(node: Node): boolean {
  return listFeatures(node).includes(routeOptionsFeature);
}

/** Whether the node, as a manager or with a proxy, serves wildcard routes and the options that came with them. */
export function supportsExtendedRoutes(node: Node): boolean {
  return listFeatures(node).includes(extendedRoutesFeature);
}

/** Whether the node runs backups as a leader, and serves their volume requests as an agent. */
export function supportsBackups(node: Node): boolean {
  return listFeatures(node).includes(backupsFeature);
}

/** Whether the node allocates macvlan and ipvlan addresses as a leader, and announces them as an agent. */
export function supportsLanNetworks(node: Node): boolean {
  return listFeatures(node).includes(lanNetworksFeature);
}

export function listFeatures({ description }: Pick<Node, "description">): readonly string[] {
  return (readLabel(description?.engine?.labels, reportedLabels.features) ?? "").split(",");
}

/**
 * Returns the names of the managers that lack the feature. A feature that managers must share has a row in
 * `featureTable`, so this takes no other.
 */
export function findUnawareManagers(
  nodes: readonly Node[],
  feature: LeaderFeature = statefulFeature,
): readonly string[] {
  return listReportedManagers(nodes)
    .filter((node) => !listFeatures(node).includes(feature))
    .map(({ description, id }) => description?.hostname || id);
}

/** Returns the nodes that can become the leader, except those that have not reported their features yet. */
export function listReportedManagers(nodes: readonly Node[]): readonly Node[] {
  return nodes
    .filter(({ role, spec }) => role === "MANAGER" || spec.desiredRole === "MANAGER")
    .filter(({ description }) => description !== undefined);
}

/** A policy, or another setting that the leader must understand. */
export type LeaderNeed = Pick<Policy, "label" | "leaderFeature">;
