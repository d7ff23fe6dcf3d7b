// A change needs no consent to unmount what a waiting task has yet to write. That task must then not start ahead of the
// update that replaces it, however long that is paused or held, or the replica would write files and lose them.

import type { Service, Task } from "@swarmkit/proto/types";
import { isTaskDirty, isUpdatePaused, mayBeRunning } from "@swarmkit/spec";
import { bindingsOf, protectsData } from "@swarmkit/spec/data-model";
import { isPinned } from "@swarmkit/spec/in-force";
import { toMs } from "@swarmkit/spec/text";
import { statusTime } from "../model/task-time.ts";
import { hasMounts } from "../model/volume-sources.ts";
import type { ReadView } from "../store/types.ts";

const reason = "waits to be replaced, because the update removes one of its mounts";

/** Returns why the task must not be assigned. Only a change of its service can release it. */
export function explainSuperseded(task: Task, view: ReadView): string | undefined {
  const service = hasMounts(task) ? view.get("service", task.serviceId) : undefined;
  if (service === undefined || task.jobIteration !== undefined) return undefined;
  const kept = service.spec.task.container?.mounts ?? [];
  const dropped = (task.spec.container?.mounts ?? []).filter(
    ({ source, target }) => !kept.some((it) => it.source === source && it.target === target),
  );
  if (dropped.length === 0 || !protectsData(view, service.spec)) return undefined;
  if (!isTaskDirty(service, task, view.get("node", task.nodeId))) return undefined;
  const unwritten = bindingsOf(view, task)
    .filter((it) => it.isWritable && it.role !== "scratch")
    .filter((it) => it.isUnused || !(it.location ?? it.directory ?? it.place))
    .filter((it) => dropped.some(({ source }) => source === it.source));
  if (unwritten.length === 0) return undefined;
  if (!isUpdatePaused(service) && !isPinned(view, service, task)) return reason;
  return unwritten.every(({ source }) => wasInUse(view, service, source))
    ? undefined
    : `${reason}; let the update continue, or roll it back`;
}

/** A running replica's empty mount counts as data, so the update has had consent to remove it. */
function wasInUse(view: ReadView, { id, updateStatus }: Service, source: string): boolean {
  const since = toMs(updateStatus?.startedAt);
  return view
    .find("task", { by: "service", serviceId: id })
    .some(
      (it) =>
        (mayBeRunning(it) || (it.status.container?.containerId && statusTime(it) >= since)) &&
        it.spec.container?.mounts.some((mount) => mount.source === source),
    );
}
