// Rejects tasks whose node has changed so that it no longer satisfies the service's constraints or has enough
// resources. The orchestrator then replaces them. Paused nodes are skipped because they keep their tasks, and drained
// nodes because they are emptied anyway. Reads nodes, tasks and services, and writes Task.status.

import type { Node, Task } from "@swarmkit/proto/types";
import { compareTaskStates, isOnNode, meetsConstraints } from "@swarmkit/spec";
import { guardsRemoteWrites } from "@swarmkit/spec/data-model";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { wireTexts } from "@swarmkit/spec/text";
import { type Millis, toTimestamp } from "../../lib/time.ts";
import { compareByCreation } from "../../model/task-time.ts";
import { isUnsupportedPod } from "../../model/unsupported-pod.ts";
import type { Component } from "../../store/component.ts";
import type { Batch, Commit, ReadView } from "../../store/types.ts";
import { isRelevantChange } from "../node-eligibility.ts";
import { mustWrite } from "../writes.ts";
import { NodeAllowance } from "./node-allowance.ts";

export class ConstraintEnforcer implements Component {
  readonly name = "constraint-enforcer";

  start(store: Batch, now: Millis): void {
    for (const node of store.find("node", { by: "all" })) rejectMisplaced(store, node.id, now);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    for (const event of commit.events) {
      if (event.table !== "node" || event.kind !== "update") continue;
      if (isRelevantChange(event.old, event.object)) rejectMisplaced(store, event.object.id, now);
    }
  }

  tick(): void {}

  nextDeadline(): undefined {
    return undefined;
  }
}

function rejectMisplaced(store: Batch, nodeId: string, now: Millis): void {
  const node = store.get("node", nodeId);
  if (node === undefined) return;
  // The node is not told about these tasks, so it would never report that they have stopped.
  const isWithheld = (task: Task): boolean => isOnNode(task) && isUnsupportedPod(task, node);
  const withheld = store.find("task", { by: "node", nodeId }).filter(isWithheld);
  const misplaced = node.spec.availability === "ACTIVE" ? findMisplaced(store, node) : [];
  for (const task of new Set([...withheld, ...misplaced])) {
    store.update((transaction) => {
      const current = transaction.get("task", task.id);
      if (current === undefined || !(isEnforceable(current) || isWithheld(current))) return;
      const status = {
        ...current.status,
        state: "REJECTED",
        message: "task rejected by constraint enforcer",
        err: wireTexts.constraintsBroken.format(),
        timestamp: toTimestamp(now),
      } as const;
      mustWrite(transaction.update("task", { ...current, status }));
    });
  }
}

/** Older tasks have priority for the node's resources. */
function findMisplaced(view: ReadView, node: Node): readonly Task[] {
  const allowance = new NodeAllowance(node.description?.resources);
  // The orchestrator stops these when the node returns, so that their replacements wait for that.
  const isAwaited = (task: Task): boolean =>
    isNodeLost(node) &&
    task.slot > 0 &&
    task.status.state === "RUNNING" &&
    guardsRemoteWrites(view, task);
  return view
    .find("task", { by: "node", nodeId: node.id })
    .filter((task) => isEnforceable(task) && !isAwaited(task))
    .sort(compareByCreation)
    .filter((task) => !isWellPlaced(view, node, task) || !allowance.claim(task));
}

/**
 * Only tasks that are assigned, meant to run and not terminal are checked. Older SwarmKit releases also rejected
 * completed tasks. A global task that is still waiting for room on its node holds no resources, whereas in SwarmKit it
 * can displace a running task.
 */
function isEnforceable({ desiredState, status }: Task): boolean {
  return (
    compareTaskStates(desiredState, "ASSIGNED") >= 0 &&
    compareTaskStates(desiredState, "COMPLETE") <= 0 &&
    isOnNode({ status })
  );
}

/**
 * Uses the service's constraints rather than the task's. An update that changes only constraints keeps tasks whose
 * nodes satisfy them, and those tasks retain their old spec.
 */
function isWellPlaced(view: ReadView, node: Node, task: Task): boolean {
  return meetsConstraints(findServiceOf(view, task)?.spec.task ?? task.spec, node);
}
