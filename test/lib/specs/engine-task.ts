import type { DeepPartial, Task } from "../../../packages/proto/gen/types.ts";
import { aTask } from "../../../packages/swarmd/src/testing/builders.ts";

/**
 * A task for the engine that all test files share. A container is found by its task's id, so the
 * same id in two files would be the same container.
 */
export function anEngineTask(init: DeepPartial<Task> & { readonly id: string }): Task {
  return aTask({ ...init, id: `${init.id}-${process.pid}` });
}
