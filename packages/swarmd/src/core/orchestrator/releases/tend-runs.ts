// Records the results of a service's runs, stops those that take too long, and removes the oldest.
import type { Service } from "@swarmkit/proto/types";
import { isWanted, toDuration } from "@swarmkit/spec";
import { formatDuration } from "@swarmkit/spec/parse";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  cronHistoryPolicy,
  cronTimeoutPolicy,
  preDeployTimeoutPolicy,
  type RunRecord,
  runKey,
  runRecords,
} from "@swarmkit/spec/releases";
import { earliest, type Millis } from "../../lib/time.ts";
import { putRecord, removeRecord } from "../../records/records.ts";
import { toRetiredSpec } from "../../releases/run-spec.ts";
import { isRunActive, listRuns } from "../../releases/runs.ts";
import type { Batch, WriteTransaction } from "../../store/types.ts";
import { isDone } from "../task-health.ts";
import { setDesiredState, updateService } from "../writes.ts";
import { findObstacle, judgeRun, type RunVerdict } from "./judge-run.ts";

/** Returns when the next run times out. */
export function tendRuns(store: Batch, owner: Service, now: Millis): Millis | undefined {
  const deadlines = listRuns(store, owner.id).map((run) => tendRun(store, owner, run, now));
  removeOldRuns(store, owner);
  return earliest(deadlines);
}

/** Stops the run's tasks, and makes sure that it gets no more. */
export function finishRun(store: Batch, run: RunRecord, verdict: RunVerdict, now: Millis): void {
  store.update((transaction) => retireRun(transaction, run, verdict, now));
  stopTasks(store, run);
}

export function retireRun(
  tx: WriteTransaction,
  run: RunRecord,
  verdict: RunVerdict,
  now: Millis,
): void {
  const job = tx.get("service", run.serviceId);
  if (job !== undefined) updateService(tx, job, { spec: toRetiredSpec(job.spec) });
  putRecord(tx, runRecords, runKey(run), { ...run, ...verdict, endedAt: Math.floor(now) });
}

export function removeRun(store: Batch, run: RunRecord): void {
  store.update((transaction) => {
    transaction.remove("service", run.serviceId);
    removeRecord(transaction, runRecords, runKey(run));
  });
}

function tendRun(store: Batch, owner: Service, run: RunRecord, now: Millis): Millis | undefined {
  const job = store.get("service", run.serviceId);
  if (job === undefined) return undefined;
  if (run.result !== "running") {
    // The previous leader may have failed halfway through stopping them.
    stopTasks(store, run);
    return undefined;
  }
  const timeoutMs = readPolicy(
    run.trigger === "hook" ? preDeployTimeoutPolicy : cronTimeoutPolicy,
    owner.spec,
  );
  const deadline = run.startedAt + timeoutMs;
  const verdict =
    judgeRun(store, job) ?? (deadline <= now ? timeOut(store, run, timeoutMs) : undefined);
  if (verdict === undefined) return Number.isFinite(deadline) ? deadline : undefined;
  finishRun(store, run, verdict, now);
  return undefined;
}

function timeOut(store: Batch, { serviceId }: RunRecord, timeoutMs: Millis): RunVerdict {
  const what = `timed out after ${formatDuration(toDuration(timeoutMs))}`;
  const obstacle = findObstacle(store, serviceId);
  return { result: "timed-out", error: obstacle === undefined ? what : `${what} (${obstacle})` };
}

function stopTasks(store: Batch, { serviceId }: RunRecord): void {
  for (const task of store.find("task", { by: "service", serviceId })) {
    if (!isWanted(task) || isDone(task)) continue;
    store.update((transaction) => setDesiredState(transaction, task.id, "SHUTDOWN"));
  }
}

/** Failures are counted separately, so that successes do not push out the log that explains one. */
function removeOldRuns(store: Batch, owner: Service): void {
  const history = readPolicy(cronHistoryPolicy, owner.spec);
  const room = { hook: 1, succeeded: history, failed: history };
  for (const run of listRuns(store, owner.id)) {
    const kind =
      run.trigger === "hook" ? "hook" : run.result === "succeeded" ? "succeeded" : "failed";
    const isRemoved = store.get("service", run.serviceId) === undefined;
    if (!isRemoved && run.result !== "running") room[kind] -= 1;
    if ((isRemoved || room[kind] < 0) && !isRunActive(store, run)) removeRun(store, run);
  }
}
