// The state of each service's backups.

import { findRecord, listRecords, type Stored } from "@swarmkit/proto/records";
import type { Mount, Service } from "@swarmkit/proto/types";
import {
  type BackupStatus,
  backupMethodPolicy,
  currentKey,
  isExcluded,
  isInherited,
  lineageRecords,
  listWritableMounts,
  nameMount,
  repositoryRecords,
  resolveDumpCommands,
  restoreRecords,
  statusRecords,
  swarmKey,
  verificationRecords,
} from "@swarmkit/spec/backups";
import { isTemporaryPath, roleOf } from "@swarmkit/spec/data-model";
import { slotOfService } from "@swarmkit/spec/local-data";
import { readPolicy } from "@swarmkit/spec/policies";
import { claimRecords } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import {
  describeCheck,
  type ListedStatus,
  toListedStatus,
} from "../../format/local-data/backup-tables.ts";
import { serviceName } from "../../format/names.ts";
import { hasUserRole } from "../caller-rights.ts";
import type { CommandContext } from "../command/context.ts";
import { readLocalData } from "../local-data/requests.ts";
import { readCheck } from "./await-jobs.ts";

const unsavedPrefix = "no backup has ";

export interface BackupStatuses {
  readonly statuses: readonly ListedStatus[];
  /** Undefined if backups are not enabled. */
  readonly location: string | undefined;
  readonly isDamaged: boolean;
  /** The services whose latest backup lacks data that the user has not excluded. */
  readonly partialNames: readonly string[];
  /** The services that cannot be backed up until they have a method. */
  readonly namesWithoutMethod: readonly string[];
  /** Returns what the table does not show, one line each. */
  loadNotes(): Promise<readonly string[]>;
}

export async function loadBackupStatuses(context: CommandContext): Promise<BackupStatuses> {
  const { client, nowMs } = context;
  const [repository, statuses, restores, verifications, { services }] = await Promise.all([
    findRecord(client, repositoryRecords, currentKey),
    listRecords(client, statusRecords),
    listRecords(client, restoreRecords),
    listRecords(client, verificationRecords),
    client.call("ListServices", {}),
  ]);
  const mounts = await readLocalData(
    client,
    (state) => new Map(services.map((it) => [it.id, listDataMounts(state, it)])),
  );
  const listData = ({ id }: Service): readonly Mount[] => mounts.get(id) ?? [];
  const names = services
    .filter((service) => {
      const isKnown = statuses.some(({ record }) => record.serviceId === service.id);
      return isKnown || (listData(service).length > 0 && ownerIdOf(service.spec) === undefined);
    })
    .map(serviceName);
  const showsSwarm = repository && !(await hasUserRole(context, "deployer"));
  const check = await readCheck(context);
  const listed = [...(showsSwarm ? [swarmKey] : []), ...names.sort()].map((name) => {
    const service = services.find(({ spec }) => spec.annotations.name === name);
    let status = statuses.find(({ key }) => key === name)?.record;
    let verification = verifications.find(({ key }) => key === name)?.record;
    if (status && isInherited(status.savedAt, service, nowMs)) {
      const warning = `only a removed service of this name has backups; see 'swarmctl backup ls ${name}'`;
      status = { ...status, backupId: "", savedAt: 0, bytes: 0, warning };
    }
    if (verification && isInherited(verification.savedAt, service, nowMs))
      verification = { ...verification, backupId: "", verifiedAt: 0 };
    const restore = restores.find(({ key }) => key === name)?.record;
    const row = toListedStatus(name, nowMs, status, restore, verification);
    const unsaved = service ? describeUnsaved(service, listData(service), row) : [];
    return { ...row, messages: [...row.messages, ...unsaved] };
  });
  // These conditions of the repository make every backup doubtful.
  const best = repository?.record.supersededAt
    ? "superseded"
    : check?.damage
      ? "repository damaged"
      : "ok";
  const objects = listed.map((it) =>
    repository === undefined ? toDisabled(it) : it.state === "ok" ? { ...it, state: best } : it,
  );
  const loadNotes = async (): Promise<readonly string[]> => {
    const isDrill = (await findRecord(client, lineageRecords, currentKey))?.record.isDrill;
    return [
      ...describeStatuses(objects, services),
      ...verifications.flatMap(({ key, record }) =>
        record.isRunning ? `${key}: a verification is running` : [],
      ),
      ...(await describeRemoved(context, statuses, services)),
      ...(isDrill ? ["This swarm is a drill, and saves no backups"] : []),
      ...(check ? describeCheck(check, nowMs) : []),
    ];
  };
  const partialNames = statuses.flatMap(({ key, record }) => (record.omissions ? key : []));
  return {
    statuses: objects,
    location: repository?.record.location,
    isDamaged: !!check?.damage,
    partialNames,
    namesWithoutMethod: services.filter(lacksMethod).map(serviceName),
    loadNotes,
  };
}

