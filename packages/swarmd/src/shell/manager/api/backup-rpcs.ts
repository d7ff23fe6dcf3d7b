// The rows of the RPC table for backups.

import type { Services } from "@swarmkit/proto";
import { runBackup } from "../../../core/backups/backup-status.ts";
import { resumeRecovery } from "../../../core/backups/recovery.ts";
import { disableBackups, getRecoveryKit } from "../../../core/backups/repository.ts";
import { cancelRestore, restoreBackup } from "../../../core/backups/restore-requests.ts";
import { authorOf } from "../../../core/model/author.ts";
import { inTransaction, inView, onLeader, type Row } from "./rpc.ts";

export const backupRpcs: { readonly [Name in keyof Services["BackupRepository"]]: Row<Name> } = {
  EnableBackups: onLeader("update", "backup", ({ repository }, request, { caller, signal }) =>
    repository.enable(request, signal, authorOf(caller.principal)),
  ),
  DisableBackups: inTransaction("delete", "backup", disableBackups),
  GetRecoveryKit: inView("reveal", "backup", getRecoveryKit),
  ListBackups: onLeader("read", "backup", ({ repository }, request, { signal }) =>
    repository.list(request, signal),
  ),
  RunBackup: inTransaction("create", "backup", runBackup),
  RestoreBackup: inTransaction("update", "backup", restoreBackup),
  CancelRestore: inTransaction("update", "backup", cancelRestore),
  ResumeRecovery: inTransaction("update", "backup", resumeRecovery),
};
