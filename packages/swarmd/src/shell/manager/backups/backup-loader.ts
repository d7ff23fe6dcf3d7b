// Loads a backup into staging volumes, for a restore or a verification. The service keeps running.
import type { Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import { findPresetWarning } from "@swarmkit/spec/backups";
import { isNodeLost } from "@swarmkit/spec/fitness";
import type { SlotTarget, TargetVolume } from "../../../core/backups/restore-plan.ts";
import {
  adviseOnLoader,
  findLoaderTask,
  type Loader,
} from "../../../core/backups/restore-steps.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { mayRun } from "../../../core/records/task-liveness.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import type { VolumeCall } from "../local-data/node-volumes.ts";
import { type JobContext, volumesOn } from "./job-context.ts";
import { loadTree } from "./load-tree.ts";
import { TaskCommand } from "./task-command.ts";

/** A database stops reading a dump while it builds an index. */
const unreadHoursMax = 12;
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
  start(target: SlotTarget, loader: Loader): Promise<void>;
  stop(): Promise<void>;
  /** Runs while the task has the loaded dump. */
  check?(task: Task): Promise<void>;
  warn?(warning: string): void;
  attemptFailed?(error: string): Promise<void>;
}

export class BackupLoader {
  /** The staging volumes of each slot, by the volumes that they will replace. */
  readonly staged: Map<number, Map<string, string>> = new Map();
  /** By staging volume, the size of its archive, unless that has no files. By path, the size of a dump. */
  readonly sizes: Map<string, number> = new Map();
  loadedBytes = 0;
  readonly #context: JobContext;
  readonly #abort: AbortController;
  readonly #owner: LoaderOwner;

  constructor(context: JobContext, abort: AbortController, owner: LoaderOwner) {
    this.#context = context;
    this.#abort = abort;
    this.#owner = owner;
  }

  /** Returns the names of the volumes that have received data. */
  async load(target: SlotTarget): Promise<readonly string[]> {
    if (target.load === undefined)
      return await this.#stage(target).then(() => target.volumes.map(({ name }) => name));
    let lastError = "";
    for (const delayMs of loadDelaysMs) {
      await this.#stage(target);
      const { error, since } = await this.#runLoader(target, target.load, delayMs);
      if (error === undefined) return await this.#listChanged(target, since);
      await this.#owner.attemptFailed?.(error);
      lastError = error;
    }
    throw new Error(lastError);
  }

  /** Resolves when a task is running on the slot's staging volumes. */
  async startTask(target: SlotTarget): Promise<Task> {
    const { clock, ids, store } = this.#context;
    const id = ids();
    const staged = this.staged.get(target.slot) ?? new Map();
    await this.#owner.start(target, { id, staged, now: clock.now() });
    const findTask = (): Task | undefined => findLoaderTask(store.view(), id);
    await waitWhile(
      this.#context,
      (view) => describeStart(view, target, id),
      () => adviseOnLoader(findTask()),
    );
    return findTask() as Task;
  }

  async #listChanged(target: SlotTarget, since: number): Promise<readonly string[]> {
    const { signal } = this.#context;
    const staged = this.staged.get(target.slot) ?? new Map<string, string>();
    const changed: string[] = [];
    for (const [name, volume] of staged) {
      const call = { volume, operation: "changes", query: { since } } as const;
      let bytes = 0;
      for await (const paths of volumesOn(this.#context, target).stream(call, signal))
        bytes += paths.length;
      if (bytes > 0) changed.push(name);
    }
    return changed;
  }

  async #stage(target: SlotTarget): Promise<void> {
    const { signal } = this.#context;
    const node = volumesOn(this.#context, target);
    const staged = new Map<string, string>();
    this.staged.set(target.slot, staged);
    for (const wanted of target.volumes) {
      const { name: volume, archive } = wanted;
      const bytesBefore = this.loadedBytes;
      const staging = await this.#fill(target, wanted).catch((error) => {
        throw signal.aborted ? signal.reason : error;
      });
      staged.set(volume, staging);
      const inspect = { volume: staging, operation: "inspect" } as const;
      if (archive && (await node.ask(inspect, signal)).hasFiles)
        this.sizes.set(staging, this.loadedBytes - bytesBefore);
    }
  }

  /** Returns the new staging volume. */
  async #fill(
    target: SlotTarget,
    { name: volume, source: like, archive }: TargetVolume,
  ): Promise<string> {
    const { restic, signal } = this.#context;
    const stage = async (
      source: Pick<VolumeCall<"restore">, "body" | "query">,
    ): Promise<string> => {
      const call = { volume, operation: "restore", ...source } as const;
      const reply = await volumesOn(this.#context, target).ask(call, signal);
      if ("error" in reply) throw new Error(reply.error);
      return reply.staging;
    };
    if (archive === undefined) return await stage({ query: like.startsWith("/") ? { like } : {} });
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
    target: SlotTarget,
    { dump, words }: NonNullable<SlotTarget["load"]>,
    delayMs: Millis,
  ): Promise<{ readonly error: string | undefined; readonly since: number }> {
    const { callNode, clock, restic, signal, store } = this.#context;
    const task = await this.startTask(target);
    await pause(clock, delayMs, signal);
    await waitWhile(this.#context, (view) => describeStart(view, target, task.serviceId));
    const since = await this.#checkpoint(target);
    const command = new TaskCommand({ callNode, task, words, signal, view: () => store.view() });
    const bytesBefore = this.loadedBytes;
    const error = await command
      .load(this.#count(restic.read(dump)))
      .then(() => undefined, messageOf);
    signal.throwIfAborted();
    this.sizes.set(dump.path, this.loadedBytes - bytesBefore);
    const warning = findPresetWarning(command.errorOutput);
    if (error === undefined && warning !== "") this.#owner.warn?.(warning);
    // A program that keeps its data in memory saves it when it stops, so it must not have crashed.
    describeStart(store.view(), target, task.serviceId);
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

  async #checkpoint(target: SlotTarget): Promise<number> {
    const [volume] = this.staged.get(target.slot)?.values() ?? [];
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
    for (let seen = -1; seen < this.loadedBytes; ) {
      seen = this.loadedBytes;
      await pause(this.#context.clock, unreadHoursMax * 3_600_000, signal);
      if (signal.aborted) return;
    }
    this.#abort.abort(new Error(`the backup's data was not read for ${unreadHoursMax} hours`));
  }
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
function describeStart(view: ReadView, target: SlotTarget, loaderId: string): string | undefined {
  const task = findLoaderTask(view, loaderId);
  const { state = "NEW", err = "" } = task?.status ?? {};
  const volumes = target.load === undefined ? "the restored volumes" : "empty volumes";
  if (isTerminal(state))
    throw new Error(
      `the service does not start on ${volumes}: ${err || state}${adviseOnLoader(task)}`,
    );
  if (isNodeLost(view.get("node", target.nodeId))) throw new Error(`${target.hostname} is down`);
  return state === "RUNNING" ? undefined : `the task that loads the data is ${state} ${err}`.trim();
}
