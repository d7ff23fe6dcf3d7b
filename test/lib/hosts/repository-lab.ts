// A leader's backup jobs and swarmctl in this process, with real restic and MinIO. The only data is the swarm's state.
import { hash, randomUUID } from "node:crypto";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import {
  backupRecordKinds,
  findBackupProblems,
  type KitVariables,
} from "../../../packages/spec/src/backups/index.ts";
import { type Run, runSwarmctl } from "../../../packages/swarmctl/src/testing/run-swarmctl.ts";
import { listing, smallBackups } from "../../../packages/swarmctl/src/testing/small-backups.ts";
import { runBackup } from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import { checkBackups } from "../../../packages/swarmd/src/core/backups/check-job.ts";
import { putKit } from "../../../packages/swarmd/src/core/backups/repository.ts";
import { RepositoryPlanner } from "../../../packages/swarmd/src/core/backups/repository-planner.ts";
import { findResources } from "../../../packages/swarmd/src/core/records/records.ts";
import { systemClock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { unwrap } from "../../../packages/swarmd/src/shell/base/refusal-error.ts";
import { RepositoryApi } from "../../../packages/swarmd/src/shell/manager/backups/repository-api.ts";
import { Restic } from "../../../packages/swarmd/src/shell/manager/backups/restic.ts";
import { runRestic } from "../../../packages/swarmd/src/shell/manager/backups/restic-process.ts";
import { ComponentHarness } from "../../../packages/swarmd/src/testing/component-harness.ts";
import { type Minio, minioCredentials } from "../../../scripts/lib/hosts/minio.ts";
import { toQuickKey } from "../../../scripts/lib/hosts/restic-key.ts";

export class RepositoryLab {
  readonly bucket: string = randomUUID();
  readonly restic: Restic;
  readonly blobs: string;
  readonly readFailures: string[] = [];
  live: Buffer = Buffer.from("state");
  readonly #harness = new ComponentHarness([]);
  readonly #planner = new RepositoryPlanner({
    ids: () => hash("md5", randomUUID()),
    wallNow: () => this.#wallNow,
  });
  readonly #signal = new AbortController().signal;
  readonly #minio: Minio;
  readonly #storage: string;
  readonly #kit: KitVariables;
  readonly #api: RepositoryApi;
  #wallNow = Date.UTC(2026, 5, 1);

  /** MinIO's data is in `directory`/minio. `path` is where to look for restic. */
  constructor(minio: Minio, directory: string, path: string) {
    const run: typeof runRestic = (call, variables) =>
      runRestic(call, { ...variables, PATH: path });
    const own = join(directory, this.bucket);
    this.blobs = join(own, "blobs");
    this.#minio = minio;
    this.#storage = join(directory, "minio", this.bucket);
    this.#kit = {
      ...minioCredentials,
      RESTIC_REPOSITORY: minio.locate(this.bucket),
      RESTIC_PASSWORD: "test password",
      SWARM_ID: "swarm",
    };
    this.restic = new Restic({
      kit: this.#kit,
      signal: this.#signal,
      runRestic: run,
      cacheDirectory: join(own, "cache"),
      onReadFailure: async (damage) => this.readFailures.push(damage),
    });
    const store = { view: () => this.#harness.view, write: async (change) => this.#write(change) };
    this.#api = new RepositoryApi(
      {
        store,
        clock: systemClock,
        paths: { restic: own, blobs: this.blobs },
        runRestic: run,
        saveState: () => [this.live],
      },
      silentLogger,
    );
  }

  async enable(): Promise<void> {
    await this.restic.run({ words: ["init"], idleMs: 60_000 });
    const cat = (what: string) =>
      this.restic.run({ words: ["cat", "--no-lock", what], idleMs: 60_000 });
    const key = toQuickKey(await cat("masterkey"), "test password");
    await this.#minio.request("DELETE", this.list("keys")[0]);
    await this.#minio.put(`${this.bucket}/keys/${hash("sha256", key)}`, key);
    const { id } = JSON.parse(await cat("config"));
    this.#write((tx) => putKit(tx, this.#kit, this.#wallNow, id));
  }

  /** Returns the paths of the objects, with the bucket. */
  list(kind: string): readonly string[] {
    return readdirSync(this.#storage, { recursive: true, encoding: "utf8" })
      .filter((path) => path.startsWith(kind) && /\w{64}$/.test(path))
      .map((path) => `${this.bucket}/${path}`);
  }

  get problems(): readonly string[] {
    return findBackupProblems(this.#harness.view, this.#wallNow).map(({ code }) => code);
  }

  /** Returns the backup's ID. */
  async save(data: Buffer): Promise<string> {
    this.live = data;
    const { exitCode, stderr, stdout } = await this.ctl("run");
    if (exitCode !== 0) throw new Error(stderr);
    return stdout.trim();
  }

  /** Without an ID, reads the latest backup. */
  async restores(data: Buffer, id?: string): Promise<boolean> {
    const backup = (await this.restic.list()).complete.findLast((it) => it.id === (id ?? it.id));
    return data.equals(
      await buffer(this.restic.read(backup.files.find(({ path }) => path !== "/images"))),
    );
  }

  ctl(line: string): Promise<Run> {
    let backups = [];
    const serve = (handler) => (request) => unwrap(this.#write((tx) => handler(request, tx)));
    // The leader works while the command waits.
    const pause = async () => {
      await this.#work();
      if (line.startsWith("repair")) backups = [...(await this.restic.list()).complete];
    };
    const handlers = {
      ...smallBackups(),
      ListResources: (request) => listing(this.#resources).ListResources(request),
      ListBackups: () => ({ backups }),
      RunBackup: serve(runBackup),
      CheckBackups: serve(checkBackups),
    };
    return runSwarmctl(`backup ${line}`, { handlers, world: { pause } });
  }

  async #work(): Promise<void> {
    this.#wallNow += 1000;
    const [job] = this.#plan((world) => this.#planner.tick(world));
    if (job === undefined) return;
    const result = await this.#api.perform(job, this.#signal);
    this.#plan((world) => this.#planner.finished(job, result, world));
    await this.#work();
  }

  get #resources() {
    return backupRecordKinds.flatMap((kind) => findResources(this.#harness.view, kind));
  }

  #plan<T>(step: (world) => T): T {
    let result: T;
    this.#harness.batch((store) => {
      result = step({ store, committed: store, now: 0 });
    });
    this.#harness.settle();
    return result;
  }

  #write<T>(change: (tx) => T): T {
    let result: T;
    this.#harness.change((tx) => {
      result = change(tx);
    });
    return result;
  }
}
