import type { Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import { CliError } from "../../base/errors.ts";
import type { CommandContext } from "../../cli/command/context.ts";
import { nameSome } from "../../format/names.ts";
import { findNamedService, findTask } from "../find-object.ts";

/** The container of a running task, and its node. */
export interface RunningContainer {
  readonly task: Task;
  readonly nodeId: string;
  readonly containerId: string;
}

/** Finds the container of a task, or of a service with exactly one running task. Throws CliError if there is none. */
export async function findRunning(
  context: CommandContext,
  wanted: string,
): Promise<RunningContainer> {
  const task = (await findOnlyTask(context, wanted)) ?? (await findTask(context, wanted));
  const container = toRunning(task);
  if (container !== undefined) return container;
  throw new CliError("failed", {
    what: `task ${wanted} has no running container`,
    why: `its state is ${task.status.state}`,
    remedy: `run 'swarmctl task why ${wanted}' for details`,
  });
}

/** Returns undefined if the task has no running container. */
export function toRunning(task: Task): RunningContainer | undefined {
  const { container, state } = task.status;
  if (state !== "RUNNING" || !container?.containerId) return undefined;
  return { task, nodeId: task.nodeId, containerId: container.containerId };
}

/** Returns a name such as `web.1`. A global task has no slot, so its ID is used instead. */
export function describeTask({ id, serviceAnnotations, slot }: Task): string {
  return slot === 0 ? `${serviceAnnotations.name}.${id}` : `${serviceAnnotations.name}.${slot}`;
}

async function findOnlyTask(context: CommandContext, name: string): Promise<Task | undefined> {
  const service = await findNamedService(context, name);
  if (service === undefined) return undefined;
  const { tasks } = await context.client.call("ListTasks", {
    filters: { serviceIds: [service.id] },
  });
  const reported = tasks.filter((task) => toRunning(task) !== undefined);
  // A task on a lost node stays RUNNING after it has been replaced.
  const running = reported.some(isWanted) ? reported.filter(isWanted) : reported;
  const [only] = running;
  if (running.length === 1) return only;
  if (only === undefined) {
    throw new CliError("failed", {
      what: `service ${name} has no running task`,
      why: `none of its ${tasks.length} tasks is RUNNING`,
      remedy: `run 'swarmctl task why ${name}' for details`,
    });
  }
  throw new CliError("failed", {
    what: `service ${name} has more than one task`,
    why: `${running.length} tasks are running`,
    remedy: `specify one of them: ${nameSome(running.map(describeTask).sort())}`,
  });
}
