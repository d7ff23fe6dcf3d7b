// Sends a directory's other users after the writer that a move, a restore or a choice has brought to another host.

import type { Task } from "@swarmkit/proto/types";
import { listDirectories, listLeftUsers } from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  hostPathOf,
  listParents,
} from "@swarmkit/spec/directories";
import { isHeld } from "@swarmkit/spec/local-data";
import type { Millis } from "../../lib/time.ts";
import { hasMounts } from "../../model/volume-sources.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import { rejectOnOtherCopy } from "./enforce-copies.ts";

/** A user that cannot follow waits. */
export function followDirectories(store: Batch, event: StoreEvent, now: Millis): void {
  if (event.table === "task" && !hasMounts(event.object)) return;
  for (const record of listAffected(store, event))
    for (const { binding, task: left } of listLeftUsers(store, record)) {
      const task = store.get("task", left.id);
      const isMeant =
        event.table !== "task" || (event.object.id === left.id && !binding.isWritable);
      if (task && isMeant && !isHeld(task)) rejectOnOtherCopy(store, task, record.path, now);
    }
}

function listAffected(view: ReadView, event: StoreEvent): readonly DirectoryRecord[] {
  if (event.kind !== "update") return [];
  if (event.table === "resource" && event.object.kind === directoryRecords.kind) {
    const [old, record] = [directoryRecords.read(event.old), directoryRecords.read(event.object)];
    if (old.nodeId === record.nodeId) return [];
    // An empty directory is no old copy, but its users must not stay there either.
    const isLeft = old.localOn === old.hostname && old.hostname !== record.hostname;
    const left = new Set([...record.formerHostnames, ...(isLeft ? [old.hostname] : [])]);
    return [{ ...record, formerHostnames: [...left] }];
  }
  // A restore holds the readers on their node while the directory moves.
  if (event.table !== "task" || event.object.status.state !== "RUNNING") return [];
  const paths = event.old.status.state === "RUNNING" ? [] : listRead(event.object);
  if (paths.length === 0 || wasSentOn(view, event.object)) return [];
  return paths
    .flatMap((path) => [path, ...listParents(path)])
    .flatMap((path) => listDirectories(view, path));
}

/** A writer's own start decides where its directory is. */
function listRead({ spec }: Task): readonly string[] {
  return spec.container?.mounts.flatMap((it) => (it.readonly && hostPathOf(it)) || []) ?? [];
}

/** The scheduler has then found no better node, and would return the replica again. */
function wasSentOn(view: ReadView, { nodeId, serviceId, slot }: Task): boolean {
  return view
    .find("task", { by: "slot", serviceId, slot })
    .some((it) => it.nodeId === nodeId && it.status.state === "REJECTED");
}
