// A node can become eligible for a global service without a change that the leader could refuse.

import type { Service } from "@swarmkit/proto/types";
import { mountsOf, targetOf } from "../admission/mounted-data.ts";
import { listProvidedCopies, nameHosts } from "../admission/unequal-reads.ts";
import { nodeName } from "../text/names.ts";
import { toMs } from "../text/time.ts";
import type { Verdicts } from "./problem.ts";
import type { SlotState } from "./slot-state.ts";
import type { SwarmFacts } from "./swarm-facts.ts";
import { isActive, nameTask } from "./task-phase.ts";

/** Finds a task of a global service whose node lacks the imported or hand-made files that the service reads. */
export function detectEmptyReader(
  { id, spec }: Service,
  { nodesById, state }: SwarmFacts,
  slots: readonly SlotState[],
): Verdicts<"data-missing"> {
  const { name } = spec.annotations;
  for (const mount of mountsOf(spec)) {
    const copies = listProvidedCopies(spec, mount, state);
    if (copies.length === 0) continue;
    const having = new Set(copies.map(({ nodeId }) => nodeId));
    const task = slots
      .map((it) => it.task)
      .find((it) => isActive(it) && it.status.state === "RUNNING" && !having.has(it.nodeId));
    const node = task && nodesById.get(task.nodeId);
    if (!task || !node) continue;
    const exclude = `swarmctl service update ${name} --constraint-add node.id!=${node.id}`;
    const reason = {
      why: `${nodeName(node)} lacks the files of volume ${mount.source}: they are only on ${nameHosts(copies)}`,
      remedy: `keep the service off that node with '${exclude}'; to run it there, then import the files on that node, mark ${targetOf(mount)} as shared, and remove the constraint; if it needs no files there, mark the mount as scratch`,
    };
    return [
      {
        code: "data-missing",
        id: `files/${id}`,
        kind: "service",
        name,
        severity: "warning",
        title: `Task ${nameTask(task, node)} is running without the files of volume ${mount.source}`,
        reasons: [reason],
        taskId: task.id,
        changedAt: toMs(task.status.timestamp),
      },
    ];
  }
  return [];
}
