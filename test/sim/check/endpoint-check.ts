// Compares each node's endpoint map with the one that a new subscription would receive.
import { EndpointFollowers } from "../../../packages/swarmd/src/core/endpoints/endpoint-followers.ts";
import { isEqual } from "../../../packages/swarmd/src/core/lib/equal.ts";
import { EndpointMap } from "../../../packages/swarmd/src/core/network/endpoint-map.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import type { SimAgent } from "../machine/agent.ts";

/** Any nonzero index, which indicates that the manager has a copy of the store. */
const anyIndex = 1;

/** Describes the first mismatch, or returns undefined if every node's map matches the store. */
export function findEndpointTrouble(
  view: ReadView,
  agents: readonly SimAgent[],
): string | undefined {
  for (const { endpoints, name } of agents) {
    const followers = new EndpointFollowers();
    const wanted = new EndpointMap();
    const message = followers.nextMessage(followers.add(name, 0, view), anyIndex);
    if (message !== undefined) wanted.take(message);
    for (const kind of ["networks", "endpoints", "services"] as const) {
      const [known, told] = [endpoints.map[kind], wanted[kind]];
      const ids = new Set([...known.keys(), ...told.keys()]);
      const wrong = [...ids].filter((id) => !isEqual(known.get(id), told.get(id)));
      if (wrong.length > 0) return `${name} has other ${kind} than the store: ${wrong}`;
    }
  }
  return undefined;
}
