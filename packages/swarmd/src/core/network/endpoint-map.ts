// A node's view of the overlay networks it has joined. Readers do not see whether a record came from a manager or from
// gossip.
import type {
  CarriedEndpoint,
  CarriedNetwork,
  CarriedService,
  EndpointsMessage,
} from "@swarmkit/proto/types";
import { defaultPort, overlayPort } from "@swarmkit/spec/overlay";
import { bare } from "./addresses.ts";
import { EndpointSources } from "./endpoint-sources.ts";
import type { EngineRecords } from "./engine-endpoints.ts";
import { RecordIndex } from "./record-index.ts";

function isActive({ state }: CarriedEndpoint): boolean {
  return state === "ACTIVE";
}

/** Whether a balancer may choose the task. */
export function mayServe(endpoint: CarriedEndpoint): boolean {
  return isActive(endpoint) || endpoint.lastResort;
}

/** Chooses among the tasks of a service that this node can reach. Those on unfit nodes serve only if no others do. */
function chooseBackends(tasks: readonly CarriedEndpoint[]): readonly CarriedEndpoint[] {
  return tasks.filter(tasks.some(isActive) ? isActive : mayServe);
}

/** A `recovering` path answers again, but has not yet proved stable. */
export type Avoidance = "dead" | "recovering";

/** A firewall can block one network's UDP port and leave the others open. */
export function pathIdOf(nodeId: string, port: number): string {
  return `${nodeId}:${port}`;
}

