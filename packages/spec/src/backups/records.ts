// The records of backups and restores. The repository has the backups themselves. Times are Unix milliseconds.

import type { Revert, Service } from "@swarmkit/proto/types";
import { type Labels, resourceKinds } from "../labels.ts";
import { json, selectLike, toNumberMap, toStringMap } from "../records/json-fields.ts";
import { defineRecordKind, phaseOf, type RecordKind } from "../records/record-kind.ts";
import {
  copiesCodec,
  type HeldCopy,
  type KeptData,
  keptCodec,
  type RestoreStep,
  stepsCodec,
} from "./restore-steps.ts";

/** The key of the only record of its kind. */
export const currentKey = "current";
/** Takes the place of a service's name for the swarm's own state and images. */
export const swarmKey = "@swarm";
/** A backup is overdue if it has not succeeded this long after its scheduled time. */
export const overdueMs: number = 60 * 60_000;

/** Exists while backups are enabled. The credentials are in an internal secret. */
export interface RepositoryRecord {
  /** restic's ID of the repository. */
  readonly id: string;
  /** Without any password. */
  readonly location: string;
  /** When this swarm began to use the repository. Releases up to 0.4.0 tell a recovered swarm from its original by it. */
  readonly epoch: number;
  readonly prunedAt: number;
  /** No scheduled backup is due before this time. Only releases up to 0.4.0 set it. */
  readonly resumeAt: number;
  /** The time of a backup by the swarm that has taken the repository over, or 0. */
  readonly supersededAt: number;
  /** The backups that retention has last chosen to remove, which can no longer be pinned. */
  readonly expiredIds: readonly string[];
  /** Why old backups could not be removed, and how often that has failed in a row. */
  readonly expiryError: string;
  readonly expiryFailures: number;
}

export const newRepository: RepositoryRecord = {
  id: "",
  location: "",
  epoch: 0,
  prunedAt: 0,
  resumeAt: 0,
  supersededAt: 0,
  expiredIds: [],
  expiryError: "",
  expiryFailures: 0,
};

export const repositoryRecords: RecordKind<RepositoryRecord> = defineRecordKind<RepositoryRecord>(
  resourceKinds.backupRepository,
  "The backup repository",
  newRepository,
);

/** Tells a recovered swarm from its original, which has the same ID. It outlasts the repository's settings. */
export interface LineageRecord {
  /** Empty unless a recovery has built this swarm. */
  readonly id: string;
  readonly generation: number;
  /** `ID:TIME` for each lineage whose backups up to that time belong to this swarm's history. */
  readonly ancestors: readonly string[];
  readonly isDrill: boolean;
  /** The time or the backup that the recovery was asked for. Empty for the latest. */
  readonly recoveryPoint: string;
}

export const firstLineage: LineageRecord = {
  id: "",
  generation: 0,
  ancestors: [],
  isDrill: false,
  recoveryPoint: "",
};

export const lineageRecords: RecordKind<LineageRecord> = defineRecordKind(
  resourceKinds.backupLineage,
  "The lineage of the swarm's backups",
  firstLineage,
);

/** Keyed by the backup's ID. */
export const pinRecords: RecordKind<{ readonly service: string; readonly repositoryId: string }> =
  defineRecordKind(resourceKinds.backupPin, "Backups that never expire", {
    service: "",
    repositoryId: "",
  });

/** Keyed by the service's name, and kept after its removal, so that a successor's empty volume is recognized. */
export interface BackupStatus {
  /** Empty once the service has been removed. */
  readonly serviceId: string;
  /** Empty if there is none. */
  readonly schedule: string;
  /** The last schedule that was set. It outlasts its label, unless that was set to `none`. */
  readonly lastSchedule: string;
  /** When the next backup is due, or 0. Only a success advances it. */
  readonly nextAt: number;
  /** When `nextAt` was computed. */
  readonly plannedAt: number;
  /** The number of backups that were requested outside the schedule, and how many of them have finished. */
  readonly requested: number;
  readonly served: number;
  /** The last of those requests that came from a deployer. */
  readonly deployersTicket: number;
  readonly isForced: boolean;
  /** Set by the restore of a snapshot file, after which the repository may have newer data than the swarm. */
  readonly needsForce: boolean;
  /** Whether a restore has replaced the data since the latest backup. */
  readonly isOutdated: boolean;
  readonly isRunning: boolean;
  /** How much the running backup has read, and which volume or path it is reading. Updated only while a user waits. */
  readonly readBytes: number;
  readonly readSource: string;
  /** Set until the running backup, or its repetition by a new leader, has stopped. */
  readonly isCanceled: boolean;
  /** The latest backup. `savedAt` is 0 if there is none. */
  readonly backupId: string;
  readonly savedAt: number;
  readonly bytes: number;
  /** The size of each of its files, with 0 for an empty volume. */
  readonly sizes: Readonly<Record<string, number>>;
  /** The host paths of which it has archives. */
  readonly savedPaths: readonly string[];
  /** The data ID of each volume that it was made of, by `VOLUME/SLOT`. */
  readonly dataIds: Readonly<Record<string, string>>;
  /** The repository to which the latest backup and `nextAt` refer. */
  readonly repositoryId: string;
  /** What the latest backup lacks, or why old backups could not be removed. */
  readonly warning: string;
  /** Says which data the next backup would lack, or else which has been added since the latest one. */
  readonly omissions: string;
  /** Why the latest attempt failed. Empty if it succeeded. */
  readonly error: string;
  readonly failures: number;
  readonly retryAt: number;
  readonly isOverdue: boolean;
  /** The first rule that the leader has seen. It stands for that of the backups that record none. */
  readonly firstRule: string;
  /** Which backups were last removed, and why. */
  readonly removal: string;
  /** When the removed service got its last spec, or 0. A service of a stack has this time in its claim. */
  readonly revisedAt: number;
}

