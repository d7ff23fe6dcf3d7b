import type { Node, Task } from "@swarmkit/proto/types";
import { isInOvertime, isUnrouted } from "../health.ts";
import { isTerminal, isWanted } from "../index.ts";
import { nodeName } from "../text/names.ts";

/** A coarse task state, for choosing a color. A `failing` task is starting or running in a failing slot. */
export type TaskPhase =
  "pending" | "starting" | "running" | "failing" | "stopping" | "completed" | "failed" | "stopped";

/** Returns a task's display name: `web.2`, or `web` for a global service. */
export function placeName({ serviceAnnotations, slot }: Task, isByNode: boolean): string {
  return isByNode ? serviceAnnotations.name : `${serviceAnnotations.name}.${slot}`;
}

/** A task without a slot is named after its node. */
export function nameTask({ serviceAnnotations, slot }: Task, node: Node | undefined): string {
  return `${serviceAnnotations.name}.${slot === 0 && node !== undefined ? nodeName(node) : slot}`;
}

export function isActive(task: Task): boolean {
  return isWanted(task) && !isTerminal(task.status.state);
}

export function phaseOf(task: Task): TaskPhase {
  const { state } = task.status;
  if (state === "FAILED" || state === "REJECTED") return "failed";
  if (state === "COMPLETE") return "completed";
  if (isTerminal(state)) return "stopped";
  if (!isWanted(task)) return "stopping";
  if (state === "RUNNING") return isUnrouted(task) ? "failing" : "running";
  if (isInOvertime(task.status)) return "failing";
  return state === "NEW" || state === "PENDING" ? "pending" : "starting";
}
