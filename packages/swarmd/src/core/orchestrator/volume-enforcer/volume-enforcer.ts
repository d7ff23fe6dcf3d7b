// Rejects tasks that use a volume that is being drained. The orchestrator then replaces them. Reads volumes and tasks,
// and writes Task.status.
import type { Task, Volume } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal } from "@swarmkit/spec";
import { type Millis, toTimestamp } from "../../lib/time.ts";
import type { Component } from "../../store/component.ts";
import type { Batch, Commit } from "../../store/types.ts";
import { mustWrite } from "../writes.ts";

export class VolumeEnforcer implements Component {
  readonly name = "volume-enforcer";

  start(store: Batch, now: Millis): void {
    for (const volume of store.find("volume", { by: "all" })) rejectUsers(volume, store, now);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    for (const { table, kind, object } of commit.events) {
      if (table === "volume" && kind !== "remove") rejectUsers(object, store, now);
    }
  }

  tick(): void {}

  nextDeadline(): undefined {
    return undefined;
  }
}

function rejectUsers({ id, spec, publishStatus }: Volume, store: Batch, now: Millis): void {
  if (spec.availability !== "DRAIN") return;
  // Only nodes to which the volume is published can have tasks that use it, because the scheduler writes both together.
  const tasks = publishStatus.flatMap(({ nodeId }) => store.find("task", { by: "node", nodeId }));
  for (const task of tasks) {
    if (!isUser(task, id)) continue;
    store.update((transaction) => {
      const current = transaction.get("task", task.id);
      if (current === undefined || !isUser(current, id)) return;
      const status = {
        ...current.status,
        state: "REJECTED",
        message: "task rejected by volume enforcer",
        err: "attached to volume which is being drained",
        timestamp: toTimestamp(now),
      } as const;
      mustWrite(transaction.update("task", { ...current, status }));
    });
  }
}

function isUser({ desiredState, status, volumes }: Task, volumeId: string): boolean {
  return (
    volumes.some(({ id }) => id === volumeId) &&
    compareTaskStates(desiredState, "COMPLETE") <= 0 &&
    !isTerminal(status.state)
  );
}
