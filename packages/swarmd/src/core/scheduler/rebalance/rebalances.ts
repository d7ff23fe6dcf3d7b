// Decides whether a service's tasks may be moved for balance, and starts its rebalance.
import type { Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isUpdatePaused, isUpdateUnderWay, isWanted } from "@swarmkit/spec";
import { isPortable } from "@swarmkit/spec/data-model";
import { findHomeOf } from "@swarmkit/spec/directories";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { hasStickyVolumes, isLocalVolume, isWritableBind } from "@swarmkit/spec/local-data";
import { localVolumesObstacle, newRebalance, rebalanceRecords } from "@swarmkit/spec/placement";
import { findRecord, putRecord } from "../../records/records.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";

/** Returns why the service cannot be rebalanced, as a clause. Without a view, the service's data is not considered. */
export function findRebalanceObstacle(
  service: Service,
  view?: ReadView,
  hasMoved = false,
): string | undefined {
  const { spec } = service;
  if (spec.replicated === undefined || serviceMarkers.run in spec.annotations.labels)
    return "it is not a replicated service";
  const tie = view && findDataObstacle(service, view, hasMoved);
  if (tie !== undefined) return tie;
  if (spec.task.container?.mounts.some(({ type }) => type === "CLUSTER"))
    return "it has cluster volumes";
  if (spec.task.restart?.condition === "NONE") return "its restart condition allows no replacement";
  if (isUpdateUnderWay(service)) return "its update is in progress";
  return isUpdatePaused(service) ? "its update is held or paused" : undefined;
}

function findDataObstacle(
  { id, spec }: Service,
  view: ReadView,
  hasMoved: boolean,
): string | undefined {
  const tie = hasMoved ? undefined : describeHostData(spec);
  const mayMove = (task: Task): boolean =>
    isWanted(task) && task.nodeId !== "" && isPortable(view, task);
  if (tie && !view.find("task", { by: "service", serviceId: id }).some(mayMove)) return tie;
  return findHomeOf(view, spec) && "it mounts files of its stack's directory";
}

/** Omits the tasks that their data ties to their nodes. */
export function omitTied(view: ReadView, { spec }: Service, tasks: Task[]): Task[] {
  return describeHostData(spec) ? tasks.filter((task) => isPortable(view, task)) : tasks;
}

function describeHostData(spec: ServiceSpec): string | undefined {
  const mounts = spec.task.container?.mounts ?? [];
  if (hasStickyVolumes(spec) || mounts.some(isLocalVolume)) return localVolumesObstacle;
  return mounts.some(isWritableBind) ? "it writes to a bind mount" : undefined;
}

/** A rebalance that is running continues, and a user's request lifts the limits of an automatic one. */
export function startRebalance(tx: WriteTransaction, { id }: Service, isAutomatic: boolean): void {
  const old = findRecord(tx, rebalanceRecords, id);
  const record =
    old?.state === "running"
      ? { ...old, isAutomatic: old.isAutomatic && isAutomatic }
      : { ...newRebalance, isAutomatic };
  putRecord(tx, rebalanceRecords, id, record);
}
