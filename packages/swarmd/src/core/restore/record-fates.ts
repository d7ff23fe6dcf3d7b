// What happens to each kind of record when the store goes back in time. A kind without a row does not compile.
import type { StoreSnapshot } from "@swarmkit/proto/types";
import { resourceKinds } from "@swarmkit/spec/labels";
import { isPolicySet, stopAfterPolicy } from "@swarmkit/spec/policies";
import { recheckDamage } from "../backups/check-job.ts";
import {
  abandonRestores,
  removeRestores,
  resetBackups,
  suspendBackups,
} from "../backups/restores/recovery.ts";
import { restartVerifications } from "../backups/verification.ts";
import type { IdSource } from "../lib/ids.ts";
import type { Millis } from "../lib/time.ts";
import { awaitNodeReports } from "../local-data/forgotten-copies.ts";
import { noteLostHistory } from "../local-data/lost-history.ts";
import { distrustLeases } from "../local-data/slot-leases.ts";
import { forgetCopies } from "../local-data/volume-copies.ts";
import { distrustMachines, pauseGroups } from "../node-groups/transitions.ts";
import { announceRestore } from "../notify/restore.ts";
import { forgetGoneData } from "../orchestrator/local-data/unmounted-data.ts";
import { skipRunsBeforeRestore } from "../orchestrator/releases/cron.ts";
import { revokeJoinTokens } from "../records/join-tokens.ts";
import { forgetSlots } from "../records/slot-data.ts";
import { changeSnapshot } from "../store/change-snapshot.ts";
import type { Stamp } from "../store/draft.ts";
import type { WriteTransaction } from "../store/types.ts";
import { revokeLogins } from "../users/restore.ts";

/**
 * - `snapshot`: `--restore` with a snapshot file. The hosts and their data may still exist.
 * - `kit`: `--restore` with a recovery kit. Every node is lost, but a host may return with its disks.
 * - `quorum`: `--force-new-cluster`. The surviving manager may lack the latest writes.
 */
type RestoreKind = "snapshot" | "kit" | "quorum";

interface RestoreContext {
  readonly ids: IdSource;
  /** The wall clock. */
  readonly now: Millis;
}

type Step = (tx: WriteTransaction, context: RestoreContext) => void;
type Fate = "keep" | "drop" | Step;
type Fates = Readonly<Record<RestoreKind, Fate>>;

const always = (fate: Fate): Fates => ({ snapshot: fate, kit: fate, quorum: fate });
const afterBackup = (step: Step): Fates => ({ snapshot: step, kit: step, quorum: "keep" });
const kept = always("keep");
/** Describes the hosts' disks, or work in progress on them. */
const onLostHosts: Fates = { snapshot: "keep", kit: "drop", quorum: "keep" };
const notesLostHistory: Step = (tx, { now }) => noteLostHistory(tx, now);
const skipsRuns = afterBackup((tx, { now }) => skipRunsBeforeRestore(tx, now));
const announces = afterBackup((tx, { ids, now }) => announceRestore(tx, ids, Math.floor(now)));

/** Steps run in this order. One that several kinds share runs once. */
const fates: Readonly<Record<keyof typeof resourceKinds, Fates>> = {
  lostHistory: always(notesLostHistory),
  deployment: kept,
  ownership: kept,
  container: kept,
  volumeLocation: kept,
  // These name no node, and apply again to any copy that a host brings back.
  unmounted: { ...kept, kit: forgetGoneData },
  laterImage: onLostHosts,
  volumeCopy: { ...kept, snapshot: notesLostHistory, kit: forgetCopies },
  copyLease: onLostHosts,
  slot: { snapshot: "keep", kit: forgetSlots, quorum: "keep" },
  identity: kept,
  pathSurvey: onLostHosts,
  slotLease: always(distrustLeases),
  // New hosts must not create these directories empty. `succeedNodes` passes both kinds on.
  directory: { ...kept, snapshot: awaitNodeReports },
  stackHome: kept,
  nodeGroup: always(pauseGroups),
  machine: always(distrustMachines),
  move: onLostHosts,
  drain: onLostHosts,
  autoscale: kept,
  backup: kept,
  backupLineage: kept,
  backupCheck: afterBackup(recheckDamage),
  backupPin: kept,
  backupRepository: kept,
  restore: { snapshot: abandonRestores, kit: removeRestores, quorum: "keep" },
  backupStatus: { snapshot: suspendBackups, kit: resetBackups, quorum: "keep" },
  backupVerification: afterBackup((tx, { now }) => restartVerifications(tx, now)),
  recovery: kept,
  image: kept,
  imageTag: kept,
  barredImages: kept,
  imageWatch: kept,
  registryLimit: kept,
  acme: kept,
  certificate: kept,
  cron: skipsRuns,
  run: skipsRuns,
  hold: kept,
  lease: kept,
  rebalance: kept,
  revision: kept,
  revisionMessage: kept,
  stackRevision: kept,
  joinToken: always(revokeJoinTokens),
  retiredRoot: kept,
  user: kept,
  userKey: afterBackup((tx, { now }) => revokeLogins(tx, now)),
  loginRule: kept,
  offboarding: kept,
  receiver: announces,
  openProblem: announces,
  notification: kept,
  warning: kept,
};

const fatesByKind: ReadonlyMap<string, Fates> = new Map(
  Object.entries(fates).map(([name, row]) => [resourceKinds[name as keyof typeof fates], row]),
);

export function restoreRecordsAfter(
  restore: RestoreKind,
  tx: WriteTransaction,
  context: RestoreContext,
): void {
  for (const { id, kind } of tx.find("resource", { by: "all" }))
    if (fatesByKind.get(kind)?.[restore] === "drop") tx.remove("resource", id);
  for (const fate of new Set(Object.values(fates).map((row) => row[restore])))
    if (typeof fate === "function") fate(tx, context);
}

/** Returns undefined, without loading the snapshot, if all of its records are kept and it needs no new ones. */
export function prepareSnapshot(
  snapshot: StoreSnapshot,
  context: RestoreContext & Stamp,
): StoreSnapshot | undefined {
  const isKept = snapshot.resources.every(
    ({ kind }) => (fatesByKind.get(kind) ?? kept).snapshot === "keep",
  );
  if (isKept && !snapshot.services.some(({ spec }) => isPolicySet(stopAfterPolicy, spec)))
    return undefined;
  return changeSnapshot(snapshot, context, (tx) => restoreRecordsAfter("snapshot", tx, context));
}
