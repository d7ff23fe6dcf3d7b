// Resolves the swarm's DNS names for a container: services, aliases and tasks on the networks that it is attached to.
import type {
  CarriedEndpoint,
  CarriedNetwork,
  CarriedService,
  EndpointState,
  PortConfig,
} from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { isIpv6, toIpv4, toIpv6 } from "@swarmkit/spec/addresses";
import { hasVersion4 } from "@swarmkit/spec/overlay";
import { bare } from "./addresses.ts";
import { type EndpointMap, normalizeName } from "./endpoint-map.ts";

/** `tasks.web` resolves to the tasks of `web` instead of its virtual IP. */
export const tasksPrefix = "tasks.";

/** If several tasks share a name, only those in the most preferred state are returned. */
const preferredStates: readonly EndpointState[] = ["ACTIVE", "REACHABLE", "DRAINING"];

/** The networks and stack in which one container resolves names. */
export interface NameScope {
  /** In search order, without `ingress` and an isolated network, which have no names. */
  readonly networks: readonly CarriedNetwork[];
  readonly ingress: CarriedNetwork | undefined;
  /** Whether none of the container's overlay networks gives it external connectivity. */
  readonly isInternal: boolean;
  /** One of the container's endpoints. Undefined for an unknown client. */
  readonly endpoint: CarriedEndpoint | undefined;
  /** The stack of the container's service, or an empty string. */
  readonly stack: string;
}

/** A task that listens on a port. */
export interface NamedPort {
  readonly taskName: string;
  readonly port: number;
}

interface ServiceMatch {
  readonly network: CarriedNetwork;
  readonly services: readonly CarriedService[];
}

interface AddressMatch {
  readonly network: CarriedNetwork;
  readonly addresses: readonly string[];
}

export class Names {
  readonly #map: EndpointMap;

  constructor(map: EndpointMap) {
    this.#map = map;
  }

  /** The scope of the container that has these addresses. */
  scopeOf(addresses: readonly string[]): NameScope {
    const endpoints = addresses
      .flatMap((address) => this.#map.tasksAt(this.#toIpv4(address)))
      .flatMap(({ taskId }) => this.#map.endpointsOfTask(taskId));
    const ids = new Set(endpoints.map(({ networkId }) => networkId));
    const all = [...ids].flatMap((id) => this.#map.networks.get(id) ?? []);
    const [endpoint] = endpoints;
    return {
      networks: all.filter(({ ingress, isolated }) => !ingress && !isolated).sort(compareNetworks),
      ingress: all.find(({ ingress }) => ingress),
      isInternal: all.every(({ ingress, internal }) => internal && !ingress),
      stack: this.#map.services.get(endpoint?.serviceId ?? "")?.stack ?? "",
      endpoint,
    };
  }

  /**
   * Returns undefined if the name is not in the swarm, and an empty list if it exists but has no address of this IP
   * version.
   */
  find(name: string, scope: NameScope, version: 4 | 6 = 4): readonly string[] | undefined {
    for (const [wanted, within] of readings(name, scope)) {
      const match = this.#findAddresses(wanted, within);
      if (match === undefined) continue;
      const { addresses, network } = match;
      if (version === 4) return hasVersion4(network.options) ? addresses : [];
      const subnet = network.version6Subnet;
      return subnet === "" ? [] : addresses.map((address) => toIpv6(address, subnet));
    }
    return undefined;
  }

  /** The tasks behind a published port, which is given by name or number. Undefined when there is no such service. */
  findPorts(
    { port, protocol, service: name }: Readonly<Record<"port" | "protocol" | "service", string>>,
    scope: NameScope,
  ): readonly NamedPort[] | undefined {
    const isWanted = (config: PortConfig): boolean =>
      config.protocol.toLowerCase() === protocol &&
      [config.name.toLowerCase(), String(config.targetPort)].includes(port);
    for (const [wanted, within] of readings(name, scope)) {
      const match = this.#findServices(wanted, within);
      if (match === undefined) continue;
      return match.services.flatMap((service) => {
        const configs = [...service.ports, ...service.hostPorts].filter(isWanted);
        const numbers = [...new Set(configs.map(({ targetPort }) => targetPort))];
        return this.#healthyTasks(match.network, service).flatMap(({ taskName }) =>
          numbers.map((number) => ({ taskName, port: number })),
        );
      });
    }
    return undefined;
  }

  /**
   * Returns the name of the task or service with this address. As in Docker, a task's name is qualified by its network.
   */
  findOwner(wanted: string, { networks }: NameScope): string | undefined {
    for (const { id, name, version6Subnet } of networks) {
      const address = isIpv6(wanted) ? toIpv4(wanted, version6Subnet) : wanted;
      if (address === undefined) continue;
      const task = this.#map.tasksAt(address).find(({ networkId }) => networkId === id);
      if (task !== undefined) {
        return task.taskName === "" ? undefined : `${containerNameOf(task)}.${name}`;
      }
      const [service] = this.#map.servicesAt(id, address);
      if (service !== undefined) return service.name;
    }
    return undefined;
  }

  /**
   * Whether a name or address belongs to the `ingress` endpoint of a task on the client's node, which the engine would
   * resolve.
   */
  isOnIngress(nameOrAddress: string, scope: NameScope): boolean {
    const { endpoint, ingress } = scope;
    if (ingress === undefined) return false;
    const named = readings(nameOrAddress, { ...scope, networks: [ingress] }).flatMap(([name]) =>
      this.#findTasks(ingress.id, name),
    );
    return [...named, ...this.#map.tasksAt(nameOrAddress)].some(
      ({ networkId, nodeId }) => networkId === ingress.id && nodeId === endpoint?.nodeId,
    );
  }

  /** The map is indexed by IPv4 addresses, also for networks whose tasks have none. */
  #toIpv4(address: string): string {
    if (!isIpv6(address)) return address;
    const networks = [...this.#map.networks.values()];
    const found = networks.map(({ version6Subnet }) => toIpv4(address, version6Subnet));
    return found.find((other) => other !== undefined) ?? address;
  }

  /** A service name takes precedence over an identical task hostname, which would otherwise bypass load balancing. */
  #findAddresses(name: string, scope: NameScope): AddressMatch | undefined {
    // A Compose service can itself be called `tasks.api`.
    const exact = this.#findServices(name, scope);
    const isOfTasks = exact === undefined && name.startsWith(tasksPrefix);
    const match = isOfTasks ? this.#findServices(name.slice(tasksPrefix.length), scope) : exact;
    if (match !== undefined) {
      const { network, services } = match;
      const addresses = services.flatMap((service) => {
        const attachment = service.places.find(({ networkId }) => networkId === network.id);
        const members = service.isMember ? this.#members(network, service) : [];
        // Members become healthy only after they have found each other, by these names.
        if (members.length === 1 || (members.length > 1 && isOfTasks)) return members;
        if (attachment?.virtualAddress && !isOfTasks) return [bare(attachment.virtualAddress)];
        return this.#healthyTasks(network, service).map(({ address }) => bare(address));
      });
      return { network, addresses };
    }
    const named = scope.networks.map((network) => ({
      network,
      tasks: this.#findTasks(network.id, name),
    }));
    // Two stacks on a shared network can have members of the same name.
    const isOwn = ({ serviceId }: CarriedEndpoint): boolean =>
      scope.stack !== "" && this.#map.services.get(serviceId)?.stack === scope.stack;
    const own = named.map(({ network, tasks }) => ({ network, tasks: tasks.filter(isOwn) }));
    const first = [...own, ...named].find(({ tasks }) => tasks.length > 0);
    return first && { network: first.network, addresses: chooseAddresses(first.tasks) };
  }

  /** Returns one address for each replica, healthy or not. */
  #members(network: CarriedNetwork, service: CarriedService): readonly string[] {
    const tasks = this.#map.tasksOfService(network.id, service.id);
    return [...Map.groupBy(tasks, ({ taskName }) => taskName).values()].flatMap((it) =>
      chooseAddresses(it).slice(0, 1),
    );
  }

