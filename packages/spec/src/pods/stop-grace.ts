import type { Task } from "@swarmkit/proto/types";
import { fromDuration } from "../duration.ts";
import { defaultStopGracePeriodMs } from "../service-defaults.ts";
import { listMembers } from "./members.ts";
import { listSteps } from "./steps.ts";

/** The maximum grace period. It stays below the limit of timers, which is about 24 days. */
const stopGraceMsMax = 20 * 24 * 60 * 60_000;

/** Returns the time between the stop signal and SIGKILL: the task's setting, or the default. */
export function stopGraceMs(task: Pick<Task, "spec">): number {
  const grace = task.spec.container?.stopGracePeriod;
  if (grace === undefined) return defaultStopGracePeriodMs;
  // Docker reads whole seconds, and takes a negative number of them as no limit.
  if (grace.seconds < 0) return stopGraceMsMax;
  return Math.min(Math.max(0, fromDuration(grace)), stopGraceMsMax);
}

/** Returns the longest time that a task takes to stop. A container's `pre_stop` steps get a grace period of their own. */
export function stopMsMax({ spec }: Task): number {
  const members = listMembers(spec);
  const periods = members
    .filter(({ parent }) => parent === "")
    .map((one) => stopGraceMs(one) * (listSteps(members, one.name, "PRE_STOP").length > 0 ? 2 : 1));
  return Math.min(
    periods.reduce((sum, ms) => sum + ms, 0),
    stopGraceMsMax,
  );
}

/** Fencing signals all containers at once and kills them at once, so the longest grace period applies. */
export function fencingGraceMs({ spec }: Pick<Task, "spec">): number {
  const containers = listMembers(spec).filter(({ parent }) => parent === "");
  return Math.max(...containers.map(stopGraceMs));
}
