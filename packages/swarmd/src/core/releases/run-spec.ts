// Derives the job that runs a cron schedule or a pre-deploy hook from the service that owns it.

import type {
  ContainerSpec,
  RestartPolicy,
  Service,
  ServiceSpec,
  TaskSpec,
} from "@swarmkit/proto/types";
import { defaultPlacement, defaultRestartPolicy, wantedNetworks } from "@swarmkit/spec";
import { isPresetRestore } from "@swarmkit/spec/backups";
import { takenOverBy, withTakeoverOf } from "@swarmkit/spec/kept-mounts";
import { type Labels, readLabel, serviceMarkers } from "@swarmkit/spec/labels";
import { parseShellWords } from "@swarmkit/spec/parse";
import { affinityPolicy, strategyPolicy, zoneMaxPolicy } from "@swarmkit/spec/placement";
import { joinMembers, listMembers, listSteps } from "@swarmkit/spec/pods";
import { containerPolicies, readPolicy } from "@swarmkit/spec/policies";
import { cronTasksPolicy, preDeployPolicy } from "@swarmkit/spec/releases";
import { dependenciesLabel } from "@swarmkit/spec/stack";

const noRestart: RestartPolicy = { ...defaultRestartPolicy, condition: "NONE" };
const noHealthCheck = { test: ["NONE"], retries: 0 };
/** No node matches this, so a finished global job gets no task on a node that joins later. */
const noNode = "node.id==none";

export function toCronSpec(owner: Service, name: string): ServiceSpec {
  const { task } = owner.spec;
  const count = readPolicy(cronTasksPolicy, owner.spec);
  const names = [affinityPolicy, strategyPolicy, zoneMaxPolicy].map(({ label }) => label);
  const placementLabels = Object.fromEntries(
    Object.entries(owner.spec.annotations.labels).filter(([key]) => names.includes(key)),
  );
  // The image's own health check is usually meant for its server, and would fail the job.
  const container = task.container && {
    ...task.container,
    healthcheck: task.container.healthcheck ?? noHealthCheck,
  };
  return {
    ...toJobSpec(
      owner,
      name,
      { ...task, container, restart: toRetries(task.restart) },
      placementLabels,
    ),
    ...(count === "global"
      ? { globalJob: {} }
      : { replicatedJob: { maxConcurrent: count, totalCompletions: count } }),
  };
}

/** Runs the init containers that run once for each version, and then the hook's command, if there is one. */
export function toPreDeploySpec(
  owner: Service,
  name: string,
  dataNodeId: string | undefined,
): ServiceSpec {
  const job = toHookSpec(owner, name, dataNodeId);
  const [main, ...others] = listMembers(owner.spec.task);
  const steps = others.flatMap((one) => (one.runsOnce ? [{ ...one, runsOnce: false }] : []));
  const isSkipped = readPolicy(preDeployPolicy, owner.spec) === "";
  return { ...job, task: joinMembers([{ ...main, spec: job.task, isSkipped }, ...steps]) };
}

/**
 * The command replaces the arguments and keeps the entrypoint, as in `docker run`. The job has no sidecars, which would
 * run a second time beside the service's own.
 */
export function toHookSpec(
  owner: Service,
  name: string,
  dataNodeId: string | undefined,
): ServiceSpec {
  const [{ spec: task }] = listMembers(owner.spec.task);
  const words = parseShellWords(readPolicy(preDeployPolicy, owner.spec), { hasComments: false });
  const container = task.container && {
    ...asReplica(task.container, owner, 1),
    args: words.ok ? words.value : [],
    healthcheck: noHealthCheck,
  };
  const rules = readLabel(owner.spec.annotations.labels, affinityPolicy.label);
  const hook = { ...task, container, restart: noRestart };
  return {
    ...toJobSpec(
      owner,
      name,
      dataNodeId === undefined ? hook : constrain(hook, `node.id==${dataNodeId}`),
      {
        ...(rules !== undefined && { [affinityPolicy.label]: rules }),
        [serviceMarkers.standsIn]: owner.spec.global ? "0" : "1",
      },
    ),
    replicatedJob: { maxConcurrent: 1, totalCompletions: 1 },
  };
}

