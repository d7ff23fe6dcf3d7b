// Copies all volumes of one move.
import type { CopyEnd, CopyPlan } from "../../../core/volume-copy/copy-jobs.ts";
import { type CallNode, NodeVolumes } from "./node-volumes.ts";
import { type TransferEnd, VolumeTransfer } from "./volume-transfer.ts";

/** Passes while the task runs. Each one shortens the next, unless the task writes faster than the link can carry. */
const livePassesMax = 4;
/** After a pass this small, another would not shorten the downtime. */
const smallPassBytes = 8 * 2 ** 20;
const cleanUpTimeoutMs = 60_000;

export class MoveCopy {
  /** The names on the source. */
  readonly volumes: readonly string[];
  readonly #abort = new AbortController();
  readonly #transfers: readonly VolumeTransfer[];

  constructor(call: CallNode, { source, target }: CopyPlan) {
    const toEnd = (end: CopyEnd, index: number): TransferEnd => ({
      node: new NodeVolumes(call, end),
      hostname: end.hostname,
      volume: end.volumes[index] ?? "",
    });
    this.volumes = source.volumes;
    this.#transfers = source.volumes.map(
      (_, index) =>
        new VolumeTransfer({
          source: toEnd(source, index),
          target: toEnd(target, index),
          signal: this.#abort.signal,
        }),
    );
  }

  async copy(): Promise<void> {
    let reservedBytes = 0;
    for (const transfer of this.#transfers) reservedBytes += await transfer.prepare(reservedBytes);
    const countSent = (): number => sum(this.#transfers.map(({ sentBytes }) => sentBytes));
    for (let pass = 1; pass <= livePassesMax; pass += 1) {
      const before = countSent();
      for (const transfer of this.#transfers) await transfer.copy();
      // The first pass can be long even if it sends little.
      if (pass > 1 && countSent() - before <= smallPassBytes) return;
    }
  }

  async findProgress(): Promise<{ readonly copiedBytes: number; readonly totalBytes: number }> {
    const copied = await Promise.all(this.#transfers.map((transfer) => transfer.findCopiedBytes()));
    const totals = this.#transfers.map(({ totalBytes }) => totalBytes);
    return { copiedBytes: sum(copied), totalBytes: sum(totals) };
  }

  /** Activates the volumes only after all of them have been verified. Returns the volumes that keep replaced data. */
  async sync(): Promise<readonly string[]> {
    await Promise.all(this.#transfers.map((transfer) => transfer.finish()));
    const kept = await Promise.all(this.#transfers.map((transfer) => transfer.activate()));
    return kept.filter((name) => name !== undefined);
  }

  cancel(): void {
    this.#abort.abort();
  }
}

/** Removes the partial copies of a failed move. If that fails too, the target removes them by itself. */
export async function removePartialCopies(call: CallNode, target: CopyEnd): Promise<void> {
  const node = new NodeVolumes(call, target);
  const signal = AbortSignal.timeout(cleanUpTimeoutMs);
  for (const volume of target.volumes) await node.ask({ volume, operation: "unstage" }, signal);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
