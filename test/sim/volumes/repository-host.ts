// Performs the repository's jobs with the real BackupRun and RestoreRun, on a repository in memory and in virtual time.
// Every request can take a while, so that faults can fall between any two.
import type { BackupEntry, BackupFile } from "../../../packages/proto/gen/types.ts";
import {
  type Catalog,
  type ResticSnapshot,
  readCatalog,
} from "../../../packages/swarmd/src/core/backups/catalog.ts";
import {
  type RepositoryJob,
  RepositoryPlanner,
  type RepositoryResult,
} from "../../../packages/swarmd/src/core/backups/repository-planner.ts";
import { LeaderJobs } from "../../../packages/swarmd/src/core/leader/leader-jobs.ts";
import type { Commit } from "../../../packages/swarmd/src/core/store/types.ts";
import { messageOf } from "../../../packages/swarmd/src/shell/base/message-of.ts";
import type { JobContext } from "../../../packages/swarmd/src/shell/manager/backups/job-context.ts";
import type { SnapshotHead } from "../../../packages/swarmd/src/shell/manager/backups/restic.ts";
import { RestoreRun } from "../../../packages/swarmd/src/shell/manager/backups/restore-backup.ts";
import { BackupRun } from "../../../packages/swarmd/src/shell/manager/backups/save-backup.ts";
import { VerifyRun } from "../../../packages/swarmd/src/shell/manager/backups/verify-backup.ts";
import type { SwarmWorld } from "../../../packages/swarmd/src/testing/swarm-world.ts";
import type { Random } from "../engine/random.ts";
import { LeaderLink, type LinkWorld } from "./leader-link.ts";

export interface RepositoryWorld extends LinkWorld {
  /** Runs the step, and reports its error instead of letting the job take it for a failure of its own. */
  guard(step: () => void): void;
  begun(job: RepositoryJob): void;
  saved(job: RepositoryJob, data: string): void;
  /** Returns the data that the job reads in place of a file's saved data. */
  loaded?(job: RepositoryJob, file: BackupFile, data: string): string;
}

export class RepositoryHost {
  isDown = false;
  isStalled = false;
  /** While true, only the reading of files stalls. */
  isSlow = false;
  /** The code of the next leader, which may be that of an earlier release. */
  release = { RepositoryPlanner, RestoreRun, readCatalog };
  readonly link: LeaderLink;
  readonly #world: RepositoryWorld;
  readonly #jobs: LeaderJobs<RepositoryJob, RepositoryResult>;
  readonly #snapshots = new Map<string, ResticSnapshot & { readonly data: string }>();

  constructor(world: RepositoryWorld, random: Random) {
    const { swarm } = world;
    this.#world = world;
    this.link = new LeaderLink(world, () => random.chance(0.35));
    const batch: SwarmWorld["batch"] = (run) => swarm.batch(run);
    this.#jobs = new LeaderJobs(
      { view: () => swarm.view, batch: (run) => batch(run) ?? true },
      () =>
        new this.release.RepositoryPlanner({
          ids: swarm.controlContext().ids,
          wallNow: () => swarm.now,
        }),
    );
    this.#jobs.start(swarm.now);
  }

  get catalog(): Catalog {
    return this.release.readCatalog([...this.#snapshots.values()]);
  }

  handle(commit: Commit): void {
    this.#jobs.handle(commit, this.#world.swarm.now);
  }

  changeLeader(): void {
    this.link.changeLeader();
    this.#jobs.stop();
    this.#jobs.start(this.#world.swarm.now);
  }

  /** The jobs continue when the caller next awaits. */
  step(): void {
    const { swarm } = this.#world;
    this.link.step();
    if ((this.#jobs.nextDeadline() ?? Infinity) > swarm.now) return;
    for (const job of this.#jobs.tick(swarm.now)) {
      if (job.kind !== "verify") this.#world.begun(job);
      void this.#perform(job).then((result) =>
        this.#world.guard(() => {
          this.#jobs.finished(job, result, swarm.now);
          swarm.settle();
        }),
      );
    }
  }

  async #perform(job: RepositoryJob): Promise<RepositoryResult> {
    const abort = new AbortController();
    const context = this.#createContext(job, AbortSignal.any([this.link.term, abort.signal]));
    try {
      if (job.kind === "save") return await new BackupRun(context, job).run();
      if (job.kind === "verify") return await new VerifyRun(context, job, abort).run();
      if (job.kind === "restore") await new this.release.RestoreRun(context, job, abort).run();
      return { error: "" };
    } catch (error) {
      if (error instanceof TypeError) this.#world.guard(() => raise(error));
      return { error: messageOf(error) };
    } finally {
      abort.abort();
    }
  }

  #createContext(job: RepositoryJob, signal: AbortSignal): JobContext {
    const [world, { term }] = [this.#world, this.link];
    const { swarm } = world;
    const delay = () => this.link.delay(term);
    const write: JobContext["store"]["write"] = async (change) => {
      await delay();
      const outcome = swarm.write(change);
      world.guard(() => swarm.settle());
      return outcome;
    };
    return {
      callNode: this.link.connect(),
      clock: this.link.clock,
      ids: swarm.controlContext().ids,
      restic: this.#createRestic(job, delay),
      saveState: () => toChunks("state"),
      signal,
      store: { view: () => swarm.view, write },
    } as unknown as JobContext;
  }

  #createRestic(job: RepositoryJob, delay: () => Promise<void>) {
    const snapshots = this.#snapshots;
    const reach = async (): Promise<void> => {
      await delay();
      while (this.isStalled) await this.link.nextStep();
      if (this.isDown) throw new Error("the repository is unreachable");
    };
    const read = async (file: BackupFile): Promise<string> => {
      while (this.isSlow) await this.link.nextStep();
      await reach();
      const { data } = snapshots.get(file.snapshotId) ?? raise(new Error("no such snapshot"));
      return this.#world.loaded?.(job, file, data) ?? data;
    };
    return {
      list: () => reach().then(() => this.catalog),
      save: async (head: SnapshotHead, _path: string, input: AsyncIterable<Uint8Array>) => {
        const data = await readText(input);
        await reach();
        const id = this.#world.swarm.controlContext().ids();
        snapshots.set(id, { ...head, id, data });
        this.#world.guard(() => this.#world.saved(job, data));
      },
      async *read(file: BackupFile) {
        yield* toChunks(await read(file));
      },
      forget: async (backups: readonly BackupEntry[]) => {
        await reach();
        for (const { snapshotId } of backups.flatMap(({ files }) => files))
          snapshots.delete(snapshotId);
      },
      prune: reach,
    };
  }
}

async function* toChunks(text: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text);
}

async function readText(chunks: AsyncIterable<Uint8Array> | undefined): Promise<string> {
  let text = "";
  for await (const chunk of chunks ?? []) text += String(chunk);
  return text;
}

function raise(error: Error): never {
  throw error;
}
