// Sends a directory's other users after the writer that a move, a restore or a choice has brought to another host.

import type { Task } from "@swarmkit/proto/types";
import { canFollow, listDirectories, listLeftUsers } from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  directoryRecords,
  hostPathOf,
  listParents,
} from "@swarmkit/spec/directories";
import { isHeld } from "@swarmkit/spec/local-data";
import type { Millis } from "../../lib/time.ts";
import type { Batch, ReadView, StoreEvent } from "../../store/types.ts";
import { rejectOnOtherCopy } from "./enforce-copies.ts";

/** A reader that cannot follow keeps running, and becomes a problem. A writer stops in any case, and waits. */
export function followDirectories(store: Batch, event: StoreEvent, now: Millis): void {
  const isMeant = ({ id }: Task): boolean => event.table !== "task" || event.object.id === id;
  for (const record of listAffected(store, event)) {
    const node = store.get("node", record.nodeId);
    for (const user of listLeftUsers(store, record)) {
      const task = store.get("task", user.task.id);
      if (!node || !task || !isMeant(task) || isHeld(task)) continue;
      if (user.binding.isWritable || canFollow(store, user, record.path, node))
        rejectOnOtherCopy(store, task, record.path, now);
    }
  }
}

function listAffected(view: ReadView, event: StoreEvent): readonly DirectoryRecord[] {
  if (event.kind !== "update") return [];
  if (event.table === "resource" && event.object.kind === directoryRecords.kind) {
    const record = directoryRecords.read(event.object);
    return directoryRecords.read(event.old).nodeId === record.nodeId ? [] : [record];
  }
  // A restore holds the other users on their node while the directory moves.
  if (event.table !== "task" || event.object.status.state !== "RUNNING") return [];
  const paths = event.old.status.state === "RUNNING" ? [] : listPaths(event.object);
  if (paths.length === 0 || wasSentOn(view, event.object)) return [];
  return paths
    .flatMap((path) => [path, ...listParents(path)])
    .flatMap((path) => listDirectories(view, path));
}

function listPaths({ spec }: Task): readonly string[] {
  return spec.container?.mounts.flatMap((it) => hostPathOf(it) || []) ?? [];
}

/** The scheduler has then found no better node, and would return the replica again. */
function wasSentOn(view: ReadView, { nodeId, serviceId, slot }: Task): boolean {
  return view
    .find("task", { by: "slot", serviceId, slot })
    .some((it) => it.nodeId === nodeId && it.status.state === "REJECTED");
}
