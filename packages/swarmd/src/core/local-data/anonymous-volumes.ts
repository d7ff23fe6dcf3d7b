// Adds kept mounts to services and tasks that already exist. No version changes, so no task is replaced.

import type { ImageVolumes, Node, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { canKeepVolumes, keepsAnonymousVolumes } from "@swarmkit/spec/data-model";
import { mountRolesPolicy } from "@swarmkit/spec/data-policies";
import { addKeptMounts } from "@swarmkit/spec/kept-mounts";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { ownerIdOf, runKey, runRecords } from "@swarmkit/spec/releases";
import { readKeepLabel } from "../container/keep-volumes.ts";
import { withTaskLabels } from "../model/task-markers.ts";
import { findRecord } from "../records/records.ts";
import { expandInMounts } from "../releases/run-spec.ts";
import type { ReadView, WriteTransaction } from "../store/types.ts";

/** Returns the task as its node must see it, or the same object. A task that has begun to keep its volumes goes on. */
export function withKeepLabel(view: ReadView, task: Task, node: Node | undefined): Task {
  const owner = findHookOwner(view, task);
  const spec = (owner ?? view.get("service", task.serviceId))?.spec;
  const present = readKeepLabel(task);
  if (spec === undefined || node === undefined) return task;
  if (present === undefined && !(keepsAnonymousVolumes(view, spec) && canKeepVolumes(node)))
    return task;
  const roles = readLabel(spec.annotations.labels, mountRolesPolicy.label) ?? "";
  const labels = {
    [taskMarkers.keepsVolumes]: roles,
    ...(owner && {
      [taskMarkers.keepsVolumesFor]: `${spec.annotations.name}.${spec.global ? 0 : 1}`,
    }),
  };
  return keepInTask(roles === present ? task : withTaskLabels(task, labels), spec, []);
}

/** A pre-deploy hook meets a new image's volumes before its service does, so it stands in for the first replica. */
function findHookOwner(view: ReadView, task: Task): Service | undefined {
  const ownerId = ownerIdOf({ annotations: task.serviceAnnotations });
  const owner = ownerId === undefined ? undefined : view.get("service", ownerId);
  if (owner === undefined || !(owner.spec.replicated ?? owner.spec.global)) return undefined;
  const run = findRecord(
    view,
    runRecords,
    runKey({ ownerId: owner.id, serviceId: task.serviceId }),
  );
  return run?.trigger === "hook" ? owner : undefined;
}

/** The previous spec gets the mounts too, because the slots of a held update still run it, unless only a hook has them. */
export function keepInService(
  transaction: WriteTransaction,
  service: Service,
  imageTargets: readonly string[],
  { isOfHook = false }: { readonly isOfHook?: boolean } = {},
): void {
  const keep = (version: ServiceSpec): ServiceSpec => {
    const task = addKeptMounts({ ...service.spec, task: version.task }, imageTargets);
    return task === version.task ? version : { ...version, task };
  };
  const spec = keep(service.spec);
  if (spec === service.spec) return;
  const previousSpec =
    service.previousSpec && (isOfHook ? service.previousSpec : keep(service.previousSpec));
  transaction.update("service", { ...service, spec, previousSpec });
}

/** A node speaks only for its own tasks. Returns whether there was anything new, of which at most `countMax` tasks are stored. */
export function recordImageVolumes(
  transaction: WriteTransaction,
  nodeId: string,
  reported: readonly ImageVolumes[],
  countMax: number,
): boolean {
  let count = 0;
  for (const { targets, taskId } of reported) {
    const task = transaction.get("task", taskId);
    const service =
      task && (findHookOwner(transaction, task) ?? transaction.get("service", task.serviceId));
    if (task?.nodeId !== nodeId || service === undefined || readKeepLabel(task) === undefined)
      continue;
    const kept = keepInTask(task, service.spec, targets);
    if (kept === task) continue;
    transaction.update("task", kept);
    keepInService(transaction, service, targets, { isOfHook: service.id !== task.serviceId });
    count += 1;
    if (count === countMax) break;
  }
  return count > 0;
}

function keepInTask(task: Task, service: ServiceSpec, imageTargets: readonly string[]): Task {
  const spec = addKeptMounts({ ...service, task: task.spec }, imageTargets);
  if (spec === task.spec) return task;
  // A hook has no slot of its own.
  const isHook = task.jobIteration !== undefined;
  const container = isHook && spec.container && expandInMounts(spec.container, "Task.Slot", "1");
  return { ...task, spec: container ? { ...spec, container } : spec };
}
