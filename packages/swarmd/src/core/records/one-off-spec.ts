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
import { constrain, expandField } from "./run-spec.ts";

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
  const { [dependenciesLabel]: _, ...inherited } = job.annotations.labels;
  // A leader of an earlier release knows only the second marker, and removes the job when its task has finished.
  const labels = { ...inherited, [serviceMarkers.oneOff]: "", [serviceMarkers.runOnce]: "" };
  const { container } = job.task;
  const task = {
    ...constrain(job.task, featureConstraint("one-offs")),
    container: container && {
      ...withProcess(withOwnerEnvironment(container, owner), wanted),
      labels: toContainerLabels(container, owner),
    },
    // As with an exec, the output is for the client. It can be a database dump, and viewers can read logs.
    logDriver: { name: "none", options: {} },
  };
  return { ...job, annotations: { ...job.annotations, labels: { ...labels, ...markers } }, task };
}

/** A variable can name a directory in the first replica's volume, which the job mounts. */
function withOwnerEnvironment(container: ContainerSpec, { spec }: Service): ContainerSpec {
  const named = container.env.map((text) =>
    expandField(text, "Service.Name", spec.annotations.name),
  );
  const env = spec.replicated ? named.map((text) => expandField(text, "Task.Slot", "1")) : named;
  return { ...container, env };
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
