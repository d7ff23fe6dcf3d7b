import { findRecord } from "@swarmkit/proto/records";
import { currentKey, repositoryRecords } from "@swarmkit/spec/backups";
import { ignoring } from "../../client/rpc-error.ts";
import { toListedBackup } from "../../format/local-data/backup-tables.ts";
import { awaitRepository } from "../../operations/backups/await-repository.ts";
import { loadVerifications } from "../../operations/backups/failed-backups.ts";
import { loadBackupStatuses } from "../../operations/backups/load-statuses.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { QueryResult } from "../../view-model/queries.ts";

export async function listBackups(context: CommandContext): Promise<QueryResult<"backups">> {
  const { client } = context;
  const repository = await findRecord(client, repositoryRecords, currentKey).catch(
    ignoring("UNIMPLEMENTED"),
  );
  if (repository === undefined) return { rows: [], notes: [] };
  const { backups } = await awaitRepository(context, () => client.call("ListBackups", {}));
  const verifications = await loadVerifications(context);
  const rows = backups.map((backup) => ({
    id: backup.id,
    name: backup.service,
    createdAt: backup.timeMs,
    method: backup.method,
    bytes: backup.bytes,
    marks: toListedBackup(backup, verifications.get(backup.service)).notes,
  }));
  return { rows: rows.reverse(), notes: [] };
}

export async function listBackupStatuses(
  context: CommandContext,
): Promise<QueryResult<"backupStatus">> {
  const loaded = await loadBackupStatuses(context).catch(ignoring("UNIMPLEMENTED"));
  if (loaded === undefined) return { rows: [], details: [], isEnabled: false };
  const { isDamaged, loadNotes, location, partialNames, statuses } = loaded;
  const details = await loadNotes();
  const rows = statuses.map((status) => {
    const { backupId, bytes, messages, name, savedAt, schedule, state, verifiedAt } = status;
    // The details name the unsaved data of all services in one line.
    const notes = new Set([
      ...messages.map((message) => `${name}: ${message}`),
      ...details.filter((line) => line.startsWith(`${name}: `)),
    ]);
    return {
      id: name,
      name,
      schedule,
      state,
      backupId,
      bytes,
      savedAt: Date.parse(savedAt) || 0,
      verifiedAt: Date.parse(verifiedAt) || 0,
      isPartial: partialNames.includes(name),
      lacksMethod: loaded.namesWithoutMethod.includes(name),
      notes: [...notes],
    };
  });
  return { rows, details, isDamaged, isEnabled: location !== undefined };
}
