// The grace period during which an expired node certificate can still be renewed. SwarmKit has no such feature or
// field, so it is stored in a label on the cluster spec. Every manager preserves the label, and those that do not
// support it ignore it.
import type { ClusterSpec } from "@swarmkit/proto/types";

/** The value is an integer number of seconds. 0 disables the grace period. */
export const expiryGraceLabel = "swarmkit.ts.certificate-expiry-grace";

/** 30 days, which covers a machine that was offline for a little over three months. */
const expiryGraceMsDefault = 30 * 24 * 3_600_000;

/** Returns the grace period in milliseconds, or undefined if the label is invalid. */
export function parseExpiryGrace({ annotations }: ClusterSpec): number | undefined {
  const { labels } = annotations;
  if (!Object.hasOwn(labels, expiryGraceLabel)) return expiryGraceMsDefault;
  const text = labels[expiryGraceLabel] ?? "";
  return /^\d{1,10}$/.test(text) ? Number(text) * 1000 : undefined;
}

/** An invalid label, which another manager implementation may have accepted, means no grace period. */
export function expiryGraceOf(spec: ClusterSpec): number {
  return parseExpiryGrace(spec) ?? 0;
}
