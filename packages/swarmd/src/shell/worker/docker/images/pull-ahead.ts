// Pulls an image before a task needs it. Nothing depends on the outcome, so any doubt ends the pull.
import { otherMarkers } from "@swarmkit/spec/labels";
import { type FileSystemSize, hasRoomToSpare } from "../../../../core/agent/pressure.ts";
import type { Millis } from "../../../../core/lib/time.ts";
import type { PullOutcome, PullRequest } from "../../../../core/model/pull-request.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import { pause } from "../../../base/pause.ts";
import { findUnsigned } from "./check-signature.ts";
import type { ImagePuller } from "./image-puller.ts";
import type { PullTally } from "./pull-progress.ts";

/** Each attempt after an interruption costs a request for the manifest, which registries count. */
const attemptsMax = 3;
const diskCheckMs: Millis = 200;
/** An engine holds a layer both compressed and unpacked, which is typically two to three times as large. */
const diskBytesPerLayerByte = 4;

export interface PullAheadOptions {
  readonly images: Pick<ImagePuller, "pullAhead">;
  readonly measureDisk: () => Promise<FileSystemSize>;
  readonly signatureKeys: readonly string[];
  readonly clock: Clock;
  readonly log: Logger;
}

export async function pullAhead(
  { image, registryAuth, signatures }: PullRequest,
  options: PullAheadOptions,
  canceled: AbortSignal,
): Promise<PullOutcome> {
  const { images, log, signatureKeys } = options;
  const stop = new AbortController();
  const signal = AbortSignal.any([canceled, stop.signal]);
  const labels = signatures === undefined ? {} : { [otherMarkers.signatures]: signatures };
  const unsigned = findUnsigned({ image, labels }, signatureKeys);
  if (unsigned !== undefined) stop.abort(new Error(unsigned));
  const disk = new DiskGuard(options, stop);
  try {
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
      if (await images.pullAhead(image, registryAuth, signal, (tally) => disk.watch(tally))) {
        if (disk.isWatching) log.info("pulled an image ahead of its task", { image });
        return "pulled";
      }
    }
    return "skipped";
  } catch (error) {
    if (!canceled.aborted)
      log.info("cannot pull an image ahead of its task", { image, reason: messageOf(error) });
    return signal.aborted ? "skipped" : "failed";
  } finally {
    stop.abort();
  }
}

/** Aborts a pull before it brings the disk close to pressure. An image's size is known only once its layers download. */
class DiskGuard {
  readonly #options: PullAheadOptions;
  readonly #stop: AbortController;
  #tally: PullTally | undefined;

  constructor(options: PullAheadOptions, stop: AbortController) {
    this.#options = options;
    this.#stop = stop;
  }

  get isWatching(): boolean {
    return this.#tally !== undefined;
  }

  /** Resolves after the first check. */
  async watch(tally: PullTally): Promise<void> {
    if (!this.isWatching) void this.#repeat();
    this.#tally = tally;
    await this.#check();
  }

  async #repeat(): Promise<void> {
    const { signal } = this.#stop;
    while (!signal.aborted) {
      await pause(this.#options.clock, diskCheckMs, signal);
      if (!signal.aborted) await this.#check();
    }
  }

  async #check(): Promise<void> {
    try {
      const size = await this.#options.measureDisk();
      if (!hasRoomToSpare(size, diskBytesPerLayerByte * (this.#tally?.unfinishedBytes ?? 0)))
        throw new Error("the disk is short of space");
    } catch (error) {
      this.#stop.abort(error);
    }
  }
}
