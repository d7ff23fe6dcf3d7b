// The ways to other nodes in the swarm's networks: which ones this node tries, and what it makes of the answers.
import { hasVersion4, overlayPort, type PathFault } from "@swarmkit/spec/overlay";
import type { EndpointMap } from "./endpoint-map.ts";
import { bare } from "./network-plan.ts";

/** Nodes that one tries: what keeps a host from others concerns most of them, and each is tried by as many. */
const pathsMax = 20;
/** UDP ports that are tried for each node: networks may have their own, and encrypted ones do. */
const portsMax = 4;
/** Rounds in which a way fails until it counts: a packet may be lost, and a node start anew. */
const failedRoundsMin = 2;

export interface Path {
  readonly nodeId: string;
  /** In which both have a place. */
  readonly networkId: string;
  /** The other node's, there. */
  readonly address: string;
}

/** To the next nodes by their ids, wrapping around so that every node is tried: one network for each UDP port, ingress first. */
export function choosePaths(map: EndpointMap, ownId: string): readonly Path[] {
  // Engines do not answer.
  const places = [...map.endpoints.values()].filter(
    ({ byGossip, taskId }) => taskId === "" && !byGossip,
  );
  const own = new Set(
    places.filter(({ nodeId }) => nodeId === ownId).map(({ networkId }) => networkId),
  );
  const rank = (networkId: string): string =>
    `${map.networks.get(networkId)?.ingress === true ? 0 : 1}${networkId}`;
  // Of one that is down everybody knows.
  const others = places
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

export class PathBook {
  readonly #failed = new Map<string, { readonly fault: PathFault; readonly rounds: number }>();

  /** What a round has found, by the other nodes' ids. Who is not in it is forgotten. True when `faults` is another. */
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
