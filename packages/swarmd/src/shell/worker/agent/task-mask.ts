// Collects the values that must be masked in the outcome of a controller call.
import type { Task } from "@swarmkit/proto/types";
import type { TaskDependencies } from "../../../core/agent/dependencies.ts";
import { secretPathsOf } from "../../../core/container/task-files.ts";
import { hideDriverOptions } from "../../../core/model/masking/driver-options.ts";
import { maskTaskError } from "../../../core/model/masking/task-text.ts";
import { readFiles } from "../executor/memory-files.ts";
import { type DescribeNode, expandTask } from "./task-inputs.ts";

/** Removes a task's secrets, environment values and driver options from a text. Never rejects. */
export type TaskMask = (text: string) => Promise<string>;

/**
 * Must be called before the controller call, which removes the task's files if it fails. Those files hold exactly what
 * the task can read, even after swarmd has restarted, a template was expanded or a driver has returned a new value.
 * `dependencies` is set while the files do not exist yet.
 */
export function createTaskMask(
  task: Task,
  dependencies: TaskDependencies | undefined,
  describe: DescribeNode,
): TaskMask {
  const secrets = dependencies
    ? [...dependencies.secrets.values()].map(({ spec }) => spec.data)
    : readFiles(task, secretPathsOf(task));
  // Most templates do not need the engine, which may be the reason for the failure.
  const describeIfPossible: DescribeNode = () => describe().catch(() => ({ hostname: "" }));
  return async (text) => {
    const expanded = await expandTask(task, describeIfPossible).catch(() => task);
    return hideDriverOptions(maskTaskError(text, { task: expanded, secrets }), expanded.spec);
  };
}