  /**
   * Several services can share a name. Services in the client's own stack hide all others, even while they are down, so
   * that `db` never resolves to another stack's database. Among the rest, services with a healthy task are preferred.
   */
  #findServices(name: string, { networks, stack }: NameScope): ServiceMatch | undefined {
    const named = networks
      .map((network) => ({ network, services: this.#map.servicesNamed(network.id, name) }))
      .filter(({ services }) => services.length > 0);
    if (named.length <= 1 && (named[0]?.services.length ?? 0) <= 1) return named[0];
    const own = narrow(named, (service) => stack !== "" && service.stack === stack);
    return narrow(own, (service, network) => this.#healthyTasks(network, service).length > 0)[0];
  }

  #healthyTasks(network: CarriedNetwork, service: CarriedService): readonly CarriedEndpoint[] {
    return this.#map.backendsOf(network.id, service.id);
  }

  /** Finds tasks by `web.2`, `web.2.TASKID`, hostname or container ID. */
  #findTasks(networkId: string, name: string): readonly CarriedEndpoint[] {
    const named = this.#map.tasksNamed(networkId, name);
    const end = name.lastIndexOf(".");
    if (named.length > 0 || end === -1) return named;
    return this.#map
      .tasksNamed(networkId, name.slice(0, end))
      .filter(({ taskId }) => taskId === name.slice(end + 1));
  }
}

function chooseAddresses(tasks: readonly CarriedEndpoint[]): readonly string[] {
  const best = preferredStates.find((wanted) => tasks.some(({ state }) => state === wanted));
  return tasks.filter(({ state }) => state === best).map(({ address }) => bare(address));
}

/** Docker's search order: internal networks last, then by name. */
function compareNetworks(left: CarriedNetwork, right: CarriedNetwork): number {
  return Number(left.internal) - Number(right.internal) || compareText(left.name, right.name);
}

function containerNameOf({ serviceId, taskId, taskName }: CarriedEndpoint): string {
  return serviceId === "" ? taskName : `${taskName}.${taskId}`;
}

/** Names and networks may both contain dots: a name is tried whole, then as `NAME.NETWORK` for each network that fits. */
function readings(name: string, scope: NameScope): readonly (readonly [string, NameScope])[] {
  const whole = normalizeName(name);
  const qualified = scope.networks
    .filter((network) => whole.endsWith(`.${network.name.toLowerCase()}`))
    .map((network) => {
      const rest = whole.slice(0, -network.name.length - 1);
      return [rest, { ...scope, networks: [network] }] as const;
    });
  return [[whole, scope], ...qualified];
}

/** Keeps the preferred services, or all of them if none is preferred. */
function narrow(
  matches: readonly ServiceMatch[],
  isPreferred: (service: CarriedService, network: CarriedNetwork) => boolean,
): readonly ServiceMatch[] {
  const preferred = matches
    .map(({ network, services }) => ({
      network,
      services: services.filter((service) => isPreferred(service, network)),
    }))
    .filter(({ services }) => services.length > 0);
  return preferred.length > 0 ? preferred : matches;
}
