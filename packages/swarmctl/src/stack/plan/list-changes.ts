// Converts a plan to an ordered list of requests. The manager validates the list, and the deployment executes it.

import type { DeepPartial, PlannedChange, Service, ServiceSpec } from "@swarmkit/proto/types";
import type { StackService } from "@swarmkit/spec/compose";
import { findHoldReason } from "@swarmkit/spec/releases";
import { placeholderId } from "@swarmkit/spec/stack";
import { nameOf, type Present } from "../present.ts";
import {
  claimKeys,
  competes,
  heldKeys,
  isSameProgram,
  isSuccessor,
  keepClaims,
  runningSpecOf,
} from "./claims.ts";
import { type DataStep, toDataSpec } from "./data-plan.ts";
import type { NetworkStep } from "./network-plan.ts";
import type { StackPlan } from "./plan.ts";
import { type ServiceStep, toPlannedSpec } from "./service-plan.ts";
import type { VolumeStep } from "./volume-plan.ts";

/** A change to an object that services refer to. */
export interface ObjectChange {
  readonly kind: "network" | "secret" | "config" | "volume";
  /** The object's base name in the swarm. A new version of a secret or config adds a suffix. */
  readonly name: string;
  readonly request: DeepPartial<PlannedChange>;
}

/** A change to a swarm service, made on behalf of the Compose service `wanted`. */
export type ServiceChange = { readonly wanted: StackService } & (
  | Exclude<ServiceStep, { readonly kind: "keep" }>
  /** Removes a service that cannot run alongside the wanted one. Each of its successors repeats this. */
  | { readonly kind: "remove"; readonly service: Service; readonly isRepeated?: boolean }
  /** Releases the ports and routes of a service that is updated later. */
  | { readonly kind: "release"; readonly service: Service; readonly spec: ServiceSpec }
  /** Lets an update go on that has passed its hook and waits for the rest of the stack. */
  | { readonly kind: "resume"; readonly service: Service }
);

export interface Changes {
  /** Networks, secrets and configs. */
  readonly objects: readonly ObjectChange[];
  /** Applied after the secrets that volumes may refer to. */
  readonly volumes: readonly ObjectChange[];
  readonly services: readonly ServiceChange[];
}

/** Excludes the plan's other removals, which happen after the new tasks are running. */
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
  const steps = services.filter(
    (step) => step.kind !== "keep" || findHoldReason(step.service) === "staged",
  );
  const displaced = [
    ...steps.flatMap((step) =>
      step.kind === "replace" && step.successors
        ? { service: step.service, by: [step.wanted.name, ...step.successors] }
        : [],
    ),
    ...present.services
      .filter(({ id }) => prunedIds.has(id))
      .map((service) => ({ service, by: findSuccessors(service, steps, present) })),
  ];
  const leaving = findReleases(steps);
  const changes: ServiceChange[] = [];
  const done = new Set<string>();
  const removed = new Set<Service>();
  for (const step of steps) {
    const { wanted } = step;
    const spec = toPlannedSpec(step);
    done.add(wanted.name);
    for (const { service } of displaced.filter(({ by }) => by.includes(wanted.name))) {
      changes.push({ wanted, kind: "remove", service, isRepeated: removed.has(service) });
      removed.add(service);
      done.add(nameOf(service));
    }
    for (const release of claimKeys(spec).flatMap((key) => leaving.get(key) ?? [])) {
      if (done.has(nameOf(release.service))) continue;
      done.add(nameOf(release.service));
      changes.push({ wanted, kind: "release", ...release });
    }
    if (step.kind === "keep") changes.push({ ...step, kind: "resume" });
    else if (step.kind === "replace" && step.successors)
      changes.push({ wanted, kind: "create", spec });
    else changes.push(step);
  }
  return changes;
}

/** Names the services that are written together with the old one's removal. Empty if it can be removed last. */
function findSuccessors(
  old: Service,
  steps: readonly ServiceStep[],
  present: Present,
): readonly string[] {
  const rivals = steps.filter((step) => competes(old, toPlannedSpec(step), present));
  if (rivals.length === 0) return [];
  const runningOf = (step: ServiceStep): ServiceSpec | undefined =>
    step.kind === "create" ? undefined : runningSpecOf(step.service);
  const successors = rivals.filter((step) =>
    isSuccessor(old, toPlannedSpec(step), runningOf(step)),
  );
  // A renamed service may leave all that it had to others.
  const renamed = [...successors, ...rivals, ...steps].find(
    (step) => !runningOf(step) && isSameProgram(old, toPlannedSpec(step)),
  );
  if (renamed !== undefined) successors.push(renamed);
  return (successors.length > 0 ? successors : rivals.slice(0, 1)).map(({ wanted }) => wanted.name);
}

interface Release {
  readonly service: Service;
  readonly spec: ServiceSpec;
}

/** Returns, by port or route, the service that releases it, and its current spec without all that it releases. */
function findReleases(steps: readonly ServiceStep[]): ReadonlyMap<string, Release> {
  const leaving = new Map<string, Release>();
  for (const step of steps) {
    if (step.kind === "create") continue;
    const { service } = step;
    const kept = new Set(claimKeys(toPlannedSpec(step)));
    const release = { service, spec: keepClaims(service.spec, (key) => kept.has(key)) };
    for (const key of heldKeys(service)) if (!kept.has(key)) leaving.set(key, release);
  }
  return leaving;
}

/** Converts a service change to requests, for validation. */
export function toRequests(change: ServiceChange): readonly DeepPartial<PlannedChange>[] {
  const createdId = placeholderId("service", change.wanted.name);
  switch (change.kind) {
    case "create":
      return [{ createdId, createService: { spec: change.spec } }];
    case "remove":
      return change.isRepeated ? [] : [{ removeService: { serviceId: change.service.id } }];
    case "replace":
      return [
        { removeService: { serviceId: change.service.id } },
        { createdId, createService: { spec: change.spec } },
      ];
    case "resume":
      // A dry run takes the hook of an updated service as passed, and frees the ports that it gives up.
      return [{ updateService: { serviceId: change.service.id, spec: change.service.spec } }];
    case "update":
    case "release":
      return [{ updateService: { serviceId: change.service.id, spec: change.spec } }];
  }
}
