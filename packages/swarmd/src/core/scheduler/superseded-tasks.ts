// A change needs no consent to unmount what a waiting task has yet to write. That task must then not start ahead of the
// update that replaces it, or the replica would write files and lose them.
import type { Task } from "@swarmkit/proto/types";
import { isTaskDirty } from "@swarmkit/spec";
import { bindingsOf, protectsData } from "@swarmkit/spec/data-model";
import { isPinned } from "@swarmkit/spec/in-force";
import type { ReadView } from "../store/types.ts";

/** Returns why the task must not be assigned. Only a change of its service can release it. */
export function explainSuperseded(task: Task, view: ReadView): string | undefined {
  const service = view.get("service", task.serviceId);
  if (service === undefined || task.jobIteration !== undefined) return undefined;
  const state = service.updateStatus?.state ?? "UPDATING";
  if (state !== "UPDATING" && state !== "ROLLBACK_STARTED") return undefined;
  const kept = service.spec.task.container?.mounts ?? [];
  const dropped = (task.spec.container?.mounts ?? []).filter(
    ({ source, target }) => !kept.some((it) => it.source === source && it.target === target),
  );
  if (dropped.length === 0 || !protectsData(view, service.spec)) return undefined;
  const node = view.get("node", task.nodeId);
  if (!isTaskDirty(service, task, node) || isPinned(view, service, task)) return undefined;
  const unwritten = bindingsOf(view, task)
    .filter((it) => it.isWritable && it.role !== "scratch")
    .filter((it) => it.isUnused || !(it.location ?? it.directory ?? it.place))
    .find((it) => dropped.some(({ source }) => source === it.source));
  return unwritten && "waits to be replaced, because the update removes one of its mounts";
}
