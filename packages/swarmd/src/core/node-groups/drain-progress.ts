// How far the drain of a group's node has come.
import type { Node, Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { isGateway } from "@swarmkit/spec/gateway";
import { takesTraffic } from "../orchestrator/task-health.ts";
import type { ReadView } from "../store/types.ts";

/** Omits the gateway's proxy, which a drain does not stop. */
export function listLiveTasks(view: ReadView, nodeId: string): readonly Task[] {
  return view
    .find("task", { by: "node", nodeId })
    .filter((task) => !isTerminal(task.status.state) && !isGateway(task.serviceAnnotations));
}

/** Whether the node has neither tasks nor attached cluster volumes. */
export function isVacant(view: ReadView, nodeId: string): boolean {
  return (
    listLiveTasks(view, nodeId).length === 0 &&
    !view
      .find("volume", { by: "all" })
      .some(({ publishStatus }) => publishStatus.some((status) => status.nodeId === nodeId))
  );
}

/** A dry run cannot tell whether a task will start elsewhere: its image, for example, may exist only on this node. */
export function judgeReplacements(view: ReadView, node: Node): "failed" | "running" | "starting" {
  const replacements = view
    .find("task", { by: "node", nodeId: node.id })
    .filter(({ jobIteration, slot, status }) => slot > 0 && !jobIteration && !hasFailed(status))
    .flatMap(({ serviceId, slot }) => view.find("task", { by: "slot", serviceId, slot }))
    .filter(({ nodeId }) => nodeId !== node.id);
  const isRecent = ({ meta }: Task): boolean => meta.version.index > node.meta.version.index;
  if (replacements.some((task) => hasFailed(task.status) && isRecent(task))) return "failed";
  return replacements.filter(isWanted).every((task) => takesTraffic(view, task))
    ? "running"
    : "starting";
}

function hasFailed({ state }: Task["status"]): boolean {
  return state === "FAILED" || state === "REJECTED";
}
