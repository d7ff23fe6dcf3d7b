import type { TaskSpec } from "@swarmkit/proto/types";

/** The name that `runtimes` filters match, or undefined if the spec has no runtime. */
export function runtimeName(spec: TaskSpec): string | undefined {
  if (spec.attachment !== undefined) return "attachment";
  if (spec.container !== undefined) return "container";
  return spec.generic?.kind.toLowerCase();
}
