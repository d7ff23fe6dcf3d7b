// The rows of the RPC table for backups.

import type { Services } from "@swarmkit/proto";
import { runBackup } from "../../../core/backups/backup-status.ts";
import { checkBackups } from "../../../core/backups/check-job.ts";
import { disableBackups, getRecoveryKit } from "../../../core/backups/repository.ts";
import { cancelRestore, restoreBackup } from "../../../core/backups/restores/restore-requests.ts";
import { revertCopy } from "../../../core/backups/restores/revert.ts";
import { verifyBackup } from "../../../core/backups/verification.ts";
import { authorOf } from "../../../core/model/author.ts";
import { serveList, servePin, serveRemoval, serveTakeOver } from "../backups/catalog-requests.ts";
import { serveRecoveryCheck, serveResumption } from "../backups/recovery-requests.ts";
import { recreateSaved } from "../backups/recreate-saved.ts";
import { inTransaction, inView, onLeader, type Row } from "./rpc.ts";

export const backupRpcs: { readonly [Name in keyof Services["BackupRepository"]]: Row<Name> } = {
  EnableBackups: onLeader("update", "backup", ({ repository }, request, { caller, signal }) =>
    repository.enable(request, signal, authorOf(caller.principal)),
  ),
  DisableBackups: inTransaction("delete", "backup", disableBackups),
  GetRecoveryKit: inView("reveal", "backup", getRecoveryKit),
  ListBackups: onLeader("read", "backup", ({ repository }, request, { caller, signal }) =>
    repository.withCatalog(signal, authorOf(caller.principal), (it) => serveList(request, it)),
  ),
  PinBackup: onLeader("update", "backup", ({ repository }, request, { caller, signal }) =>
    repository.withCatalog(signal, authorOf(caller.principal), (it) => servePin(request, it)),
  ),
  RemoveBackups: onLeader("delete", "backup", ({ repository }, request, { caller, signal }) =>
    repository.withCatalog(signal, authorOf(caller.principal), (it) => serveRemoval(request, it)),
  ),
  TakeOverRepository: onLeader("update", "backup", ({ repository }, request, { caller, signal }) =>
    repository.withCatalog(signal, authorOf(caller.principal), (it) => serveTakeOver(request, it)),
  ),
  CheckBackups: inTransaction("update", "backup", checkBackups),
  RunBackup: inTransaction("create", "backup", runBackup),
  VerifyBackup: inTransaction("create", "backup", verifyBackup),
  RestoreBackup: inTransaction("update", "backup", restoreBackup),
  RevertCopy: inTransaction("update", "backup", revertCopy),
  RecreateServices: onLeader(
    "update",
    "backup",
    ({ control, repository }, request, { caller, signal }) =>
      repository.withCatalog(signal, authorOf(caller.principal), (it) =>
        recreateSaved(request, { ...it, control }),
      ),
  ),
  PlanRecreation: onLeader("update", "backup", ({ control, repository }, request, { signal }) =>
    repository.withCatalog(signal, "", (it) =>
      recreateSaved(request, { ...it, control, isDryRun: true }),
    ),
  ),
  CancelRestore: inTransaction("update", "backup", cancelRestore),
  CheckRecovery: onLeader("update", "backup", serveRecoveryCheck),
  ResumeRecovery: onLeader("update", "backup", serveResumption),
};
