import type {
  Endpoint,
  EndpointVirtualIP,
  Network,
  PortConfig,
  Service,
} from "@swarmkit/proto/types";
import { isLocal, needsIngress, wantedNetworks } from "@swarmkit/spec";
import { isSamePort } from "@swarmkit/spec/merge-specs";
import type { ReadView } from "../store/types.ts";
import { pickAddress } from "./addresses.ts";
import { type Allocation, allocated, waitFor } from "./allocation.ts";
import type { AllocationPool } from "./allocation-pool.ts";
import { portSpace } from "./claims.ts";
import { findRememberedAddresses } from "./identities.ts";
import { ingressKey, networkKey, numberKey, serviceKey, spaceKey } from "./keys.ts";

/** The range of dynamically assigned published ports, as in SwarmKit. */
const dynamicPorts = { first: 30_000, last: 32_767 };

export interface ServiceFacts {
  readonly held: AllocationPool;
  readonly view: ReadView;
  /** The ingress network, once allocated. */
  readonly ingress: Network | undefined;
  /** Returns how many of a network's addresses are reserved for nodes. */
  readonly reserveOf: (networkId: string) => number;
  /** The owners of all reservations of fixed addresses. */
  readonly reservations: ReadonlySet<string>;
  /** The reason why each blocked network or service is unallocated, by wait key. */
  readonly problems: ReadonlyMap<string, string>;
}

/**
 * Computes a service's endpoint: its published ports and a virtual IP on each of its networks. Existing allocations are
 * kept if they are still needed. A service that never had an endpoint is not given an empty one, which saves a write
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

/** Allocates explicitly requested ports first, so that dynamic allocation cannot take them. */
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
    return waitFor(`port ${text} is in use by ${user}: publish a different port`, numberKey(claim));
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
      return waitFor(
        `all ports from ${first} to ${last} are in use: specify a published port outside this range`,
        spaceKey(space),
      );
    }
    ports.push({ ...port, publishedPort });
  }
  return allocated(ports);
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
    // For a node-local network, record only the network ID, as SwarmKit does.
    const addr = isLocal(network)
      ? allocated("")
      : pickAddress(held, serviceKey(service.id), network, {
          remembered: findRememberedAddresses(facts.view, network),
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

/** Looks up a network by ID, and succeeds only if it has been allocated. */
export function findAllocated(
  id: string,
  { view, problems }: Pick<ServiceFacts, "view" | "problems">,
): Allocation<Network> {
  const key = networkKey(id);
  const network = view.get("network", id);
  if (network === undefined) {
    return waitFor(`network ${id} does not exist: remove it from the service`, key);
  }
  if (isAllocated(network)) return allocated(network);
  const { name } = network.spec.annotations;
  return waitFor(problems.get(key) ?? `network ${name} is not allocated yet`, key);
}

export function isAllocated({ driverState }: Network): boolean {
  return driverState !== undefined && driverState.name !== "";
}
