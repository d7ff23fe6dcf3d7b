// Lists the data that the replicas of a service have before a change. The service may have been removed already.

import { getCodec } from "@swarmkit/proto";
import type { Mount, Resource, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isWanted, mayBeRunning } from "../../liveness.ts";
import { hostPathOf } from "../../local-data/directories.ts";
import { isTemplated } from "../../local-data/local-volumes.ts";
import { protectsData } from "../../local-data/protection.ts";
import { type Binding, bindingsOf } from "../../local-data/read-model/bindings.ts";
import { listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { listSlots } from "../../local-data/read-model/slot-locator.ts";
import { currentOf } from "../../local-data/read-model/volume-index.ts";
import { unmountedKey, unmountedRecords } from "../../local-data/records.ts";
import { isRedis } from "../../local-data/server-directory.ts";
import { listExpansions } from "../../local-data/templated-sources.ts";
import { slotOfService, slotTemplate } from "../../local-data/volume-mounts.ts";
import { isUnusedCopy } from "../../records/volume-copies.ts";
import {
  cacheByIdentity,
  findRecord,
  findResources,
  type SwarmState,
  toSwarmState,
} from "../../swarm-state.ts";
import type { Proposal } from "../proposal.ts";
import {
  isOnHost,
  listLastingMounts,
  mayLoseData,
  mountsOf,
  sourceOf,
  storageOf,
} from "./mounted-data.ts";
import { isKnownUnused } from "./unused-data.ts";

/** One mount of one replica, which has or may have files. */
export interface OwnedData {
  readonly mount: Mount;
  readonly slot: number;
  /** Undefined for storage that is not on a host. */
  readonly binding: Binding | undefined;
  /** It has no files yet, but a running program may write its first ones as it stops. */
  readonly isEmpty: boolean;
}

export function isRemoved({ state }: Proposal, { id }: Service): boolean {
  return state.get("service", id) === undefined;
}

export function listOwned(proposal: Proposal, service: Service): readonly OwnedData[] {
  const { spec } = service;
  const isGone = isRemoved(proposal, service);
  const state = isGone ? withService(proposal.state, service) : proposal.state;
  const mounts = listOwnMounts(state, spec);
  if (mounts.length === 0) return [];
  const tasks = state.find("task", { by: "service", serviceId: service.id });
  const placed = tasks.filter(({ nodeId }) => nodeId !== "");
  const mounted = new Set(
    placed.flatMap((it) => it.spec.container?.mounts.map(({ source }) => source) ?? []),
  );
  const mayStart =
    !isGone &&
    tasks.some((it) => isWanted(it) && it.nodeId === "") &&
    mayBeFreed(proposal, service);
  // A removed service's task can write its first files until its node reports that it has stopped.
  const isRunning = placed.some((it) => mayBeRunning(it) || isAboutToStart(it));
  // Redis is certain to write its keys as it stops.
  const hasUnsaved = placed.some(mayBeRunning) && isRedis(spec.task);
  const slots = new Set([
    ...listSlots(state, service),
    ...(isGone ? listLeftSlots(state, spec) : []),
  ]);
  const all = [...slots].flatMap((slot) => {
    const bindings = bindingsOf(state, slotOfService(service, slot)).map((it) =>
      isTemplated(it.name) && protectsData(state, spec) ? withSlotNode(state, it) : it,
    );
    return mounts.flatMap((mount) => {
      const binding = bindings.find(({ source }) => source === mount.source);
      const isKnown = binding?.location ?? binding?.directory ?? binding?.place;
      const mayHaveFiles = isGone
        ? !(isOnHost(mount) || isTemplated(hostPathOf(mount))) ||
          (isRunning && mounted.has(mount.source)) ||
          hasLeftFiles(state, spec, mount, spec.global ? 0 : slot)
        : binding === undefined || isKnown || mounted.has(mount.source);
      const isEmpty =
        !hasUnsaved && binding !== undefined && isKnownUnused(binding, proposal.facts);
      if (mayStart && (isEmpty || !mayHaveFiles)) return { mount, slot, binding, isEmpty: true };
      return mayHaveFiles && (isRunning || !isEmpty) ? { mount, slot, binding, isEmpty } : [];
    });
  });
  // Replicas that share a copy are alike.
  const keyOf = ({ binding, mount, slot }: OwnedData): string =>
    [mount.target, sourceOf(spec, mount, slot), binding?.node?.id].join();
  return [...Map.groupBy(all, keyOf).values()].flatMap((alike) => alike[0] ?? []);
}

/** A node that has been told to run a task can start it before it learns of the change. */
function isAboutToStart({ desiredState, status }: Task): boolean {
  return (
    desiredState === "RUNNING" &&
    ["ASSIGNED", "ACCEPTED", "PREPARING", "READY"].includes(status.state)
  );
}

/** A waiting task can start between a deployment's steps, once another service has let go of the data that they share. */
function mayBeFreed({ removedServices, services }: Proposal, { id, spec }: Service): boolean {
  const own = mountsOf(spec).filter(isOnHost).map(storageOf);
  const changed = [...services.values()].flatMap(({ after, before }) =>
    before && mayLoseData(before.spec, after) ? before : [],
  );
  return [...changed, ...removedServices.values()].some(
    (it) => it.id !== id && mountsOf(it.spec).some((mount) => own.includes(storageOf(mount))),
  );
}

/** Returns the volumes that the service's replicas only read, and for whose node they wait. */
export function listRead({ state }: Proposal, service: Service): readonly OwnedData[] {
  const own = listOwnMounts(state, service.spec);
  const mounts = mountsOf(service.spec).filter((it) => it.readonly && !own.includes(it));
  if (mounts.length === 0 || !service.spec.replicated?.replicas) return [];
  const [slot = 1] = listSlots(state, service);
  return bindingsOf(state, slotOfService(service, slot)).flatMap((binding) => {
    const mount = mounts.find(({ source }) => source === binding.source);
    const isTied = binding.location && binding.place?.isRequired && !binding.isWritable;
    return mount && isTied ? { mount, slot, binding, isEmpty: false } : [];
  });
}

/** Data whose name stays a template is on the node that its slot waits for. */
function withSlotNode(state: SwarmState, binding: Binding): Binding {
  const { name, place } = binding;
  const node = place?.isRequired ? state.get("node", place.nodeId) : undefined;
  return { ...binding, node, isPerSlot: slotTemplate.test(name) };
}

/** A removed service's slot records end with their nodes, but a host can return with its data. */
function listLeftSlots(state: SwarmState, spec: ServiceSpec): readonly number[] {
  const left = groupRemoved(findResources(state, unmountedRecords)).get(spec.annotations.name);
  return spec.replicated ? (left ?? []).map(({ slot }) => slot) : [];
}

const groupRemoved = cacheByIdentity((resources: readonly Resource[]) =>
  Map.groupBy(
    resources.map(unmountedRecords.read).filter(({ removed }) => removed),
    ({ service }) => service,
  ),
);

/** What a service has written stays its data while it only reads it. */
function listOwnMounts(state: SwarmState, spec: ServiceSpec): readonly Mount[] {
  const keyOf = (it: Mount): string => unmountedKey(sourceOf(spec, it, 1), spec.annotations.name);
  const read = mountsOf(spec).filter(
    (it) => it.readonly && findRecord(state, unmountedRecords, keyOf(it)),
  );
  return [...listLastingMounts(state, spec), ...read];
}

/** The user may have deleted a removed service's data since. */
function hasLeftFiles(state: SwarmState, spec: ServiceSpec, mount: Mount, slot: number): boolean {
  const expand = (source: string): readonly string[] =>
    listExpansions(state, source, slotOfService({ id: spec.annotations.name, spec }, slot));
  if (hostPathOf(mount) === "")
    return expand(mount.source)
      .flatMap((name) => currentOf(state, name))
      .some(({ record }) => !isUnusedCopy(record));
  // Records have a path as its mount spells it.
  return expand(hostPathOf(mount))
    .flatMap((path) => listDirectories(state, path))
    .some((it) => it.service === spec.annotations.name && it.identity !== "");
}

/** Returns the data that a slot would have under a spec that is not stored yet. */
export function listProposedBindings(
  { state }: Proposal,
  spec: ServiceSpec,
  slot: number,
): readonly Binding[] {
  const { name } = spec.annotations;
  const [stored] = state.find("service", { by: "name", name });
  const service = { ...getCodec("Service").create({ id: stored?.id ?? name }), spec };
  return bindingsOf(withService(state, service), slotOfService(service, slot));
}

/** Data is located only for a service that exists. */
function withService(state: SwarmState, service: Service): SwarmState {
  const own = toSwarmState({ service: [service] });
  return {
    get: (table, id) => own.get(table, id) ?? state.get(table, id),
    find: (table, query) => state.find(table, query),
  };
}
