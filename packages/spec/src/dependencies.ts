// The services that must be ready before a service's first task starts. SwarmKit has no field for this, so it is stored
// in a service label.
import type { ServiceSpec } from "@swarmkit/proto/types";

/** A service label, not a container label. */
export const dependenciesLabel = "swarmkit.ts.depends-on";

/**
 * The state that a dependency must reach: a task has started; a task is RUNNING, so its health check (if any) has
 * passed; or, for a job, all tasks have completed.
 */
export type DependencyCondition = "started" | "healthy" | "completed";

const conditions: ReadonlySet<string> = new Set(["started", "healthy", "completed"]);

/** Keyed by the name of the dependency. */
export type Dependencies = ReadonlyMap<string, DependencyCondition>;

/** Formats the label value, such as `shop_db=healthy shop_cache=started`. */
export function formatDependencies(dependencies: Dependencies): string {
  return [...dependencies]
    .map(([name, condition]) => `${name}=${condition}`)
    .sort()
    .join(" ");
}

/** Entries with an unknown condition are ignored, because a later version may add conditions. */
export function dependenciesOf({ annotations }: Pick<ServiceSpec, "annotations">): Dependencies {
  const labels = annotations.labels;
  const text = Object.hasOwn(labels, dependenciesLabel) ? (labels[dependenciesLabel] ?? "") : "";
  const found = new Map<string, DependencyCondition>();
  for (const word of text.split(" ")) {
    const [name = "", condition = ""] = word.split("=");
    if (name !== "" && isCondition(condition)) found.set(name, condition);
  }
  return found;
}

function isCondition(text: string): text is DependencyCondition {
  return conditions.has(text);
}
