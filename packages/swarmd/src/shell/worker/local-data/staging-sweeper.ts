// Removes the staging volumes of failed moves and jobs. The leader asks for that only once, and its request is lost if this
// node is unreachable. A move's held task is a lasting signal: whichever manager is the leader withdraws it.
import type { Task } from "@swarmkit/proto/types";
import { isHeld, listVolumeMounts } from "@swarmkit/spec/local-data";
import type { Millis } from "../../../core/lib/time.ts";
import { scratchPrefix } from "../../../core/local-data/volume-request.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import type { StagingUse } from "./local-volumes.ts";
import type { VolumeMarkers } from "./volume-markers.ts";

export const sweepIntervalMs: Millis = 10_000;
/** Nothing tells this node that a backup or a restore has been abandoned, or a move without a held task. */
const abandonedMs: Millis = 24 * 3_600_000;
/** Longer than the leader waits for a renewal. */
const scratchLeaseMs: Millis = 40_000;

export interface StagingSweeperOptions {
  readonly engine: Pick<VolumeEngine, "findVolume" | "removeVolume">;
  readonly tasks: () => readonly Task[];
  /** Each renewal of the lease on scratch volumes gives a new object. */
  readonly findLease: () => { readonly name: string } | undefined;
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** Resolves when the staging volume is gone. An activation has usually removed it already. */
export async function sweepStaging(
  staging: string,
  use: StagingUse,
  options: StagingSweeperOptions,
): Promise<void> {
  const { engine, tasks, findLease, clock, log, signal } = options;
  const endsWithTask = use === "move" && tasks().some(isHeld);
  let seen = { lease: findLease(), at: clock.now() };
  const isNeeded = (): boolean => {
    if (endsWithTask) return tasks().some(isHeld);
    if (!staging.startsWith(scratchPrefix)) return clock.now() < seen.at + abandonedMs;
    const lease = findLease();
    if (lease !== seen.lease) seen = { lease, at: clock.now() };
    return staging.startsWith(`${lease?.name}.`) && clock.now() < seen.at + scratchLeaseMs;
  };
  for (;;) {
    await pause(clock, sweepIntervalMs, signal);
    if (signal.aborted) return;
    if (use !== "spent" && isNeeded()) continue;
    try {
      await engine.removeVolume(staging, signal);
      // A volume that a container still uses is left without an error.
      if ((await engine.findVolume(staging, signal)) === undefined) return;
    } catch (error) {
      log.warn("cannot remove a staging volume; retrying", {
        volume: staging,
        error: String(error),
      });
    }
  }
}

/** Removes the volumes that the engine created for a held task's container, if the move fails before the task starts. */
export class MoveVolumes {
  readonly #markers: Pick<VolumeMarkers, "removeIfEmpty">;
  readonly #options: Omit<StagingSweeperOptions, "findLease">;
  readonly #unstarted = new Set<string>();
  /** By volume, the last held task. The next move may begin before the volumes of a failed one have been removed. */
  readonly #owners = new Map<string, string>();

  constructor(
    markers: Pick<VolumeMarkers, "removeIfEmpty">,
    options: Omit<StagingSweeperOptions, "findLease">,
  ) {
    this.#markers = markers;
    this.#options = options;
  }

  started(taskId: string): void {
    this.#unstarted.delete(taskId);
  }

  /** `remove` removes the task's container. Never rejects. */
  async sweep(
    held: Task,
    missing: readonly string[],
    remove: (signal: AbortSignal) => Promise<void>,
  ): Promise<void> {
    const { tasks, clock, log, signal } = this.#options;
    const volumes = listVolumeMounts(held)
      .map(({ name }) => name)
      .filter((name) => missing.includes(name) || this.#owners.has(name));
    if (volumes.length === 0) return;
    this.#unstarted.add(held.id);
    for (const name of volumes) this.#owners.set(name, held.id);
    let task: Task | undefined;
    do {
      await pause(clock, sweepIntervalMs, signal);
      if (signal.aborted) return;
      task = tasks().find(({ id }) => id === held.id);
    } while (task !== undefined && isHeld(task));
    const own = volumes.filter((it) => this.#owners.get(it) === held.id && this.#owners.delete(it));
    const isUnstarted = this.#unstarted.delete(held.id);
    if (task?.desiredState === "RUNNING") return;
    try {
      // The container of a task that has started has its logs.
      if (isUnstarted) await remove(signal);
      for (const name of own) await this.#markers.removeIfEmpty(name, signal);
    } catch (error) {
      const fields = { volumes, error: String(error) };
      log.warn("cannot remove the empty volumes of a failed move", fields);
    }
  }
}
