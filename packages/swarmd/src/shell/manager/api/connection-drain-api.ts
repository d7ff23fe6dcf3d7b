// Connection draining, independent of the protocol. Nodes report the tasks that they no longer route new connections
// to, and a task's own node waits until all have done so.
import type { AwaitDrainedRequest, ReportDrainedRequest } from "@swarmkit/proto/types";
import { DrainTracker } from "../../../core/endpoints/drain-tracker.ts";
import type { Commit } from "../../../core/store/types.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { StoreClient } from "../store/store-client.ts";

export class ConnectionDrainApi {
  readonly #store: StoreClient;
  readonly #tracker = new DrainTracker();
  /** One promise per task, shared by all its waiters. */
  readonly #waits = new Map<string, PromiseWithResolvers<void>>();

  constructor(store: StoreClient) {
    this.#store = store;
  }

  start(): void {}

  handle(commit: Commit): void {
    for (const taskId of this.#tracker.handle(commit, this.#store.view())) this.#answer(taskId);
  }

  /** Nodes report again to the next leader. */
  stop(): void {
    this.#tracker.clear();
    const refusal = new RefusalError("unavailable", "this manager is no longer the leader");
    for (const { reject } of this.#waits.values()) reject(refusal);
    this.#waits.clear();
  }

  report(nodeId: string, { taskIds }: ReportDrainedRequest): void {
    const drained = this.#tracker.report(nodeId, taskIds, this.#store.view());
    for (const taskId of drained) this.#answer(taskId);
  }

  /** Resolves when no node routes new connections to the task, or the task has stopped. */
  async wait(nodeId: string, { taskId }: AwaitDrainedRequest): Promise<void> {
    const view = this.#store.view();
    const isOwn = view.get("task", taskId)?.nodeId === nodeId;
    const isDrained = isOwn ? this.#tracker.isDrained(taskId, view) : undefined;
    if (isDrained === undefined) {
      throw new RefusalError("not-found", `task ${taskId} is not being stopped on this node`);
    }
    if (isDrained) return;
    const wait = this.#waits.get(taskId) ?? Promise.withResolvers<void>();
    this.#waits.set(taskId, wait);
    await wait.promise;
  }

  #answer(taskId: string): void {
    this.#waits.get(taskId)?.resolve();
    this.#waits.delete(taskId);
  }
}
