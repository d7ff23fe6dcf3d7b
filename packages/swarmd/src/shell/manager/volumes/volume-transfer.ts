// Copies one volume from a move's source to its target. The data streams through the leader with backpressure.
import { PassThrough } from "node:stream";
import { pipeline } from "node:stream/promises";
import type {
  StagedVolume,
  VolumeCheckpoint,
  VolumeSize,
} from "../../../core/model/volume-request.ts";
import type { NodeVolumes } from "./node-volumes.ts";

export interface TransferEnd {
  readonly node: NodeVolumes;
  readonly hostname: string;
  readonly volume: string;
}

export interface TransferOptions {
  readonly source: TransferEnd;
  readonly target: TransferEnd;
  readonly signal: AbortSignal;
}

export class VolumeTransfer {
  /** The size of the files, including their holes. */
  totalBytes = 0;
  /** The compressed bytes that the source has sent in all passes. */
  sentBytes = 0;
  readonly #options: TransferOptions;
  #staging = "";
  /** Every file that has not changed since then is identical on both ends. */
  #checkpoint: VolumeCheckpoint | undefined;

  constructor(options: TransferOptions) {
    this.#options = options;
  }

  /** Returns the disk space that the copy needs. `reservedBytes` is needed by the move's other volumes. */
  async prepare(reservedBytes: number): Promise<number> {
    const { source, target, signal } = this.#options;
    const size = await source.node.ask<VolumeSize>({ ...source, operation: "measure" }, signal);
    const staged = await target.node.ask<StagedVolume>({ ...target, operation: "stage" }, signal);
    this.#staging = staged.staging;
    this.totalBytes = size.apparentBytes;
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
    return size.bytes;
  }

  /** Returns how much of the first pass is done. */
  async findCopiedBytes(): Promise<number> {
    if (this.#checkpoint !== undefined) return this.totalBytes;
    if (this.#staging === "") return 0;
    const { target, signal } = this.#options;
    const call = { volume: this.#staging, operation: "progress" } as const;
    return (await target.node.ask<{ bytes: number }>(call, signal)).bytes;
  }

  /** Copies what has changed since the last pass, while the task keeps running. */
  async copy(): Promise<void> {
    const { source, signal } = this.#options;
    const call = { ...source, operation: "checkpoint" } as const;
    const next = await source.node.ask<VolumeCheckpoint>(call, signal);
    await this.#invalidate();
    await this.#rsync("");
    this.#checkpoint = next;
  }

  /** Copies the last changes, which requires that no container writes to the volume, and compares both ends. */
  async finish(): Promise<void> {
    const { source, target, signal } = this.#options;
    await this.#invalidate();
    await this.#rsync("final");
    const [original, copy] = await Promise.all([
      source.node.ask<{ digest: string }>({ ...source, operation: "digest" }, signal),
      target.node.ask<{ digest: string }>({ volume: this.#staging, operation: "digest" }, signal),
    ]);
    if (original.digest !== copy.digest) {
      throw new Error(`the copy of volume ${source.volume} differs from the original`);
    }
  }

  /** Returns the name under which the target's previous data was kept, if it had any. */
  async activate(): Promise<string | undefined> {
    const { target, signal } = this.#options;
    const call = { ...target, operation: "activate", query: `staging=${this.#staging}` } as const;
    return (await target.node.ask<{ keptAs?: string }>(call, signal)).keptAs;
  }

  async #invalidate(): Promise<void> {
    if (this.#checkpoint === undefined) return;
    const { source, target, signal } = this.#options;
    const query = `since=${this.#checkpoint.seconds}`;
    const body = new PassThrough();
    const changes = source.node.stream({ ...source, operation: "changes", query }, signal);
    await Promise.all([
      pipeline(changes, body),
      target.node.ask({ volume: this.#staging, operation: "invalidate", body }, signal),
    ]);
  }

  /** The receiver decides the outcome: it fails if the sender stops early, and it checks every file's checksum. */
  async #rsync(query: string): Promise<void> {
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
      const call = { volume: this.#staging, operation: "receive", body: data() } as const;
      await pipeline(target.node.stream(call, signal), replies, { end: false });
    } catch (error) {
      throw sourceError ?? error;
    } finally {
      over.abort();
    }
  }
}
