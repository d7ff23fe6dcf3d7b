import type { GenericResource } from "@swarmkit/proto/types";

/** Returns the environment variables that tell a task its assigned generic resources, named as in Go SwarmKit. */
export function resourceVariables(resources: readonly GenericResource[]): readonly string[] {
  const values = new Map<string, string[]>();
  for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of resources) {
    const kind = named?.kind ?? discrete?.kind ?? "";
    const value = named?.value ?? String(discrete?.value ?? 0);
    values.set(kind, [...(values.get(kind) ?? []), value]);
  }
  return [...values].map(
    ([kind, list]) => `${`DOCKER_RESOURCE_${kind}`.toUpperCase()}=${list.join(",")}`,
  );
}
