import type { Network } from "@swarmkit/proto/types";
import { isIngress } from "@swarmkit/spec";
import type { ReadView } from "./types.ts";

/** Returns the ingress network, which carries the routing mesh. A swarm has at most one. */
export function findIngress(view: ReadView): Network | undefined {
  return view.find("network", { by: "all" }).find(isIngress);
}
