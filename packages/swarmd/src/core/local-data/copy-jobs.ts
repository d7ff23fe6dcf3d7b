// The leader's side of the two phases of a move that transfer data. The shell and the simulator perform the jobs.

import type { Node, Task } from "@swarmkit/proto/types";
import { findCopy } from "@swarmkit/spec/data-model";
import {
  isTemplated,
  listMoveTaskIds,
  type MoveRecord,
  moveRecords,
} from "@swarmkit/spec/local-data";
import { hasFeature } from "@swarmkit/spec/policies";
import { toMarker } from "@swarmkit/spec/records";
import { expandContainer } from "../container/expand-container.ts";
import { hostOf } from "../model/engine-support.ts";
import { toClaim, type VolumeClaim } from "../model/volume-claims.ts";
import { findRecord, putRecord } from "../records/records.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

export interface CopyEnd {
  readonly nodeId: string;
  readonly hostname: string;
  /** The same volumes in the same order on both ends. Templates can make their names differ. */
  readonly volumes: readonly string[];
  readonly keepsMarkers: boolean;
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

/** Returns undefined if one of the nodes is gone. The mover then aborts the move. */
export function planCopy(view: ReadView, move: MoveRecord): CopyPlan | undefined {
  const tasks = listMoveTaskIds(move).flatMap((id) => view.get("task", id) ?? []);
  const [source, target] = [move.sourceId, move.targetId].map((id) => {
    const node = view.get("node", id);
    return node && toEnd(move.volumes, tasks, node);
  });
  return source && target && { source, target };
}

/** Returns what the index knows about each of one end's volumes. */
export function findMarkers(view: ReadView, end: CopyEnd): readonly (VolumeClaim | undefined)[] {
  return end.volumes.map((name) => {
    const record = findCopy(view, name, end.nodeId);
    return record && { ...toMarker(record), basedOn: toClaim(record).basedOn };
  });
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

function toEnd(names: readonly string[], tasks: readonly Task[], node: Node): CopyEnd {
  const volumes = names.flatMap((name) =>
    isTemplated(name) ? tasks.flatMap((task) => expandName(name, task, node)) : name,
  );
  const keepsMarkers = hasFeature(node, "volume-markers");
  return { nodeId: node.id, hostname: hostOf(node), volumes: [...new Set(volumes)], keepsMarkers };
}

/** Returns nothing if the task does not mount the volume. */
function expandName(name: string, task: Task, node: Node): readonly string[] {
  const { container } = task.spec;
  const index = container?.mounts.findIndex(({ source }) => source === name) ?? -1;
  if (container === undefined || index < 0) return [];
  const scope = node.description ?? { hostname: "" };
  const expanded = expandContainer({ ...task, nodeId: node.id }, container, scope);
  return [(expanded.ok ? expanded.value.mounts[index]?.source : undefined) ?? name];
}
