// Sends a directory's readers after its writer, which a move, a restore or a choice has brought to another host.

import type { Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { findDataNode, listDirectories, listLeftReaders } from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  hostPathOf,
  listParents,
} from "@swarmkit/spec/directories";
import { findServiceOf } from "@swarmkit/spec/in-force";
import { isHeld } from "@swarmkit/spec/local-data";
import type { Millis } from "../../lib/time.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import { rejectOnOtherCopy } from "./enforce-copies.ts";

/** A reader that cannot follow keeps running, and becomes a problem. */
export function followDirectories(store: Batch, event: StoreEvent, now: Millis): void {
  const isMeant = ({ id }: Task): boolean => event.table !== "task" || event.object.id === id;
  for (const record of listAffected(store, event))
    for (const task of listLeftReaders(store, record).filter(isMeant))
      if (canFollow(store, task, record)) rejectOnOtherCopy(store, task, record.path, now);
}

function listAffected(view: ReadView, event: StoreEvent): readonly DirectoryRecord[] {
  if (event.kind !== "update") return [];
  if (event.table === "resource" && event.object.kind === directoryRecords.kind) {
    const record = directoryRecords.read(event.object);
    return directoryRecords.read(event.old).nodeId === record.nodeId ? [] : [record];
  }
  // A restore holds the readers on their node while the directory moves.
  if (event.table !== "task" || event.object.status.state !== "RUNNING") return [];
  const paths = event.old.status.state === "RUNNING" ? [] : listRead(event.object);
  if (paths.length === 0 || wasSentOn(view, event.object)) return [];
  return paths
    .flatMap((path) => [path, ...listParents(path)])
    .flatMap((path) => listDirectories(view, path));
}

function listRead({ spec }: Task): readonly string[] {
  return spec.container?.mounts.flatMap((it) => (it.readonly && hostPathOf(it)) || []) ?? [];
}

/** The scheduler has then found no better node, and would return the replica again. */
function wasSentOn(view: ReadView, { nodeId, serviceId, slot }: Task): boolean {
  return view
    .find("task", { by: "slot", serviceId, slot })
    .some((it) => it.nodeId === nodeId && it.status.state === "REJECTED");
}

function canFollow(view: ReadView, task: Task, { nodeId }: DirectoryRecord): boolean {
  const [node, own] = [view.get("node", nodeId), findDataNode(view, task)];
  if (node === undefined || isHeld(task) || (own?.isRequired && own.nodeId !== nodeId))
    return false;
  return meetsConstraints(findServiceOf(view, task)?.spec.task ?? task.spec, node);
}
