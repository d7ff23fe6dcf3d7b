// The grace period during which an expired node certificate can still be renewed.
import type { ClusterSpec } from "@swarmkit/proto/types";
import { readLabel } from "./labels.ts";
import { expiryGracePolicy } from "./policies/cluster-policies.ts";

export const expiryGraceLabel: string = expiryGracePolicy.label;

/** Returns the grace period in milliseconds, or undefined if the label is invalid. */
export function parseExpiryGrace({ annotations }: ClusterSpec): number | undefined {
  const text = readLabel(annotations.labels, expiryGraceLabel);
  if (text === undefined) return expiryGracePolicy.default;
  const parsed = expiryGracePolicy.type.parse(text);
  return parsed.ok ? parsed.value : undefined;
}

/** An invalid label, which another manager implementation may have accepted, means no grace period. */
export function expiryGraceOf(spec: ClusterSpec): number {
  return parseExpiryGrace(spec) ?? 0;
}
