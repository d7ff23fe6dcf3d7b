// Says by how much a task misses the node that comes closest to having room for it.
import type { Task } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, meetsConstraints } from "@swarmkit/spec";
import { takesTasks } from "@swarmkit/spec/fitness";
import { parseReasons } from "@swarmkit/spec/placement";
import { hostOf } from "../model/engine-support.ts";
import { formatAmounts } from "../scheduler/filters.ts";
import { NodeInfo } from "../scheduler/node-info.ts";
import type { ReadView } from "../store/types.ts";

/** Yields after each node. Returns an empty string unless the task lacks CPUs or memory. */
export function* findShortfall(task: Task, view: ReadView): Generator<void, string> {
  const { memoryBytes = 0, nanoCpus = 0 } = task.spec.resources?.reservations ?? {};
  if (!parseReasons(task.status.err).some(({ code }) => code === "resources")) return "";
  let best = { share: Number.POSITIVE_INFINITY, text: "" };
  for (const node of view.find("node", { by: "all" })) {
    const isAvailable = takesTasks(node);
    if (!isAvailable || !meetsConstraints(task.spec, node) || ![node.id, ""].includes(task.nodeId))
      continue;
    const info = new NodeInfo(node);
    for (const other of view.find("task", { by: "node", nodeId: node.id })) {
      const { state } = other.status;
      if (compareTaskStates(state, "ASSIGNED") >= 0 && !isTerminal(state)) info.put(other);
    }
    const cpus = Math.max(0, nanoCpus - info.nanoCpusAvailable);
    const memory = Math.max(0, memoryBytes - info.memoryBytesAvailable);
    const share = cpus / (nanoCpus || 1) + memory / (memoryBytes || 1);
    if (share > 0 && share < best.share)
      best = {
        share,
        text: `${hostOf(node)} comes closest, and lacks ${formatAmounts(cpus, memory).join(" and ")}`,
      };
    yield;
  }
  return best.text;
}
