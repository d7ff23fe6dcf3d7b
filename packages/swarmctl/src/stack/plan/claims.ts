// What only one service can have at a time: names, published ports, routes, fixed addresses and writable storage.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import {
  isJob,
  isUpdatePaused,
  isUpdateUnderWay,
  publishedPortKey,
  wantedNetworks,
} from "@swarmkit/spec";
import { sharesStorage } from "@swarmkit/spec/deployments";
import { routeKey, routesOf, routesPolicy } from "@swarmkit/spec/gateway";
import { isPolicySet, stopAfterPolicy, withPolicy } from "@swarmkit/spec/policies";
import { isUpdateHeld } from "@swarmkit/spec/releases";
import { nameOf, type Present } from "../present.ts";

/** Leaves out the ports and routes that other services still have. Returns the same object if there are none. */
export function withoutContested(spec: ServiceSpec, services: readonly Service[]): ServiceSpec {
  const others = services.filter((service) => nameOf(service) !== spec.annotations.name);
  const held = new Set(others.flatMap(heldKeys));
  // Services on different nodes can publish the same port in host mode.
  const own = services.find((service) => nameOf(service) === spec.annotations.name);
  for (const key of own === undefined ? [] : heldKeys(own)) held.delete(key);
  if (!claimKeys(spec).some((key) => held.has(key))) return spec;
  return keepClaims(spec, (key) => !held.has(key));
}

/** Leaves out the fixed addresses while another service has one of them. A hook does not use them. */
export function withoutTakenAddresses(
  spec: ServiceSpec,
  services: readonly Service[],
): ServiceSpec {
  const taken = services
    .filter((service) => nameOf(service) !== spec.annotations.name)
    .flatMap((service) => addressKeys(service.spec));
  if (!addressKeys(spec).some((key) => taken.includes(key))) return spec;
  const networks = spec.task.networks.map((network) => ({ ...network, addresses: [] }));
  return { ...spec, task: { ...spec.task, networks } };
}

/** Adds the ports and routes among `keys` that the old spec has, with the secrets that list those routes' users. */
export function withOldClaims(
  spec: ServiceSpec,
  old: ServiceSpec,
  keys: ReadonlySet<string>,
): ServiceSpec {
  const own = new Set(claimKeys(spec));
  const kept = keepClaims(old, (key) => keys.has(key) && !own.has(key));
  const { container } = spec.task;
  if (claimKeys(kept).length === 0 || container === undefined) return spec;
  const userLists = (old.task.container?.secrets ?? [])
    .filter(({ file }) => routesOf(kept).some(({ auth }) => auth && file?.name.endsWith(auth)))
    .filter(({ file }) => container.secrets.every((one) => one.file?.name !== file?.name));
  const added = kept.endpoint?.ports ?? [];
  const ports = [...(spec.endpoint?.ports ?? []), ...added];
  return {
    ...withPolicy(spec, routesPolicy, [...routesOf(spec), ...routesOf(kept)]),
    endpoint: old.endpoint && added.length > 0 ? { ...old.endpoint, ports } : spec.endpoint,
    task: {
      ...spec.task,
      container: { ...container, secrets: [...container.secrets, ...userLists] },
    },
  };
}

export function keepClaims(spec: ServiceSpec, isKept: (key: string) => boolean): ServiceSpec {
  const routes = routesOf(spec).filter((route) => isKept(routeKey(route)));
  const routed = withPolicy(spec, routesPolicy, routes);
  const { endpoint } = spec;
  if (endpoint === undefined) return routed;
  const ports = endpoint.ports.filter((port) => isKept(publishedPortKey(port)));
  return { ...routed, endpoint: { ...endpoint, ports } };
}

/**
 * A removed service keeps running until the new ones are up, unless they need the same name, port, route, address, lease or writable
 * storage. Reservations and host networking also count as conflicts, because free capacity and the ports in use are
 * unknown.
 */
