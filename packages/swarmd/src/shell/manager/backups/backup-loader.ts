// Loads a backup into staging volumes, for a restore or a verification. The service keeps running.

import { Readable } from "node:stream";
import type { Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { findPresetWarning, isPresetRestore } from "@swarmkit/spec/backups";
import { isNodeLost } from "@swarmkit/spec/fitness";
import type { VolumeInspection } from "@swarmkit/spec/local-data";
import {
  adviseOnLoader,
  findLoaderTask,
  type Loader,
} from "../../../core/backups/restores/restore-dumps.ts";
import type {
  Dump,
  Fill,
  Load,
  StagedFill,
  StandIn,
} from "../../../core/backups/restores/restore-types.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { mayRun } from "../../../core/records/task-liveness.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import { NodeError, type VolumeCall } from "../local-data/node-volumes.ts";
import { type JobContext, volumesOn } from "./job-context.ts";
import { loadTree } from "./load-tree.ts";
import { inspectOn } from "./shared-directories.ts";
import { TaskCommand } from "./task-command.ts";
import { quoteLog } from "./task-container.ts";

/** A database stops reading a dump while it builds an index. */
const unreadHoursMax = 12;
/** For the present files of a mount that a loader gets a copy of. They pass through the leader's memory. */
const standInBytesMax = 32 * 1024 * 1024;
const pollMs: Millis = 200;
/** For a task to start, which includes pulling its image, or to stop. */
const taskMsMax: Millis = 10 * 60_000;
/**
 * The wait before each attempt to load a dump. A database initializes an empty volume first, and may pass its health check
 * while it does. A failed attempt may have loaded a part, so the next one starts from new volumes.
 */
const loadDelaysMs: readonly Millis[] = [10_000, 30_000, 90_000];

/** Creates and removes the job that runs on the staging volumes. */
interface LoaderOwner {
  start(target: Load, loader: Loader): Promise<void>;
  stop(): Promise<void>;
  /** Runs while the task has the loaded dump. */
  check?(task: Task): Promise<void>;
  warn?(warning: string): void;
  attemptFailed?(error: string): Promise<void>;
}

export class BackupLoader {
  loadedBytes = 0;
  readonly #context: JobContext;
  readonly #abort: AbortController;
  readonly #owner: LoaderOwner;

  constructor(context: JobContext, abort: AbortController, owner: LoaderOwner) {
    this.#context = context;
    this.#abort = abort;
    this.#owner = owner;
  }

  async load(target: Load): Promise<readonly StagedFill[]> {
    if (target.dump === undefined) return await this.#stage(target, target.fills);
    const loaded = (await this.#loadDump(target, target.dump)).filter(
      ({ isUnfilled, name }) =>
        !(isUnfilled && target.fills.some((it) => it.name === name && it.archive)),
    );
    const others = target.fills.filter(({ name }) => !loaded.some((it) => it.name === name));
    return [...loaded, ...(await this.#stage(target, others))];
  }

  /** Returns the copies that have started empty. */
  async #loadDump(target: Load, dump: Dump): Promise<readonly StagedFill[]> {
    const emptied = target.fills.flatMap((it) =>
      it.isEmptied ? { ...it, archive: undefined } : [],
    );
    const standIns: StagedFill[] = [];
    for (const standIn of dump.standIns)
      standIns.push(...(await this.#stageStandIn(target, standIn)));
    let lastError = "";
    for (const delayMs of loadDelaysMs) {
      const staged = await this.#stage(target, emptied);
      const bytesBefore = this.loadedBytes;
      const { error, since } = await this.#runLoader(
        target,
        dump,
        [...staged, ...standIns],
        delayMs,
      );
      if (error === undefined)
        return await this.#findChanges(target, staged, since, this.loadedBytes - bytesBefore);
      await this.#owner.attemptFailed?.(error);
      lastError = error;
    }
    throw new Error(lastError);
  }

  /** Returns nothing if the program must read the present files where they are. */
  async #stageStandIn(target: Load, standIn: StandIn): Promise<readonly StagedFill[]> {
    if (standIn.archive !== undefined) return await this.#stage(target, [standIn]);
    const { signal } = this.#context;
    const { mayBeEmpty, name, original } = standIn;
    const node = volumesOn(this.#context, target);
    const { hasFiles, pathType } = await inspectOn(this.#context, target, original).catch(
      (error: unknown): Partial<VolumeInspection> => {
        if (error instanceof NodeError && error.status === 404) return {};
        throw error;
      },
    );
    if (pathType === "file") return [];
    if (!hasFiles) return await this.#stage(target, [standIn]);
    const files = await readSmall(node.stream({ volume: original, operation: "export" }, signal));
    if (files === undefined) return mayBeEmpty ? await this.#stage(target, [standIn]) : [];
    const call = {
      volume: name,
      operation: "restore",
      query: { archive: true },
      body: files,
    } as const;
    const reply = await node.ask(call, signal);
    if ("error" in reply) throw new Error(reply.error);
    return [{ ...standIn, staging: reply.staging, bytes: undefined, isUnfilled: true }];
  }

  /** Resolves when a task is running on the staging volumes. */
  async startTask(target: Load, staged: readonly StagedFill[]): Promise<Task> {
    const { clock, ids, store } = this.#context;
    const id = ids();
    await this.#owner.start(target, { id, staged, now: clock.now() });
    await this.#awaitRunning(target, id);
    return findLoaderTask(store.view(), id) as Task;
  }

  /** The error has the end of the program's log, which is gone once the job has been removed. */
  async #awaitRunning(target: Load, id: string): Promise<void> {
    const findTask = (): Task | undefined => findLoaderTask(this.#context.store.view(), id);
    await waitWhile(
      this.#context,
      (view) => describeStart(view, target, id),
      () => adviseOnLoader(findTask()),
    ).catch(async (error: unknown) => {
      this.#context.signal.throwIfAborted();
      throw new Error(messageOf(error) + (await quoteLog(this.#context, findTask())));
    });
  }

  async #findChanges(
    target: Load,
    staged: readonly StagedFill[],
    since: number,
    bytes: number,
  ): Promise<readonly StagedFill[]> {
    const loaded: StagedFill[] = [];
    for (const fill of staged) {
      const call = { volume: fill.staging, operation: "changes", query: { since } } as const;
      let isUnfilled = true;
      for await (const paths of volumesOn(this.#context, target).stream(call, this.#context.signal))
        isUnfilled &&= paths.length === 0;
      loaded.push({ ...fill, bytes, isUnfilled });
    }
    return loaded;
  }

  async #stage(target: Load, fills: readonly Fill[]): Promise<readonly StagedFill[]> {
    const { signal } = this.#context;
    const staged: StagedFill[] = [];
    for (const fill of fills) {
      const bytesBefore = this.loadedBytes;
      const staging = await this.#fill(target, fill).catch((error) => {
        throw signal.aborted ? signal.reason : error;
      });
      const hasFiles = fill.archive && (await inspectOn(this.#context, target, staging)).hasFiles;
      const bytes = hasFiles ? this.loadedBytes - bytesBefore : undefined;
      staged.push({ ...fill, staging, bytes, isUnfilled: fill.archive === undefined });
    }
    return staged;
  }

  /** Returns the new staging volume. */
  async #fill(target: Load, { kind, name: volume, source: like, archive }: Fill): Promise<string> {
    const { restic, signal } = this.#context;
    const stage = async (
      source: Pick<VolumeCall<"restore">, "body" | "query">,
    ): Promise<string> => {
      const call = { volume, operation: "restore", ...source } as const;
      const reply = await volumesOn(this.#context, target).ask(call, signal);
      if ("error" in reply) throw new Error(reply.error);
      return reply.staging;
    };
    if (archive === undefined) return await stage({ query: kind === "path" ? { like } : {} });
    const { idShift, tree } = archive;
    const extract = (data: AsyncIterable<Uint8Array>): Promise<string> =>
      stage({ query: { archive: true, idShift }, body: this.#count(data) });
    if (tree === undefined) return await extract(restic.read(archive));
    const bytesAfter = this.loadedBytes + tree.bytes;
    const staging = await loadTree(this.#context, { tree, idShift, target, volume, extract });
    this.loadedBytes = bytesAfter;
    return staging;
  }

  /** Returns the command's error, and when it began by the node's clock. Other failures are thrown, because another attempt would not help. */
  async #runLoader(
    target: Load,
    { file, words }: Dump,
    staged: readonly StagedFill[],
    delayMs: Millis,
  ): Promise<{ readonly error: string | undefined; readonly since: number }> {
    const { clock, restic, signal } = this.#context;
    const task = await this.startTask(target, staged);
    await pause(clock, delayMs, signal);
    await this.#awaitRunning(target, task.serviceId);
    const since = await this.#checkpoint(target, staged[0]?.staging);
    const command = new TaskCommand(this.#context, task, words);
    const error = await command.load(this.#count(restic.read(file))).then(
      () => undefined,
      async (failure: unknown) => messageOf(failure) + (await quoteLog(this.#context, task)),
    );
    signal.throwIfAborted();
    // A preset waits for its server itself, so its script would fail again, as it does in the image of another program.
    if (error !== undefined && command.exitCode && isPresetRestore(words)) throw new Error(error);
    const warning = findPresetWarning(command.errorOutput);
    if (error === undefined && warning !== "") this.#owner.warn?.(warning);
    // A program that keeps its data in memory saves it when it stops, so it must not have crashed.
    await this.#awaitRunning(target, task.serviceId);
    if (error === undefined) await this.#owner.check?.(task);
    await this.#owner.stop();
    await waitWhile(this.#context, (view) => {
      const stopping = view.get("task", task.id);
      return stopping && mayRun(view, stopping)
        ? "the task that has loaded the data is still running"
        : undefined;
    });
    return { error, since };
  }

  async #checkpoint(target: Load, volume: string | undefined): Promise<number> {
    if (volume === undefined) return 0;
    const node = volumesOn(this.#context, target);
    const call = { volume, operation: "checkpoint" } as const;
    return (await node.ask(call, this.#context.signal)).seconds;
  }

  /** A failure of restic aborts the restore, so that the node's complaint about its input does not hide the cause. */
  async *#count(data: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const over = new AbortController();
    void this.#abortIfUnread(AbortSignal.any([this.#context.signal, over.signal]));
    try {
      for await (const chunk of data) {
        this.loadedBytes += chunk.length;
        yield chunk;
      }
    } catch (error) {
      this.#abort.abort(error);
      throw error;
    } finally {
      over.abort();
    }
  }

  /** A reader that hangs would never see an error in its input. */
  async #abortIfUnread(signal: AbortSignal): Promise<void> {
    for (let seen = -1; seen < this.loadedBytes;) {
      seen = this.loadedBytes;
      await pause(this.#context.clock, unreadHoursMax * 3_600_000, signal);
      if (signal.aborted) return;
    }
    this.#abort.abort(new Error(`the backup's data was not read for ${unreadHoursMax} hours`));
  }
}

/** Returns undefined if the archive is too large for a stand-in. */
async function readSmall(
  archive: AsyncIterable<Uint8Array>,
): Promise<AsyncIterable<Uint8Array> | undefined> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of archive) {
    bytes += chunk.length;
    if (bytes > standInBytesMax) return undefined;
    chunks.push(chunk);
  }
  return Readable.from(chunks);
}

/** `describe` returns what is still missing. */
export async function waitWhile(
  { clock, signal, store }: JobContext,
  describe: (view: ReadView) => string | undefined,
  advise = (): string => "",
): Promise<void> {
  const endAt = clock.now() + taskMsMax;
  for (let missing = describe(store.view()); missing; missing = describe(store.view())) {
    if (clock.now() > endAt)
      throw new Error(`${missing} after ${taskMsMax / 60_000} minutes${advise()}`);
    await pause(clock, pollMs, signal);
    signal.throwIfAborted();
  }
}

/** Returns undefined if the loader is running, and throws if it never will. */
function describeStart(view: ReadView, target: Load, loaderId: string): string | undefined {
  const task = findLoaderTask(view, loaderId);
  const { state = "NEW", err = "" } = task?.status ?? {};
  const volumes = target.dump === undefined ? "the restored volumes" : "empty volumes";
  if (isTerminal(state))
    throw new Error(
      `the service does not start on ${volumes}: ${err || state}${adviseOnLoader(task)}`,
    );
  if (isNodeLost(view.get("node", target.nodeId))) throw new Error(`${target.hostname} is down`);
  return state === "RUNNING" ? undefined : `the task that loads the data is ${state} ${err}`.trim();
}
