// The records of stateful services, drains and scheduled backups. Times are Unix milliseconds.
import { resourceKinds } from "../labels.ts";
import {
  defineRecordKind,
  escapeKey,
  oneOf,
  phaseOf,
  type RecordKind,
} from "../records/record-kind.ts";

/** The key of a slot's records. It uses the service's name, so that a recreated service finds its volumes again. */
export function slotKey(serviceName: string, slot: number): string {
  return `${serviceName}.${slot}`;
}

/** Where a slot has last run with local data. Old tasks are deleted, so the task history cannot tell. */
export interface SlotRecord {
  readonly serviceId: string;
  readonly slot: number;
  readonly nodeId: string;
  /** The volume names, with their templates unexpanded. */
  readonly volumes: readonly string[];
  /** The volumes that the slot's last task has only read on this node. */
  readonly readVolumes?: readonly string[];
  /** The container paths of the kept anonymous volumes, URI-encoded. A recreated service keeps them too. */
  readonly keptPaths: readonly string[];
  /** False if the leader that wrote the record kept no index of volume copies. */
  readonly isIndexed: boolean;
}

export const slotRecords: RecordKind<SlotRecord> = defineRecordKind<SlotRecord>(
  resourceKinds.slot,
  "The node that has the local volumes of each replica",
  {
    serviceId: "",
    slot: 0,
    nodeId: "",
    volumes: [],
    readVolumes: [],
    keptPaths: [],
    isIndexed: false,
  },
);

/** docs/inside/stateful.md describes the phases and who advances them. */
const movePhases = [
  "requested",
  "placing",
  "copying",
  "copied",
  "stopping",
  "syncing",
  "synced",
  "starting",
  "done",
  "failed",
] as const;

/** A move in an unknown phase holds its volumes. Only a later leader writes one, so the next leader aborts it. */
export type MovePhase = (typeof movePhases)[number] | "unknown";

/** A request to move a slot to another node, and its progress. */
export interface MoveRecord {
  readonly serviceId: string;
  readonly slot: number;
  /** Empty until the scheduler has chosen, for a move that is part of a drain. */
  readonly targetId: string;
  readonly sourceId: string;
  /** Whether the task uses the volumes that the target already has, or empty ones. */
  readonly skipsCopy: boolean;
  /** Whether a portable replica leaves its scratch volumes, and the other tasks that use them, on the source. */
  readonly leavesScratch: boolean;
  /** The names of the risks to which the user has consented. */
  readonly acceptedRisks: readonly string[];
  readonly isDrain: boolean;
  readonly phase: MovePhase;
  /** The task on the target. Its ID also identifies this attempt. */
  readonly taskId: string;
  /** The volumes that the move copies. Only the names that depend on the node are still templates. */
  readonly volumes: readonly string[];
  /** The keys of the other slots that use those volumes, and the IDs of their tasks on the target. */
  readonly companions: readonly string[];
  readonly companionTaskIds: readonly string[];
  /** Set while the slot moves back, because its task did not start on the target. Becomes the move's error. */
  readonly returnReason: string;
  /** Why the move failed. Setting it before the `starting` phase aborts the move. */
  readonly error: string;
  readonly copiedBytes: number;
  readonly totalBytes: number;
  /** The volumes on the source that have been copied. */
  readonly copied: readonly string[];
  /** The volumes on the target that keep the data that the copies replaced. */
  readonly keptAs: readonly string[];
  /** Those of them whose data is in no other copy. */
  readonly keptOnlyAs: readonly string[];
}

export const newMove: MoveRecord = {
  serviceId: "",
  slot: 0,
  targetId: "",
  sourceId: "",
  skipsCopy: false,
  leavesScratch: false,
  acceptedRisks: [],
  isDrain: false,
  phase: "requested",
  taskId: "",
  volumes: [],
  companions: [],
  companionTaskIds: [],
  returnReason: "",
  error: "",
  copiedBytes: 0,
  totalBytes: 0,
  copied: [],
  keptAs: [],
  keptOnlyAs: [],
};

