import type { Task } from "@swarmkit/proto/types";
import { defaultStopGracePeriodMs, fromDuration } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";

/** The maximum grace period. It stays below the limit of timers, which is about 24 days. */
const stopGraceMsMax = 20 * 24 * 60 * 60_000;

/** Returns the time between the stop signal and SIGKILL: the task's setting, or the default. */
export function stopGraceMs(task: Task): Millis {
  const grace = task.spec.container?.stopGracePeriod;
  if (grace === undefined) return defaultStopGracePeriodMs;
  return Math.min(Math.max(0, fromDuration(grace)), stopGraceMsMax);
}
