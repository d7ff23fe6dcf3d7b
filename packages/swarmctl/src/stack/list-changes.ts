// A plan as the requests that carry it out, in order. The manager validates this list, and the deployment follows it.
import type { DeepPartial, PlannedChange, Service, ServiceSpec } from "@swarmkit/proto/types";
import { publishedPortKey, wantedNetworks } from "@swarmkit/spec";
import type { StackService } from "@swarmkit/spec/compose";
import { type DataStep, toDataSpec } from "./data-plan.ts";
import type { NetworkStep } from "./network-plan.ts";
import { placeholderId, type StackPlan } from "./plan.ts";
import { nameOf, type Present } from "./present.ts";
import type { ServiceStep } from "./service-plan.ts";
import type { VolumeStep } from "./volume-plan.ts";

/** A change of something that services refer to. */
export interface ObjectChange {
  readonly kind: "network" | "secret" | "config" | "volume";
  /** As the files have it in the swarm; a new version of a secret or config has another. */
  readonly name: string;
  readonly request: DeepPartial<PlannedChange>;
}

/** A change of a service, on behalf of the service of the files that is `wanted`. */
export type ServiceChange = { readonly wanted: StackService } & (
  | Exclude<ServiceStep, { readonly kind: "keep" }>
  /** A pruned service that cannot run beside the wanted one. */
  | { readonly kind: "remove"; readonly service: Service }
  /** A service that is updated later gives up its ports now. */
  | { readonly kind: "release"; readonly service: Service; readonly spec: ServiceSpec }
);

export interface Changes {
  /** Networks, secrets and configs. */
  readonly objects: readonly ObjectChange[];
  /** After the secrets that they may refer to. */
  readonly volumes: readonly ObjectChange[];
  readonly services: readonly ServiceChange[];
}

/** The plan's other removals come last, when the new tasks run. */
export function listChanges(plan: StackPlan, present: Present): Changes {
  return {
    objects: [
      ...plan.networks.flatMap(changeNetwork),
      ...plan.data.flatMap((step) => changeData(step, present.clusterId)),
    ],
    volumes: plan.volumes.flatMap(changeVolume),
    services: changeServices(plan, present),
  };
}

function changeNetwork(step: NetworkStep): readonly ObjectChange[] {
  if (step.kind !== "create" && step.kind !== "replace") return [];
  const { name } = step.wanted;
  const requests = [
    ...(step.kind === "replace" ? [{ removeNetwork: { networkId: step.network.id } }] : []),
    { createdId: placeholderId("network", name), createNetwork: { spec: step.spec } },
  ];
  return requests.map((request) => ({ kind: "network", name, request }));
}

export function changeData(step: DataStep, clusterId: string): readonly ObjectChange[] {
  if (step.kind === "keep" || step.kind === "conflict") return [];
  const { kind, name } = step.wanted;
  if (step.kind === "create") {
    const creation = { spec: toDataSpec(step.wanted, step.name, clusterId) };
    const request = kind === "secret" ? { createSecret: creation } : { createConfig: creation };
    return [{ kind, name, request: { ...request, createdId: placeholderId(kind, step.name) } }];
  }
  const { id, meta } = step.object;
  const spec = toDataSpec(step.wanted, nameOf(step.object), clusterId);
  const request =
    kind === "secret"
      ? { updateSecret: { secretId: id, secretVersion: meta.version, spec } }
      : { updateConfig: { configId: id, configVersion: meta.version, spec } };
  return [{ kind, name, request }];
}

function changeVolume(step: VolumeStep): readonly ObjectChange[] {
  const { spec } = step;
  const { name } = spec.annotations;
  if (step.kind === "create") {
    const request = { createdId: placeholderId("volume", name), createVolume: { spec } };
    return [{ kind: "volume", name, request }];
  }
  if (step.kind !== "update") return [];
  const updateVolume = { volumeId: step.volume.id, volumeVersion: step.volume.meta.version, spec };
  return [{ kind: "volume", name, request: { updateVolume } }];
}

