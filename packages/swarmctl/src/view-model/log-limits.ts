import type { ViewMirror } from "./mirror.ts";

/** The lines of a log that a user interface keeps. */
export const logLinesMax = 5000;

/** The number of earlier lines to request of each task, so that together they fit. `ids` are services, or a task. */
export function chooseTail(mirror: ViewMirror, ...ids: readonly string[]): number {
  const tasks = ids.reduce((sum, id) => sum + mirror.tasksOfService(id).size, 0);
  return Math.ceil(logLinesMax / (tasks || 1));
}
