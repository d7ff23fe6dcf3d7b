import type { Cluster } from "@swarmkit/proto/types";
import type { ReadView } from "./types.ts";

/**
 * Returns the swarm's cluster object, if it exists. It is always named "default", because managers reject renaming it.
 */
export function findCluster(view: ReadView): Cluster | undefined {
  return view.find("cluster", { by: "name", name: "default" })[0];
}
