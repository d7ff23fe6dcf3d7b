// A small swarm that backs up its service to a repository.

import { getCodec } from "@swarmkit/proto";
import type { RecordKind } from "@swarmkit/proto/records";
import type { Resource } from "@swarmkit/proto/types";
import * as backups from "@swarmkit/spec/backups";
import { cronRecords, newCron } from "@swarmkit/spec/releases";
import { testNowMs } from "./builders.ts";
import type { Handlers } from "./fake-client.ts";
import { matchesRecord } from "./fake-cluster.ts";
import { smallSwarm } from "./small-swarm.ts";

const serviceId = "vho66nr3kehnf4606s0gl908m";
const savedAt = testNowMs - 20 * 60_000;
const location = "s3:https://s3.example.com/shop";

function toResource<T>({ kind, write }: RecordKind<T>, key: string, record: T): Resource {
  const annotations = write(key, record);
  return getCodec("Resource").create({ id: annotations.name, kind, annotations });
}

export const aRepository: Resource = toResource(backups.repositoryRecords, backups.currentKey, {
  ...backups.newRepository,
  id: "",
  location,
  epoch: 1,
  prunedAt: 1,
});

export function aStatus(name: string, parts: Partial<backups.BackupStatus> = {}): Resource {
  return toResource(backups.statusRecords, name, {
    ...backups.newBackupStatus,
    serviceId: name === backups.swarmKey ? "" : serviceId,
    schedule: "@hourly",
    nextAt: savedAt + 3_600_000,
    requested: 1,
    served: 1,
    backupId: name === backups.swarmKey ? "p2x7d0c4m9qa" : "k3f9w1z8b5ne",
    savedAt,
    bytes: 52_000_000,
    ...parts,
  });
}

export function aRestore(name: string, parts: Partial<backups.RestoreRecord> = {}): Resource {
  const record = { ...backups.newRestore, id: "restore1", serviceId, savedAt };
  return toResource(backups.restoreRecords, name, { ...record, phase: "done", ...parts });
}

export function aVerification(parts: Partial<backups.Verification> = {}): Resource {
  const passed = { backupId: "backup1", requestedId: "backup1", verifiedAt: savedAt, ticket: 1 };
  const record = { ...backups.newVerification, serviceId, ...passed, ...parts };
  return toResource(backups.verificationRecords, "web", record);
}

export function aLineage(parts: Partial<backups.LineageRecord>): Resource {
  return toResource(backups.lineageRecords, backups.currentKey, {
    ...backups.firstLineage,
    id: "second",
    ...parts,
  });
}

export function aRecovery(parts: Partial<backups.RecoveryRecord> = {}): Resource {
  const record = { ...backups.newRecovery, savedAt, phase: "done", ...parts } as const;
  return toResource(backups.recoveryRecords, backups.currentKey, record);
}

export function aSkip(afterBackupMs: number): Resource {
  const skip = { skippedAt: savedAt + afterBackupMs, skipReason: "it may have run" };
  return toResource(cronRecords, serviceId, { ...newCron, ...skip, nextAt: testNowMs });
}

export function listing(resources: readonly Resource[]): Pick<Handlers, "ListResources"> {
  return {
    ListResources: ({ filters }) => ({
      resources: resources.filter((it) => matchesRecord(it, filters)),
    }),
  };
}

const variables = { RESTIC_REPOSITORY: location, RESTIC_PASSWORD: "test password", SWARM_ID: "s1" };
const dump = { service: "web", method: "command", files: [{ path: "/web.1.dump", slot: 1 }] };
const entries = [
  { ...dump, id: "h6t2r8v4y0sc", timeMs: savedAt - 86_400_000 },
  { ...dump, id: "k3f9w1z8b5ne", timeMs: savedAt },
];

/** `changed` replaces the records with the same names. */
export function smallBackups(...changed: readonly Resource[]): Handlers {
  const check = toResource(backups.checkRecords, "", { ...backups.newCheck, checkedAt: savedAt });
  const usual = [
    aRepository,
    check,
    aVerification(),
    aStatus("@swarm"),
    aStatus("web"),
    aRestore("web"),
    aRecovery(),
  ];
  return {
    ...smallSwarm,
    ...listing([...new Map([...usual, ...changed].map((it) => [it.id, it])).values()]),
    EnableBackups: (request) => ({ variables: { ...variables, ...request.variables } }),
    DisableBackups: () => ({}),
    GetRecoveryKit: () => ({ variables }),
    ListBackups: ({ service }) => ({ backups: ["", "web"].includes(service) ? entries : [] }),
    RunBackup: () => ({ ticket: 1 }),
    VerifyBackup: () => ({ ticket: 1 }),
    RestoreBackup: () => ({ restoreId: "restore1" }),
    CancelRestore: () => ({}),
    PinBackup: () => ({}),
    RemoveBackups: () => ({}),
    TakeOverRepository: () => ({ ticket: 1 }),
    CheckBackups: () => ({}),
    CheckRecovery: () => ({}),
    ResumeRecovery: () => ({}),
    ListManagers: () => ({ managers: [{ hostname: "manager-1" }] }),
    ListUsers: () => ({}),
    ListLoginRules: () => ({}),
    ListServiceStatuses: () => ({ statuses: [{ serviceId, desiredTasks: 2, runningTasks: 2 }] }),
  };
}
