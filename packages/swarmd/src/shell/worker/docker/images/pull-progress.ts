import { createInterface } from "node:readline";
import type { PullProgress } from "../../executor/port.ts";

/** A line of the engine's progress stream. */
interface PullLine {
  readonly error?: string;
  readonly id?: string;
  readonly status?: string;
  readonly progressDetail?: { readonly current?: number; readonly total?: number };
}

interface Layer {
  bytes: number;
  /** Undefined until the download starts. */
  totalBytes: number | undefined;
  isDownloaded: boolean;
  isComplete: boolean;
  lastReport?: string;
}

/** One pull in progress. */
export interface Pull {
  readonly tally: PullTally;
  /** Closes the connection, which makes the engine cancel the pull. */
  readonly signal?: AbortSignal | undefined;
}

/** Engines refuse images with more than 128 layers. */
const layersMax = 1000;

/** Adds up the progress of the layers that the engine lacks. */
export class PullTally {
  readonly #layers = new Map<string, Layer>();
  /** Grows while the pull advances. An engine with the containerd store also repeats the reports of a stalled one. */
  changeCount = 0;

  get progress(): PullProgress {
    const layers = [...this.#layers.values()];
    const isKnown = layers.every(({ totalBytes }) => totalBytes !== undefined);
    return {
      layers: layers.length,
      completeLayers: layers.filter(({ isComplete }) => isComplete).length,
      bytes: layers.reduce((sum, { bytes }) => sum + bytes, 0),
      totalBytes: isKnown ? layers.reduce((sum, { totalBytes = 0 }) => sum + totalBytes, 0) : 0,
    };
  }

  get isDownloaded(): boolean {
    return this.#layers.size > 0 && this.#layers.values().every((layer) => layer.isDownloaded);
  }

  /** The compressed size of the layers that are being downloaded or unpacked. */
  get unfinishedBytes(): number {
    const layers = [...this.#layers.values()].filter(({ isComplete }) => !isComplete);
    return layers.reduce((sum, { totalBytes = 0 }) => sum + totalBytes, 0);
  }

  add({ id = "", progressDetail, status }: PullLine): void {
    if (status === "Pulling fs layer" && this.#layers.size < layersMax)
      this.#layers.set(id, {
        bytes: 0,
        totalBytes: undefined,
        isDownloaded: false,
        isComplete: false,
      });
    const layer = this.#layers.get(id);
    if (layer === undefined) return;
    const report = `${status} ${progressDetail?.current}`;
    if (report !== layer.lastReport) this.changeCount += 1;
    layer.lastReport = report;
    if (status === "Downloading") {
      layer.bytes = progressDetail?.current ?? 0;
      layer.totalBytes = progressDetail?.total;
    }
    layer.isComplete ||= status === "Pull complete" || status === "Already exists";
    layer.isDownloaded ||= status === "Download complete" || layer.isComplete;
    // A small layer is downloaded without a report of its size.
    if (layer.isDownloaded) layer.bytes = layer.totalBytes ??= layer.bytes;
  }
}

/**
 * Reads a pull's progress stream to the end, because the engine returns 200 before it knows the outcome. Returns the
 * error message, or undefined on success. Throws if the stream is interrupted.
 */
export async function findPullFailure(
  progress: NodeJS.ReadableStream,
  tally?: PullTally,
): Promise<string | undefined> {
  let failure: string | undefined;
  for await (const text of createInterface({ input: progress })) {
    if (text.trim() === "") continue;
    const line: PullLine = JSON.parse(text);
    tally?.add(line);
    failure ??= line.error;
  }
  return failure;
}
