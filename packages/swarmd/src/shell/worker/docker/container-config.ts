// Converts a task to the engine's container configuration. The conversion is pure, so that every field can be tested.

import type { HealthConfig, Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { toEngineImage } from "@swarmkit/spec/images";
import { otherMarkers, serviceMarkers, taskMarkers } from "@swarmkit/spec/labels";
import { stopGraceMs } from "@swarmkit/spec/pods";
import { isOneOff } from "@swarmkit/spec/records";
import type { ContainerCreateOptions } from "dockerode";
import { runNameOf } from "../../../core/model/run-labels.ts";
import { hostPorts } from "../executor/host-ports.ts";
import type { TaskFile } from "../executor/port.ts";
import { resourceVariables } from "../executor/resource-variables.ts";
import type { FileRules } from "./file-rules.ts";
import { toHostConfig } from "./host-config.ts";
import { portKey } from "./networks/ports.ts";

/** The labels that identify a task's container. Docker's swarm mode uses the same ones. */
export const taskLabels = {
  mark: "com.docker.swarm.task",
  taskId: "com.docker.swarm.task.id",
  taskName: "com.docker.swarm.task.name",
  nodeId: "com.docker.swarm.node.id",
  serviceId: "com.docker.swarm.service.id",
  serviceName: "com.docker.swarm.service.name",
} as const;

type HealthCheck = NonNullable<ContainerCreateOptions["Healthcheck"]>;

/** Builds the container configuration for a task and its files. The task must have passed `findUnsupported`. */
export function toContainerConfig(
  task: Task,
  files: readonly TaskFile[] = [],
  rules?: Pick<FileRules, "needsLabels">,
): ContainerCreateOptions {
  const container = task.spec.container;
  if (container === undefined) throw new Error(`task ${task.id} has no container spec`);
  const { command, args, healthcheck } = container;
  const hasOneClient =
    runNameOf(container.labels) !== undefined || isOneOff({ annotations: task.serviceAnnotations });
  return {
    name: taskName(task),
    Image: toEngineImage(container.image),
    Env: [...container.env, ...resourceVariables(task.assignedGenericResources)],
    Labels: toLabels(task),
    Tty: container.tty,
    OpenStdin: container.openStdin,
    // As with `docker run`, the container's stdin closes when the client's input ends.
    ...(container.openStdin && !container.tty && hasOneClient && { StdinOnce: true }),
    HostConfig: toHostConfig(task, files, rules?.needsLabels ?? false),
    ...(command.length > 0 && { Entrypoint: [...command] }),
    ...(args.length > 0 && { Cmd: [...args] }),
    ...(container.hostname !== "" && { Hostname: container.hostname }),
    ...(container.user !== "" && { User: container.user }),
    ...(container.dir !== "" && { WorkingDir: container.dir }),
    ...(container.stopGracePeriod && { StopTimeout: Math.ceil(stopGraceMs(task) / 1000) }),
    ...(container.stopSignal !== "" && { StopSignal: container.stopSignal }),
    ...(healthcheck !== undefined && { Healthcheck: toHealthCheck(healthcheck) }),
    ...toExposedPorts(task),
  };
}

/** Merges the container spec's labels, the task's labels and the system labels. Later ones take precedence. */
function toLabels(task: Task): Record<string, string> {
  // A Docker leader accepts any label, and this one would disguise the main container as a sidecar.
  const { [otherMarkers.member]: _, ...labels } = task.spec.container?.labels ?? {};
  // A deployer can inspect its containers, and these paths may be other stacks'.
  const { [taskMarkers.lentDirectories]: _lent, ...ofTask } = task.annotations.labels;
  const ownerId = task.serviceAnnotations.labels[serviceMarkers.runOf];
  return {
    ...labels,
    ...ofTask,
    ...(ownerId !== undefined && { [serviceMarkers.runOf]: ownerId }),
    [taskLabels.mark]: "",
    [taskLabels.taskId]: task.id,
    [taskLabels.taskName]: taskName(task),
    [taskLabels.nodeId]: task.nodeId,
    [taskLabels.serviceId]: task.serviceId,
    [taskLabels.serviceName]: task.serviceAnnotations.name,
  };
}

function toExposedPorts(task: Task): Pick<ContainerCreateOptions, "ExposedPorts"> {
  const ports = hostPorts(task);
  if (ports.length === 0) return {};
  return { ExposedPorts: Object.fromEntries(ports.map((port) => [portKey(port), {}])) };
}

function toHealthCheck(health: HealthConfig): HealthCheck {
  return {
    Test: [...health.test],
    Retries: health.retries,
    ...(health.interval && { Interval: toNanoseconds(health.interval) }),
    ...(health.timeout && { Timeout: toNanoseconds(health.timeout) }),
    ...(health.startPeriod && { StartPeriod: toNanoseconds(health.startPeriod) }),
    ...(health.startInterval && { StartInterval: toNanoseconds(health.startInterval) }),
  };
}

function toNanoseconds(duration: { readonly seconds: number; readonly nanos: number }): number {
  return duration.seconds * 1e9 + duration.nanos;
}
