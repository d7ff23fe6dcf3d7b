// Merges endpoints from two sources. Managers are authoritative for the endpoints they allocated. Gossip adds all other
// endpoints, and the MAC and host addresses of endpoints on Docker Engine nodes. Either source can appear or disappear
// while tasks are running.
import type { CarriedEndpoint, CarriedService } from "@swarmkit/proto/types";
import { isEqual } from "../lib/equal.ts";
import { bare } from "./addresses.ts";
import type { EngineRecords } from "./engine-endpoints.ts";
import { RecordIndex } from "./record-index.ts";

export interface SourcesObserver {
  /** Receives the merged record for an ID, or undefined if there is none. */
  readonly endpoint: (id: string, record: CarriedEndpoint | undefined) => void;
  readonly service: (id: string, record: CarriedService | undefined) => void;
}

type AddressKey = string;

export class EndpointSources {
  readonly #observer: SourcesObserver;
  readonly #told = new Map<string, CarriedEndpoint>();
  readonly #toldAt = new RecordIndex<CarriedEndpoint>((endpoint) => [keyOf(endpoint)]);
  readonly #toldServices = new Map<string, CarriedService>();
  /** Records from gossip, by network ID. */
  readonly #heard = new Map<string, ReadonlyMap<AddressKey, CarriedEndpoint>>();
  readonly #heardServices = new Map<string, ReadonlyMap<string, CarriedService>>();

  constructor(observer: SourcesObserver) {
    this.#observer = observer;
  }

  /** The IDs of all endpoints received from managers. */
  get toldEndpointIds(): readonly string[] {
    return [...this.#told.keys()];
  }

  get toldServiceIds(): readonly string[] {
    return [...this.#toldServices.keys()];
  }

  tellEndpoint(id: string, record: CarriedEndpoint | undefined): void {
    const before = this.#told.get(id);
    if (before !== undefined) this.#toldAt.remove(before);
    if (record === undefined) this.#told.delete(id);
    else {
      this.#told.set(id, record);
      this.#toldAt.add(record);
    }
    this.#observer.endpoint(id, record && this.#withRoute(record));
    for (const endpoint of [before, record]) if (endpoint) this.#showHeard(endpoint);
  }

  tellService(id: string, record: CarriedService | undefined): void {
    if (record === undefined) this.#toldServices.delete(id);
    else this.#toldServices.set(id, record);
    this.#showService(id);
  }

  /** Replaces a network's records from gossip. */
  hear(networkId: string, { endpoints, services }: EngineRecords): void {
    const before = this.#heard.get(networkId) ?? new Map<AddressKey, CarriedEndpoint>();
    const after = new Map<AddressKey, CarriedEndpoint>();
    for (const endpoint of endpoints) {
      const key = keyOf(endpoint);
      // Two containers can have the same address while one replaces the other. Prefer the active one.
      if (after.get(key)?.state !== "ACTIVE") after.set(key, endpoint);
    }
    setOrDelete(this.#heard, networkId, after);
    for (const [key, old] of before) if (!after.has(key)) this.#changeHeard(old, undefined);
    for (const [key, next] of after) this.#changeHeard(before.get(key), next);
    this.#hearServices(networkId, services);
  }

  #hearServices(networkId: string, services: readonly CarriedService[]): void {
    const before = this.#heardServices.get(networkId) ?? new Map<string, CarriedService>();
    const after = new Map(services.map((service) => [service.id, service]));
    setOrDelete(this.#heardServices, networkId, after);
    for (const id of new Set([...before.keys(), ...after.keys()])) {
      if (!isEqual(before.get(id), after.get(id))) this.#showService(id);
    }
  }

  #changeHeard(before: CarriedEndpoint | undefined, after: CarriedEndpoint | undefined): void {
    if (isEqual(before, after)) return;
    if (before !== undefined && before.id !== after?.id) {
      this.#observer.endpoint(before.id, undefined);
    }
    const [endpoint = after] = [before];
    if (endpoint === undefined) return;
    for (const told of this.#toldAt.find(keyOf(endpoint))) {
      if (told.byGossip) this.#observer.endpoint(told.id, this.#withRoute(told));
    }
    this.#showHeard(endpoint);
  }

  /** Publishes an endpoint from gossip only if the managers do not know its address. */
  #showHeard(endpoint: Pick<CarriedEndpoint, "address" | "networkId">): void {
    const key = keyOf(endpoint);
    const heard = this.#heard.get(endpoint.networkId)?.get(key);
    if (heard === undefined) return;
    const isTold = this.#toldAt.find(key).length > 0;
    this.#observer.endpoint(heard.id, isTold ? undefined : heard);
  }

  /** Applies the MAC and data path address from gossip, because the engine may have chosen different ones. */
  #withRoute(told: CarriedEndpoint): CarriedEndpoint {
    const heard = told.byGossip ? this.#heard.get(told.networkId)?.get(keyOf(told)) : undefined;
    if (heard === undefined) return told;
    const { aliases, mac, nodeAddress } = heard;
    // Managers do not know the names of standalone containers.
    const { taskName } = told.serviceId === "" ? heard : told;
    return { ...told, aliases, mac, nodeAddress, taskName };
  }

  #showService(id: string): void {
    const heard = [...this.#heardServices.values()].flatMap((services) => services.get(id) ?? []);
    const [first] = heard;
    const merged = first && {
      ...first,
      places: heard.flatMap(({ places }) => places),
      ports: heard.find(({ ports }) => ports.length > 0)?.ports ?? [],
    };
    this.#observer.service(id, this.#toldServices.get(id) ?? merged);
  }
}

function setOrDelete<Kind>(
  all: Map<string, ReadonlyMap<string, Kind>>,
  key: string,
  some: ReadonlyMap<string, Kind>,
): void {
  if (some.size === 0) all.delete(key);
  else all.set(key, some);
}

function keyOf({ address, networkId }: Pick<CarriedEndpoint, "address" | "networkId">): AddressKey {
  return `${networkId} ${bare(address)}`;
}
