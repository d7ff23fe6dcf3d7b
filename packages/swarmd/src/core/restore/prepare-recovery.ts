// Turns the backup of a lost swarm into the state of a new one, in which nothing runs until its data is back.

import type { ClusterSpec, Service, StoreSnapshot } from "@swarmkit/proto/types";
import { isJob, isTerminal, isWanted } from "@swarmkit/spec";
import {
  backupPolicy,
  currentKey,
  type KitVariables,
  newRecovery,
  newRestore,
  recoveryRecords,
  restoreRecords,
  swarmKey,
} from "@swarmkit/spec/backups";
import { listDirectoryMounts } from "@swarmkit/spec/data-model";
import { hostPathOf, isWithin } from "@swarmkit/spec/directories";
import { findVersionFor, inForce } from "@swarmkit/spec/in-force";
import { localVolumesOf, nameVolumes, slotOfService } from "@swarmkit/spec/local-data";
import { nameSome } from "@swarmkit/spec/parse";
import { isPolicySet } from "@swarmkit/spec/policies";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { findStatus } from "../backups/backup-status.ts";
import { listVanished, recordRemoval } from "../backups/expiry.ts";
import { forkLineage, takeOverRepository } from "../backups/lineage.ts";
import { ensureDefaults, putKit } from "../backups/repository.ts";
import {
  describeFallback,
  describeUnused,
  type RecoveryPoint,
} from "../backups/restores/recovery-point.ts";
import { listAllVolumes } from "../backups/restores/restore-requests.ts";
import { describeNodes } from "../backups/restores/successors.ts";
import { listOwnDataIds } from "../backups/restores/survivor-risks.ts";
import { listUnsaved } from "../backups/saved-data.ts";
import type { ControlContext } from "../control/context.ts";
import { removeNode } from "../control/node-removal.ts";
import { newTask } from "../model/new-task.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { changeSnapshot } from "../store/change-snapshot.ts";
import type { WriteTransaction } from "../store/types.ts";
import { describeRestoredAccess } from "../users/restore.ts";
import { restoreRecordsAfter } from "./record-fates.ts";

interface RecoveryContext
  extends Pick<ControlContext, "findCertificateExpiry" | "ids" | "now">,
    RecoveryPoint {
  readonly kit: KitVariables;
  /** The log index at which the new swarm starts. */
  readonly index: number;
}

export function prepareRecovery(snapshot: StoreSnapshot, context: RecoveryContext): StoreSnapshot {
  const { backup, catalog, ids, index, now, until } = context;
  const { SWARM_DRILL: drill, SWARM_RESTORE_AT: recoveryPoint = "", ...kit } = context.kit;
  return changeSnapshot(snapshot, { index, now }, (tx) => {
    const earlier = findRecord(tx, recoveryRecords, currentKey)?.formerNodes ?? [];
    const formerNodes = earlier.length === 0 ? describeNodes(tx) : earlier;
    const ownIds = listOwnDataIds(tx);
    renewTasks(tx, context);
    // Removal also blacklists the certificates, so a host that turns up again cannot run its old tasks.
    for (const { id } of tx.find("node", { by: "all" }))
      removeNode({ nodeId: id, force: true }, tx, { ...context, members: [] });
    for (const volume of tx.find("volume", { by: "all" }))
      tx.update("volume", { ...volume, publishStatus: [] });
    restoreRecordsAfter("kit", tx, context);
    // The kit may be older than the decision to delete nothing.
    const defaults = ensureDefaults(
      tx,
      kit["RESTIC_REPOSITORY"] ?? "",
      kit["RESTIC_PASSWORD"] ?? "",
    );
    putKit(tx, { ...defaults, ...kit }, Math.floor(now));
    const id = ids().slice(0, 12);
    forkLineage(tx, { id, isDrill: drill === "true", recoveryPoint }, until);
    takeOverRepository(tx, catalog, id);
    const vanished = listVanished(tx, catalog);
    const notes = [
      ...disableAutolock(tx),
      ...describeRestoredAccess(tx, now),
      ...awaitData(tx, context, ownIds),
      ...describeUnused(tx, context),
      ...vanished
        .filter(({ service }) => service !== swarmKey)
        .map(
          ({ id, service }) =>
            `backup ${id} of ${service} has expired or is unreadable, so it was not used`,
        ),
    ].join("\n");
    // The backups that an earlier state names may simply have expired.
    const fallback = recoveryPoint === "" ? describeFallback(tx, catalog) : "";
    recordRemoval(tx, vanished, catalog, "missing");
    const source = { backupId: backup.id, savedAt: backup.timeMs, fallback };
    putRecord(tx, recoveryRecords, currentKey, { ...newRecovery, ...source, formerNodes, notes });
  });
}

