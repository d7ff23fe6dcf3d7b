import { dictionary } from "../shape/dictionary.ts";
import { record } from "../shape/record.ts";
import { choice, truth } from "../shape/scalars.ts";
import type { Shape } from "../shape/shape.ts";

export interface ComposeDependency {
  readonly condition: "service_started" | "service_healthy" | "service_completed_successfully";
  /** Whether to replace the dependent service's tasks when the dependency is updated. */
  readonly restart?: boolean;
  readonly required: boolean;
}

const started: ComposeDependency = { condition: "service_started", required: true };

const dependency: Shape<ComposeDependency> = record<ComposeDependency>(
  {
    condition: choice("service_started", "service_healthy", "service_completed_successfully"),
    restart: truth,
    required: truth,
  },
  { finish: (value) => ({ ...started, ...value }) },
);

export const dependencies: Shape<ReadonlyMap<string, ComposeDependency>> = dictionary(dependency, {
  nothing: started,
  listed: started,
});
