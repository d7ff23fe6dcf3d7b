// Serves the requests that need the backup repository itself, and performs the planner's jobs.

import { randomBytes } from "node:crypto";
import { join, resolve } from "node:path";
import type { EnableBackupsRequest, RecoveryKit } from "@swarmkit/proto/types";
import {
  checkVariables,
  type KitVariables,
  redactLocation,
  swarmKey,
} from "@swarmkit/spec/backups";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { enableBackups } from "../../../core/backups/backup-status.ts";
import { recordReadFailure } from "../../../core/backups/check-job.ts";
import { findInterruption } from "../../../core/backups/interruptions.ts";
import { checkNoDrill } from "../../../core/backups/lineage.ts";
import { checkUnshared, explainLocked } from "../../../core/backups/other-swarms.ts";
import {
  checkNoRestore,
  ensureDefaults,
  findKit,
  findRepository,
  listPasswords,
} from "../../../core/backups/repository.ts";
import type {
  Interruption,
  RepositoryJob,
  RepositoryResult,
} from "../../../core/backups/repository-planner.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { reopenRemovals } from "../../../core/offboarding/offboard.ts";
import { checkFirstUse } from "../../../core/records/manager-support.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import { RefusalError, unwrap } from "../../base/refusal-error.ts";
import type { TreeRepository } from "../../base/tree-repository.ts";
import type { CatalogContext } from "./catalog-requests.ts";
import { CheckRun } from "./check-repository.ts";
import { endImageWaits } from "./end-image-waits.ts";
import { type JobContext, type RepositoryServices, toJobError } from "./job-context.ts";
import { isWrongPassword, Restic } from "./restic.ts";
import { ResticTrees } from "./restic-trees.ts";
import { RestoreRun } from "./restore-backup.ts";
import { restoreImages } from "./restore-images.ts";
import { BackupRun } from "./save-backup.ts";
import { VerifyRun } from "./verify-backup.ts";

/** Each request runs a restic process, which takes up to 100 MiB. */
const requestsMax = 4;
const interruptionCheckMs = 1000;

export class RepositoryApi {
  readonly #services: RepositoryServices;
  readonly #log: Logger;
  #requestCount = 0;

  constructor(services: RepositoryServices, log: Logger) {
    this.#services = services;
    this.#log = log;
  }

