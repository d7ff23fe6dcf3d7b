// Decides whether a service's tasks may be moved for balance, and starts its rebalance.
import type { Service } from "@swarmkit/proto/types";
import { isUpdatePaused, isUpdateUnderWay } from "@swarmkit/spec";
import { findHomeOf } from "@swarmkit/spec/directories";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { hasStickyVolumes, isLocalVolume, isWritableBind } from "@swarmkit/spec/local-data";
import { localVolumesObstacle, newRebalance, rebalanceRecords } from "@swarmkit/spec/placement";
import { findRecord, putRecord } from "../../records/records.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";

/** Returns why the service cannot be rebalanced, as a clause. */
export function findRebalanceObstacle(service: Service, view?: ReadView): string | undefined {
  const { spec } = service;
  const mounts = spec.task.container?.mounts ?? [];
  if (spec.replicated === undefined || serviceMarkers.run in spec.annotations.labels)
    return "it is not a replicated service";
  if (hasStickyVolumes(spec) || mounts.some(isLocalVolume)) return localVolumesObstacle;
  if (mounts.some(isWritableBind)) return "it writes to a bind mount";
  if (view && findHomeOf(view, spec)) return "it mounts files of its stack's directory";
  if (mounts.some(({ type }) => type === "CLUSTER")) return "it has cluster volumes";
  if (spec.task.restart?.condition === "NONE") return "its restart condition allows no replacement";
  if (isUpdateUnderWay(service)) return "its update is in progress";
  return isUpdatePaused(service) ? "its update is held or paused" : undefined;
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
