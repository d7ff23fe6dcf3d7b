// Reads the records of replicas' identities for the allocator. `identity-keeper.ts` writes them.

import type { Network, Resource, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted, parseIpv4 } from "@swarmkit/spec";
import {
  findHostname,
  findIdentity,
  type Identity,
  identityRecords,
  keepsIdentity,
  newIdentity,
} from "@swarmkit/spec/clusters";
import { keepIdentityRow, readSetting } from "@swarmkit/spec/defaults";
import { type Labels, taskMarkers } from "@swarmkit/spec/labels";
import { moveMarkerOf, slotKey } from "@swarmkit/spec/local-data";
import {
  cacheByIdentity,
  findCluster,
  findRecord,
  findResources,
} from "@swarmkit/spec/swarm-state";
import { findStandIn } from "../local-data/stand-ins.ts";
import { addressRoleOf, sharesAddress } from "../model/networks/kept-addresses.ts";
import type { ReadView } from "../store/types.ts";

export type Replica = Pick<Task, "serviceAnnotations" | "serviceId" | "slot">;

/** What a new task inherits from its replica. */
export interface Inheritance {
  /** By network name. Undefined if the replica keeps no addresses. */
  readonly addresses: ReadonlyMap<string, string> | undefined;
  /** The replica's other tasks, whose claims on those addresses are no obstacle. */
  readonly siblings: readonly Task[];
  readonly hostname: string;
}

const nothing: Inheritance = { addresses: undefined, siblings: [], hostname: "" };

export function keyOfReplica({ serviceAnnotations, slot }: Replica): string {
  return slotKey(serviceAnnotations.name, slot);
}

/** The labels are the service's current ones, because a task's copy is never updated. */
export function toSpecOf(task: Task, { spec }: Service): ServiceSpec {
  return spec.task === task.spec ? spec : { ...spec, task: task.spec };
}

export function findInheritance(
  view: ReadView,
  task: Task,
  service: Service | undefined,
): Inheritance {
  if (service === undefined) return nothing;
  const standIn = findStandIn(view, task);
  if (standIn !== undefined) {
    const isStated = task.spec.container?.hostname !== "";
    const { owner, slot } = standIn;
    return isStated ? nothing : { ...nothing, hostname: findHostname(view, owner.spec, slot) };
  }
  const spec = toSpecOf(task, service);
  const hostname = findHostname(view, spec, task.slot);
  // Only a node knows whether the next image has the replica's VOLUME.
  const isKept =
    keepsIdentity(view, spec) ||
    (hostname !== "" &&
      !mayStartBeside(view, task) &&
      readSetting(keepIdentityRow, spec, findCluster(view)?.spec));
  if (!isKept) return hostname === "" ? nothing : { ...nothing, hostname };
  const identity = findIdentity(view, spec, task.slot);
  const siblings = listReplicaTasks(view, task, identity).filter(({ id }) => id !== task.id);
  return { addresses: readAddresses(identity), siblings, hostname };
}

/** Such a task cannot share addresses: it would wait for the task that stops only once it runs. */
function mayStartBeside(view: ReadView, task: Task): boolean {
  if (task.desiredState !== "READY") return true;
  if (moveMarkerOf(task) === "pull-first") return false;
  return listReplicaTasks(view, task).some((it) => it.id !== task.id && isWanted(it));
}

/** Returns the labels of the task, which now has its addresses. */
export function toIdentityLabels(
  task: Task,
  { addresses, hostname, siblings }: Inheritance,
): Labels {
  const isTaken = siblings.some(
    (it) =>
      !isTerminal(it.status.state) && addressRoleOf(it) !== "standby" && sharesAddress(it, task),
  );
  return {
    ...(hostname !== "" && { [taskMarkers.hostname]: hostname }),
    ...(addresses && { [taskMarkers.keptAddresses]: isTaken ? "standby" : "active" }),
  };
}

export function readIdentity(view: ReadView, replica: Replica): Identity {
  return findRecord(view, identityRecords, keyOfReplica(replica)) ?? newIdentity;
}

export function listReplicaTasks(
  view: ReadView,
  replica: Replica,
  identity: Identity = readIdentity(view, replica),
): readonly Task[] {
  const serviceIds = new Set([replica.serviceId, ...identity.serviceIds]);
  return [...serviceIds].flatMap((serviceId) =>
    view.find("task", { by: "slot", serviceId, slot: replica.slot }),
  );
}

export function readAddresses({ addresses }: Identity): ReadonlyMap<string, string> {
  return new Map(
    addresses.map((text) => {
      const at = text.lastIndexOf("=");
      return [text.slice(0, at), text.slice(at + 1)];
    }),
  );
}

export function formatAddresses(addresses: Iterable<readonly [string, string]>): readonly string[] {
  return Array.from(addresses, ([network, address]) => `${network}=${address}`);
}

/** The addresses that replicas have had on one network, in CIDR notation by their numbers. */
export type RememberedAddresses = ReadonlyMap<number, string>;

const addressesOf = cacheByIdentity((it: Resource) => readAddresses(identityRecords.read(it)));

const groupByNetwork = cacheByIdentity((resources: readonly Resource[]) => {
  const byNetwork = new Map<string, Map<number, string>>();
  for (const [network, address] of resources.flatMap((it) => [...addressesOf(it)])) {
    const known = byNetwork.get(network) ?? new Map<number, string>();
    byNetwork.set(network, known.set(parseIpv4(address) ?? 0, address));
  }
  return byNetwork;
});

/** By network name, also for the networks that have been removed. */
export function listRememberedAddresses(view: ReadView): ReadonlyMap<string, RememberedAddresses> {
  return groupByNetwork(findResources(view, identityRecords));
}

export function findRememberedAddresses(
  view: ReadView,
  { spec }: Network,
): RememberedAddresses | undefined {
  return listRememberedAddresses(view).get(spec.annotations.name);
}