export const newBackupStatus: BackupStatus = {
  serviceId: "",
  schedule: "",
  lastSchedule: "",
  nextAt: 0,
  plannedAt: 0,
  requested: 0,
  served: 0,
  deployersTicket: 0,
  isForced: false,
  needsForce: false,
  isOutdated: false,
  isRunning: false,
  readBytes: 0,
  readSource: "",
  isCanceled: false,
  backupId: "",
  savedAt: 0,
  bytes: 0,
  sizes: {},
  savedPaths: [],
  dataIds: {},
  repositoryId: "",
  warning: "",
  omissions: "",
  error: "",
  failures: 0,
  retryAt: 0,
  isOverdue: false,
  firstRule: "",
  removal: "",
  revisedAt: 0,
};

export const statusRecords: RecordKind<BackupStatus> = defineRecordKind<BackupStatus>(
  resourceKinds.backupStatus,
  "The backups of each service",
  { ...newBackupStatus, sizes: json(toNumberMap), dataIds: json(toStringMap) },
);

/** Whether a backup is of a removed service of the same name. A creation time in the future comes from a wrong clock. */
export function isInherited(savedAt: number, service: Service | undefined, nowMs: number): boolean {
  const createdAt = (service?.meta.createdAt?.seconds ?? 0) * 1000;
  return savedAt > 0 && savedAt < createdAt && createdAt < nowMs + overdueMs;
}

export function hasLostSchedule({ lastSchedule, schedule, serviceId }: BackupStatus): boolean {
  return serviceId !== "" && schedule === "" && lastSchedule !== "";
}

/** docs/inside/backups.md describes the phases. */
const restorePhases = ["waiting", "loading", "replacing", "done", "failed", "canceled"] as const;

/** The latest restore of a service, keyed by the service's name. */
export interface RestoreRecord {
  readonly id: string;
  readonly serviceId: string;
  /** Empty for the service's latest backup. */
  readonly backupId: string;
  /** The old copies that take the place of a backup. */
  readonly reverts: readonly Revert[];
  /** Empty if the leader chooses. */
  readonly nodeId: string;
  /** Empty for the service's own restore command. */
  readonly command: string;
  /** The volumes that a dump replaces, as named in the spec. Empty if the load must show that. */
  readonly chosenVolumes: readonly string[];
  /** Whether the user has accepted that the backup lacks some volumes. */
  readonly isForced: boolean;
  /** The risks that the user has accepted, and those for which the restore has failed. */
  readonly acceptedRisks: readonly string[];
  readonly openRisks: readonly string[];
  /** Precedes the names that the volumes have in the backup. */
  readonly volumePrefix: string;
  readonly isRecovery: boolean;
  /** Shared by the restores of services that were recreated together. */
  readonly batchId: string;
  /** In an unknown phase, the volumes stay held until the user repeats or cancels the restore. */
  readonly phase: (typeof restorePhases)[number] | "unknown";
  /** The volumes and paths that the service must not use. */
  readonly heldVolumes: readonly string[];
  /** Their copies that no other service may use either. A name that has no entry is held on all nodes. */
  readonly heldCopies: readonly HeldCopy[];
  /** Whether those volumes lack their data, so that they stay held after a failure. */
  readonly isIncomplete: boolean;
  /** The volumes that were gone when the service was recreated. The restore fails if it leaves one without data. */
  readonly lostVolumes: readonly string[];
  /** The plan of the phase `replacing`. A leader of 0.5.0 neither follows nor removes it. */
  readonly steps: readonly RestoreStep[];
  readonly kept: readonly KeptData[];
  /** The job that is running the restore command. */
  readonly loaderId: string;
  readonly loadedBytes: number;
  /** The `VOLUME/NODE_ID` of the copies that have received the backup's data. */
  readonly loadedVolumes: readonly string[];
  /** The `VOLUME/NODE_ID` of the copies that a recovery leaves as they are. */
  readonly survivors: readonly string[];
  /** For a recovery: the IDs of the data that the lost swarm had in `heldVolumes`. */
  readonly ownDataIds: readonly string[];
  /** The time of the backup, once it has been found. */
  readonly savedAt: number;
  /** When all data was in place and the service could start again, or 0. */
  readonly releasedAt: number;
  /** Whether a cluster's members with the newest data have had their head start. */
  readonly startsAll: boolean;
  /** Lines that say where the data went, and where the replaced data is. */
  readonly notes: string;
  /** Why the restore, or its previous attempt to load, has failed. */
  readonly error: string;
}

