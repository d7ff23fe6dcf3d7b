// The leader's side of the two phases of a move that transfer data. The shell and the simulator perform the jobs.
import type { Node, Task } from "@swarmkit/proto/types";
import { localVolumesOf, type MoveRecord, moveRecords } from "@swarmkit/spec/stateful";
import { expandContainer } from "../container/expand-container.ts";
import { hostOf } from "../model/engine-support.ts";
import { findRecord, putRecord } from "../store/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

export interface CopyEnd {
  readonly nodeId: string;
  readonly hostname: string;
  /** The same volumes in the same order on both ends. Templates can make their names differ. */
  readonly volumes: readonly string[];
}

export interface CopyPlan {
  readonly source: CopyEnd;
  readonly target: CopyEnd;
}

/** Identifies one phase of one attempt. */
export interface CopyJob {
  readonly key: string;
  readonly taskId: string;
  /** `copying` runs while the task does, and `syncing` after it has stopped. */
  readonly phase: "copying" | "syncing";
}

export function findCopyJob(
  key: string,
  { phase, taskId, error }: MoveRecord,
): CopyJob | undefined {
  const isDue = (phase === "copying" || phase === "syncing") && error === "";
  return isDue ? { key, taskId, phase } : undefined;
}

/** Returns undefined if the task or one of the nodes is gone. The mover then aborts the move. */
export function planCopy(view: ReadView, move: MoveRecord): CopyPlan | undefined {
  const task = view.get("task", move.taskId);
  const [source, target] = [move.sourceId, move.targetId].map((id) => view.get("node", id));
  return task && source && target && { source: toEnd(task, source), target: toEnd(task, target) };
}

/** `error` is undefined if the job succeeded. */
export function finishCopy(transaction: WriteTransaction, job: CopyJob, error?: string): void {
  const phase = job.phase === "copying" ? "copied" : "synced";
  reportCopy(transaction, job, error === undefined ? { phase } : { error });
}

/** Does nothing if the move has been aborted or replaced since the job began. */
export function reportCopy(
  transaction: WriteTransaction,
  job: CopyJob,
  changes: Partial<MoveRecord>,
): void {
  const move = findRecord(transaction, moveRecords, job.key);
  if (move?.taskId !== job.taskId || findCopyJob(job.key, move)?.phase !== job.phase) return;
  putRecord(transaction, moveRecords, job.key, { ...move, ...changes });
}

function toEnd(task: Task, node: Node): CopyEnd {
  const { container } = task.spec;
  const names = localVolumesOf(task.spec);
  const mounts = container?.mounts ?? [];
  const scope = node.description ?? { hostname: "" };
  const expanded = container && expandContainer({ ...task, nodeId: node.id }, container, scope);
  const actual = expanded?.ok ? expanded.value.mounts : mounts;
  const volumes = names.map(
    (name) => actual[mounts.findIndex(({ source }) => source === name)]?.source ?? name,
  );
  return { nodeId: node.id, hostname: hostOf(node), volumes };
}
