// Stands in for the nodes, storage plugins and volume copies in a plan. Everything succeeds, after a fixed delay.
import type { Task, TaskState, Volume } from "@swarmkit/proto/types";
import { compareTaskStates, isTerminal, isWanted } from "@swarmkit/spec";
import { moveRecords } from "@swarmkit/spec/local-data";
import { DeadlineQueue } from "../lib/deadline-queue.ts";
import { type Millis, toTimestamp } from "../lib/time.ts";
import { findCopyJob, finishCopy } from "../local-data/copy-jobs.ts";
import { changedKey, findRecord } from "../records/records.ts";
import { type Component, listInherited, type Term } from "../store/component.ts";
import { batchChangesMax } from "../store/limits.ts";
import type { Batch, Commit, WriteTransaction } from "../store/types.ts";

/** A node is slower than the leader, which therefore always decides before a task has stopped and freed its resources. */
const latencyMs: Millis = 100;

export class IdealNodes implements Component {
  readonly name = "ideal-nodes";
  readonly #steps = new DeadlineQueue();
  readonly #finishesJobs: boolean;

  constructor(finishesJobs: boolean) {
    this.#finishesJobs = finishesJobs;
  }

  start(store: Batch, now: Millis, term?: Term): void {
    for (const task of listInherited(store, term)) {
      // Nobody knows how long a job that is already running will take.
      const isRunningJob = task.desiredState === "COMPLETE" && task.status.state === "RUNNING";
      if (!isRunningJob || this.#finishesJobs) this.#schedule(task, now);
    }
  }

  handle({ events }: Commit, store: Batch, now: Millis): void {
    for (const event of events) {
      if (event.table === "task") this.#schedule(event.object, now);
      else if (event.table === "volume")
        store.update((tx) => serveVolume(tx, tx.get("volume", event.object.id)));
      const key = changedKey(event, moveRecords);
      const move = key === undefined ? undefined : findRecord(store, moveRecords, key);
      const job = move && findCopyJob(key ?? "", move);
      if (job !== undefined) store.update((tx) => finishCopy(tx, job));
    }
  }

  tick(store: Batch, now: Millis): void {
    for (const id of this.#steps.takeDue(now, batchChangesMax)) {
      store.update((tx) => {
        const task = tx.get("task", id);
        const state = task && findNextState(task);
        if (
          task === undefined ||
          state === undefined ||
          tx.get("node", task.nodeId)?.status.state !== "READY"
        )
          return;
        const timestamp = toTimestamp(now);
        tx.update("task", {
          ...task,
          status: { ...task.status, state, err: "", timestamp, appliedAt: timestamp },
        });
      });
    }
  }

  nextDeadline(): Millis | undefined {
    return this.#steps.next();
  }

  #schedule(task: Task, now: Millis): void {
    if (findNextState(task) !== undefined && this.#steps.get(task.id) === undefined)
      this.#steps.set(task.id, now + latencyMs);
  }
}

function findNextState(task: Task): TaskState | undefined {
  const { desiredState, status } = task;
  if (isTerminal(status.state) || compareTaskStates(status.state, "ASSIGNED") < 0) return undefined;
  if (!isWanted(task)) return "SHUTDOWN";
  return compareTaskStates(status.state, desiredState) < 0 ? desiredState : undefined;
}

function serveVolume(tx: WriteTransaction, volume: Volume | undefined): void {
  if (volume === undefined) return;
  const publishStatus = volume.publishStatus.filter(
    ({ state }) => state !== "PENDING_NODE_UNPUBLISH" && state !== "PENDING_UNPUBLISH",
  );
  if (volume.volumeInfo !== undefined && publishStatus.length === volume.publishStatus.length)
    return;
  const created = {
    volumeId: volume.id,
    capacityBytes: 0,
    volumeContext: {},
    accessibleTopology: [],
  };
  tx.update("volume", { ...volume, publishStatus, volumeInfo: volume.volumeInfo ?? created });
}
