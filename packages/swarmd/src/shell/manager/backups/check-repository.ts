// Performs a check of the repository, or one phase of a repair. Findings are recorded at once, so they outlast a failure.
import { join } from "node:path";
import type { BackupEntry } from "@swarmkit/proto/types";
import {
  type CheckRecord,
  dataPartCount,
  isAppendOnly,
  resticDownloadAdvice,
} from "@swarmkit/spec/backups";
import { nameSome } from "@swarmkit/spec/parse";
import { listSnapshotIds } from "../../../core/backups/catalog.ts";
import { type CheckJob, changeCheck, findCheck } from "../../../core/backups/check-job.ts";
import { listVanished, recordRemoval } from "../../../core/backups/expiry.ts";
import { checkWriter } from "../../../core/backups/lineage.ts";
import { checkRemovable } from "../../../core/backups/pins.ts";
import { commit, imagesFile, type JobContext } from "./job-context.ts";
import { removeBackups } from "./remove-backups.ts";
import type { Damage } from "./restic-damage.ts";
import { ResticRepair } from "./restic-repair.ts";
import { saveImages } from "./save-backup.ts";

const allData = "1/1";

export class CheckRun {
  readonly #context: JobContext;
  readonly #job: CheckJob;
  readonly #restic: ResticRepair;
  #complete: readonly BackupEntry[] = [];
  #backups: readonly BackupEntry[] = [];

  constructor(context: JobContext, job: CheckJob) {
    this.#context = context;
    this.#job = job;
    this.#restic = new ResticRepair(context.restic, join(context.paths.restic, "repair"));
  }

