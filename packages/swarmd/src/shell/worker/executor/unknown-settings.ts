import type { ContainerSpec } from "@swarmkit/proto/types";

/** The error for a task whose container spec has fields from a newer protocol version. */
export const unknownSettings: string =
  "the service uses a setting that swarmd on this node does not support: " +
  "upgrade swarmd, or run the service on another node";

/** Whether the spec contains unknown protobuf fields at any depth. */
export function hasUnknownSettings(container: ContainerSpec): boolean {
  return isMarked(container);
}

function isMarked(value: unknown): boolean {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return false;
  // A label can also be named `$unknown`, so check the type.
  const isHere = "$unknown" in value && Array.isArray(value.$unknown);
  return isHere || Object.values(value).some(isMarked);
}
