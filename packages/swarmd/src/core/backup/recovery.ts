// Turns the backup of a lost swarm into the state of a new one, in which nothing runs until its data is back.

import type { BackupEntry, ClusterSpec, Service, StoreSnapshot } from "@swarmkit/proto/types";
import { isJob, isTerminal, isWanted } from "@swarmkit/spec";
import {
  backupPolicy,
  currentKey,
  isRestoreActive,
  type KitVariables,
  newRecovery,
  newRestore,
  recoveryRecords,
  restoreRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import {
  drainRecords,
  localVolumesOf,
  moveRecords,
  nameVolumes,
  slotRecords,
} from "@swarmkit/spec/local-data";
import { nameSome } from "@swarmkit/spec/parse";
import { isPolicySet } from "@swarmkit/spec/policies";
import { copyRecords } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { ControlContext } from "../control/context.ts";
import { removeNode } from "../control/node-removal.ts";
import { type Outcome, succeed } from "../lib/outcome.ts";
import { newTask } from "../model/new-task.ts";
import { findVersionFor, inForce } from "../records/in-force.ts";
import { changeRecord, findRecord, listRecords, putRecord } from "../records/records.ts";
import { changeSnapshot } from "../store/change-snapshot.ts";
import { Draft, type Stamp } from "../store/draft.ts";
import { findCluster } from "../store/find-cluster.ts";
import { createRoot } from "../store/root.ts";
import { fromSnapshot, toSnapshot } from "../store/snapshot.ts";
import type { WriteTransaction } from "../store/types.ts";
import { describeRestoredAccess } from "../users/restore.ts";
import { listOtherMounts, obstacle } from "./backup-plan.ts";
import { findStatus } from "./backup-status.ts";
import { putKit } from "./repository.ts";
import { listAllVolumes } from "./restore-requests.ts";
import { finishRestore, removeLoader } from "./restore-steps.ts";
import { describeSuspension } from "./save-job.ts";
import { describeNodes } from "./successors.ts";

export interface RecoveryContext
  extends Pick<ControlContext, "findCertificateExpiry" | "ids" | "now"> {
  readonly kit: KitVariables;
  readonly backup: BackupEntry;
  /** The log index at which the new swarm starts. */
  readonly index: number;
}

/** The records that describe the lost hosts' disks, or work in progress on them. */
const lostKinds = [copyRecords, drainRecords, moveRecords, restoreRecords, slotRecords];

export function prepareRecovery(snapshot: StoreSnapshot, context: RecoveryContext): StoreSnapshot {
  const { backup, index, kit, now } = context;
  const draft = new Draft(fromSnapshot(snapshot, createRoot()).root, { index, now });
  draft.run((tx) => {
    const earlier = findRecord(tx, recoveryRecords, currentKey)?.formerNodes ?? "[]";
    const formerNodes = earlier === "[]" ? describeNodes(tx) : earlier;
    for (const key of listRecords(tx, restoreRecords).keys()) removeLoader(tx, key);
    for (const { id, kind } of tx.find("resource", { by: "all" })) {
      if (lostKinds.some((lost) => lost.kind === kind)) tx.remove("resource", id);
    }
    renewTasks(tx, context);
    // Removal also blacklists the certificates, so a host that turns up again cannot run its old tasks.
    for (const { id } of tx.find("node", { by: "all" }))
      removeNode({ nodeId: id, force: true }, tx, { ...context, members: [] });
    for (const volume of tx.find("volume", { by: "all" }))
      tx.update("volume", { ...volume, publishStatus: [] });
    for (const [key, { requested }] of listRecords(tx, statusRecords))
      changeRecord(tx, statusRecords, key, {
        served: requested,
        isForced: false,
        isCanceled: false,
        needsForce: false,
        isOutdated: false,
        error: "",
      });
    putKit(tx, kit, Math.floor(now));
    const notes = [
      ...disableAutolock(tx),
      ...describeRestoredAccess(tx, now),
      ...awaitData(tx, context),
    ].join("\n");
    const source = { backupId: backup.id, savedAt: backup.timeMs };
    putRecord(tx, recoveryRecords, currentKey, { ...newRecovery, ...source, formerNodes, notes });
  });
  return toSnapshot(draft.root);
}

/**
 * Prepares the restore of a snapshot file. A restore that was under way in it may have finished since, and repeating it would
 * discard newer data. A backup could save an outdated copy, because the node with the current one may not have joined yet.
 */
export function suspendRepositoryJobs(
  snapshot: StoreSnapshot,
  stamp: Stamp,
): StoreSnapshot | undefined {
  const kinds = [restoreRecords.kind, statusRecords.kind];
  const error =
    "the swarm was restored from a snapshot, so this restore may have finished; check the data first";
  return changeSnapshot(snapshot, stamp, kinds, (tx) => {
    for (const [key, restore] of listRecords(tx, restoreRecords))
      if (isRestoreActive(restore)) finishRestore(tx, key, error);
    for (const [key, { requested }] of listRecords(tx, statusRecords))
      changeRecord(tx, statusRecords, key, {
        needsForce: true,
        error: describeSuspension(key),
        isForced: false,
        served: requested,
      });
  });
}

/** The first call says that all hosts have joined. Later ones repeat what has failed. */
export function resumeRecovery(_request: object, tx: WriteTransaction): Outcome<object> {
  const recovery = findRecord(tx, recoveryRecords, currentKey);
  if (recovery === undefined) return obstacle("this swarm was not built from a recovery kit");
  if (recovery.phase === "joining")
    changeRecord(tx, recoveryRecords, currentKey, { phase: "placing" });
  if (recovery.phase !== "done") return succeed({});
  const failed = [...listRecords(tx, restoreRecords)].filter(
    ([, { isRecovery, phase }]) => isRecovery && phase === "failed",
  );
  for (const [key] of failed)
    changeRecord(tx, restoreRecords, key, { phase: "waiting", error: "" });
  const phase = recovery.imagesError !== "" ? "images" : failed.length > 0 ? "data" : "done";
  changeRecord(tx, recoveryRecords, currentKey, { phase });
  return succeed({});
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
function awaitData(tx: WriteTransaction, { ids }: RecoveryContext): readonly string[] {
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
    const restore = { id: ids(), serviceId: service.id, heldVolumes: volumes.join() };
    const record = { ...newRestore, ...restore, isRecovery: true, isIncomplete: true };
    putRecord(tx, restoreRecords, service.spec.annotations.name, record);
  }
  return services.flatMap(({ id, spec }) => {
    const mounts = listOtherMounts({ id, spec });
    const isEmpty =
      spec.replicated === undefined && localVolumesOf(spec.task).some((it) => !held.has(it));
    return [
      ...(mounts.length > 0 ? [`no backup has the files of ${nameSome(mounts)}`] : []),
      ...(isEmpty ? [`no backup has ${nameVolumes(spec)}`] : []),
    ].map((note) => `${spec.annotations.name}: ${note}`);
  });
}
