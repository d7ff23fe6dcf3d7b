import type { DeepPartial, Task } from "../../../packages/proto/gen/types.ts";
import { aTask } from "../../../packages/swarmd/src/testing/builders.ts";

/**
 * Creates a task for the engine that all test files share. Containers are looked up by task ID, so the ID gets a
 * per-process suffix to avoid collisions between files.
 */
export function anEngineTask(init: DeepPartial<Task> & { readonly id: string }): Task {
  return aTask({ ...init, id: `${init.id}-${process.pid}` });
}
