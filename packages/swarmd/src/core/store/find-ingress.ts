import type { Network } from "@swarmkit/proto/types";
import { isIngress } from "@swarmkit/spec";
import type { ReadView } from "./types.ts";

/** The network of the routing mesh. A swarm has one at most. */
export function findIngress(view: ReadView): Network | undefined {
  return view.find("network", { by: "all" }).find(isIngress);
}
