import type { CarriedEndpoint, CarriedNetwork } from "@swarmkit/proto/types";
import type { EndpointMap } from "./endpoint-map.ts";
import {
  addressesOf,
  type EndpointAddresses,
  type NetworkPlan,
  type PlannedNetwork,
  planNetwork,
  sortById,
} from "./network-plan.ts";

interface Known extends PlannedNetwork {
  readonly revision: number;
  /** The data path port and address. */
  readonly dataPath: string;
  readonly plan: NetworkPlan | undefined;
}

/** An incremental `planNetworks`, which recomputes only what has changed since the last call. */
export class NetworkPlanner {
  #known: ReadonlyMap<string, Known> = new Map();

  /** Returns the same plan object for a network until that network changes. */
  plan(map: EndpointMap, nodeId: string): readonly NetworkPlan[] {
    const networks = sortById([...map.networks.values()]);
    const known = networks.map((network) => this.#look(map, network, nodeId));
    this.#known = new Map(known.map((each) => [each.network.id, each]));
    return known.flatMap(({ plan }) => plan ?? []);
  }

  #look(map: EndpointMap, network: CarriedNetwork, nodeId: string): Known {
    const revision = map.revisionOf(network.id);
    const last = this.#known.get(network.id);
    const dataPath = `${map.dataPathPort} ${map.chosenDataPath}`;
    const isSame =
      last?.network === network && last.nodeId === nodeId && last.dataPath === dataPath;
    if (isSame && last.revision === revision) return last;
    const toAddresses = isSame ? last.toAddresses : cacheAddresses(network);
    const planned = { network, nodeId, toAddresses };
    return { ...planned, revision, dataPath, plan: planNetwork(map, planned) };
  }
}

/** Caches by object identity, because a changed endpoint is a new object. */
function cacheAddresses(network: CarriedNetwork): (endpoint: CarriedEndpoint) => EndpointAddresses {
  const cache = new WeakMap<CarriedEndpoint, EndpointAddresses>();
  const make = addressesOf(network);
  return (endpoint) => {
    const known = cache.get(endpoint);
    if (known !== undefined) return known;
    const addresses = make(endpoint);
    cache.set(endpoint, addresses);
    return addresses;
  };
}
