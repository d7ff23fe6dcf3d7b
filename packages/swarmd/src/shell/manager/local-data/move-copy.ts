// Copies all volumes of one move.

import type { MoveRecord } from "@swarmkit/spec/local-data";
import { sum } from "@swarmkit/spec/text";
import { type CopyEnd, type CopyPlan, findMarkers } from "../../../core/local-data/copy-jobs.ts";
import { toIncoming } from "../../../core/local-data/markers.ts";
import type { ClusterMember } from "../../../core/model/cluster-member.ts";
import type { ReadView } from "../../../core/store/types.ts";
import type { Logger } from "../../base/log.ts";
import type { RouteEnd } from "./direct-route.ts";
import { type CallNode, NodeVolumes } from "./node-volumes.ts";
import { VolumeTransfer } from "./volume-transfer.ts";

/** Passes while the task runs. Each one shortens the next, unless the task writes faster than the link can carry. */
const livePassesMax = 4;
/** After a pass this small, another would not shorten the downtime. */
const smallPassBytes = 8 * 2 ** 20;
const cleanUpTimeoutMs = 60_000;

export interface MoveCopyOptions {
  readonly callNode: CallNode;
  readonly managers: () => readonly ClusterMember[];
  readonly log: Logger;
}

export class MoveCopy {
  /** The names on the source. */
  readonly volumes: readonly string[];
  readonly #abort = new AbortController();
  readonly #transfers: readonly VolumeTransfer[];
  readonly #plan: CopyPlan;
  readonly #source: NodeVolumes;

  constructor({ callNode: call, managers, log }: MoveCopyOptions, { source, target }: CopyPlan) {
    const toEnd = (end: CopyEnd, index: number): RouteEnd => ({
      node: new NodeVolumes(call, end),
      address: managers().find(({ nodeId }) => nodeId === end.nodeId)?.addr,
      volume: end.volumes[index] ?? "",
    });
    this.volumes = source.volumes;
    this.#plan = { source, target };
    this.#source = new NodeVolumes(call, source);
    this.#transfers = source.volumes.map(
      (_, index) =>
        new VolumeTransfer({
          source: toEnd(source, index),
          target: toEnd(target, index),
          signal: this.#abort.signal,
          log,
        }),
    );
  }

  async copy(): Promise<undefined> {
    let reservedBytes = 0;
    for (const transfer of this.#transfers) reservedBytes += await transfer.prepare(reservedBytes);
    const countSent = (): number => sum(this.#transfers, ({ sentBytes }) => sentBytes);
    for (let pass = 1; pass <= livePassesMax; pass += 1) {
      const before = countSent();
      for (const transfer of this.#transfers) await transfer.copy();
      // The first pass can be long even if it sends little.
      if (pass > 1 && countSent() - before <= smallPassBytes) return;
    }
  }

  async findProgress(): Promise<{ readonly copiedBytes: number; readonly totalBytes: number }> {
    const copied = await Promise.all(this.#transfers.map((transfer) => transfer.findCopiedBytes()));
    const totalBytes = sum(this.#transfers, (transfer) => transfer.totalBytes);
    return { copiedBytes: sum(copied, (bytes) => bytes), totalBytes };
  }

  /**
   * Activates the volumes only after all of them have been verified, and marks the originals as outdated only after
   * that. Returns the volumes that keep replaced data.
   */
  async sync(view: ReadView, moveId: string): Promise<Pick<MoveRecord, "keptAs" | "keptOnlyAs">> {
    const { source, target } = this.#plan;
    const originals = findMarkers(view, source);
    const replaced = findMarkers(view, target);
    const { signal } = this.#abort;
    // If either node keeps no markers, the move takes effect only when the mover records it.
    const marked = source.volumes.flatMap((volume, index) => {
      const original = originals[index];
      return source.keepsMarkers && target.keepsMarkers && original ? { volume, original } : [];
    });
    await Promise.all(
      marked.map(({ volume }) =>
        this.#source.ask({ volume, operation: "freeze", query: { move: moveId } }, signal),
      ),
    );
    await Promise.all(this.#transfers.map((transfer) => transfer.finish()));
    const kept = await Promise.all(
      this.#transfers.map((transfer, index) => {
        const original = originals[index];
        return transfer.activate(original && toIncoming(original, moveId));
      }),
    );
    await Promise.all(
      marked.map(({ volume, original: { basedOn, ...marker } }) => {
        const query = { move: moveId, successor: target.hostname, marker, basedOn };
        return this.#source.ask({ volume, operation: "handover", query }, signal);
      }),
    );
    const unique = kept.filter((_, index) => replaced[index]?.state !== "outdated");
    const isName = (name: string | undefined): name is string => Boolean(name);
    return { keptAs: kept.filter(isName), keptOnlyAs: unique.filter(isName) };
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
