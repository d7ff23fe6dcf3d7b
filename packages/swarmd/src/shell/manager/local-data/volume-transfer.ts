// Copies one volume from a move's source to its target, over a direct link or through the leader.
import { randomBytes } from "node:crypto";
import { PassThrough } from "node:stream";
import { pipeline } from "node:stream/promises";
import { blankMarker, type CopyMarker } from "@swarmkit/spec/records";
import type { Millis } from "../../../core/lib/time.ts";
import type { ScanQuery, VolumeQuery } from "../../../core/local-data/volume-request.ts";
import type { Logger } from "../../base/log.ts";
import {
  type CallPair,
  callLinked,
  type DirectRoute,
  findDirectRoute,
  isLinkFailure,
  isPartial,
  type RouteEnd,
} from "./direct-route.ts";
import type { VolumeCall } from "./node-volumes.ts";

/** A write sets the ctime before it stores its data, and the kernel can throttle it in between. */
const sourceSettleMs: Millis = 2000;
/** Nothing writes to a staging volume between passes, so this only has to cover a tick of the kernel's coarse clock. */
const targetSettleMs: Millis = 20;
/**
 * For each attempt at a pass, how long rsync may be idle after it has omitted a file. Comparing a large file looks like a
 * deadlock too, so the limit grows.
 */
const idleLimitsMs = [1000, 10_000, 60_000] as const;
/** Relaying a smaller volume costs less than probing a link. */
const linkedBytesMin = 16 * 2 ** 20;
/** Above a gigabit, rsync compresses more slowly than the network carries the data. */
const compressedBytesPerSecondMax = 125e6;
const denseGrowthBytes = 64 * 2 ** 20;

export interface TransferOptions {
  readonly source: RouteEnd;
  readonly target: RouteEnd;
  readonly signal: AbortSignal;
  readonly log: Logger;
  /** How long a file on the source must have been unchanged before its hash is cached. */
  readonly settleMs?: Millis;
}

interface Scan {
  readonly volume: string;
  readonly query: ScanQuery;
}

export class VolumeTransfer {
  /** The size of the files, including their holes. */
  totalBytes = 0;
  /** The bytes that the source has sent in all passes. */
  sentBytes = 0;
  readonly #options: TransferOptions;
  #staging = "";
  /** The key of the content hashes. Undefined if one of the nodes can compare only metadata. */
  #key: string | undefined;
  #hasCopied = false;
  /** Undefined while the leader relays the data. */
  #route: DirectRoute | undefined;
  /** rsync sends holes as zeros, so such a volume is always compressed. */
  #isMostlyHoles = false;
  /** To create holes, rsync writes only 1 KiB at a time, so the first pass does without if it can. */
  #isDense = false;
  /** Without a key, the next pass compares the contents of the files that have changed since this Unix time. */
  #checkpoint: number | undefined;

  constructor(options: TransferOptions) {
    this.#options = options;
  }

