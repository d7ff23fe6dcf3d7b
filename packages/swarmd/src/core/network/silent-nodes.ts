// Decides which nodes a gateway has lost. Managers take 15 seconds or more to notice, which is too long for a request.
import { parseIpv4 } from "@swarmkit/spec";
import type { Millis } from "../lib/time.ts";
import { bare } from "./addresses.ts";
import type { EndpointMap } from "./endpoint-map.ts";

export const probeIntervalMs: Millis = 500;
/** Rounds are counted instead of time, so that a stall of this node is not mistaken for the silence of others. */
export const silentRoundsMax = 6;

const table = "ip swarmkit-gateway";

/** Returns the addresses of the other nodes that have tasks behind the gateway, by node ID. */
export function chooseProbedNodes(
  map: Pick<EndpointMap, "endpointsOf">,
  proxy: { readonly networkId: string; readonly serviceId: string; readonly nodeId: string },
): ReadonlyMap<string, string> {
  const others = map.endpointsOf(proxy.networkId).filter(({ nodeId }) => nodeId !== proxy.nodeId);
  const tasks = others.filter(
    ({ serviceId, taskId }) => taskId !== "" && serviceId !== proxy.serviceId,
  );
  const nodeIds = new Set(tasks.map(({ nodeId }) => nodeId));
  return new Map(
    others
      .filter(({ nodeId, taskId }) => taskId === "" && nodeIds.has(nodeId))
      .map(({ address, nodeId }) => [nodeId, bare(address)]),
  );
}

/** A node that has never answered is not silent, because it may only be unable to answer probes. */
export class SilenceTracker {
  /** The rounds since each node's last answer. */
  #rounds: ReadonlyMap<string, number> = new Map();

  get silentNodeIds(): readonly string[] {
    return [...this.#rounds].flatMap(([id, rounds]) => (rounds >= silentRoundsMax ? [id] : []));
  }

  /** Records a round. `probed` has the addresses by node ID, and `answered` those that answered since the last round. */
  note(probed: ReadonlyMap<string, string>, answered: ReadonlySet<string>): void {
    this.#rounds = new Map(
      [...probed].flatMap(([id, address]): [string, number][] => {
        const rounds = this.#rounds.get(id);
        if (answered.has(address)) return [[id, 0]];
        return rounds === undefined ? [] : [[id, rounds + 1]];
      }),
    );
  }
}

/**
 * Returns a shell script for a proxy's network namespace, which refuses new connections to exactly these addresses and
 * aborts the open ones. On a kernel that cannot abort sockets, a connection is reset when it next sends a packet.
 */
export function disconnectScript(addresses: readonly string[]): string {
  const valid = addresses.filter((address) => parseIpv4(address) !== undefined);
  const reset = `table ${table}\ndelete table ${table}`;
  if (valid.length === 0) return `nft -f - << END\n${reset}\nEND`;
  return `nft -f - << END
${reset}
table ${table} {
  chain leaving {
    type filter hook output priority filter; policy accept;
    ip daddr { ${valid.join(", ")} } meta l4proto tcp reject with tcp reset
  }
}
END
ss -HKnt '${valid.map((address) => `dst ${address}`).join(" or ")}' || :`;
}