export class EndpointMap {
  readonly #sources = new EndpointSources({
    endpoint: (id, record) => this.#setEndpoint(id, record),
    service: (id, record) => this.#setService(id, record),
  });
  readonly #networks = new Map<string, CarriedNetwork>();
  readonly #endpoints = new Map<string, CarriedEndpoint>();
  readonly #services = new Map<string, CarriedService>();
  // Indexes keep DNS lookups fast with thousands of tasks.
  readonly #byNetwork = new RecordIndex<CarriedEndpoint>(({ networkId }) => [networkId]);
  readonly #byTask = new RecordIndex<CarriedEndpoint>(ofTask(({ taskId }) => [taskId]));
  readonly #byAddress = new RecordIndex<CarriedEndpoint>(ofTask(({ address }) => [bare(address)]));
  readonly #byTaskName = new RecordIndex<CarriedEndpoint>(
    ofTask(({ aliases, networkId, taskName }) =>
      [taskName, ...aliases]
        .filter((name) => name !== "")
        .map((name) => keyOf(networkId, normalizeName(name))),
    ),
  );
  readonly #byService = new RecordIndex<CarriedEndpoint>(
    ofTask(({ networkId, serviceId }) => [keyOf(networkId, serviceId)]),
  );
  readonly #byName = new RecordIndex<CarriedService>(({ name, places }) =>
    places.flatMap(({ aliases, networkId }) =>
      [name, ...aliases].map((own) => keyOf(networkId, normalizeName(own))),
    ),
  );
  readonly #byVirtualAddress = new RecordIndex<CarriedService>(({ places }) =>
    places.map(({ networkId, virtualAddress }) => keyOf(networkId, bare(virtualAddress))),
  );
  /** For each network, the value of the change counter at its latest change. */
  readonly #revisions = new Map<string, number>();
  #changeCount = 0;
  /** By the ID of a path or a task. */
  readonly #avoided = new Map<string, Avoidance>();
  /** The VXLAN UDP port for networks that do not set their own. */
  dataPathPort: number = defaultPort;
  /** This node's `--data-path-addr`. */
  chosenDataPath: string | undefined;
  #index = 0;
  /** Parts of a split message. They are applied together when the last part arrives. */
  #parts: EndpointsMessage[] = [];

  /** The Raft index of the latest message. */
  get index(): number {
    return this.#index;
  }

  get networks(): ReadonlyMap<string, CarriedNetwork> {
    return this.#networks;
  }

  get endpoints(): ReadonlyMap<string, CarriedEndpoint> {
    return this.#endpoints;
  }

  get services(): ReadonlyMap<string, CarriedService> {
    return this.#services;
  }

  /** A number that changes whenever an endpoint or service in the network changes. */
  revisionOf(networkId: string): number {
    return this.#revisions.get(networkId) ?? 0;
  }

  /** Returns all endpoints in a network, including those of nodes. */
  endpointsOf(networkId: string): readonly CarriedEndpoint[] {
    return this.#byNetwork.find(networkId);
  }

  endpointsOfTask(taskId: string): readonly CarriedEndpoint[] {
    return this.#byTask.find(taskId);
  }

  /** Returns the task endpoints with this address, in any network. */
  tasksAt(address: string): readonly CarriedEndpoint[] {
    return this.#byAddress.find(address);
  }

  /**
   * `name` is a lowercase task name, such as `web.2`, or an alias. Two tasks share a name while one replaces the other.
   */
  tasksNamed(networkId: string, name: string): readonly CarriedEndpoint[] {
    return this.#byTaskName.find(keyOf(networkId, name));
  }

  tasksOfService(networkId: string, serviceId: string): readonly CarriedEndpoint[] {
    return this.#byService.find(keyOf(networkId, serviceId));
  }

  /** Returns the tasks that get new connections. This node may be mistaken, so it never avoids all of them. */
  backendsOf(networkId: string, serviceId: string): readonly CarriedEndpoint[] {
    const tasks = this.tasksOfService(networkId, serviceId);
    if (this.#avoided.size === 0) return tasks.filter(isActive);
    const port = this.portOf(networkId);
    const groups = Map.groupBy(
      tasks.filter(mayServe),
      ({ nodeId, taskId }) =>
        this.#avoided.get(taskId) ?? this.#avoided.get(pathIdOf(nodeId, port)),
    );
    const usable = groups.get(undefined) ?? groups.get("recovering");
    return usable ? chooseBackends(usable) : tasks.filter(isActive);
  }

  /** Returns the endpoints whose open connections are reset: those behind a dead path, except a service's last backends. */
  lostEndpointsOf(networkId: string): readonly CarriedEndpoint[] {
    if (this.#avoided.size === 0) return [];
    const port = this.portOf(networkId);
    const lost = this.endpointsOf(networkId).filter(
      ({ nodeId }) => this.#avoided.get(pathIdOf(nodeId, port)) === "dead",
    );
    const serviceIds = new Set(lost.map(({ serviceId }) => serviceId));
    const kept = new Set([...serviceIds].flatMap((id) => this.backendsOf(networkId, id)));
    return lost.filter((endpoint) => !kept.has(endpoint));
  }

  /** The UDP port that carries a network. */
  portOf(networkId: string): number {
    return overlayPort(this.#networks.get(networkId)?.options ?? {}, this.dataPathPort);
  }

  /** Records what this node knows of a path or a task. Returns true if that is a change. */
  avoid(id: string, avoidance: Avoidance | undefined): boolean {
    if (this.#avoided.get(id) === avoidance) return false;
    if (avoidance === undefined) this.#avoided.delete(id);
    else this.#avoided.set(id, avoidance);
    for (const networkId of this.#networks.keys()) this.#noteChange(networkId);
    return true;
  }

  /** Returns the services with this lowercase name or alias in a network. */
  servicesNamed(networkId: string, name: string): readonly CarriedService[] {
    return this.#byName.find(keyOf(networkId, name));
  }

  servicesAt(networkId: string, address: string): readonly CarriedService[] {
    return this.#byVirtualAddress.find(keyOf(networkId, address));
  }

  /**
   * Returns the tasks that accept no new connections but may still have open ones. Tasks on Docker Engine nodes are
   * excluded, because those nodes do not wait for drain reports. So are unrouted tasks: a task is reported only once, and
   * the leader ignores the report unless the task is stopping.
   */
  drainingTaskIds(): readonly string[] {
    const draining = [...this.#endpoints.values()].filter(
      ({ byGossip, state, unrouted }) => state === "DRAINING" && !byGossip && !unrouted,
    );
    return [...new Set(draining.map(({ taskId }) => taskId))];
  }

  /** Applies a message from a manager. Returns true if the map may have changed. */
  take(message: EndpointsMessage): boolean {
    this.#parts.push(message);
    if (message.hasMore) return false;
    for (const part of this.#parts) this.#apply(part);
    this.#parts = [];
    return true;
  }

  /** Replaces a network's records from gossip. */
  hear(networkId: string, records: EngineRecords): void {
    this.#sources.hear(networkId, records);
  }

  /** Discards an incomplete message. Call this before reading from a new stream. */
  forgetParts(): void {
    this.#parts = [];
  }

  #apply(message: EndpointsMessage): void {
    if (message.isComplete) {
      for (const id of this.#sources.toldEndpointIds) this.#sources.tellEndpoint(id, undefined);
      for (const id of this.#sources.toldServiceIds) this.#sources.tellService(id, undefined);
      for (const id of this.#networks.keys()) this.#setNetwork(id, undefined);
    }
    this.#index = message.index;
    for (const id of message.removedEndpointIds) this.#sources.tellEndpoint(id, undefined);
    for (const id of message.removedServiceIds) this.#sources.tellService(id, undefined);
    for (const id of message.removedNetworkIds) this.#setNetwork(id, undefined);
    for (const network of message.networks) this.#setNetwork(network.id, network);
    for (const endpoint of message.endpoints) this.#sources.tellEndpoint(endpoint.id, endpoint);
    for (const service of message.services) this.#sources.tellService(service.id, service);
  }

  #setNetwork(id: string, next: CarriedNetwork | undefined): void {
    replace(this.#networks, id, next, []);
    if (next === undefined) this.#revisions.delete(id);
  }

  #setEndpoint(id: string, next: CarriedEndpoint | undefined): void {
    const indexes = [this.#byNetwork, this.#byTask, this.#byAddress, this.#byTaskName];
    const before = replace(this.#endpoints, id, next, [...indexes, this.#byService]);
    for (const endpoint of [before, next]) if (endpoint) this.#noteChange(endpoint.networkId);
  }

  #setService(id: string, next: CarriedService | undefined): void {
    const indexes = [this.#byName, this.#byVirtualAddress];
    const before = replace(this.#services, id, next, indexes);
    for (const service of [before, next]) {
      for (const { networkId } of service?.places ?? []) this.#noteChange(networkId);
    }
  }

  #noteChange(networkId: string): void {
    this.#changeCount += 1;
    this.#revisions.set(networkId, this.#changeCount);
  }
}

/** DNS names are case-insensitive, and a trailing dot is ignored. */
export function normalizeName(name: string): string {
  return name.toLowerCase().replace(/\.$/, "");
}

/** Returns the previous record. */
function replace<Kind extends { readonly id: string }>(
  records: Map<string, Kind>,
  id: string,
  next: Kind | undefined,
  indexes: readonly RecordIndex<Kind>[],
): Kind | undefined {
  const before = records.get(id);
  if (next === undefined) records.delete(id);
  else records.set(id, next);
  for (const index of indexes) {
    if (before !== undefined) index.remove(before);
    if (next !== undefined) index.add(next);
  }
  return before;
}

/** Indexes task endpoints only. Node endpoints have no names. */
function ofTask(
  toKeys: (endpoint: CarriedEndpoint) => readonly string[],
): (endpoint: CarriedEndpoint) => readonly string[] {
  return (endpoint) => (endpoint.taskId === "" ? [] : toKeys(endpoint));
}

function keyOf(networkId: string, rest: string): string {
  return `${networkId} ${rest}`;
}
