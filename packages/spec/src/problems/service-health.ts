import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isAvailable } from "../health.ts";
import { isJob, isStopped, isUpdatePaused, isUpdateUnderWay, isWanted } from "../index.ts";
import { isCronJob } from "../releases/index.ts";
import { toMs } from "../text/time.ts";
import { isPausedByFailure } from "./explain-update.ts";
import type { SlotCounts } from "./slot-state.ts";

/** Worst first. `stopped` means that no task is desired, and `scheduled` marks a cron job. */
export const healthOrder = [
  "failing",
  "degraded",
  "paused",
  "updating",
  "starting",
  "healthy",
  "completed",
  "scheduled",
  "stopped",
] as const;

export type Health = (typeof healthOrder)[number];

export interface ServiceCounts {
  /** As in `service ls`. */
  readonly running: number;
  readonly desired: number;
  /** Slots whose task is on its way to running. */
  readonly starting: number;
  /** Slots whose task has failed, keeps crashing or cannot be placed. */
  readonly failing: number;
  /** Completed slots of a job's current run. */
  readonly completed: number;
}

export function toCounts(
  { replicated, replicatedJob }: ServiceSpec,
  slots: SlotCounts,
): ServiceCounts {
  const { completed = 0, dead = 0, desired = 0, failing = 0, running = 0, starting = 0 } = slots;
  // Dead slots stay in the history after a service has been scaled down.
  const vacant = Math.max(0, (replicated?.replicas ?? Infinity) - running - starting);
  return {
    running,
    desired: replicated?.replicas ?? replicatedJob?.maxConcurrent ?? desired,
    starting,
    failing: failing + Math.min(dead, vacant),
    completed,
  };
}

/** Whether the service should be serving, and no task does. Tasks that are meant to exit have not left it down. */
export function isDown(
  { spec }: Service,
  { completed, desired, failing }: ServiceCounts,
  { serving = 0 }: SlotCounts,
): boolean {
  return (
    !isJob(spec) &&
    !isCronJob(spec) &&
    serving === 0 &&
    (desired > completed || (failing > 0 && spec.replicated?.replicas !== 0))
  );
}

/** Whether a task has served since before the latest update or rollback began. Otherwise the service may have been down. */
export function hasSurvivor({ updateStatus }: Service, tasks: readonly Task[]): boolean {
  const sinceMs = toMs(updateStatus?.startedAt) || Infinity;
  return tasks.some(
    (task) => isWanted(task) && isAvailable(task.status) && toMs(task.meta.createdAt) < sinceMs,
  );
}

export function findHealth(service: Service, counts: ServiceCounts, slots: SlotCounts): Health {
  const { spec } = service;
  const { serving = 0, unstable = 0 } = slots;
  const { completed, desired, failing, running, starting } = counts;
  if (isCronJob(spec)) return isStopped(spec) ? "stopped" : "scheduled";
  if (isDown(service, counts, slots))
    return failing > 0 || isPausedByFailure(service) ? "failing" : "starting";
  if (failing + unstable > 0) return serving > 0 ? "degraded" : "failing";
  if (isUpdatePaused(service)) return "paused";
  if (isUpdateUnderWay(service)) return "updating";
  if (isJob(spec) && running > 0) return "healthy";
  if (starting > 0 || running + completed < (spec.replicatedJob?.totalCompletions ?? desired))
    return "starting";
  if (running > 0) return "healthy";
  return completed > 0 ? "completed" : "stopped";
}