export const moveRecords: RecordKind<MoveRecord> = defineRecordKind<MoveRecord>(
  resourceKinds.move,
  "Moves of replicas to other nodes",
  { ...newMove, phase: phaseOf(movePhases) },
);

/** The error of a move that a new leader has aborted. It can simply be requested again. */
export const leaderChangedError = "the swarm's leader changed";

/** How the errors of a move end whose source is lost. A record outlives the outage, so they give no advice. */
export const lostSourceErrors = {
  down: ", which has its volumes, was down",
  removed: "the node with its volumes was removed",
} as const;

/** The IDs of all of a move's tasks on the target, its own first. */
export function listMoveTaskIds({ taskId, companionTaskIds }: MoveRecord): readonly string[] {
  return [taskId, ...companionTaskIds];
}

/** Reads a field that holds a comma-separated list. */
export function splitList(field: string): readonly string[] {
  return field === "" ? [] : field.split(",");
}

export function isMoveOver({ phase }: MoveRecord): boolean {
  return phase === "done" || phase === "failed";
}

/** Keyed by the lease's ID. Exists while a client imports or removes a copy, which no other record shows. */
export interface CopyLease {
  readonly operation: "import" | "removal";
  readonly name: string;
  /** Empty for all nodes. */
  readonly nodeId: string;
  readonly renewals: number;
}

/** The leader removes a lease that has not changed for this long. */
export const copyLeaseMs = 60_000;

export const copyLeaseRecords: RecordKind<CopyLease> = defineRecordKind<CopyLease>(
  resourceKinds.copyLease,
  "Imports and removals of local volumes in progress",
  {
    operation: oneOf(["import", "removal"], { unknown: "import" }),
    name: "",
    nodeId: "",
    renewals: 0,
  },
);

/** Keyed by node ID. Exists while a drained node has tasks or moves its volumes, so that a leader change does not extend the deadline. */
export interface DrainRecord {
  readonly startedAt: number;
  /** Whether the leader has looked for volumes to move, and the keys of some slots that still have them. */
  readonly movesVolumes: boolean;
  readonly unmoved: readonly string[];
}

export const drainRecords: RecordKind<DrainRecord> = defineRecordKind<DrainRecord>(
  resourceKinds.drain,
  "Drains in progress",
  { startedAt: 0, movesVolumes: false, unmoved: [] },
);

/** The latest scheduled backup. */
export interface BackupRecord {
  /** 0 if no backup has succeeded yet. */
  readonly savedAt: number;
  readonly nodeId: string;
  readonly path: string;
  /** Why the latest attempt failed. Empty if it succeeded. */
  readonly error: string;
}

export const backupKey = "latest";

export const noBackup: BackupRecord = { savedAt: 0, nodeId: "", path: "", error: "" };

export const backupRecords: RecordKind<BackupRecord> = defineRecordKind(
  resourceKinds.backup,
  "The latest scheduled backup",
  noBackup,
);

/** Exists while data that a slot has written to is no longer among its service's mounts. Its age is that of the change. */
export interface UnmountedRecord {
  /** A volume's name, or a host path. */
  readonly name: string;
  readonly service: string;
  /** These recognize the service after it has been renamed. `program` is its image, without a version. */
  readonly stack: string;
  readonly program: string;
  readonly slot: number;
  /** Where the container had the data. A sidecar's path has its mark. */
  readonly target: string;
  /** Set if a later spec than the swarm knows has mounted the data: the `toSpecKey` of each spec with which the slot must not start, separated by spaces. */
  readonly staleSpec: string;
  /** Set if the service had the data at its removal: what `formatRemovedService` has made of it. */
  readonly removed?: string;
}

export const unmountedRecords: RecordKind<UnmountedRecord> = defineRecordKind<UnmountedRecord>(
  resourceKinds.unmounted,
  "The volumes and directories that services no longer mount",
  {
    name: "",
    service: "",
    stack: "",
    program: "",
    slot: 0,
    target: "",
    staleSpec: "",
    removed: "",
  },
);

/** Without a service, returns the prefix of all keys of the data. */
export function unmountedKey(name: string, service = ""): string {
  return `${escapeKey(name)}:${service}`;
}
