// Restores one service. The data is first loaded into staging volumes while the service keeps running, so a failure up to
// that point changes nothing. Then the leader stores a plan and performs its steps, which a new leader continues.

import type { BackupEntry } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { formatFinding } from "@swarmkit/spec/admission";
import {
  describeDumpRestore,
  isRestoreActive,
  type RestoreRecord,
  type RestoreStep,
  restoreRecords,
} from "@swarmkit/spec/backups";
import type { Data } from "@swarmkit/spec/data-model";
import type { HostName } from "@swarmkit/spec/directories";
import { inForce } from "@swarmkit/spec/in-force";
import { describeRefusedStop, explainRefusedStop } from "@swarmkit/spec/problems";
import { describeFailedBackup, formatRestoreCommand } from "@swarmkit/spec/text";
import type { Catalog } from "../../../core/backups/catalog.ts";
import { listWarnings } from "../../../core/backups/catalog.ts";
import { findCheck } from "../../../core/backups/check-job.ts";
import { findLineage, listHistory } from "../../../core/backups/lineage.ts";
import { listRestorable } from "../../../core/backups/other-swarms.ts";
import {
  type Project,
  projectEntries,
  type Review,
  reviewProjects,
} from "../../../core/backups/project-directory.ts";
import type { RestoreJob } from "../../../core/backups/repository-planner.ts";
import { reviewOtherParts } from "../../../core/backups/restores/partial-volumes.ts";
import {
  omitSharedDump,
  removeLoader,
  selectLoaded,
  startLoader,
} from "../../../core/backups/restores/restore-dumps.ts";
import { describeReplacement } from "../../../core/backups/restores/restore-notes.ts";
import { judgeReplaced, reviewStorage } from "../../../core/backups/restores/restore-paths.ts";
import { describeLease, planRestore } from "../../../core/backups/restores/restore-plan.ts";
import {
  abandonSteps,
  addNotes,
  beginLoad,
  checkMounts,
  checkResult,
  findNextAction,
  recordFailure,
  recordSwap,
  storeSteps,
  toStep,
} from "../../../core/backups/restores/restore-steps.ts";
import type {
  Load,
  RestoreRequest,
  StagedFill,
} from "../../../core/backups/restores/restore-types.ts";
import { listRemoteCopies, prepareSteps } from "../../../core/backups/restores/restored-copies.ts";
import { planReverts } from "../../../core/backups/restores/revert.ts";
import {
  listRivalSearches,
  recordRivals,
} from "../../../core/backups/restores/rival-directories.ts";
import {
  describeSharingRefusal,
  listFilledPaths,
  listGuardedPaths,
  listSharingConflicts,
  mergeSharers,
} from "../../../core/backups/restores/shared-restore.ts";
import {
  checkSurvivors,
  checkUnsaved,
  isSurvivor,
  listSurviving,
  omitSurvivors,
} from "../../../core/backups/restores/survivors.ts";
import { findVerification } from "../../../core/backups/verification.ts";
import { refuse, succeed } from "../../../core/lib/outcome.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { forgetInnerDirectories } from "../../../core/local-data/directories.ts";
import { findHeldTask } from "../../../core/local-data/restore-holds.ts";
import { changeRecord, findRecord } from "../../../core/records/records.ts";
import type { WriteTransaction } from "../../../core/store/types.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { NodeError } from "../local-data/node-volumes.ts";
import { inspectOnNodes } from "../local-data/survey-paths.ts";
import { BackupLoader, waitWhile } from "./backup-loader.ts";
import { checkRoom, checkWritable } from "./check-disk.ts";
import { listMissingMounts, listReplacedMounts } from "./check-paths.ts";
import { type JobContext, removeStaged, toJobError, volumesOn } from "./job-context.ts";
import { loadOldCopy } from "./load-old-copy.ts";
import {
  answerMsMax,
  checkStaged,
  findSuperseded,
  limitAnswer,
  listHeld,
} from "./restore-targets.ts";
import { groupSharers, inspectOn } from "./shared-directories.ts";

const progressIntervalMs: Millis = 1000;

type Staged = Record<"loaded" | "surviving", readonly RestoreStep[]>;

