import type { Service } from "@swarmkit/proto/types";

/**
 * The maximum replicas or completions of one service, equal to the task count of the largest swarm that we design for.
 * SwarmKit has no limit, so a typo can overwhelm its managers with tasks.
 */
export const replicasMax = 100_000;

/** The effective replica count. It is capped, because a Go SwarmKit manager may have accepted a larger one. */
export function replicasOf({ spec }: Service): number {
  return Math.min(spec.replicated?.replicas ?? 0, replicasMax);
}

/** The number of tasks that a replicated job must complete. */
export function completionsOf({ spec }: Service): number {
  return Math.min(spec.replicatedJob?.totalCompletions ?? 0, replicasMax);
}

/** The number of a replicated job's tasks that run concurrently. */
export function concurrencyOf({ spec }: Service): number {
  return Math.min(spec.replicatedJob?.maxConcurrent ?? 0, replicasMax);
}
