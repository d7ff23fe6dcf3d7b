// Removes the staging volumes of failed moves and jobs. The leader asks for that only once, and its request is lost if this
// node is unreachable. A move's held task is a lasting signal: whichever manager is the leader withdraws it.
import type { Task } from "@swarmkit/proto/types";
import { isHeld } from "@swarmkit/spec/local-data";
import type { Millis } from "../../../core/lib/time.ts";
import { scratchPrefix } from "../../../core/local-data/volume-request.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import type { StagingUse } from "./local-volumes.ts";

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
export async function sweepAfterWithdrawal(
  taskId: string,
  volumes: readonly string[],
  cleanUp: () => Promise<void>,
  { tasks, clock, log, signal }: Omit<StagingSweeperOptions, "findLease">,
): Promise<void> {
  let task: Task | undefined;
  do {
    await pause(clock, sweepIntervalMs, signal);
    if (signal.aborted) return;
    task = tasks().find(({ id }) => id === taskId);
  } while (task !== undefined && isHeld(task));
  if (task?.desiredState === "RUNNING") return;
  try {
    await cleanUp();
  } catch (error) {
    log.warn("cannot remove the empty volumes of a failed move", { volumes, error: String(error) });
  }
}
