// Finds the objects that a deployment removes: old versions of secrets and configs and, with --prune, anything no
// longer in the files.

import { isCurrent } from "@swarmkit/spec";
import type { Stack } from "@swarmkit/spec/compose";
import { listKeptDataIds, type StackRevision } from "../history/stack-history.ts";
import { nameOf, ofStack, type Present } from "../present.ts";
import {
  type DataKind,
  type DataObject,
  type DataStep,
  isVersionOf,
  listDataIds,
} from "./data-plan.ts";
import { findNetworkUsers, type NetworkStep } from "./network-plan.ts";
import type { ServiceStep } from "./service-plan.ts";

export type RemovedKind = "service" | "network" | DataKind;

export interface Removal {
  readonly kind: RemovedKind;
  readonly id: string;
  readonly name: string;
  /** The files still declare it, with newer data. */
  readonly isOldVersion?: boolean;
}

export interface RemovalInput {
  readonly stack: Stack;
  readonly present: Present;
  /** The swarm's state when the command started. A deployment plans again after its changes and after a conflict. */
  readonly initial: Present;
  /** Whether to remove objects that are no longer in the files. */
  readonly prunes: boolean;
  readonly history: readonly StackRevision[];
}

interface Steps {
  readonly networks: readonly NetworkStep[];
  readonly data: readonly DataStep[];
  readonly services: readonly ServiceStep[];
}

export function findRemovals(input: RemovalInput, steps: Steps): readonly Removal[] {
  const { stack, present, prunes } = input;
  const wanted = new Set(stack.services.map(({ name }) => name));
  const own = ofStack(present.services, stack.name);
  const pruned = new Set(prunes ? own.filter((service) => !wanted.has(nameOf(service))) : []);
  const remaining = present.services.filter((service) => !pruned.has(service));
  const after = { ...input, present: { ...present, services: remaining } };
  const unused = [
    ...(prunes ? findUnusedNetworks(after, steps) : []),
    ...findUnusedData(after, steps),
  ];
  return [
    ...[...pruned].map((one): Removal => ({ kind: "service", id: one.id, name: nameOf(one) })),
    ...unused.filter(({ id }) => !present.manualIds?.has(id)),
  ];
}

/** Keeps networks that a service outside the stack uses. */
function findUnusedNetworks(
  { stack, present }: RemovalInput,
  { networks }: Steps,
): readonly Removal[] {
  const wanted = new Set(networks.map((step) => step.wanted.name));
  const own = new Set(ofStack(present.services, stack.name));
  const users = findNetworkUsers({ services: present.services.filter((one) => !own.has(one)) });
  return ofStack(present.networks, stack.name)
    .filter((network) => !wanted.has(nameOf(network)) && !users.has(network.id))
    .map((network) => ({ kind: "network", id: network.id, name: nameOf(network) }));
}

function findUnusedData(input: RemovalInput, steps: Steps): readonly Removal[] {
  const { stack, present, prunes } = input;
  const used = findUsedData(input, steps);
  const recent = listKeptDataIds(input.history, isChanging(input, steps));
  const find = (kind: DataKind, objects: readonly DataObject[]): readonly Removal[] => {
    const declared = kind === "secret" ? stack.secrets : stack.configs;
    const external = new Set(declared.flatMap(({ name, spec }) => (spec ? [] : [name])));
    return ofStack(objects, stack.name).flatMap((object) => {
      const name = nameOf(object);
      if (used.has(object.id) || external.has(name)) return [];
      const isOldVersion = declared.some((one) => one.spec && isVersionOf(one.name, object));
      if (isOldVersion && recent.has(object.id)) return [];
      return isOldVersion || prunes ? [{ kind, id: object.id, name, isOldVersion }] : [];
    });
  };
  return [...find("secret", present.secrets), ...find("config", present.configs)];
}

/** Whether the deployment changes a service, or has done so before this plan was made. */
function isChanging({ initial, present, stack }: RemovalInput, { services }: Steps): boolean {
  const versions = new Map(initial.services.map(({ id, specVersion }) => [id, specVersion?.index]));
  return (
    services.some(({ kind }) => kind !== "keep") ||
    ofStack(present.services, stack.name).some(
      ({ id, specVersion }) => versions.get(id) !== specVersion?.index,
    )
  );
}

/** Returns the IDs of secrets and configs used by the files, current tasks, rollback specs or volumes. */
function findUsedData({ present }: RemovalInput, { data, services }: Steps): ReadonlySet<string> {
  const idsOf = (kind: ServiceStep["kind"]): ReadonlySet<string> =>
    new Set(
      services.flatMap((step) =>
        step.kind === kind && "service" in step ? [step.service.id] : [],
      ),
    );
  const updated = idsOf("update");
  const replaced = idsOf("replace");
  const kept = present.services.filter(({ id }) => !replaced.has(id));
  const remaining = new Set(kept.map(({ id }) => id));
  return new Set([
    ...data.flatMap((step) => (step.kind === "create" ? [] : [step.object.id])),
    ...services.flatMap((step) => (step.kind === "keep" ? [] : listDataIds(step.spec))),
    ...kept.flatMap(({ spec }) => listDataIds(spec)),
    // An update replaces the previous spec. The actual removals come from the plan made after the update.
    ...kept.flatMap(({ id, previousSpec }) => (updated.has(id) ? [] : listDataIds(previousSpec))),
    ...present.tasks
      .filter((task) => isCurrent(task) && remaining.has(task.serviceId))
      .flatMap((task) => listDataIds({ task: task.spec })),
    ...present.volumes.flatMap(({ spec }) => spec.secrets.map(({ secret }) => secret)),
  ]);
}