  async enable(
    { exposesKeys, sharesRepository, variables }: EnableBackupsRequest,
    signal: AbortSignal,
    author: string,
  ): Promise<RecoveryKit> {
    const { store, wallNow } = this.#services;
    const checked = checkVariables(variables);
    if (!checked.ok)
      throw new RefusalError("invalid-argument", `${checked.why}; ${checked.remedy}`);
    const location = variables["RESTIC_REPOSITORY"] ?? "";
    const fresh = randomBytes(24).toString("hex");
    const given = await store.write((tx) => {
      const defaults = ensureDefaults(tx, location, fresh);
      const kit = { ...defaults, ...variables, SWARM_ID: findCluster(tx)?.id ?? "" };
      return checkFirstUse(tx, "backups") ?? checkNoDrill(tx) ?? checkNoRestore(tx) ?? succeed(kit);
    }, author);
    const wanted: KitVariables = unwrap(given);
    const prepare = (kit: KitVariables) =>
      this.#serve(kit, signal, async (restic) => {
        const prepared = await restic.prepare();
        const isKnown = sharesRepository || prepared.id === findRepository(store.view()).id;
        const refusal = isKnown ? undefined : checkUnshared(store.view(), await restic.list());
        if (refusal !== undefined) throw new RefusalError(refusal.code, refusal.message);
        return prepared;
      });
    const { kit, id } = await prepare(wanted)
      .catch((error: unknown) => {
        // The generated password still opens the repositories that have it, since the user may have no copy of it.
        const [generated = ""] = listPasswords(store.view());
        const isUntried =
          !("RESTIC_PASSWORD" in variables) && generated !== wanted["RESTIC_PASSWORD"];
        if (!isUntried || !isWrongPassword(error)) throw error;
        return prepare({ ...wanted, RESTIC_PASSWORD: generated });
      })
      .catch((error: unknown) => {
        const isOwn = findRepository(store.view()).location === redactLocation(location);
        if (isOwn || !isWrongPassword(error)) throw error;
        throw new RefusalError(
          "failed-precondition",
          explainLocked(store.view(), messageOf(error)),
        );
      });
    const enabled = await store.write((tx) => {
      const outcome = enableBackups(tx, kit, wallNow(), id);
      return outcome.ok ? (reopenRemovals(tx, exposesKeys) ?? outcome) : outcome;
    }, author);
    unwrap(enabled);
    return { variables: kit };
  }

  async withCatalog<T>(
    signal: AbortSignal,
    author: string,
    handle: (context: CatalogContext) => T | Promise<T>,
  ): Promise<T> {
    const kit = unwrap(findKit(unwrap(await this.#services.store.readFresh())));
    return await this.#serve(kit, signal, async (restic) =>
      handle({ ...this.#services, author, restic, signal, catalog: await restic.list() }),
    );
  }

  async perform(job: RepositoryJob, term: AbortSignal): Promise<RepositoryResult> {
    const abort = new AbortController();
    const signal = AbortSignal.any([term, abort.signal]);
    const context = { ...this.#services, signal, restic: this.#open(job.kit, signal) };
    const interrupted = interruptWhenDue(context, job, abort);
    const outcome = await runJob(context, job, abort).catch((cause) => ({
      error: toJobError(cause),
    }));
    abort.abort();
    const interruption = await interrupted;
    const result = interruption ?? outcome;
    const fields = { job: job.kind, service: "key" in job ? job.key : swarmKey };
    if ("isPostponed" in result) this.#log.info("a job of the repository is postponed", fields);
    else if ("error" in result && result.error !== "")
      this.#log.warn("a backup or restore has failed", { ...fields, error: result.error });
    else this.#log.info("a backup or restore has finished", fields);
    return result;
  }

  /** For this manager's own agent, whether or not it is the leader. */
  openTrees(signal: AbortSignal): TreeRepository | undefined {
    const { paths, store } = this.#services;
    const kit = findKit(store.view());
    if (!kit.ok) return undefined;
    return new ResticTrees(this.#open(kit.value, signal), resolve(paths.restic, "trees"));
  }

  async #serve<T>(
    kit: KitVariables,
    signal: AbortSignal,
    work: (restic: Restic) => Promise<T>,
  ): Promise<T> {
    if (this.#requestCount >= requestsMax)
      throw new RefusalError("resource-exhausted", "the backup repository is busy; try again");
    this.#requestCount += 1;
    try {
      return await work(this.#open(kit, signal));
    } catch (error) {
      if (error instanceof RefusalError) throw error;
      throw new RefusalError("failed-precondition", messageOf(error), { cause: error });
    } finally {
      this.#requestCount -= 1;
    }
  }

  #open(kit: KitVariables, signal: AbortSignal): Restic {
    const { paths, runRestic, store } = this.#services;
    const { id } = findRepository(store.view());
    const onReadFailure = (damage: string) =>
      store.write((tx) => recordReadFailure(tx, id, damage));
    return new Restic({
      kit,
      signal,
      onReadFailure,
      runRestic,
      cacheDirectory: join(paths.restic, "cache"),
    });
  }
}

async function runJob(
  context: JobContext,
  job: RepositoryJob,
  abort: AbortController,
): Promise<RepositoryResult> {
  if (job.kind === "save") return await new BackupRun(context, job).run();
  if (job.kind === "verify") return await new VerifyRun(context, job, abort).run();
  if (job.kind === "restore") {
    await new RestoreRun(context, job, abort).run();
    // The data is restored even if its image stays unknown, in which case the replica keeps waiting.
    await endImageWaits(context, job.key).catch(() => undefined);
  }
  if (job.kind === "check") await new CheckRun(context, job).run();
  if (job.kind === "images") await restoreImages(context, job.backupId);
  return { error: "" };
}

/** Returns undefined if the job has stopped for another reason. */
async function interruptWhenDue(
  { clock, signal, store }: JobContext,
  job: RepositoryJob,
  abort: AbortController,
): Promise<Interruption | undefined> {
  const begunAt = clock.now();
  for (;;) {
    await pause(clock, interruptionCheckMs, signal);
    if (signal.aborted) return undefined;
    const interruption = findInterruption(store.view(), job, clock.now() - begunAt);
    if (interruption === undefined) continue;
    abort.abort(new Error(interruption.error));
    return interruption;
  }
}
