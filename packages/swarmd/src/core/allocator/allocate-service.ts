import type {
  Endpoint,
  EndpointVirtualIP,
  Network,
  PortConfig,
  Service,
} from "@swarmkit/proto/types";
import { isLocal, needsIngress, wantedNetworks } from "@swarmkit/spec";
import type { ReadView } from "../store/types.ts";
import { pickAddress } from "./addresses.ts";
import { type Allocation, allocated, waitFor } from "./allocation.ts";
import { portSpace } from "./claims.ts";
import type { HeldNumbers } from "./held-numbers.ts";
import { ingressKey, networkKey, numberKey, serviceKey, spaceKey } from "./keys.ts";

/** Ports that are given to services which ask for any (SwarmKit's). */
const dynamicPorts = { first: 30_000, last: 32_767 };

export interface ServiceFacts {
  readonly held: HeldNumbers;
  readonly view: ReadView;
  /** The ingress network, once it is allocated. */
  readonly ingress: Network | undefined;
  /** How many addresses of a network must stay free for nodes. */
  readonly reserveOf: (networkId: string) => number;
  /** Why networks and services have nothing yet, by key. */
  readonly problems: ReadonlyMap<string, string>;
}

/**
 * The endpoint that a service shall have: its ports, and an address on each of its networks. What it has
 * and still needs, it keeps. One that never had an endpoint does not get an empty one, which saves a write
 * for most services.
 */
export function allocateService(
  service: Service,
  facts: ServiceFacts,
): Allocation<Endpoint | undefined> {
  const spec = service.spec.endpoint;
  const ports = allocatePorts(service, facts);
  if (!ports.ok) return ports;
  const virtualIps = spec?.mode === "DNSRR" ? allocated([]) : allocateVirtualIps(service, facts);
  if (!virtualIps.ok) return virtualIps;
  const isEmpty = spec === undefined && virtualIps.value.length === 0;
  if (isEmpty && service.endpoint === undefined) return allocated(undefined);
  return allocated({
    ...(spec === undefined ? {} : { spec }),
    ports: ports.value,
    virtualIps: virtualIps.value,
  });
}

/** Ports that are named go first, so that none of them is given away as any port. */
function allocatePorts(
  { id, spec, endpoint }: Service,
  { held, view }: ServiceFacts,
): Allocation<readonly PortConfig[]> {
  const wanted = spec.endpoint?.ports ?? [];
  const owner = serviceKey(id);
  for (const port of wanted) {
    if (port.publishMode !== "INGRESS" || port.publishedPort === 0) continue;
    const claim = { space: portSpace(port.protocol), number: port.publishedPort };
    if (held.pick(owner, claim)) continue;
    const user = findPublisher(view, port, id);
    const text = `${port.publishedPort}/${port.protocol.toLowerCase()}`;
    return waitFor(`port ${text} is in use by ${user}: publish another`, numberKey(claim));
  }
  const ports: PortConfig[] = [];
  for (const port of wanted) {
    if (port.publishMode !== "INGRESS" || port.publishedPort !== 0) {
      ports.push(port);
      continue;
    }
    const space = portSpace(port.protocol);
    const kept = (endpoint?.ports ?? []).find(
      (before) =>
        isSamePort(before, port) && held.pick(owner, { space, number: before.publishedPort }),
    );
    const publishedPort = kept?.publishedPort ?? held.pickNext(space, dynamicPorts);
    if (publishedPort === undefined) {
      const { first, last } = dynamicPorts;
      return waitFor(`ports ${first} to ${last} are all in use: name another`, spaceKey(space));
    }
    ports.push({ ...port, publishedPort });
  }
  return allocated(ports);
}

/** Whether a port that was given before is for the same thing. */
function isSamePort(before: PortConfig, port: PortConfig): boolean {
  return (
    before.publishMode === port.publishMode &&
    before.protocol === port.protocol &&
    before.targetPort === port.targetPort &&
    before.name === port.name
  );
}

function findPublisher(view: ReadView, wanted: PortConfig, ownId: string): string {
  const user = view
    .find("service", { by: "all" })
    .find(
      ({ id, endpoint }) =>
        id !== ownId &&
        endpoint?.ports.some(
          ({ protocol, publishedPort, publishMode }) =>
            publishMode === "INGRESS" &&
            protocol === wanted.protocol &&
            publishedPort === wanted.publishedPort,
        ),
    );
  return user === undefined
    ? "another port of the service"
    : `service ${user.spec.annotations.name}`;
}

function allocateVirtualIps(
  service: Service,
  facts: ServiceFacts,
): Allocation<readonly EndpointVirtualIP[]> {
  const { held, ingress } = facts;
  const { spec, endpoint } = service;
  const wanted = new Map<string, Network>();
  if (needsIngress(spec.endpoint)) {
    if (ingress === undefined) return noIngress;
    wanted.set(ingress.id, ingress);
  }
  for (const { target } of wantedNetworks(spec.task, spec)) {
    const network = findAllocated(target, facts);
    if (!network.ok) return network;
    wanted.set(target, network.value);
  }
  const kept = (endpoint?.virtualIps ?? []).filter(({ networkId }) => wanted.delete(networkId));
  const added: EndpointVirtualIP[] = [];
  for (const network of wanted.values()) {
    // Of a node's own network only the id is told, as SwarmKit does.
    const addr = isLocal(network)
      ? allocated("")
      : pickAddress(held, serviceKey(service.id), network, {
          reserve: facts.reserveOf(network.id),
        });
    if (!addr.ok) return addr;
    added.push({ networkId: network.id, addr: addr.value });
  }
  return allocated([...kept, ...added]);
}

export const noIngress: Allocation<never> = waitFor(
  "the swarm has no ingress network for published ports: create one, or publish them in host mode",
  ingressKey,
);

/** A network by its id, if it can be used already. */
export function findAllocated(
  id: string,
  { view, problems }: Pick<ServiceFacts, "view" | "problems">,
): Allocation<Network> {
  const key = networkKey(id);
  const network = view.get("network", id);
  if (network === undefined) {
    return waitFor(`network ${id} does not exist: update the service without it`, key);
  }
  if (isAllocated(network)) return allocated(network);
  const { name } = network.spec.annotations;
  return waitFor(problems.get(key) ?? `network ${name} is not allocated yet`, key);
}

export function isAllocated({ driverState }: Network): boolean {
  return driverState !== undefined && driverState.name !== "";
}
