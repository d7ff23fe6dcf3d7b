// Decides from its tasks whether a run has finished, and how.
import type { Service, Task } from "@swarmkit/proto/types";
import { completionsOf, isGlobal, isTerminal, isWanted } from "@swarmkit/spec";
import { isHostFailure } from "@swarmkit/spec/fitness";
import type { RunRecord } from "@swarmkit/spec/releases";
import { compareByCreation } from "../../model/task-time.ts";
import type { ReadView } from "../../store/types.ts";
import { judgeNode } from "../node-eligibility.ts";
import { isDone, isNodeLost, mayRun } from "../task-health.ts";

export type RunVerdict = Pick<RunRecord, "result" | "error">;

/** Bounds the size of a record. */
const errorLengthMax = 500;

/** Returns undefined while a task is active, or the orchestrator has yet to create one. */
export function judgeRun(view: ReadView, job: Service): RunVerdict | undefined {
  const tasks = view.find("task", { by: "service", serviceId: job.id });
  // A task that a drain has told to stop may still complete.
  if (tasks.some((task) => !isDone(task) && (isWanted(task) || mayRun(view, task))))
    return undefined;
  const isByNode = isGlobal(job.spec);
  const places = Map.groupBy(tasks, ({ nodeId, slot }) => (isByNode ? nodeId : slot));
  const isPlanned = isByNode
    ? view
        .find("node", { by: "all" })
        .every((node) => places.has(node.id) || judgeNode(job, node) !== "eligible")
    : places.size >= completionsOf(job);
  if (!isPlanned) return undefined;
  if (places.size === 0) return { result: "failed", error: "no node is eligible" };
  const unfinished = [...places.values()].find((history) => !history.some(isDone));
  const last = unfinished?.toSorted(compareByCreation).at(-1);
  return last === undefined ? { result: "succeeded", error: "" } : explain(view, last);
}

/** Says what a run that has timed out was waiting for, if it never started. */
export function findObstacle(view: ReadView, serviceId: string): string | undefined {
  const tasks = view.find("task", { by: "service", serviceId });
  return tasks
    .find(({ status }) => !isTerminal(status.state) && status.err !== "")
    ?.status.err.slice(0, errorLengthMax);
}

function explain(view: ReadView, { nodeId, status }: Task): RunVerdict {
  const node = view.get("node", nodeId);
  const name = node?.description?.hostname || nodeId;
  if (status.state === "FAILED" || status.state === "REJECTED") {
    const error = isHostFailure(status)
      ? `${status.err} (on node ${name})`
      : status.err || status.message;
    return { result: "failed", error: error.slice(0, errorLengthMax) };
  }
  if (isNodeLost(node))
    return { result: "lost", error: `node ${name} went down, so the outcome is unknown` };
  return { result: "failed", error: `its task on node ${name} was stopped` };
}
