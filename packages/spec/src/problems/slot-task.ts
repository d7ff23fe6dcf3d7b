// Resolves a slot name such as `web.2` to a task. The newest task may be dead, because a rolled-back update keeps the
// older one.

import type { Task } from "@swarmkit/proto/types";
import { isCurrent } from "../index.ts";
import { newestFirst } from "../text/time.ts";
import { describeRefusedStop } from "./refused-stop.ts";

/** Returns the slot's newest current task, or its last task if none is current. */
export function latestTask(tasks: readonly Task[]): Task | undefined {
  const sorted = tasks.toSorted(newestFirst);
  return sorted.find(isCurrent) ?? sorted[0];
}

/** Like `latestTask`, but prefers a running task, even one that refuses to stop, over a replacement that has not started yet. */
export function servingTask(tasks: readonly Task[]): Task | undefined {
  const running = tasks.filter((task) => isCurrent(task) && task.status.state === "RUNNING");
  return latestTask(running) ?? tasks.find(describeRefusedStop) ?? latestTask(tasks);
}