  /** Returns the disk space that the copy needs. `reservedBytes` is needed by the move's other volumes. */
  async prepare(reservedBytes: number): Promise<number> {
    const { source, target, signal, log } = this.#options;
    const size = await source.node.ask({ ...source, operation: "measure" }, signal);
    const staged = await target.node.ask({ ...target, operation: "stage" }, signal);
    this.#staging = staged.staging;
    this.totalBytes = size.apparentBytes;
    if (size.verifiesContents && staged.verifiesContents)
      this.#key = randomBytes(16).toString("hex");
    if (size.idShift !== staged.idShift) {
      throw new Error(
        `${source.node.hostname} and ${target.node.hostname} differ in their userns-remap setting`,
      );
    }
    const neededBytes = reservedBytes + size.bytes;
    if (neededBytes > staged.freeBytes) {
      const [free, needed] = [staged.freeBytes, neededBytes].map((bytes) =>
        Math.ceil(bytes / 2 ** 20),
      );
      throw new Error(
        `${target.node.hostname} has ${free} MiB of free disk space and needs ${needed} MiB`,
      );
    }
    this.#isMostlyHoles = size.apparentBytes > 2 * size.bytes;
    this.#isDense = size.isDense ?? false;
    if (size.hasLinks && staged.hasLinks && size.apparentBytes >= linkedBytesMin)
      this.#route = await findDirectRoute(this.#options, signal);
    const way = this.#route ? "directly" : "through the leader";
    log.info(`move: copying a volume ${way}`, { volume: source.volume, ...this.#route });
    return size.bytes;
  }

  /** Returns how much of the first pass is done. */
  async findCopiedBytes(): Promise<number> {
    if (this.#hasCopied) return this.totalBytes;
    if (this.#staging === "") return 0;
    const { target, signal } = this.#options;
    const call = { volume: this.#staging, operation: "progress" } as const;
    return (await target.node.ask(call, signal)).bytes;
  }

  /** Copies what has changed since the last pass, while the task keeps running. */
  async copy(): Promise<void> {
    if (this.#key === undefined) return await this.#copyByCheckpoint();
    // If every attempt is disturbed, a later pass copies the rest.
    for (const idleMs of idleLimitsMs) if (await this.#tryRsync({}, idleMs)) break;
    this.#hasCopied = true;
    // The nodes cache the hashes, so that `finish` reads only the files that change from now on.
    const { source, target, signal } = this.#options;
    await Promise.all([
      source.node.ask({ ...this.#scanSource(this.#key), operation: "hash" }, signal),
      target.node.ask({ ...this.#scanTarget(this.#key), operation: "hash" }, signal),
    ]);
  }

  /** Copies the last changes, which requires that no container writes to the volume, and compares both ends. */
  async finish(): Promise<void> {
    const key = this.#key;
    if (key === undefined) {
      await this.#invalidate();
    } else {
      if ((await this.#tryRsync({ final: true }, idleLimitsMs[0])) && (await this.#isEqual()))
        return;
      await this.#repair(key);
    }
    await this.#rsync({ final: true });
    if (await this.#isEqual()) return;
    if (key !== undefined) {
      // While it creates holes, rsync 3.2.7 leaves the old bytes in a file whose end has become zeros, as in a database.
      await this.#repair(key);
      await this.#rsync({ final: true }, { dense: Number.MAX_SAFE_INTEGER });
      if (await this.#isEqual()) return;
    }
    throw new Error(`the copy of volume ${this.#options.source.volume} differs from the original`);
  }

  /** Returns the name under which the target's previous data was kept, if it had any. */
  async activate(marker: CopyMarker = blankMarker): Promise<string | undefined> {
    const { target, signal } = this.#options;
    const query = { staging: this.#staging, marker };
    return (await target.node.ask({ ...target, operation: "activate", query }, signal)).keptAs;
  }

  async #copyByCheckpoint(): Promise<void> {
    const { source, signal } = this.#options;
    const { seconds } = await source.node.ask({ ...source, operation: "checkpoint" }, signal);
    await this.#invalidate();
    await this.#rsync({});
    this.#checkpoint = seconds;
    this.#hasCopied = true;
  }

  /** rsync skips a file with the right size and mtime, and it never breaks a hard link. */
  async #repair(key: string): Promise<void> {
    await this.#forward(
      { ...this.#scanSource(key), operation: "manifest" },
      { ...this.#scanTarget(key), operation: "repair" },
    );
  }

  async #invalidate(): Promise<void> {
    if (this.#checkpoint === undefined) return;
    await this.#forward(
      { ...this.#options.source, operation: "changes", query: { since: this.#checkpoint } },
      { volume: this.#staging, operation: "invalidate" },
    );
  }

  async #isEqual(): Promise<boolean> {
    const { source, target, signal } = this.#options;
    const [original, copy] = await (this.#key === undefined
      ? Promise.all([
          source.node.ask({ ...source, operation: "digest" }, signal),
          target.node.ask({ volume: this.#staging, operation: "digest" }, signal),
        ])
      : Promise.all([
          source.node.ask({ ...this.#scanSource(this.#key), operation: "verify" }, signal),
          target.node.ask({ ...this.#scanTarget(this.#key), operation: "verify" }, signal),
        ]));
    return original.digest === copy.digest;
  }

  /** Streams the source's response to the target. */
  async #forward<From extends "changes" | "manifest", To extends "invalidate" | "repair">(
    from: VolumeCall<From>,
    to: VolumeCall<To>,
  ): Promise<void> {
    const { source, target, signal } = this.#options;
    const body = new PassThrough();
    await Promise.all([
      pipeline(source.node.stream(from, signal), body),
      target.node.ask<To>({ ...to, body }, signal),
    ]);
  }

  #scanSource(key: string): Scan {
    const { source, settleMs: settle = sourceSettleMs } = this.#options;
    return { volume: source.volume, query: { key, settle, original: true } };
  }

  #scanTarget(key: string): Scan {
    return { volume: this.#staging, query: { key, settle: targetSettleMs } };
  }

  /** Returns false if the pass has to be repeated. The target syncs the files later, while it hashes them. */
  async #tryRsync(query: VolumeQuery<"send">, idle: Millis): Promise<boolean> {
    try {
      // A huge file that has appeared since the measurement may consist of holes, and would fill the target's disk.
      const dense = this.#isDense ? this.totalBytes + denseGrowthBytes : undefined;
      this.#isDense = false;
      await this.#rsync(query, { nosync: true, idle, dense });
      return true;
    } catch (error) {
      if (isPartial(error)) return false;
      throw error;
    }
  }

  /** The receiver decides the outcome: it fails if the sender stops early, and it checks every file's checksum. */
  async #rsync(
    query: VolumeQuery<"send">,
    targetQuery: VolumeQuery<"receive"> = {},
  ): Promise<void> {
    const { source, signal, log } = this.#options;
    const calls: CallPair<"receive"> = {
      source: { volume: source.volume, operation: "send", query },
      target: { volume: this.#staging, operation: "receive", query: targetQuery },
    };
    if (this.#route === undefined) return await this.#relay(calls);
    const { listener, bytesPerSecond } = this.#route;
    const plain = bytesPerSecond > compressedBytesPerSecondMax && !this.#isMostlyHoles;
    const target = { ...calls.target, query: { ...targetQuery, plain } };
    try {
      const { bytes } = await callLinked(this.#options, listener, { ...calls, target }, signal);
      this.sentBytes += bytes;
    } catch (error) {
      signal.throwIfAborted();
      if (!isLinkFailure(error)) throw error;
      log.warn("move: continuing through the leader", {
        volume: source.volume,
        error: String(error),
      });
      this.#route = undefined;
      await this.#relay(calls);
    }
  }

  async #relay(calls: CallPair<"receive">): Promise<void> {
    const { source, target } = this.#options;
    const sent = (bytes: number): void => {
      this.sentBytes += bytes;
    };
    const over = new AbortController();
    const signal = AbortSignal.any([this.#options.signal, over.signal]);
    const replies = new PassThrough();
    let sourceError: unknown;
    async function* data(): AsyncGenerator<Uint8Array> {
      try {
        for await (const chunk of source.node.stream({ ...calls.source, body: replies }, signal)) {
          sent(chunk.length);
          yield chunk;
        }
      } catch (error) {
        sourceError = error;
      }
    }
    try {
      const received = target.node.stream({ ...calls.target, body: data() }, signal);
      await pipeline(received, replies, { end: false });
    } catch (error) {
      throw sourceError === undefined || isPartial(sourceError) ? error : sourceError;
    } finally {
      over.abort();
    }
  }
}
