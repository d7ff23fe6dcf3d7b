// The services that must be ready before a service's first task starts. SwarmKit has no field for this, so it is stored
// in a service label.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { readLabel } from "./labels.ts";
import {
  type Dependencies,
  parseDependency,
  splitDependencies,
} from "./policies/dependencies-type.ts";
import { dependsOnPolicy } from "./policies/service-policies.ts";

/** A service label, not a container label. */
export const dependenciesLabel: string = dependsOnPolicy.label;

/** Formats the label value, such as `shop_db=healthy shop_cache=started`. */
export function formatDependencies(dependencies: Dependencies): string {
  return dependsOnPolicy.type.format(dependencies);
}

/** Entries with an unknown condition are ignored, because a later version may add conditions. */
export function dependenciesOf({ annotations }: Pick<ServiceSpec, "annotations">): Dependencies {
  const entries = splitDependencies(readLabel(annotations.labels, dependenciesLabel) ?? "");
  return new Map(entries.map(parseDependency).flatMap((entry) => (entry.ok ? [entry.value] : [])));
}