function lacksMethod({ spec }: Service): boolean {
  const method = readPolicy(backupMethodPolicy, spec);
  return resolveDumpCommands(spec).dump.length === 0 && method !== "live" && method !== "pause";
}

/** The leader keeps planning backups, but none will run. */
function toDisabled(status: ListedStatus): ListedStatus {
  const isHopeful = ["ok", "pending", "waiting"].includes(status.state);
  return isHopeful ? { ...status, state: "disabled", nextAt: "" } : status;
}

/** A path in a temporary directory is data only if it is the project's own, or has a role. */
export function listDataMounts(state: SwarmState, service: Service): readonly Mount[] {
  return listWritableMounts(service.spec).filter(
    (mount) =>
      roleOf(service.spec, mount) !== undefined ||
      !isTemporaryPath(state, slotOfService(service, 1), mount.source),
  );
}

/** Nobody has marked these as scratch space, so the user may expect them in a backup. */
function describeTemporary({ spec }: Service, data: readonly Mount[]): readonly string[] {
  const left = listWritableMounts(spec).filter((it) => !data.includes(it));
  if (left.length === 0) return [];
  const names = [...new Set(left.map(nameMount))].join(", ");
  return [
    `not in backups, as temporary directories: ${names}; keep data elsewhere, or mark them as scratch`,
  ];
}

/** Names the data that no backup is meant to have. The leader reports what a service's backups omit against the user's wish. */
function describeUnsaved(
  service: Service,
  mounts: readonly Mount[],
  { backupId, schedule }: ListedStatus,
): readonly string[] {
  const list = (some: readonly Mount[]): string => [...new Set(some.map(nameMount))].join(", ");
  if (schedule === "" && backupId === "")
    return mounts.length > 0 ? [unsavedPrefix + list(mounts)] : [];
  const excluded = mounts.filter(({ target }) => isExcluded(service.spec, target));
  return [
    ...(excluded.length > 0 ? [`excluded from backups: ${list(excluded)}`] : []),
    ...describeTemporary(service, mounts),
  ];
}

/** The services without backups share a line, because the table has a row for each already. */
function describeStatuses(
  statuses: readonly ListedStatus[],
  services: readonly Service[],
): readonly string[] {
  const lines: string[] = [];
  const unsaved: string[] = [];
  const unsavable: string[] = [];
  for (const { messages, name } of statuses) {
    const isReplicated = services.some((it) => serviceName(it) === name && it.spec.replicated);
    for (const message of messages) {
      const data = `${name} (${message.slice(unsavedPrefix.length)})`;
      if (!message.startsWith(unsavedPrefix)) lines.push(`${name}: ${message}`);
      else (isReplicated ? unsaved : unsavable).push(data);
    }
  }
  if (unsaved.length > 0) lines.push(`No backup has the data of ${unsaved.join(", ")}`);
  if (unsavable.length > 0)
    lines.push(
      `Global services and jobs cannot be backed up, so no backup has the data of ${unsavable.join(", ")}; save a volume with 'swarmctl volume export'`,
    );
  return lines;
}

async function describeRemoved(
  { client }: CommandContext,
  statuses: readonly Stored<BackupStatus>[],
  services: readonly Service[],
): Promise<readonly string[]> {
  const present = [swarmKey, ...services.map(serviceName)];
  const removed = statuses.filter(
    ({ key, record }) => record.savedAt > 0 && !present.includes(key),
  );
  if (removed.length === 0) return [];
  const claims = await listRecords(client, claimRecords, { fields: { kind: "service" } });
  return removed.map(({ key: name }) => {
    const stack = claims.find(({ record }) => record.name === name)?.record.stack;
    const advice =
      stack && !services.some((it) => stackOf(it) === stack)
        ? `'swarmctl backup restore ${stack} --stack' to get its stack back`
        : `'swarmctl backup restore ${name}' to get it back`;
    return `${name}: removed, but has backups; run ${advice}`;
  });
}