export class RestoreRun {
  readonly #context: JobContext;
  readonly #job: RestoreJob;
  readonly #abort: AbortController;
  readonly #loader: BackupLoader;
  /** For the plan that is being loaded. */
  readonly #notes: string[] = [];
  /** The data that may have a staging volume. */
  readonly #staged: (HostName & Pick<Data, "name">)[];
  /** The copies that each dump has filled. */
  readonly #dumped: (readonly StagedFill[])[] = [];
  #hasLoaded = false;

  /** Aborting `abort` aborts the context's signal. */
  constructor(context: JobContext, job: RestoreJob, abort: AbortController) {
    this.#context = context;
    this.#job = job;
    this.#abort = abort;
    this.#staged = [...job.restore.steps];
    this.#loader = new BackupLoader(context, abort, {
      start: (load, loader) =>
        this.#write((tx, { service }) => startLoader(tx, service, load, loader)),
      stop: () => this.#write((tx) => removeLoader(tx, job.key)),
      warn: (warning) => this.#notes.push(warning),
      attemptFailed: (error) => this.#change(() => ({ error })),
    });
    this.#loader.loadedBytes = job.restore.loadedBytes;
  }

  async run(): Promise<void> {
    void this.#reportProgress();
    let failure = "";
    try {
      for (let isResuming = true; ; isResuming = false) {
        const action = await this.#write((tx, { restore }) =>
          findNextAction(tx, restore, isResuming),
        );
        if (action.kind === "finish") break;
        if (action.kind === "fail") throw new Error(action.error);
        if (action.kind === "load" && (await this.#load()) === 0) break;
        if (action.kind === "prepare") await this.#prepare();
        if (action.kind === "swap") await this.#swap(action.step);
      }
      const refusal = await this.#write((_, request) => checkResult(request));
      if (refusal !== undefined) throw new Error(refusal.message);
    } catch (error) {
      failure = toJobError(error);
      throw error;
    } finally {
      await this.#removeStaged(failure);
    }
  }

  /** Returns the number of steps, which is 0 if newer backups have filled all of the copies. */
  async #load(): Promise<number> {
    if (this.#hasLoaded) throw new Error("the restore has lost its plan; repeat it");
    this.#hasLoaded = true;
    this.#loader.loadedBytes = 0;
    await this.#change((_, { restore }) => beginLoad(restore));
    const isRevert = this.#job.restore.reverts.length > 0;
    const { loaded, surviving } = await (isRevert ? this.#stageOldCopies() : this.#stageBackup());
    const { serviceId } = this.#job.restore;
    const newer = await findSuperseded(this.#context, serviceId, loaded, (it) =>
      this.#notes.push(it),
    );
    const superseded = [...surviving, ...newer];
    const steps = loaded.filter((it) => !superseded.includes(it));
    // A restore that cannot succeed must not stop the other users of its data.
    const dropped = await this.#write((_, request) => checkMounts(request, steps));
    if (dropped !== undefined) throw new Error(dropped.message);
    await this.#protectInnerMounts(steps);
    const targets = await listHeld(this.#context, serviceId, loaded);
    for (const step of superseded) await this.#forgetInner(step);
    await this.#change((tx, request) => ({
      ...storeSteps(tx, request, { steps, superseded, targets }),
      notes: addNotes(request.restore, this.#notes),
    }));
    return steps.length;
  }

  async #stageBackup(): Promise<Staged> {
    await this.#requireChoice();
    const catalog = await this.#context.restic.list();
    const backup = this.#findBackup(catalog);
    if (backup === undefined) {
      const refusal = checkUnsaved(this.#job.restore);
      if (refusal !== undefined) throw new Error(refusal.message);
      this.#notes.push("it has no backup, and keeps its present data");
      return { loaded: [], surviving: [] };
    }
    await waitWhile(this.#context, (view) => describeLease(view, this.#job.restore));
    await this.#change(() => ({ savedAt: backup.timeMs }));
    const plan = unwrap(await this.#write((_, request) => planRestore(request, backup)));
    this.#notes.push(...listWarnings(backup), ...plan.notes, ...this.#warnOfFailure(backup));
    for (const load of plan.loads) await this.#protectProduction(load);
    await this.#reviewStorage(plan.loads);
    await this.#protectProjects(plan.loads);
    await this.#review((it) => reviewOtherParts(it, plan.loads));
    return await this.#stageAll(await this.#mergeSharers(plan.loads, backup));
  }

  async #requireChoice(): Promise<void> {
    const errors: (string | undefined)[] = [];
    for (const it of await this.#write((_, request) => listRivalSearches(request))) {
      const answers = await inspectOnNodes(
        this.#context,
        { ...it, answerMsMax },
        limitAnswer(this.#context),
      );
      errors.push(await this.#write((tx, request) => recordRivals(tx, request, it, answers)));
    }
    if (errors.some(Boolean)) throw new Error(errors.filter(Boolean).join("; "));
  }

  async #stageOldCopies(): Promise<Staged> {
    const { reverts } = this.#job.restore;
    const plans = unwrap(await this.#write((tx, it) => planReverts(tx, reverts, [it.service])));
    await this.#reviewStorage(plans.map(({ load }) => load));
    const loaded: RestoreStep[] = [];
    for (const plan of plans) {
      this.#staged.push({ ...plan.load, name: plan.fill.name });
      loaded.push(...(await this.#toSteps(plan.load, [await loadOldCopy(this.#context, plan)])));
    }
    return { loaded, surviving: [] };
  }

  /** Returns undefined only in a recovery. */
  /** A request that names its backup has had this warning. A recovery names none. */
  #warnOfFailure(backup: BackupEntry): readonly string[] {
    const verification = findVerification(this.#context.store.view(), backup.service);
    const failure = describeFailedBackup(verification, backup);
    return failure && !this.#job.restore.backupId ? [`warning: ${formatFinding(failure)}`] : [];
  }

  #findBackup(catalog: Catalog): BackupEntry | undefined {
    const { key, restore } = this.#job;
    const { backupId } = restore;
    const backup = backupId
      ? listRestorable(catalog).find(({ id }) => id === backupId)
      : listHistory(this.#context.store.view(), catalog).findLast(({ service }) => service === key);
    if (backup !== undefined && findCheck(this.#context.store.view()).lostIds.includes(backup.id))
      throw new Error(
        `backup ${backup.id} is lost, because the repository is damaged; choose another one from 'swarmctl backup ls ${backup.service}' with --id`,
      );
    if (backup !== undefined && backup.method !== "swarm") return backup;
    if (restore.isRecovery && restore.heldVolumes.length > 0 && !backupId) return undefined;
    throw new Error(backupId ? `backup ${backupId} does not exist` : "the service has no backup");
  }

  get #forcedCommand(): string {
    const { key, restore } = this.#job;
    const { backupId, command } = restore;
    const flags = [backupId && `--id ${backupId}`, command && "--command COMMAND", "--force"];
    return [formatRestoreCommand(key, restore), ...flags.filter(Boolean)].join(" ");
  }

  async #protectProduction(load: Load): Promise<void> {
    for (const path of await this.#write((_, request) => listGuardedPaths(request, load)))
      if ((await inspectOn(this.#context, load, path)).hasFiles)
        throw new Error(
          `this is a drill, and ${path} on ${load.hostname} has files that may be production's; unmount the share and repeat the recovery; if the files can be replaced, run '${this.#forcedCommand}'`,
        );
  }

  async #protectProjects(loads: readonly Load[]): Promise<void> {
    const projects: Project[] = [];
    for (const load of loads)
      for (const fill of load.fills.filter(({ kind }) => kind === "path")) {
        if (isSurvivor(this.#job.restore, fill, load)) continue;
        if ((await inspectOn(this.#context, load, fill.name)).pathType !== "directory") continue;
        const found = await Promise.all(
          projectEntries.map((it) => inspectOn(this.#context, load, `${fill.name}/${it}`)),
        );
        const entries = projectEntries.filter((_, at) => found[at]?.pathType !== "missing");
        if (entries.length > 0) projects.push({ ...fill, entries });
      }
    if (projects.length > 0) await this.#review((it) => reviewProjects(it, projects));
  }

  async #reviewStorage(loads: readonly Load[]): Promise<void> {
    const request = { ...(await this.#write((_, it) => it)), view: this.#context.store.view() };
    const missing = await listMissingMounts(this.#context, request, loads);
    await this.#review((it) => reviewStorage(it, loads, missing));
  }

  async #protectInnerMounts(steps: readonly RestoreStep[]): Promise<void> {
    for (const step of steps)
      for (const mount of await listReplacedMounts(this.#context, step, steps))
        this.#notes.push(unwrap(judgeReplaced(this.#job.restore, step.name, mount)));
  }

  async #review(review: (request: RestoreRequest) => Review): Promise<void> {
    const { error, notes, openRisks } = await this.#write((_, request) => review(request));
    this.#notes.push(...notes);
    if (openRisks.length === 0) return;
    await this.#change(() => ({ openRisks }));
    throw new Error(error);
  }

  async #mergeSharers(loads: readonly Load[], backup: BackupEntry): Promise<readonly Load[]> {
    const groups = await groupSharers(
      this.#context,
      listFilledPaths(loads, backup),
      (first, other) => (first.fill.name === other.fill.name ? [first.fill.name] : []),
    );
    const conflicts = listSharingConflicts(groups, findLineage(this.#context.store.view()).isDrill);
    const certain = conflicts.filter((it) => it.isCertain);
    if (certain.length > 0 && !this.#job.restore.isForced)
      throw new Error(describeSharingRefusal(this.#forcedCommand, certain));
    for (const { what, result } of conflicts)
      this.#notes.push(`${what}, so the restore has left ${result}`);
    return mergeSharers(loads, groups);
  }

  async #stageAll(loads: readonly Load[]): Promise<Staged> {
    const { restore } = this.#job;
    const refusal = checkSurvivors(restore, loads);
    if (refusal !== undefined) throw new Error(refusal.message);
    const surviving = await this.#write((_, request) => listSurviving(request, loads));
    for (const { hostname, name } of surviving)
      this.#notes.push(`${name} on ${hostname} keeps its present data, and was not restored`);
    const staged: RestoreStep[] = [];
    for (const load of omitSurvivors(restore, loads)) staged.push(...(await this.#stage(load)));
    return { loaded: staged.filter((it) => !isSurvivor(restore, it, it)), surviving };
  }

  /** Returns a step for each copy that is to be replaced. */
  async #stage(planned: Load): Promise<readonly RestoreStep[]> {
    const load = omitSharedDump(planned, this.#dumped);
    const all = [...load.fills, ...(load.dump?.standIns ?? [])];
    this.#staged.push(...all.map(({ name }) => ({ ...load, name })));
    let staged = await this.#loader.load(load);
    const unfilled = staged.filter((it) => it.isUnfilled);
    this.#notes.push(...unfilled.map(({ name }) => `volume ${name} is not in the backup`));
    if (load.dump === undefined) staged = staged.filter((it) => !it.isUnfilled);
    else {
      this.#notes.push(describeDumpRestore(load.dump.file.path));
      staged = unwrap(await this.#write((_, request) => selectLoaded(request, load, staged)));
      this.#dumped.push(staged.filter((it) => it.isEmptied && !it.archive && !it.isUnfilled));
    }
    return await this.#toSteps(load, staged);
  }

  async #toSteps(load: Load, staged: readonly StagedFill[]): Promise<readonly RestoreStep[]> {
    const steps: RestoreStep[] = [];
    // A directory is replaced before those inside it, which it would otherwise overwrite.
    const depthOf = ({ name }: Data): number => name.split("/").length;
    for (const fill of staged.toSorted((left, right) => depthOf(left) - depthOf(right))) {
      const found = await inspectOn(this.#context, load, fill.name);
      const { isForced, reverts } = this.#job.restore;
      if (!isSurvivor(this.#job.restore, fill, load))
        await checkWritable(this.#context, load, fill.name, found);
      if ((fill.archive || reverts.length > 0) && !isForced)
        await checkRoom(this.#context, load, fill, { ...found, canForce: reverts.length === 0 });
      steps.push(toStep(this.#context.store.view(), this.#job.key, load, fill, found.isLocal));
    }
    return steps;
  }

  async #prepare(): Promise<void> {
    const { ids, signal, store } = this.#context;
    const { restore, service } = await this.#write((_, request) => request);
    await waitWhile(this.#context, (view) => {
      const user = findHeldTask(view, restore);
      if (user && describeRefusedStop(user)) throw new Error(explainRefusedStop(user));
      return user && `task ${taskName(user)} has not stopped`;
    });
    if (this.#hasLoaded) await checkStaged(this.#context, restore.steps);
    const risks: string[] = [];
    for (const step of restore.steps) {
      const call = { volume: step.name, operation: "unused" } as const;
      // Fails, before anything is replaced, if a container that the swarm does not manage uses the copy.
      for (const host of new Map(step.users.map((it) => [it.nodeId, it])).values())
        await volumesOn(this.#context, host).ask(call, signal);
      // Such a container on another node keeps its files, but its writes no longer reach the service.
      const risk = `a container may keep using the previous data of volume ${step.name}`;
      for (const copy of listRemoteCopies(store.view(), service, step))
        await volumesOn(this.#context, copy)
          .ask(call, limitAnswer(this.#context))
          .catch((error) => risks.push(`${risk} on ${messageOf(error)}`));
    }
    const refusal = await this.#write((tx, request) => {
      const dropped = checkMounts(request);
      const notes = addNotes(request.restore, [...risks, ...describeReplacement(request)]);
      if (dropped === undefined)
        changeRecord(tx, restoreRecords, this.#job.key, { ...prepareSteps(request, ids), notes });
      return dropped;
    });
    if (refusal !== undefined) throw new Error(refusal.message);
  }

  async #swap(step: RestoreStep): Promise<void> {
    const { marker, name: volume, staging } = step;
    const { id: operationId, reverts } = this.#job.restore;
    const query = {
      staging,
      marker,
      reason: reverts.length > 0 ? "revert" : "restore",
      operationId,
    };
    const call = { volume, operation: "activate", query } as const;
    const answer = await volumesOn(this.#context, step)
      .ask(call, this.#context.signal)
      .catch((error: unknown) => {
        // A node removes its staging volumes when it restarts. Only those of an earlier leader are loaded again.
        if (this.#hasLoaded || !(error instanceof NodeError && error.status === 404)) throw error;
      });
    if (answer) await this.#forgetInner(step);
    await this.#change((tx, request) =>
      answer ? recordSwap(tx, request, answer.keptAs ?? "") : abandonSteps(request.restore),
    );
  }

  /** Precedes the record of the step, so that a new leader repeats it. */
  async #forgetInner(step: RestoreStep): Promise<void> {
    while (step.kind === "path" && (await this.#write((tx) => forgetInnerDirectories(tx, step))));
  }

  /** The next leader needs the staging volumes, unless the record tells it that the steps are over. */
  async #removeStaged(failure: string): Promise<void> {
    const { signal, store } = this.#context;
    if (signal.aborted && signal.reason !== this.#abort.signal.reason) return;
    if (!(await store.write((tx) => succeed(recordFailure(tx, this.#job, failure)))).ok) return;
    for (const it of this.#staged) await removeStaged(volumesOn(this.#context, it), [it.name]);
  }

  /** Also notices that the restore has been canceled. */
  async #reportProgress(): Promise<void> {
    const { clock, signal } = this.#context;
    while (!signal.aborted) {
      await pause(clock, progressIntervalMs, signal);
      await this.#change(() => ({ loadedBytes: this.#loader.loadedBytes })).catch((error) =>
        this.#abort.abort(error),
      );
    }
  }

  async #change(
    decide: (tx: WriteTransaction, request: RestoreRequest) => Partial<RestoreRecord>,
  ): Promise<void> {
    await this.#write((tx, request) =>
      changeRecord(tx, restoreRecords, this.#job.key, decide(tx, request)),
    );
  }

  /** Resolves when the change is committed. Throws if the restore has been canceled or its service removed. */
  async #write<T>(change: (tx: WriteTransaction, request: RestoreRequest) => T): Promise<T> {
    const { signal, store } = this.#context;
    const { id, serviceId } = this.#job.restore;
    signal.throwIfAborted();
    const outcome = await store.write((tx) => {
      const restore = findRecord(tx, restoreRecords, this.#job.key);
      const service = tx.get("service", serviceId);
      if (restore?.id !== id || !isRestoreActive(restore) || service === undefined)
        return refuse("aborted", "the restore was canceled");
      return succeed(change(tx, { view: tx, service: inForce(tx, service), restore }));
    });
    return unwrap(outcome);
  }
}
