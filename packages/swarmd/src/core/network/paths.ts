// Overlay connectivity checks: chooses the nodes to probe and evaluates the results.

import type { CarriedEndpoint } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { hasVersion4, type PathFault } from "@swarmkit/spec/overlay";
import { bare } from "./addresses.ts";
import { type EndpointMap, pathIdOf } from "./endpoint-map.ts";

/**
 * The number of nodes whose paths each node reports on. A sample is enough, because a blocked host usually cannot reach most of
 * its peers.
 */
const sampledNodesMax = 20;
/** The number of UDP ports sampled per node. Encrypted networks use a separate port, and other networks can. */
const portsMax = 4;
/** Consecutive failed rounds before a fault is reported. A single failure may be packet loss or a restart. */
const failedRoundsMin = 2;

type Endpoints = [CarriedEndpoint, ...CarriedEndpoint[]];

/** The route to another node through one UDP port. */
export interface Path {
  readonly id: string;
  readonly nodeId: string;
  /** A network that both nodes have joined. */
  readonly networkId: string;
  /** The other node's address in that network. */
  readonly address: string;
  /** The networks that can stand for the path, starting with the one above. Ingress stands alone. */
  readonly targets: readonly Pick<Path, "address" | "networkId">[];
  readonly hostAddress: string;
  /** Whether the other node has tasks in a shared network that uses this port. */
  readonly hasTasks: boolean;
  /** Whether this node reports the path's faults. */
  readonly isSampled: boolean;
  /** Whether the other node is down for the managers, and this node looks for the reason. */
  readonly isLost: boolean;
  /** Whether the other node is a Docker Engine node. */
  readonly isForeign: boolean;
}

/**
 * Returns the paths to tasks, and those to a sample of nodes: the next ones in ID order, wrapping around so that every
 * node is in some samples. Uses one network per UDP port, preferring ingress.
 */
export function choosePaths(map: EndpointMap, ownId: string): readonly Path[] {
  const byNode = new Map<string, Map<string, Endpoints>>();
  const routed = new Set<string>();
  const networks = [...map.networks.values()].sort(
    (left, right) => Number(right.ingress) - Number(left.ingress) || compareText(left.id, right.id),
  );
  for (const { id: networkId, options } of networks) {
    const endpoints = map.endpointsOf(networkId);
    if (!endpoints.some(({ nodeId, taskId }) => nodeId === ownId && taskId === "")) continue;
    const port = map.portOf(networkId);
    for (const endpoint of endpoints) {
      const id = pathIdOf(endpoint.nodeId, port);
      if (endpoint.taskId !== "") routed.add(id);
      else if (endpoint.nodeId !== ownId && hasVersion4(options)) {
        const byId = byNode.get(endpoint.nodeId) ?? new Map<string, Endpoints>();
        byId.get(id)?.push(endpoint);
        if (!byId.has(id)) byNode.set(endpoint.nodeId, byId.set(id, [endpoint]));
      }
    }
  }
  const sorted = [...byNode.keys()].sort();
  const sample = new Set<string>();
  const lost = new Set<string>();
  return [...sorted.filter((id) => id > ownId), ...sorted.filter((id) => id < ownId)].flatMap(
    (nodeId) =>
      [...(byNode.get(nodeId) ?? [])].flatMap(([id, shared], position) => {
        const [endpoint] = shared;
        const { byGossip: isForeign, networkId, nodeAddress: hostAddress, state } = endpoint;
        const group = state === "DRAINING" ? lost : sample;
        if (!isForeign && group.size < sampledNodesMax) group.add(nodeId);
        const isLost = lost.has(nodeId) && position === 0;
        const isSampled = sample.has(nodeId) && position < portsMax;
        const hasTasks = routed.has(id);
        if (!hasTasks && !isSampled && !isLost) return [];
        const address = bare(endpoint.address);
        const usable = map.networks.get(networkId)?.ingress ? [endpoint] : shared;
        const targets = usable.map((it) => ({
          networkId: it.networkId,
          address: bare(it.address),
        }));
        return {
          id,
          nodeId,
          networkId,
          address,
          targets,
          hostAddress,
          hasTasks,
          isSampled,
          isLost,
          isForeign,
        };
      }),
  );
}

/** The sampled paths in the network that stands for a node's data path as a whole. */
export interface DataPath {
  readonly port: number;
  readonly paths: readonly Path[];
  /** The host addresses of the peers that keep the network while their swarmd is stopped. An idle node removes it. */
  readonly witnesses: readonly string[];
}

/** Uses only the preferred network, so that the blocked port of one service's network makes no node unfit. */
export function chooseDataPath(map: EndpointMap, sample: readonly Path[]): DataPath {
  const { networkId = "" } =
    sample.find((path) => map.networks.get(path.networkId)?.ingress) ?? sample[0] ?? {};
  const paths = sample.filter((path) => path.networkId === networkId);
  const hasPorts = [...map.services.values()].some(({ ports }) => ports.length > 0);
  const busy = new Set(sample.filter(({ hasTasks }) => hasTasks).map(({ nodeId }) => nodeId));
  return {
    port: map.portOf(networkId),
    paths,
    witnesses: paths
      .filter(({ nodeId }) => hasPorts || busy.has(nodeId))
      .map((it) => it.hostAddress),
  };
}

export class PathTracker {
  readonly #failed = new Map<string, { readonly fault: PathFault; readonly rounds: number }>();

  /**
   * Records the faults of one round by node ID, and clears those of all other nodes. Returns true if `faults` changed.
   */
  note(found: ReadonlyMap<string, PathFault | undefined>): boolean {
    const before = this.#describe();
    for (const nodeId of [...this.#failed.keys()]) {
      if (found.get(nodeId) === undefined) this.#failed.delete(nodeId);
    }
    for (const [nodeId, fault] of found) {
      if (fault === undefined) continue;
      const last = this.#failed.get(nodeId);
      const rounds = last?.fault.networkId === fault.networkId ? last.rounds + 1 : 1;
      this.#failed.set(nodeId, { fault, rounds });
    }
    return this.#describe() !== before;
  }

  /** Whether a path has dropped large packets once, which the next round confirms or clears. */
  get isInDoubt(): boolean {
    return this.#failed
      .values()
      .some((it) => it.fault.kind === "large" && it.rounds < failedRoundsMin);
  }

  get faults(): ReadonlyMap<string, PathFault> {
    const lasting = [...this.#failed].filter(([, { rounds }]) => rounds >= failedRoundsMin);
    return new Map(lasting.map(([nodeId, { fault }]) => [nodeId, fault]));
  }

  #describe(): string {
    return JSON.stringify([...this.faults].sort());
  }
}
