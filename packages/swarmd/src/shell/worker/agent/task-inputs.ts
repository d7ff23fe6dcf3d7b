// Resolves a task's spec for the executor on this node: expands templates and builds the files for secrets and configs.
import type { Mount, NodeDescription, Task } from "@swarmkit/proto/types";
import type { Parsed } from "@swarmkit/spec/template";
import type { TaskDependencies } from "../../../core/agent/dependencies.ts";
import { expandContainer, hasTemplates } from "../../../core/container/expand-container.ts";
import { resolveFiles, type TaskFile } from "../../../core/container/task-files.ts";
import { ExecutorError } from "../executor/port.ts";

/** Queries the engine, so it is called only when a template may need the result. */
export type DescribeNode = () => Promise<Pick<NodeDescription, "hostname" | "platform">>;

/** Expands the templates in the task's container spec. Throws an `ExecutorError` that names the failing template. */
export async function expandTask(task: Task, describe: DescribeNode): Promise<Task> {
  const { container } = task.spec;
  if (container === undefined || !hasTemplates(container)) return task;
  const expanded = unwrap(expandContainer(task, container, await describe()));
  return { ...task, spec: { ...task.spec, container: expanded } };
}

/** Replaces the task's cluster volume mounts with bind mounts of their paths on this host. */
export function mountVolumes(
  task: Task,
  expanded: Task,
  { volumePaths }: Pick<TaskDependencies, "volumePaths">,
): Task {
  const { container } = expanded.spec;
  if (container === undefined || volumePaths.size === 0) return expanded;
  const mounts = container.mounts.map((mount, position): Mount => {
    // The scheduler matched the mounts before templates were expanded.
    const wanted = task.spec.container?.mounts[position];
    const attachment = task.volumes.find(
      ({ source, target }) => source === wanted?.source && target === wanted.target,
    );
    const path = attachment && volumePaths.get(attachment.id);
    return mount.type !== "CLUSTER" || path === undefined
      ? mount
      : { ...mount, type: "BIND", source: path };
  });
  return { ...expanded, spec: { ...expanded.spec, container: { ...container, mounts } } };
}

/** Builds the task's secret and config files. Throws an `ExecutorError` that names the failing file. */
export async function makeFiles(
  task: Task,
  { secrets, configs }: Pick<TaskDependencies, "secrets" | "configs">,
  describe: DescribeNode,
): Promise<readonly TaskFile[]> {
  const objects = [...secrets.values(), ...configs.values()];
  const isTemplated = objects.some(({ spec }) => spec.templating !== undefined);
  const sources = {
    secret: (id: string) => secrets.get(id),
    config: (id: string) => configs.get(id),
  };
  return unwrap(resolveFiles(task, sources, isTemplated ? await describe() : { hostname: "" }));
}

function unwrap<T>(parsed: Parsed<T>): T {
  if (!parsed.ok) throw new ExecutorError("rejected", parsed.message);
  return parsed.value;
}
