import type { Task } from "@swarmkit/proto/types";
import { findServiceOf } from "@swarmkit/spec/in-force";
import {
  canBinpack,
  defaultStrategyPolicy,
  type Strategy,
  strategyPolicy,
} from "@swarmkit/spec/placement";
import { readPolicy } from "@swarmkit/spec/policies";
import { findCluster } from "@swarmkit/spec/swarm-state";
import type { ReadView } from "../store/types.ts";

export function findStrategy(
  task: Pick<Task, "serviceId" | "slot" | "spec">,
  view: ReadView,
): Strategy {
  const [service, cluster] = [findServiceOf(view, task), findCluster(view)];
  const own = service === undefined ? "default" : readPolicy(strategyPolicy, service.spec);
  const strategy =
    own !== "default" ? own : cluster ? readPolicy(defaultStrategyPolicy, cluster.spec) : "spread";
  return strategy === "binpack" && !canBinpack(task.spec) ? "spread" : strategy;
}

/** The `random` strategy draws from this, so that a slot gets the same node in a plan as in the swarm. */
export function seedOf({ serviceAnnotations, slot }: Task): number {
  let hash = 0x811c9dc5;
  for (const character of serviceAnnotations.name)
    hash = Math.imul(hash ^ character.charCodeAt(0), 0x01000193);
  return hash ^ Math.imul(slot, 0x9e3779b1);
}
