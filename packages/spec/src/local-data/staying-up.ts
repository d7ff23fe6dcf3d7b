// When a replica that has started on restored or moved data counts as up, and when it counts as down.

import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "../liveness.ts";

/** For how long each task must have been running. */
export const upMsMin = 10_000;
/** For a task to start, which includes pulling its image and passing its health check. */
export const startMsMax: number = 10 * 60_000;
/** One replica's. A single failure can have another cause, such as a dependency that starts at the same time. */
const failuresMax = 3;

/** Returns the last of the `failed` tasks whose replica keeps failing, or is not restarted. All tasks are one service's. */
export function findCrashed(tasks: readonly Task[], failed: readonly Task[]): Task | undefined {
  return failed.findLast(({ slot }) => {
    const wanted = tasks.filter((it) => it.slot === slot && isWanted(it));
    if (wanted.some((it) => it.status.state === "RUNNING")) return false;
    return wanted.length === 0 || failed.filter((it) => it.slot === slot).length >= failuresMax;
  });
}
