// Three hosts whose leader backs up and restores with its real jobs.
import type { RestoreBackupRequest, Service } from "../../../packages/proto/gen/types.ts";
import {
  type BackupStatus,
  type RestoreRecord,
  restoreRecords,
  statusRecords,
  swarmKey,
} from "../../../packages/spec/src/backups/index.ts";
import { enableBackups } from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import { restoreBackup } from "../../../packages/swarmd/src/core/backups/restores/restore-requests.ts";
import {
  changeRecord,
  findRecord,
  listRecords,
} from "../../../packages/swarmd/src/core/records/records.ts";
import { present } from "../engine/present.ts";
import { Random } from "../engine/random.ts";
import { RepositoryHost, type RepositoryWorld } from "../volumes/repository-host.ts";
import { Hosts } from "./directory-hosts.ts";

export const backupLabels = { "swarmkit.ts.backup": "@daily", "swarmkit.ts.backup-method": "live" };

export class BackupHosts extends Hosts implements RepositoryWorld {
  readonly repository: RepositoryHost = new RepositoryHost(this, new Random(1, "repository"));

  constructor() {
    super();
    const { onCommit } = this;
    this.onCommit = (commit) => {
      onCommit(commit);
      this.repository.handle(commit);
    };
  }

  guard(step: () => void): void {
    step();
  }

  begun(): void {}

  saved(): void {}

  findService(name: string): Service {
    return present(this.view.find("service", { by: "name", name })[0], name);
  }

  restoreOf(name: string): RestoreRecord {
    return present(findRecord(this.view, restoreRecords, name), `the restore of ${name}`);
  }

  /** Runs the repository's jobs for a minute, or until the condition holds. */
  async work(isOver = (): boolean => false): Promise<void> {
    for (let left = 60; left > 0 && !isOver(); left -= 1) {
      this.advance(1000);
      this.repository.step();
      this.swarm.settle();
      await this.swarm.catchUp();
    }
  }

  /** Takes the first backup of each scheduled service. */
  async enableBackups(): Promise<void> {
    this.swarm.write((tx) => enableBackups(tx, { RESTIC_REPOSITORY: "/r" }, this.swarm.now));
    const isSaved = ([key, { savedAt, schedule }]: readonly [string, BackupStatus]): boolean =>
      savedAt > 0 || (schedule === "" && key !== swarmKey);
    await this.work(() => {
      const statuses = [...listRecords(this.view, statusRecords)];
      return statuses.length > 1 && statuses.every(isSaved);
    });
  }

  requestRestore(
    name: string,
    options: Partial<RestoreBackupRequest> = {},
    fields: Partial<RestoreRecord> = {},
  ): void {
    const blank = {
      backupId: "",
      nodeId: "",
      command: "",
      copyName: "",
      volumes: [],
      force: false,
      acceptedRisks: [],
    };
    const request = { ...blank, serviceId: this.findService(name).id, ...options };
    this.swarm.write((tx) => {
      const outcome = restoreBackup(request, tx, this.swarm.controlContext());
      changeRecord(tx, restoreRecords, request.copyName || name, fields);
      return outcome;
    });
    this.swarm.settle();
  }

  changeLeader(): void {
    this.swarm.changeLeader();
    this.repository.changeLeader();
  }
}
