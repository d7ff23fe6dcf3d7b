// Removes pending nodes whose machines have stopped requesting to join. Its only write is removing Node objects.
import type { Millis } from "../lib/time.ts";
import { isPendingNode } from "../model/pending-node.ts";
import type { Component } from "../store/component.ts";
import type { Batch, Commit } from "../store/types.ts";
import { ageOf, findPending, pendingLifetimeMs } from "./admission.ts";

/** Interval between scans while any node is pending. */
export const reapIntervalMs: Millis = 3_600_000;

export class PendingNodeReaper implements Component {
  readonly name = "pending-node-reaper";
  #lookAt: Millis | undefined;

  start(store: Batch, now: Millis): void {
    this.tick(store, now);
  }

  handle(commit: Commit, store: Batch, now: Millis): void {
    if (this.#lookAt !== undefined) return;
    const isNew = commit.events.some(({ table, kind }) => table === "node" && kind === "create");
    if (isNew) this.tick(store, now);
  }

  tick(store: Batch, now: Millis): void {
    const pending = findPending(store);
    const forgotten = pending.filter((node) => ageOf(node, now) >= pendingLifetimeMs);
    for (const { id } of forgotten) {
      store.update((transaction) => {
        const node = transaction.get("node", id);
        if (node !== undefined && isPendingNode(node)) transaction.remove("node", id);
      });
    }
    this.#lookAt = pending.length > forgotten.length ? now + reapIntervalMs : undefined;
  }

  nextDeadline(): Millis | undefined {
    return this.#lookAt;
  }
}