function changeServices({ services, removals }: StackPlan, present: Present): ServiceChange[] {
  const prunedIds = new Set(removals.map(({ id }) => id));
  const pruned = new Set(present.services.filter(({ id }) => prunedIds.has(id)));
  const hostId = present.networks.find((network) => nameOf(network) === "host")?.id;
  const steps = services.filter((step) => step.kind !== "keep");
  const leaving = findLeavingPorts(steps);
  const changes: ServiceChange[] = [];
  const done = new Set<string>();
  for (const step of steps) {
    const { wanted, spec } = step;
    done.add(wanted.name);
    for (const service of pruned) {
      if (!competes(service, spec, hostId)) continue;
      changes.push({ wanted, kind: "remove", service });
      pruned.delete(service);
    }
    for (const release of portKeys(spec).flatMap((key) => leaving.get(key) ?? [])) {
      if (done.has(nameOf(release.service))) continue;
      done.add(nameOf(release.service));
      changes.push({ wanted, kind: "release", ...release });
    }
    changes.push(step);
  }
  return changes;
}

interface Release {
  readonly service: Service;
  readonly spec: ServiceSpec;
}

/** By port: the service that is about to give it up, with its present spec less all the ports that it gives up. */
function findLeavingPorts(steps: readonly ServiceStep[]): ReadonlyMap<string, Release> {
  const leaving = new Map<string, Release>();
  for (const step of steps) {
    if (step.kind !== "update" && step.kind !== "replace") continue;
    const { service } = step;
    const { endpoint } = service.spec;
    if (endpoint === undefined) continue;
    const kept = new Set(portKeys(step.spec));
    const ports = endpoint.ports.filter((port) => kept.has(publishedPortKey(port)));
    const release = { service, spec: { ...service.spec, endpoint: { ...endpoint, ports } } };
    for (const key of heldPortKeys(service)) if (!kept.has(key)) leaving.set(key, release);
  }
  return leaving;
}

/**
 * A pruned service keeps running until the new ones do, unless the two need the same name, port or writable storage. Nobody
 * can tell whether a node has room for both reservations, or which ports are used on the host network.
 */
function competes(old: Service, spec: ServiceSpec, hostId: string | undefined): boolean {
  const isOnHost = (one: ServiceSpec): boolean =>
    wantedNetworks(one.task, one).some(({ target }) => target === hostId);
  const listens = (one: ServiceSpec): boolean => isOnHost(one) || portKeys(one).length > 0;
  const held = new Set(heldPortKeys(old));
  const mounts = spec.task.container?.mounts ?? [];
  return (
    nameOf(old).toLowerCase() === spec.annotations.name.toLowerCase() ||
    portKeys(spec).some((key) => held.has(key)) ||
    (reserves(old.spec) && reserves(spec)) ||
    (isOnHost(old.spec) && listens(spec)) ||
    (isOnHost(spec) && listens(old.spec)) ||
    (old.spec.task.container?.mounts ?? []).some(({ source, readonly }) =>
      mounts.some((one) => source !== "" && one.source === source && !(readonly && one.readonly)),
    )
  );
}

function reserves({ task }: ServiceSpec): boolean {
  const { nanoCpus = 0, memoryBytes = 0, generic = [] } = task.resources?.reservations ?? {};
  return nanoCpus + memoryBytes + generic.length > 0;
}

function portKeys({ endpoint }: Pick<ServiceSpec, "endpoint"> | Service): readonly string[] {
  return (endpoint?.ports ?? []).filter((port) => port.publishedPort !== 0).map(publishedPortKey);
}

/** With the ports that the managers have chosen. */
function heldPortKeys(service: Service): readonly string[] {
  return [...portKeys(service.spec), ...portKeys(service)];
}

/** The requests of a service's change, for validation. */
export function toRequests(change: ServiceChange): readonly DeepPartial<PlannedChange>[] {
  const createdId = placeholderId("service", change.wanted.name);
  switch (change.kind) {
    case "create":
      return [{ createdId, createService: { spec: change.spec } }];
    case "remove":
      return [{ removeService: { serviceId: change.service.id } }];
    case "replace":
      return [
        { removeService: { serviceId: change.service.id } },
        { createdId, createService: { spec: change.spec } },
      ];
    case "update":
    case "release":
      return [{ updateService: { serviceId: change.service.id, spec: change.spec } }];
  }
}
