import type { ServiceSpec } from "@swarmkit/proto/types";

const modes = ["replicated", "global", "replicatedJob", "globalJob"] as const;

/** A service's mode, named after the field in its spec. */
export type ServiceMode = (typeof modes)[number];

/** Returns undefined if the spec has no mode, which no manager accepts. */
export function modeOf(
  spec: { readonly [Mode in ServiceMode]?: unknown },
): ServiceMode | undefined {
  return modes.find((mode) => spec[mode] !== undefined);
}

/** Whether the service's tasks run to completion instead of indefinitely. */
export function isJob({ replicatedJob, globalJob }: ServiceSpec): boolean {
  return replicatedJob !== undefined || globalJob !== undefined;
}

/** Whether the service runs a task on every node that meets its constraints. */
export function isGlobal({ global, globalJob }: ServiceSpec): boolean {
  return global !== undefined || globalJob !== undefined;
}
