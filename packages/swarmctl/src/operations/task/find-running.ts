import type { Task } from "@swarmkit/proto/types";
import { isWanted, taskName } from "@swarmkit/spec";
import { listPodContainers, toContainerName } from "@swarmkit/spec/pods";
import { describeRefusedStop } from "@swarmkit/spec/problems";
import { CliError } from "../../base/errors.ts";
import { nameSome } from "../../format/names.ts";
import type { CommandContext } from "../command/context.ts";
import { findNamedService, findTask } from "../find-object.ts";
import { unknownContainer } from "./unknown-container.ts";

/** The container of a running task, and its node. */
export interface RunningContainer {
  readonly task: Task;
  readonly nodeId: string;
  /** Only the main container's ID is in the store. The others go by their name in the engine. */
  readonly containerId: string;
}

/** Finds the container of a task, or of a service with exactly one running task. Throws CliError if there is none. */
export async function findRunning(
  context: CommandContext,
  wanted: string,
  containerName?: string,
): Promise<RunningContainer> {
  const task = (await findOnlyTask(context, wanted)) ?? (await findTask(context, wanted));
  const container = containerName ? selectContainer(task, containerName) : toRunning(task);
  if (container !== undefined) return container;
  throw new CliError("failed", {
    what: `task ${wanted} has no running container`,
    why: `its state is ${task.status.state}`,
    remedy: `run 'swarmctl task why ${wanted}' for details`,
  });
}

/** A starting task counts, so that the user can look into an init container that hangs. */
function selectContainer(task: Task, wanted: string): RunningContainer | undefined {
  const members = listPodContainers(task.spec);
  const names = members.map(({ name }) => name);
  const member = members[names.indexOf(wanted)];
  if (member === undefined) throw unknownContainer(wanted, describeTask(task), names);
  if (task.status.state !== "RUNNING" && task.status.state !== "STARTING") return undefined;
  return { task, nodeId: task.nodeId, containerId: toContainerName(taskName(task), member) };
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
  const live = reported.filter((task) => isWanted(task) || describeRefusedStop(task));
  const running = live.length > 0 ? live : reported;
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