export function competes(
  old: Service,
  spec: ServiceSpec,
  { networks, services }: Present,
): boolean {
  const own = services.find((service) => nameOf(service) === spec.annotations.name);
  const hostId = networks.find((network) => nameOf(network) === "host")?.id;
  const isOnHost = (one: ServiceSpec): boolean =>
    wantedNetworks(one.task, one).some(({ target }) => target === hostId);
  const listens = (one: ServiceSpec): boolean => isOnHost(one) || portKeys(one).length > 0;
  return (
    takesClaim(old, spec) ||
    takesLease(old, spec, own && runningSpecOf(own)) ||
    (reserves(old.spec) && reserves(spec)) ||
    (isOnHost(old.spec) && listens(spec)) ||
    (isOnHost(spec) && listens(old.spec)) ||
    usesStorage(old, spec)
  );
}

/** Whether a competitor takes the old service's place, instead of only needing room. `before` is its running spec. */
export function isSuccessor(
  old: Service,
  spec: ServiceSpec,
  before: ServiceSpec | undefined,
): boolean {
  const shares = (one: ServiceSpec | undefined): boolean =>
    one !== undefined && usesStorage(old, one);
  return (
    takesClaim(old, spec) || takesLease(old, spec, before) || (shares(spec) && !shares(before))
  );
}

/** Until an update is complete, some tasks have the previous version's mounts. */
function usesStorage(old: Service, { task }: ServiceSpec): boolean {
  const isUnfinished = isUpdateUnderWay(old) || isUpdatePaused(old);
  const versions = [old.spec, ...(isUnfinished && old.previousSpec ? [old.previousSpec] : [])];
  return versions.some((it) => sharesStorage(it.task, task));
}

/** A new fenced service may be the old one under another name, and waits for its leases only once it is removed. */
function takesLease(old: Service, spec: ServiceSpec, before: ServiceSpec | undefined): boolean {
  return (
    before === undefined &&
    [runningSpecOf(old), spec].every((it) => it && isPolicySet(stopAfterPolicy, it))
  );
}

/** Whether the spec may be the old service under another name. */
export function isSameProgram(old: Service, spec: ServiceSpec): boolean {
  const repositoryOf = ({ task }: ServiceSpec): string | undefined =>
    task.container?.image.replace(/[:@][^/]*$/, "");
  return repositoryOf(old.spec) === repositoryOf(spec) && isJob(old.spec) === isJob(spec);
}

/** Whether the spec frees a port, a route or a fixed address that the service has. */
export function givesUpClaim(service: Service, spec: ServiceSpec): boolean {
  const kept = new Set([...claimKeys(spec), ...addressKeys(spec)]);
  return [...heldKeys(service), ...addressKeys(service.spec)].some((key) => !kept.has(key));
}

function takesClaim(old: Service, spec: ServiceSpec): boolean {
  const held = new Set([...heldKeys(old), ...addressKeys(old.spec)]);
  return (
    nameOf(old).toLowerCase() === spec.annotations.name.toLowerCase() ||
    [...claimKeys(spec), ...addressKeys(spec)].some((key) => held.has(key))
  );
}

function addressKeys({ task }: ServiceSpec): readonly string[] {
  return task.networks.flatMap(({ addresses, target }) => addresses.map((it) => `${target} ${it}`));
}

function reserves({ task }: ServiceSpec): boolean {
  const { nanoCpus = 0, memoryBytes = 0, generic = [] } = task.resources?.reservations ?? {};
  return nanoCpus + memoryBytes + generic.length > 0;
}

function portKeys({ endpoint }: Pick<ServiceSpec, "endpoint"> | Service): readonly string[] {
  return (endpoint?.ports ?? []).filter((port) => port.publishedPort !== 0).map(publishedPortKey);
}

/** The published ports and the routes, each of which can belong to only one service. */
export function claimKeys(spec: ServiceSpec): readonly string[] {
  return [...portKeys(spec), ...routesOf(spec).map(routeKey)];
}

/** Includes the ports that managers assigned, and the routes that a held update has not given up yet. */
export function heldKeys(service: Service): readonly string[] {
  return [service.spec, runningSpecOf(service)]
    .flatMap((spec) => (spec ? claimKeys(spec) : []))
    .concat(portKeys(service));
}

/** Undefined for a new service that is still at its hook. */
export function runningSpecOf(service: Service): ServiceSpec | undefined {
  return isUpdateHeld(service) ? service.previousSpec : service.spec;
}