/** Each slot keeps its number, which the names of its volumes may contain. Jobs that have finished do not run again. */
function renewTasks(tx: WriteTransaction, { ids, now }: RecoveryContext): void {
  const renewed = new Set<string>();
  for (const task of tx.find("task", { by: "all" })) {
    const { serviceId, slot } = task;
    const stored = tx.get("service", serviceId);
    if (stored !== undefined && isJob(stored.spec) && isTerminal(task.status.state)) continue;
    tx.remove("task", task.id);
    if (stored?.spec.replicated === undefined || !isWanted(task)) continue;
    if (renewed.has(`${serviceId}.${slot}`)) continue;
    renewed.add(`${serviceId}.${slot}`);
    const service = findVersionFor(tx, stored, { slot, nodeId: "" });
    const cluster = findCluster(tx);
    tx.create("task", newTask({ id: ids(), service, cluster, slot, nodeId: "", now }));
  }
}

/** The kit alone must be enough to start the managers. */
function disableAutolock(tx: WriteTransaction): readonly string[] {
  const cluster = findCluster(tx);
  if (!cluster?.spec.encryptionConfig.autoLockManagers) return [];
  const spec: ClusterSpec = { ...cluster.spec, encryptionConfig: { autoLockManagers: false } };
  tx.update("cluster", { ...cluster, spec, unlockKeys: [] });
  return ["autolock is off now; enable it again with 'swarmctl cluster update --autolock'"];
}

/** Holds every local volume until the backups of its writers have been restored. Returns what no backup can have. */
function awaitData(
  tx: WriteTransaction,
  { ids }: RecoveryContext,
  ownIds: ReadonlyMap<string, readonly string[]>,
): readonly string[] {
  const rank = ({ spec }: Service): number =>
    Number(isPolicySet(backupPolicy, spec)) +
    2 * Number(findStatus(tx, spec.annotations.name).savedAt > 0);
  const services = tx
    .find("service", { by: "all" })
    .filter(({ spec }) => ownerIdOf(spec) === undefined)
    .map((service) => inForce(tx, service))
    .sort((left, right) => rank(right) - rank(left));
  const held = new Set<string>();
  for (const service of services.filter(({ spec }) => spec.replicated !== undefined)) {
    const hasBackups = findStatus(tx, service.spec.annotations.name).savedAt > 0;
    const volumes = listAllVolumes(tx, service).filter((name) => hasBackups || !held.has(name));
    if (volumes.length === 0) continue;
    for (const name of volumes) held.add(name);
    const ownDataIds = volumes.flatMap((name) => ownIds.get(name) ?? []);
    const restore = { id: ids(), serviceId: service.id, heldVolumes: volumes, ownDataIds };
    const record = { ...newRestore, ...restore, isRecovery: true, isIncomplete: true };
    putRecord(tx, restoreRecords, service.spec.annotations.name, record);
  }
  return services.flatMap((service) => {
    const { spec } = service;
    const read = listDirectoryMounts(tx, slotOfService(service, 1))
      .filter((it) => it.readonly)
      .map(hostPathOf)
      .filter((path) => ![...held].some((it) => isWithin(path, it)));
    const mounts = [...new Set([...listUnsaved(tx, service), ...read])];
    const isEmpty =
      spec.replicated === undefined && localVolumesOf(spec.task).some((it) => !held.has(it));
    return [
      ...(mounts.length > 0 ? [`no current backup has the files of ${nameSome(mounts)}`] : []),
      ...(isEmpty ? [`no backup has ${nameVolumes(spec)}`] : []),
    ].map((note) => `${spec.annotations.name}: ${note}`);
  });
}