  async run(): Promise<void> {
    const { part, phase } = this.#job.check;
    const catalog = await this.#context.restic.list();
    const refusal = checkWriter(this.#context.store.view(), catalog);
    if (refusal !== undefined) throw new Error(refusal.message);
    this.#complete = catalog.complete;
    this.#backups = [...catalog.complete, ...catalog.incomplete];
    const vanished = listVanished(this.#context.store.view(), catalog);
    if (phase === "repair") {
      await this.#repair();
      return await commit(this.#context, (tx) => recordRemoval(tx, vanished, catalog, "missing"));
    }
    if (phase === "confirm") return await this.#confirm();
    if (vanished.length > 0) {
      const names = vanished.map(({ id, service }) => `${id} of ${service}`);
      return await this.#record({
        damage: `a snapshot file of backup ${nameSome(names)} is missing or unreadable`,
      });
    }
    // Reading a missing or truncated pack would only time out.
    if ((await this.#check()).isIndexWrong) return;
    await this.#check(phase === "read" ? allData : `${part}/${dataPartCount}`);
    if (phase === "check") await this.#record({ part: (part % dataPartCount) + 1 });
  }

  /** Makes the index list only intact data, so that the next backups save the rest again. */
  async #repair(): Promise<void> {
    const structure = await this.#check();
    if (structure.evidence !== "") await this.#correctIndex(structure);
    const data = await this.#check(allData);
    if (!data.isIndexWrong) return;
    await this.#correctIndex(data);
    await this.#check();
  }

  async #correctIndex({ isIndexWrong, packs }: Damage): Promise<void> {
    if (isAppendOnly(this.#job.kit)) {
      if (!isIndexWrong) return;
      throw new Error(
        describeManualStep(
          "'restic check --read-data', the 'restic repair packs' command if it prints one, and 'restic repair index'",
        ),
      );
    }
    if (packs.size > 0 && (await this.#context.restic.isOlderThan(17))) await this.#giveUp(packs);
    else await this.#restic.salvage(packs);
    await this.#restic.rebuildIndex(this.#job.repositoryId, this.#stored.droppedPacks);
  }

  async #giveUp(packs: ReadonlySet<string>): Promise<void> {
    const survivor = this.#job.check.isForced ? undefined : await this.#restic.findSurvivor(packs);
    if (survivor === undefined)
      return await this.#record({
        droppedPacks: [...this.#stored.droppedPacks, ...packs],
      });
    const [backup] = this.#findBackups([survivor]);
    const name = backup ? `backup ${backup.id} of ${backup.service}` : `snapshot ${survivor}`;
    const why = `restic before 0.17 discards a damaged pack whole, and at least ${name} is still readable and needs its intact part`;
    throw new Error(
      `${why}; on every manager, ${resticDownloadAdvice}, or add --force to risk such backups`,
    );
  }

  async #confirm(): Promise<void> {
    const { abandonedIds } = this.#job.check;
    let damage = await this.#check();
    const abandoned = this.#backups.filter(
      ({ id }) => abandonedIds.includes(id) && this.#stored.lostIds.includes(id),
    );
    if (damage.snapshots.size > 0) {
      const files = [...damage.snapshots].map((id) => `snapshots/${id}*`).join(", ");
      throw new Error(
        `restic cannot remove a damaged snapshot file; delete ${files} from the repository's storage`,
      );
    }
    if (!damage.isIndexWrong && abandoned.length > 0) await this.#remove(abandoned);
    if (this.#stored.lostIds.length > 0) return;
    if (!damage.isIndexWrong) damage = await this.#check(allData);
    if (damage.isIndexWrong || damage.trees.size === 0) return;
    throw new Error(
      "snapshots that this swarm has not saved lack data; save that data again, or run 'restic repair snapshots --forget' with restic 0.17 or later",
    );
  }

  async #remove(backups: readonly BackupEntry[]): Promise<void> {
    const ids = backups.map(({ id }) => id);
    const { kept = [], removed = [] } = Object.groupBy(backups, ({ id }) =>
      this.#stored.imagelessIds.includes(id) ? "kept" : "removed",
    );
    const refusal = backups
      .map(({ id }) => checkRemovable(this.#context.store.view(), id))
      .find(Boolean);
    if (refusal !== undefined) throw new Error(refusal.message);
    if (isAppendOnly(this.#job.kit))
      throw new Error(
        describeManualStep(
          "'restic repair index', and 'restic forget --unsafe-allow-remove-all --tag backup=ID' for each backup that is still lost after another repair",
        ),
      );
    // Their specs and secrets may be the only ones, so the present images take the place of the lost ones.
    for (const backup of kept) {
      await saveImages(this.#context, backup, { rereads: backup === kept[0] });
      await this.#context.restic.forget([
        { ...backup, files: backup.files.filter(({ path }) => path === imagesFile) },
      ]);
    }
    await removeBackups(this.#context, removed, "lost");
    await this.#record({ lostIds: this.#stored.lostIds.filter((id) => !ids.includes(id)) });
  }

  async #check(subset?: string): Promise<Damage> {
    const damage = await this.#restic.check(subset);
    this.#context.signal.throwIfAborted();
    const old = this.#stored;
    if (damage.evidence !== "")
      await this.#record({ damage: old.damage || this.#context.restic.mask(damage.evidence) });
    else if (subset === allData) await this.#record({ damage: "" });
    // Until the index is right, it hides which backups lack data.
    if (damage.isIndexWrong) return damage;
    const snapshotIds = await this.#restic.findSnapshots([...damage.trees, ...damage.snapshots]);
    const lostIds = this.#findBackups(snapshotIds).map(({ id }) => id);
    const imagelessIds = this.#complete
      .filter(
        ({ id }) =>
          lostIds.includes(id) || (old.imagelessIds.includes(id) && old.abandonedIds.includes(id)),
      )
      .map((it) => ({ ...it, files: it.files.filter(({ path }) => path !== imagesFile) }))
      .filter((it) => !listSnapshotIds(it).some((id) => snapshotIds.includes(id)))
      .map(({ id }) => id);
    const known = new Set([...old.healedIds, ...old.lostIds]);
    const healedIds = this.#complete
      .map(({ id }) => id)
      .filter((id) => known.has(id) && !lostIds.includes(id));
    await this.#record({ healedIds, imagelessIds, lostIds });
    return damage;
  }

  #findBackups(snapshotIds: readonly string[]): readonly BackupEntry[] {
    return this.#backups.filter((it) => listSnapshotIds(it).some((id) => snapshotIds.includes(id)));
  }

  get #stored(): CheckRecord {
    return findCheck(this.#context.store.view(), this.#job.repositoryId);
  }

  async #record(changes: Partial<CheckRecord>): Promise<void> {
    await commit(this.#context, (tx) => changeCheck(tx, changes, this.#job.repositoryId));
  }
}

function describeManualStep(commands: string): string {
  return `the repository is append-only; with restic 0.17 or later and credentials that may delete, run ${commands}`;
}
