// Copies one volume from a move's source to its target, over a direct link or through the leader.
import { randomBytes } from "node:crypto";
import { PassThrough } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { CopyMarker } from "@swarmkit/spec/records";
import type { Millis } from "../../../core/lib/time.ts";
import type {
  LinkedPass,
  StagedVolume,
  VolumeCheckpoint,
  VolumeOperation,
  VolumeSize,
} from "../../../core/local-data/volume-request.ts";
import type { Logger } from "../../base/log.ts";
import {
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

export interface TransferEnd extends RouteEnd {
  readonly hostname: string;
}

export interface TransferOptions {
  readonly source: TransferEnd;
  readonly target: TransferEnd;
  readonly signal: AbortSignal;
  readonly log: Logger;
  /** How long a file on the source must have been unchanged before its hash is cached. */
  readonly settleMs?: Millis;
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
  /** Without a key, the next pass compares the contents of the files that have changed since then. */
  #checkpoint: VolumeCheckpoint | undefined;

  constructor(options: TransferOptions) {
    this.#options = options;
  }

  /** Returns the disk space that the copy needs. `reservedBytes` is needed by the move's other volumes. */
  async prepare(reservedBytes: number): Promise<number> {
    const { source, target, signal, log } = this.#options;
    const size = await source.node.ask<VolumeSize>({ ...source, operation: "measure" }, signal);
    const staged = await target.node.ask<StagedVolume>({ ...target, operation: "stage" }, signal);
    this.#staging = staged.staging;
    this.totalBytes = size.apparentBytes;
    if (size.verifiesContents && staged.verifiesContents)
      this.#key = randomBytes(16).toString("hex");
    if (size.idShift !== staged.idShift) {
      throw new Error(
        `${source.hostname} and ${target.hostname} differ in their userns-remap setting`,
      );
    }
    const neededBytes = reservedBytes + size.bytes;
    if (neededBytes > staged.freeBytes) {
      const [free, needed] = [staged.freeBytes, neededBytes].map((bytes) =>
        Math.ceil(bytes / 2 ** 20),
      );
      throw new Error(
        `${target.hostname} has ${free} MiB of free disk space and needs ${needed} MiB`,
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
    return (await target.node.ask<{ bytes: number }>(call, signal)).bytes;
  }

  /** Copies what has changed since the last pass, while the task keeps running. */
  async copy(): Promise<void> {
    if (this.#key === undefined) return await this.#copyByCheckpoint();
    // If every attempt is disturbed, a later pass copies the rest.
    for (const idleMs of idleLimitsMs) if (await this.#tryRsync("", idleMs)) break;
    this.#hasCopied = true;
    // The nodes cache the hashes, so that `finish` reads only the files that change from now on.
    await this.#askBoth("hash");
  }

  /** Copies the last changes, which requires that no container writes to the volume, and compares both ends. */
  async finish(): Promise<void> {
    if (this.#key === undefined) {
      await this.#invalidate();
    } else {
      if ((await this.#tryRsync("final", idleLimitsMs[0])) && (await this.#isEqual("verify")))
        return;
      // rsync skips a file with the right size and mtime, and it never breaks a hard link.
      await this.#forward(this.#toSource("manifest"), this.#toTarget("repair"));
    }
    await this.#rsync("final");
    if (await this.#isEqual(this.#key === undefined ? "digest" : "verify")) return;
    throw new Error(`the copy of volume ${this.#options.source.volume} differs from the original`);
  }

  /** Returns the name under which the target's previous data was kept, if it had any. */
  async activate(marker: CopyMarker | undefined): Promise<string | undefined> {
    const { target, signal } = this.#options;
    const fields = { staging: this.#staging, marker: JSON.stringify(marker ?? {}) };
    const query = String(new URLSearchParams(fields));
    const call = { ...target, operation: "activate", query } as const;
    return (await target.node.ask<{ keptAs?: string }>(call, signal)).keptAs;
  }

  async #copyByCheckpoint(): Promise<void> {
    const { source, signal } = this.#options;
    const call = { ...source, operation: "checkpoint" } as const;
    const next = await source.node.ask<VolumeCheckpoint>(call, signal);
    await this.#invalidate();
    await this.#rsync("");
    this.#checkpoint = next;
    this.#hasCopied = true;
  }

  async #invalidate(): Promise<void> {
    if (this.#checkpoint === undefined) return;
    const query = `since=${this.#checkpoint.seconds}`;
    await this.#forward({ ...this.#toSource("changes"), query }, this.#toTarget("invalidate"));
  }

  async #isEqual(operation: "digest" | "verify"): Promise<boolean> {
    const [original, copy] = await this.#askBoth<{ digest: string }>(operation);
    return original.digest === copy.digest;
  }

  async #askBoth<T>(operation: VolumeOperation): Promise<readonly [T, T]> {
    const { source, target, signal } = this.#options;
    return await Promise.all([
      source.node.ask<T>(this.#toSource(operation), signal),
      target.node.ask<T>(this.#toTarget(operation), signal),
    ]);
  }

  /** Streams the source's response to the target. */
  async #forward(from: VolumeCall, to: VolumeCall): Promise<void> {
    const { source, target, signal } = this.#options;
    const body = new PassThrough();
    await Promise.all([
      pipeline(source.node.stream(from, signal), body),
      target.node.ask({ ...to, body }, signal),
    ]);
  }

  #toSource(operation: VolumeOperation): VolumeCall {
    const { source, settleMs = sourceSettleMs } = this.#options;
    const query = this.#key ? `key=${this.#key}&settle=${settleMs}&original` : "";
    return { volume: source.volume, operation, query };
  }

  #toTarget(operation: VolumeOperation): VolumeCall {
    const query = this.#key ? `key=${this.#key}&settle=${targetSettleMs}` : "";
    return { volume: this.#staging, operation, query };
  }

  /** Returns false if the pass has to be repeated. The target syncs the files later, while it hashes them. */
  async #tryRsync(query: string, idleMs: Millis): Promise<boolean> {
    try {
      // A huge file that has appeared since the measurement may consist of holes, and would fill the target's disk.
      const dense = this.#isDense ? `&dense=${this.totalBytes + denseGrowthBytes}` : "";
      this.#isDense = false;
      await this.#rsync(query, `nosync&idle=${idleMs}${dense}`);
      return true;
    } catch (error) {
      if (isPartial(error)) return false;
      throw error;
    }
  }

  /** The receiver decides the outcome: it fails if the sender stops early, and it checks every file's checksum. */
  async #rsync(query: string, targetQuery = ""): Promise<void> {
    if (this.#route === undefined) return await this.#relay(query, targetQuery);
    const { source, signal, log } = this.#options;
    const { listener, bytesPerSecond } = this.#route;
    const isPlain = bytesPerSecond > compressedBytesPerSecondMax && !this.#isMostlyHoles;
    const calls = {
      source: { volume: source.volume, operation: "send", query },
      target: {
        volume: this.#staging,
        operation: "receive",
        query: isPlain ? `${targetQuery}&plain` : targetQuery,
      },
    } as const;
    try {
      const { bytes } = await callLinked<LinkedPass>(this.#options, listener, calls, signal);
      this.sentBytes += bytes;
    } catch (error) {
      signal.throwIfAborted();
      if (!isLinkFailure(error)) throw error;
      log.warn("move: continuing through the leader", {
        volume: source.volume,
        error: String(error),
      });
      this.#route = undefined;
      await this.#relay(query, targetQuery);
    }
  }

  async #relay(query: string, targetQuery: string): Promise<void> {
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
        const call = { ...source, operation: "send", query, body: replies } as const;
        for await (const chunk of source.node.stream(call, signal)) {
          sent(chunk.length);
          yield chunk;
        }
      } catch (error) {
        sourceError = error;
      }
    }
    try {
      const call = {
        volume: this.#staging,
        operation: "receive",
        query: targetQuery,
        body: data(),
      } as const;
      await pipeline(target.node.stream(call, signal), replies, { end: false });
    } catch (error) {
      throw sourceError === undefined || isPartial(sourceError) ? error : sourceError;
    } finally {
      over.abort();
    }
  }
}
