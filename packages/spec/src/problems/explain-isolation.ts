// A node that is cut off from the overlay networks keeps its tasks, which look healthy in every other way.
import type { Service } from "@swarmkit/proto/types";
import { judgeFitness } from "../fitness/index.ts";
import { isGlobal, isJob } from "../service-mode.ts";
import { listFaults } from "./explain-fitness.ts";
import type { Reason } from "./reason.ts";
import type { SlotState } from "./slot-state.ts";
import type { SwarmFacts } from "./swarm-facts.ts";

/** Returns a reason if no serving task can be reached from another node. Each node has a task of a global service. */
export function explainIsolation(
  { spec }: Service,
  slots: readonly SlotState[],
  { nodesById }: SwarmFacts,
): readonly Reason[] {
  if (isGlobal(spec) || isJob(spec)) return [];
  const isCutOff = ({ task }: SlotState): boolean =>
    judgeFitness(nodesById.get(task.nodeId)).fault?.kind === "data-path" &&
    task.networks.some(({ addresses }) => addresses.length > 0);
  const first = slots.find(({ counts }) => counts.serving);
  if (first === undefined || slots.some((it) => it.counts.serving && !isCutOff(it))) return [];
  return listFaults(nodesById.get(first.task.nodeId));
}