/** A job that runs the slot's own program, so that a restore can load data into it. It has no networks and waits for nothing. */
export function toLoaderSpec(
  owner: Service,
  name: string,
  {
    slot,
    nodeId,
    dump,
  }: {
    readonly slot: number;
    readonly nodeId: string;
    readonly dump: { readonly words: readonly string[] } | undefined;
  },
): ServiceSpec {
  const members = listMembers(owner.spec.task);
  // The program may not start on a new volume that its init containers have not prepared.
  const task = joinMembers([members[0], ...listSteps(members, members[0].name, "PRE_START")]);
  const container = task.container && {
    ...asReplica(task.container, owner, slot),
    // A preset waits for the server itself, and a health check may need the data that it has yet to load.
    ...(dump && isPresetRestore(dump.words) && { healthcheck: noHealthCheck }),
  };
  // The slot's task may still hold the reservations.
  const resources = task.resources && { ...task.resources, reservations: undefined };
  const loader = { ...task, container, resources, restart: noRestart };
  const spec = toJobSpec(owner, name, constrain(loader, `node.id==${nodeId}`), {
    [serviceMarkers.standsIn]: String(slot),
  });
  const { [dependenciesLabel]: _, ...labels } = spec.annotations.labels;
  return {
    ...spec,
    annotations: { ...spec.annotations, labels },
    task: { ...spec.task, networks: [] },
    replicatedJob: { maxConcurrent: 1, totalCompletions: 1 },
  };
}

/** A finished run starts no more tasks, and keeps no network, secret, config or volume from being removed. */
export function toRetiredSpec(spec: ServiceSpec): ServiceSpec {
  const { container } = spec.task;
  const task = {
    ...constrain(spec.task, noNode),
    networks: [],
    resourceReferences: [],
    container: container && { ...container, secrets: [], configs: [], mounts: [] },
  };
  const replicatedJob = spec.replicatedJob && { ...spec.replicatedJob, maxConcurrent: 0 };
  return { ...spec, task, replicatedJob };
}

/** The run gets no ports, aliases or labels by which clients, proxies or a stack would take it for its owner. */
function toJobSpec({ id, spec }: Service, name: string, task: TaskSpec, more: Labels): ServiceSpec {
  const kept = [dependenciesLabel, ...containerPolicies.map(({ label }) => label)];
  const inherited = Object.entries(spec.annotations.labels).filter(([key]) => kept.includes(key));
  const labels = { ...Object.fromEntries(inherited), ...more, [serviceMarkers.runOf]: id };
  const networks = wantedNetworks(task, spec).map((network) => ({
    ...network,
    aliases: [],
    addresses: [],
  }));
  const container =
    task.container && expandInMounts(task.container, "Service.Name", spec.annotations.name);
  return {
    annotations: { name, labels, indices: [] },
    task: { ...task, container, networks },
    networks: [],
    endpoint: { mode: "DNSRR", ports: [] },
  };
}

/** Restarting without limit is the default for services, so it does not count as a request for retries. */
function toRetries(policy: RestartPolicy | undefined): RestartPolicy {
  if (policy === undefined || (policy.condition === "ANY" && policy.maxAttempts === 0))
    return noRestart;
  return policy;
}

/** A node of this release expands all of a stand-in's templates for its replica. An earlier one needs these in the spec. */
function asReplica(container: ContainerSpec, { spec }: Service, slot: number): ContainerSpec {
  const expand = (text: string): string => {
    const named = expandField(text, "Service.Name", spec.annotations.name);
    return spec.global ? named : expandField(named, "Task.Slot", String(slot));
  };
  return {
    ...expandInMounts(container, "Task.Slot", String(slot)),
    hostname: expand(container.hostname),
    env: container.env.map(expand),
  };
}

/** A templated volume name must mean the owner's volume, not a new one for each run. */
export function expandInMounts(
  container: ContainerSpec,
  field: string,
  value: string,
): ContainerSpec {
  const mounts = container.mounts.map((mount) => {
    const expanded = { ...mount, source: expandField(mount.source, field, value) };
    const from = takenOverBy(mount);
    return from === undefined
      ? expanded
      : withTakeoverOf(expanded, expandField(from, field, value));
  });
  return { ...container, mounts };
}

function expandField(template: string, field: string, value: string): string {
  return template.replace(/\{\{\s*\.([\w.]+)\s*\}\}/g, (action, name) =>
    name === field ? value : action,
  );
}

export function constrain(task: TaskSpec, constraint: string): TaskSpec {
  const placement = task.placement ?? defaultPlacement;
  return {
    ...task,
    placement: { ...placement, constraints: [...placement.constraints, constraint] },
  };
}
