// Which task a slot such as `web.2` means. The newest may be a dead one: a rolled-back update keeps the older task.
import type { Task } from "@swarmkit/proto/types";
import { isCurrent } from "@swarmkit/spec";
import { toMs } from "./time.ts";

/** The task that the slot is meant to run next, or else its last one. */
export function latestTask(tasks: readonly Task[]): Task | undefined {
  const newestFirst = tasks.toSorted(
    (left, right) => toMs(right.meta.createdAt) - toMs(left.meta.createdAt),
  );
  return newestFirst.find(isCurrent) ?? newestFirst[0];
}

/** The same, but a running task comes before its replacement that has not started yet. */
export function servingTask(tasks: readonly Task[]): Task | undefined {
  const running = tasks.filter((task) => isCurrent(task) && task.status.state === "RUNNING");
  return latestTask(running.length > 0 ? running : tasks);
}
