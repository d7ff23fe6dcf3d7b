// Keeps a task's registry credentials off the node's disk. They are needed only for the pull. A task restored from the
// journal without them waits until the manager sends it again, just as it waits for its secrets.
import type { Task } from "@swarmkit/proto/types";

/** Placeholder for removed credentials. Real credentials are base64, which never contains a space. */
const leftOut = "left out";

/** Returns a copy of the task that is safe to persist. */
export function withoutCredentials(task: Task): Task {
  const { container } = task.spec;
  if (container === undefined || (container.pullOptions?.registryAuth ?? "") === "") return task;
  const pullOptions = { ...container.pullOptions, registryAuth: leftOut };
  return { ...task, spec: { ...task.spec, container: { ...container, pullOptions } } };
}

/** Whether the task's credentials were removed before it was persisted. */
export function lacksCredentials({ spec }: Task): boolean {
  return spec.container?.pullOptions?.registryAuth === leftOut;
}
