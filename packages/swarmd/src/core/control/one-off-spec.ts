// Derives the jobs of `service run` and `task debug`.
import type {
  ContainerSpec,
  DebugTaskRequest,
  OneOffProcess,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { type Labels, labelPrefix, serviceMarkers } from "@swarmkit/spec/labels";
import { featureConstraint } from "@swarmkit/spec/policies";
import { dependenciesLabel, stackLabel } from "@swarmkit/spec/stack";
import { emptyAnnotations, emptyContainer } from "../model/empty.ts";
import { constrain } from "../releases/run-spec.ts";

/** Returns a service that has only the debug image, from which the job is derived as from any other. */
export function toDebugTemplate({ image, registryAuth }: DebugTaskRequest): ServiceSpec {
  const pullOptions = registryAuth === "" ? undefined : { registryAuth };
  const container = { ...emptyContainer, image, pullOptions };
  const task = { container, networks: [], forceUpdate: 0, resourceReferences: [] };
  return { annotations: emptyAnnotations, task, networks: [] };
}

/** `job` is the spec that a hook of the service would have. */
export function toOneOffSpec(
  job: ServiceSpec,
  owner: Service,
  wanted: OneOffProcess,
  markers: Labels,
): ServiceSpec {
  // A user may be running the command to repair a dependency.
  const {
    [dependenciesLabel]: _,
    [serviceMarkers.standsIn]: slot,
    ...inherited
  } = job.annotations.labels;
  // A debug container shares the hostname of the task whose namespaces it joins.
  const standIn = slot &&
    !(serviceMarkers.debugs in markers) && { [serviceMarkers.standsIn]: slot };
  // A leader of an earlier release knows only the second marker, and removes the job when its task has finished.
  const labels = {
    ...inherited,
    ...standIn,
    [serviceMarkers.oneOff]: "",
    [serviceMarkers.runOnce]: "",
  };
  const { container } = job.task;
  const task = {
    ...constrain(job.task, featureConstraint("one-offs")),
    container: container && {
      ...withProcess(container, wanted),
      labels: toContainerLabels(container, owner),
    },
    // As with an exec, the output is for the client. It can be a database dump, and viewers can read logs.
    logDriver: { name: "none", options: {} },
  };
  return { ...job, annotations: { ...job.annotations, labels: { ...labels, ...markers } }, task };
}

function withProcess(container: ContainerSpec, wanted: OneOffProcess): ContainerSpec {
  const { args, dir, entrypoint, env, openStdin, tty, user } = wanted;
  const nameOf = (variable: string): string | undefined => variable.split("=", 1)[0];
  const replaced = new Set(env.map(nameOf));
  return {
    ...container,
    command: entrypoint.length > 0 ? entrypoint : container.command,
    args,
    env: [...container.env.filter((variable) => !replaced.has(nameOf(variable))), ...env],
    user: user || container.user,
    dir: dir || container.dir,
    tty,
    openStdin,
  };
}

/** Drops the user's labels, by which a proxy would send traffic to the container. */
function toContainerLabels({ labels }: ContainerSpec, owner: Service): Labels {
  return Object.fromEntries([
    ...Object.entries(labels).filter(([key]) => key.startsWith(labelPrefix)),
    ...Object.entries(owner.spec.annotations.labels).filter(([key]) => key === stackLabel),
  ]);
}
