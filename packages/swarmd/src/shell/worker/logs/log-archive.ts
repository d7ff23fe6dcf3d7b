// Keeps the logs of this node's removed tasks, within the swarm's size and age limits. See docs/inside/logs.md.

import { mkdir, readdir, readFile, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { LogLimits, LogSource } from "@swarmkit/proto/types";
import { readLogLimits } from "@swarmkit/spec/log-limits";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import {
  changeLimits,
  chooseEvicted,
  limitsInForce,
  type Retention,
} from "../../../core/log-search/retention.ts";
import { logIdOf, ownerNameOf } from "../../../core/log-search/sources.ts";
import { atomicWrite } from "../../base/atomic-file.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import { isFileName } from "../../base/file-name.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { Semaphore } from "../../base/semaphore.ts";
import type { LogRecords } from "../../log-search/records.ts";
import type { LogKeeper } from "../executor/port.ts";
import {
  encodeSegment,
  inspectSegment,
  type Segment,
  type SegmentHeader,
  segmentSuffix,
  splitLog,
  toSegment,
} from "./segment-file.ts";

const segmentBytes = 4 * 2 ** 20;
/** Leaves threads of Node's pool for the Raft log. At most one save per task waits. */
const savesMax = 2;
/** A log driver that hangs must not keep its container from being removed. */
const saveTimeoutMs: Millis = 120_000;
/** The archive does not grow into this free space, because a manager stalls when its disk is full. */
const reservedBytes = 2 ** 30;
const reservedShareMax = 0.1;
const lossesMax = 200;
const stateName = "state.json";

/** A service's newest log that is incomplete although it has not expired. */
export interface Loss {
  readonly source: LogSource;
  readonly savedAtMs: Millis;
  readonly why: string;
}

/** The limits are stored, so that a restart without a leader does not delete logs under the defaults. */
interface State extends Retention {
  readonly losses: readonly Loss[];
}

export interface LogArchiveOptions {
  /** Created when it is first needed. */
  readonly directory: string;
  readonly clock: Clock;
  /** The clock that stamps the log's lines. */
  readonly wallNow: () => Millis;
  readonly log: Logger;
}

export class LogArchive implements LogKeeper {
  /** A file whose header is damaged, so that it may belong to any service. */
  unreadablePath: string | undefined;
  readonly #options: LogArchiveOptions;
  /** By path. */
  readonly #segments = new Map<string, Segment>();
  readonly #saves = new Semaphore(savesMax);
  /** Held for every change to the directory. */
  readonly #lock = new Semaphore(1);
  readonly #closing = new AbortController();
  #state: State;
  #storedState: State;
  #cancelTimer: CancelTimer | undefined;

  /** Lists the segments in the background. */
  static async open(options: LogArchiveOptions): Promise<LogArchive> {
    const stored: Partial<State> = await readFile(join(options.directory, stateName), "utf8")
      .then(JSON.parse)
      .catch(() => ({}));
    return new LogArchive(options, { limits: readLogLimits(), losses: [], ...stored });
  }

  private constructor(options: LogArchiveOptions, state: State) {
    this.#options = options;
    this.#state = state;
    this.#storedState = state;
    void this.#lock.run(() => this.#load());
    void this.#maintain();
  }

  get limits(): LogLimits {
    return this.#state.limits;
  }

  get losses(): readonly Loss[] {
    return this.#state.losses;
  }

  configure({ archiveBytesMax, retentionMs, taskBytesMax }: LogLimits, isNewSession = false): void {
    const limits = { archiveBytesMax, retentionMs, taskBytesMax };
    if (isEqual(limits, this.limits)) return;
    this.#state = {
      losses: this.losses,
      ...changeLimits(this.#state, limits, isNewSession, this.#options.wallNow()),
    };
    void this.#maintain();
  }

  /** Returns the segments, with those of each task in order. */
  list(isWanted: (source: LogSource) => boolean): Promise<readonly Segment[]> {
    return this.#lock.run(async () =>
      [...this.#segments.values()]
        .filter(({ source }) => isWanted(source))
        .sort((left, right) => left.number - right.number),
    );
  }

  async save(
    source: LogSource,
    read: (signal: AbortSignal) => LogRecords,
    canceled: AbortSignal = this.#closing.signal,
  ): Promise<void> {
    const { taskId } = source;
    const id = logIdOf(source);
    if (this.limits.archiveBytesMax === 0 || !isFileName(id)) return;
    if ((await this.list((other) => logIdOf(other) === id)).at(-1)?.isLast) return;
    const signal = AbortSignal.any([canceled, this.#closing.signal]);
    const losses = this.losses.filter((loss) => logIdOf(loss.source) !== id);
    this.#state = { ...this.#state, losses };
    try {
      await orAborted(
        this.#saves.run(() => this.#copy(source, read, signal)),
        signal,
      );
    } catch (error) {
      signal.throwIfAborted();
      const why = messageOf(error);
      this.#options.log.warn("cannot archive the log of a removed task", { taskId, error: why });
      this.#recordLoss({ source, savedAtMs: this.#options.wallNow(), why });
    }
    await this.#maintain();
  }

  /** Resolves when the archive no longer changes its directory. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#lock.run(async () => this.#cancelTimer?.());
  }

  async #copy(
    source: LogSource,
    read: (signal: AbortSignal) => LogRecords,
    canceled: AbortSignal,
  ): Promise<void> {
    const timeout = AbortSignal.timeout(saveTimeoutMs);
    const signal = AbortSignal.any([canceled, timeout]);
    const savedAtMs = this.#options.wallNow();
    const size = Math.min(segmentBytes, this.limits.archiveBytesMax / 4);
    let number = 0;
    for await (const { chunks, isLast } of splitLog(read(signal), size)) {
      const header = { source, savedAtMs, number: number++, isLast };
      const data = await encodeSegment(header, chunks);
      // An aborted reader ends as if the log were complete.
      signal.throwIfAborted();
      await this.#lock.run(() => this.#add(header, data));
    }
    timeout.throwIfAborted();
  }

  async #add(header: SegmentHeader, data: Buffer): Promise<void> {
    const { directory } = this.#options;
    const path = join(directory, `${logIdOf(header.source)}.${header.number}${segmentSuffix}`);
    await mkdir(directory, { recursive: true, mode: 0o700 });
    const { bavail, blocks, bsize } = await statfs(directory);
    const spare = bavail * bsize - Math.min(reservedBytes, blocks * bsize * reservedShareMax);
    const used = [...this.#segments.values()].reduce((sum, { bytes }) => sum + bytes, 0);
    this.#segments.set(path, toSegment(header, path, data.length));
    try {
      await this.#evict(used + Math.max(spare, 0));
      if (this.#segments.has(path)) await atomicWrite(path, data, 0o600);
    } catch (error) {
      this.#segments.delete(path);
      throw error;
    }
  }

  async #evict(diskBytesMax: number): Promise<void> {
    const { archiveBytesMax } = limitsInForce(this.#state, this.#options.wallNow());
    const bytesMax = Math.min(diskBytesMax, archiveBytesMax);
    const why = bytesMax === diskBytesMax ? "its disk was nearly full" : "its log archive was full";
    for (const segment of chooseEvicted([...this.#segments.values()], bytesMax)) {
      this.#recordLoss({ source: segment.source, savedAtMs: segment.savedAtMs, why });
      await this.#delete(segment.path);
    }
  }

  async #delete(path: string): Promise<void> {
    await rm(path, { force: true });
    this.#segments.delete(path);
  }

  #recordLoss(loss: Loss): void {
    const owner = ownerNameOf(loss.source);
    const earlier = this.losses.find(({ source }) => ownerNameOf(source) === owner);
    if (earlier !== undefined && earlier.savedAtMs > loss.savedAtMs) return;
    const losses = [...this.losses.filter((other) => other !== earlier), loss].slice(-lossesMax);
    this.#state = { ...this.#state, losses };
  }

  /** Applies the limits and stores the state. Never rejects. */
  async #maintain(): Promise<void> {
    if (this.#closing.signal.aborted) return;
    try {
      await this.#lock.run(async () => {
        await this.#expire();
        await this.#evict(Infinity);
        await this.#storeState();
      });
    } catch (error) {
      this.#options.log.warn("cannot update the log archive", { error: messageOf(error) });
    }
  }

  async #expire(): Promise<void> {
    const { clock, wallNow } = this.#options;
    // A new node has nothing to protect.
    if (this.#segments.size === 0) this.#state = { limits: this.limits, losses: this.losses };
    const { retentionMs, untilMs } = limitsInForce(this.#state, wallNow());
    const cutoffMs = wallNow() - retentionMs;
    const losses = this.losses.filter(({ savedAtMs }) => savedAtMs > cutoffMs);
    this.#state = { ...this.#state, losses };
    let oldestMs = Infinity;
    for (const { path, savedAtMs } of this.#segments.values()) {
      if (savedAtMs <= cutoffMs) await this.#delete(path);
      else oldestMs = Math.min(oldestMs, savedAtMs);
    }
    this.#cancelTimer?.();
    if (oldestMs === Infinity) return;
    const atMs = clock.now() + Math.min(oldestMs + retentionMs, untilMs) - wallNow();
    this.#cancelTimer = clock.setTimer(atMs, () => void this.#maintain());
  }

  async #storeState(): Promise<void> {
    const [state, { directory }] = [this.#state, this.#options];
    if (isEqual(state, this.#storedState)) return;
    await mkdir(directory, { recursive: true, mode: 0o700 });
    await atomicWrite(join(directory, stateName), JSON.stringify(state), 0o600);
    this.#storedState = state;
  }

  async #load(): Promise<void> {
    const { directory, log } = this.#options;
    for (const name of await readdir(directory).catch(() => [])) {
      if (this.#closing.signal.aborted) return;
      const path = join(directory, name);
      try {
        if (name.startsWith(".tmp-")) await rm(path);
        else if (name.endsWith(segmentSuffix)) this.#segments.set(path, await inspectSegment(path));
      } catch (error) {
        // The parser's message could quote a log line.
        const reason = error instanceof SyntaxError ? "invalid header" : messageOf(error);
        log.warn("ignoring an unreadable file in the log archive", { path, error: reason });
        this.unreadablePath = path;
      }
    }
  }
}
