// Overlay connectivity checks: chooses the nodes to probe and evaluates the results.
import { hasVersion4, overlayPort, type PathFault } from "@swarmkit/spec/overlay";
import { bare } from "./addresses.ts";
import type { EndpointMap } from "./endpoint-map.ts";

/**
 * The number of nodes that each node probes. A sample is enough, because a blocked host usually cannot reach most of
 * its peers.
 */
const pathsMax = 20;
/** The number of UDP ports probed per node. Encrypted networks use a separate port, and other networks can. */
const portsMax = 4;
/** Consecutive failed rounds before a fault is reported. A single failure may be packet loss or a restart. */
const failedRoundsMin = 2;

export interface Path {
  readonly nodeId: string;
  /** A network that both nodes have joined. */
  readonly networkId: string;
  /** The other node's address in that network. */
  readonly address: string;
}

/**
 * Picks the next nodes in ID order, wrapping around so that every node is probed. Uses one network per UDP port,
 * preferring ingress.
 */
export function choosePaths(map: EndpointMap, ownId: string): readonly Path[] {
  // Docker Engine nodes do not answer probes.
  const endpoints = [...map.endpoints.values()].filter(
    ({ byGossip, taskId }) => taskId === "" && !byGossip,
  );
  const own = new Set(
    endpoints.filter(({ nodeId }) => nodeId === ownId).map(({ networkId }) => networkId),
  );
  const rank = (networkId: string): string =>
    `${map.networks.get(networkId)?.ingress === true ? 0 : 1}${networkId}`;
  // Skip nodes that are already known to be down.
  const others = endpoints
    .filter(
      ({ networkId, nodeId, state }) =>
        nodeId !== ownId && state !== "DRAINING" && own.has(networkId),
    )
    .sort((left, right) => (rank(left.networkId) < rank(right.networkId) ? -1 : 1));
  const byNode = new Map<string, Map<number, Path>>();
  for (const { address, networkId, nodeId } of others) {
    const { options = {} } = map.networks.get(networkId) ?? {};
    const port = overlayPort(options, map.dataPathPort);
    const byPort = byNode.get(nodeId) ?? new Map<number, Path>();
    if (!hasVersion4(options) || byPort.has(port) || byPort.size >= portsMax) continue;
    byNode.set(nodeId, byPort.set(port, { nodeId, networkId, address: bare(address) }));
  }
  const sorted = [...byNode.keys()].sort();
  const start = Math.max(
    0,
    sorted.findIndex((nodeId) => nodeId > ownId),
  );
  const chosen = [...sorted.slice(start), ...sorted.slice(0, start)].slice(0, pathsMax);
  return chosen.flatMap((nodeId) => [...(byNode.get(nodeId)?.values() ?? [])]);
}

/** The peers in the network that stands for a node's data path as a whole. */
export interface DataPath {
  readonly networkId: string;
  readonly port: number;
  /** Node IDs by address. */
  readonly peers: ReadonlyMap<string, string>;
  /** The host addresses of the peers that keep the network while their swarmd is stopped. An idle node removes it. */
  readonly witnesses: readonly string[];
}

/** Uses only the preferred network, so that the blocked port of one service's network makes no node unfit. */
export function chooseDataPath(map: EndpointMap, ownId: string): DataPath | undefined {
  const paths = choosePaths(map, ownId);
  const { networkId = "" } =
    paths.find((path) => map.networks.get(path.networkId)?.ingress) ?? paths[0] ?? {};
  const probed = new Set(paths.map(({ address }) => address));
  const peers = map.endpointsOf(networkId).filter(({ address }) => probed.has(bare(address)));
  if (peers.length === 0) return undefined;
  const hasPorts = [...map.services.values()].some(({ ports }) => ports.length > 0);
  const busy = new Set([...map.endpoints.values()].map(({ nodeId, taskId }) => taskId && nodeId));
  return {
    networkId,
    port: overlayPort(map.networks.get(networkId)?.options ?? {}, map.dataPathPort),
    peers: new Map(peers.map(({ address, nodeId }) => [bare(address), nodeId])),
    witnesses: peers
      .filter(({ nodeId }) => hasPorts || busy.has(nodeId))
      .map((it) => it.nodeAddress),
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

  get faults(): ReadonlyMap<string, PathFault> {
    const lasting = [...this.#failed].filter(([, { rounds }]) => rounds >= failedRoundsMin);
    return new Map(lasting.map(([nodeId, { fault }]) => [nodeId, fault]));
  }

  #describe(): string {
    return JSON.stringify([...this.faults].sort());
  }
}
