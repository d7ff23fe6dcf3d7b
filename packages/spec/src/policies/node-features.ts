// What a node can and may do. A node reports each feature as an engine label, and a task that needs one has a
// constraint on that label, which every scheduler obeys.
import type { Node } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";

/** The host access that a node's owner can grant with `swarmd --allow`. */
export const permissions = [
  "privileged",
  "device",
  "cdi",
  "pid",
  "ipc",
  "cgroupns",
  "uts",
  "userns",
] as const;

export type Permission = (typeof permissions)[number];

/** Every swarmd of this release has these, provided that it runs containers. */
export const builtInFeatures = [
  "config-networks",
  "container-options",
  "gateway",
  "one-offs",
  "pods",
  "pull-ahead",
  "pushed-images",
  "readiness",
] as const;

/**
 * A node has `volume-markers` if it can write to its engine's data directory, `host-paths` if it sees all of its host's
 * files, and `fencing` if it can kill a task without its engine.
 */
export type NodeFeature =
  Permission | (typeof builtInFeatures)[number] | "fencing" | "volume-markers" | "host-paths";

export function featureLabel(feature: NodeFeature): string {
  return reportedLabels.feature + feature;
}

export function hasFeature({ description }: Node, feature: NodeFeature): boolean {
  return readLabel(description?.engine?.labels, featureLabel(feature)) === "true";
}

/** The leader adds this to a deployer's services. Docker's nodes lack the label, and therefore match. */
export const noProcessesConstraint: string = `engine.labels.${reportedLabels.executor}!=process`;

const constraintPrefix = `engine.labels.${reportedLabels.feature}`;

export function featureConstraint(feature: NodeFeature): string {
  return `${constraintPrefix}${feature}==true`;
}

/** Returns undefined for any other constraint. */
export function featureOfConstraint(constraint: string): string | undefined {
  const isFeature = constraint.startsWith(constraintPrefix) && constraint.endsWith("==true");
  return isFeature ? constraint.slice(constraintPrefix.length, -"==true".length) : undefined;
}

export function isPermission(word: string): word is Permission {
  return permissions.some((permission) => permission === word);
}

/** Parses a value of `--allow`. Returns undefined if it names an unknown permission. */
export function parsePermissions(text: string): readonly Permission[] | undefined {
  const words = text
    .split(",")
    .map((word) => word.trim().toLowerCase())
    .filter((word) => word !== "");
  if (!words.every((word) => word === "all" || isPermission(word))) return undefined;
  return permissions.filter((permission) => words.includes(permission) || words.includes("all"));
}
