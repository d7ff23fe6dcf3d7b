import type {
  CarriedEndpoint,
  CarriedNetwork,
  CarriedService,
  EndpointsMessage,
} from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import type { EndpointIndex, IndexChange } from "./endpoint-index.ts";

/**
 * Tracks which network records one node has received and which are pending. Changes are recorded by ID and looked up at
 * send time, so a record that changes twice is sent once, in its latest state.
 */
export class EndpointFollower {
  readonly nodeId: string;
  readonly #knownIndex: number;
  readonly #networks = new Map<string, CarriedNetwork>();
  readonly #endpoints = new Map<string, CarriedEndpoint>();
  readonly #services = new Map<string, CarriedService>();
  readonly #notedNetworks = new Set<string>();
  /** Maps endpoint IDs to network IDs. */
  readonly #notedEndpoints = new Map<string, string>();
  readonly #notedServices = new Set<string>();
  /** True if the node's own endpoints, and therefore its set of networks, may have changed. */
  #mayHaveMoved = true;
  #hasSpoken = false;
  #hasEngines = false;

  /** `knownIndex` is the Raft index of the latest message that the node received from any manager. */
  constructor(nodeId: string, knownIndex = 0) {
    this.nodeId = nodeId;
    this.#knownIndex = knownIndex;
  }

  /**
   * Whether a manager at this index would send state older than what the node already has. A manager that has just
   * joined has an empty store, which must not be mistaken for a swarm without networks.
   */
  isBehind(newestIndex: number): boolean {
    return !this.#hasSpoken && (newestIndex === 0 || newestIndex < this.#knownIndex);
  }

  get toldNetworkIds(): Iterable<string> {
    return this.#networks.keys();
  }

  /** Records a change. Returns true if it may affect this node. */
  note({ kind, id, networkId, ownerId }: IndexChange): boolean {
    const mayHaveMoved = kind === "network" || ownerId === this.nodeId;
    if (mayHaveMoved) this.#mayHaveMoved = true;
    if (!mayHaveMoved && !this.#networks.has(networkId)) return false;
    if (kind === "network") {
      if (this.#networks.has(id)) this.#notedNetworks.add(id);
    } else if (kind === "service") this.#notedServices.add(id);
    else this.#notedEndpoints.set(id, networkId);
    return true;
  }

  /** Returns a full snapshot on the first call and deltas afterwards, or undefined if nothing has changed. */
  toMessage(source: EndpointIndex, index: number): EndpointsMessage | undefined {
    const removedNetworkIds = this.#mayHaveMoved ? this.#move(source) : [];
    const networks = this.#takeNetworks(source);
    const endpoints = this.#takeEndpoints(source);
    const services = this.#takeServices(source);
    const isComplete = !this.#hasSpoken;
    const count =
      removedNetworkIds.length +
      networks.length +
      endpoints.changed.length +
      endpoints.removed.length +
      services.changed.length +
      services.removed.length;
    const { hasEngines } = source;
    if (count === 0 && !isComplete && hasEngines === this.#hasEngines) return undefined;
    this.#hasSpoken = true;
    this.#hasEngines = hasEngines;
    return {
      isComplete,
      index,
      networks,
      removedNetworkIds,
      endpoints: endpoints.changed,
      removedEndpointIds: endpoints.removed,
      services: services.changed,
      removedServiceIds: services.removed,
      hasMore: false,
      hasEngines,
    };
  }

  /**
   * Marks all records of the networks that the node joined or left as pending. Returns the IDs of the networks it left.
   */
  #move(source: EndpointIndex): readonly string[] {
    this.#mayHaveMoved = false;
    const present = new Set(
      source.networksOf(this.nodeId).filter((id) => source.network(id) !== undefined),
    );
    const left = [...this.#networks.keys()].filter((id) => !present.has(id));
    for (const id of left) {
      this.#networks.delete(id);
      this.#notedNetworks.delete(id);
    }
    if (left.length > 0) this.#noteAllOf(left);
    for (const networkId of present) {
      if (this.#networks.has(networkId)) continue;
      this.#notedNetworks.add(networkId);
      for (const id of source.endpointIds(networkId)) this.#notedEndpoints.set(id, networkId);
      for (const id of source.serviceIds(networkId)) this.#notedServices.add(id);
    }
    return left;
  }

  #noteAllOf(left: readonly string[]): void {
    for (const { id, networkId } of this.#endpoints.values()) {
      if (left.includes(networkId)) this.#notedEndpoints.set(id, networkId);
    }
    for (const { id, places } of this.#services.values()) {
      if (places.some(({ networkId }) => left.includes(networkId))) this.#notedServices.add(id);
    }
  }

  #takeNetworks(source: EndpointIndex): readonly CarriedNetwork[] {
    const changed = [...this.#notedNetworks].sort().flatMap((id) => {
      const network = source.network(id);
      // A network is removed only when the node leaves it.
      if (network === undefined || isEqual(this.#networks.get(id), network)) return [];
      this.#networks.set(id, network);
      return [network];
    });
    this.#notedNetworks.clear();
    return changed;
  }

  #takeEndpoints(source: EndpointIndex): Taken<CarriedEndpoint> {
    const noted = [...this.#notedEndpoints].sort(([left], [right]) => (left < right ? -1 : 1));
    this.#notedEndpoints.clear();
    return take(
      this.#endpoints,
      noted.map(([id, networkId]) => ({
        id,
        record: this.#networks.has(networkId) ? source.endpoint(networkId, id) : undefined,
      })),
    );
  }

  /** A node receives only the parts of a service that concern its own networks. */
  #takeServices(source: EndpointIndex): Taken<CarriedService> {
    const noted = [...this.#notedServices].sort();
    this.#notedServices.clear();
    return take(
      this.#services,
      noted.map((id) => {
        const service = source.service(id);
        const places = (service?.places ?? []).filter(({ networkId }) =>
          this.#networks.has(networkId),
        );
        const isHere = service !== undefined && places.length > 0;
        return { id, record: isHere ? { ...service, places } : undefined };
      }),
    );
  }
}

interface Taken<OverlayRecord> {
  readonly changed: readonly OverlayRecord[];
  readonly removed: readonly string[];
}

/** Updates the set of sent records and returns the difference. */
function take<OverlayRecord>(
  told: Map<string, OverlayRecord>,
  noted: readonly { readonly id: string; readonly record: OverlayRecord | undefined }[],
): Taken<OverlayRecord> {
  const changed: OverlayRecord[] = [];
  const removed: string[] = [];
  for (const { id, record } of noted) {
    if (record === undefined) {
      if (told.delete(id)) removed.push(id);
    } else if (!isEqual(told.get(id), record)) {
      told.set(id, record);
      changed.push(record);
    }
  }
  return { changed, removed };
}