export const newRestore: RestoreRecord = {
  id: "",
  serviceId: "",
  backupId: "",
  reverts: [],
  nodeId: "",
  command: "",
  chosenVolumes: [],
  isForced: false,
  acceptedRisks: [],
  openRisks: [],
  volumePrefix: "",
  isRecovery: false,
  batchId: "",
  phase: "waiting",
  heldVolumes: [],
  heldCopies: [],
  isIncomplete: false,
  lostVolumes: [],
  steps: [],
  kept: [],
  loaderId: "",
  loadedBytes: 0,
  loadedVolumes: [],
  survivors: [],
  ownDataIds: [],
  savedAt: 0,
  releasedAt: 0,
  startsAll: false,
  notes: "",
  error: "",
};

const storedRestores = defineRecordKind<RestoreRecord>(
  resourceKinds.restore,
  "Restores from backups",
  {
    ...newRestore,
    phase: phaseOf(restorePhases),
    reverts: json((list) => selectLike(list, { name: "", nodeId: "", subpath: "", target: "" })),
    heldCopies: copiesCodec,
    steps: stepsCodec,
    kept: keptCodec,
  },
);

/** The only old copy of a revert is also stored in four labels of its own, which is all that some releases know. */
export const restoreRecords: RecordKind<RestoreRecord> = {
  ...storedRestores,
  read: (resource) => {
    const record = storedRestores.read(resource);
    const { labels } = resource.annotations;
    const { oldCopy: name, oldCopyNodeId: nodeId = "", subpath = "", target = "" } = labels;
    return name ? { ...record, reverts: [{ name, nodeId, subpath, target }] } : record;
  },
  write: (key, record) => {
    const annotations = storedRestores.write(key, record);
    const [only, other] = record.reverts;
    if (only === undefined || other !== undefined) return annotations;
    const { name: oldCopy, nodeId: oldCopyNodeId, subpath, target } = only;
    const labels = { ...annotations.labels, oldCopy, oldCopyNodeId, subpath, target };
    return { ...annotations, labels };
  },
};

/** Whether the restore may still change data. */
export function isRestoreActive(restore: RestoreRecord): boolean {
  const { phase } = restore;
  return (
    phase === "waiting" ||
    phase === "loading" ||
    (phase === "replacing" && !isRestoreWatched(restore))
  );
}

/**
 * Whether the data is in place, and the result depends on the service staying up. The phase is still `replacing`, so that
 * older clients keep waiting. A leader of 0.5.0 would load the backup again, and then holds the volumes.
 */
export function isRestoreWatched({ heldVolumes, phase, releasedAt }: RestoreRecord): boolean {
  return phase === "replacing" && releasedAt > 0 && heldVolumes.length === 0;
}

const recoveryPhases = ["joining", "placing", "images", "data", "done"] as const;

/** A node of the swarm that a recovery replaces. */
export interface FormerNode {
  readonly id: string;
  readonly hostname: string;
  readonly labels: Labels;
}

/** Exists in a swarm that was built from a recovery kit. */
export interface RecoveryRecord {
  /** No task starts before `data`, nor in an unknown phase. Cron jobs and backups wait for `done`. */
  readonly phase: (typeof recoveryPhases)[number] | "unknown";
  /** The backup of the swarm. */
  readonly backupId: string;
  readonly savedAt: number;
  /** The lost nodes, until new ones have taken their places. */
  readonly formerNodes: readonly FormerNode[];
  /** Lines that say what differs from the lost swarm. */
  readonly notes: string;
  /** Why pushed images are missing. */
  readonly imagesError: string;
  /** Why a recovery of the latest backups has, or may have, older data. */
  readonly fallback: string;
}

export const newRecovery: RecoveryRecord = {
  phase: "joining",
  backupId: "",
  savedAt: 0,
  formerNodes: [],
  notes: "",
  imagesError: "",
  fallback: "",
};

export const recoveryRecords: RecordKind<RecoveryRecord> = defineRecordKind<RecoveryRecord>(
  resourceKinds.recovery,
  "The recovery of the swarm from a backup",
  { ...newRecovery, phase: phaseOf(recoveryPhases), formerNodes: json(toFormerNodes) },
);

function toFormerNodes(list: unknown): readonly FormerNode[] {
  const nodes = selectLike(list, { id: "", hostname: "", labels: {} });
  return nodes.map((node) => ({ ...node, labels: toStringMap(node.labels) }));
}
