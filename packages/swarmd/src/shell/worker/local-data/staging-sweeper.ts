// Removes the partial copies of failed moves. The leader asks for that only once, and its request is lost if this node is
// unreachable. The move's held task is a lasting signal: whichever manager is the leader withdraws it.
import type { Task } from "@swarmkit/proto/types";
import { isHeld } from "@swarmkit/spec/local-data";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";

export const sweepIntervalMs: Millis = 10_000;

export interface StagingSweeperOptions {
  readonly engine: Pick<VolumeEngine, "findVolume" | "removeVolume">;
  /** Whether a task on this node is held for a move. */
  readonly hasHeldTask: () => boolean;
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

/** Resolves when the staging volume is gone. A successful move has removed it already. */
export async function sweepAfterMove(
  staging: string,
  options: StagingSweeperOptions,
): Promise<void> {
  const { engine, hasHeldTask, clock, log, signal } = options;
  for (;;) {
    await pause(clock, sweepIntervalMs, signal);
    if (signal.aborted) return;
    if (hasHeldTask()) continue;
    try {
      await engine.removeVolume(staging, signal);
      // A volume that a container still uses is left without an error.
      if ((await engine.findVolume(staging, signal)) === undefined) return;
    } catch (error) {
      log.warn("cannot remove the partial copy of a move; retrying", {
        volume: staging,
        error: String(error),
      });
    }
  }
}

export interface WithdrawalOptions extends Pick<StagingSweeperOptions, "clock" | "log" | "signal"> {
  /** Returns undefined once the task is no longer assigned to this node. */
  readonly findTask: () => Task | undefined;
  readonly removeContainer: () => Promise<void>;
  readonly removeIfEmpty: (volume: string) => Promise<void>;
}

/** Removes the volumes that the engine created for a held task's container, if the move fails before the task starts. */
export async function sweepAfterWithdrawal(
  volumes: readonly string[],
  options: WithdrawalOptions,
): Promise<void> {
  const { findTask, removeContainer, removeIfEmpty, clock, log, signal } = options;
  let task: Task | undefined;
  do {
    await pause(clock, sweepIntervalMs, signal);
    if (signal.aborted) return;
    task = findTask();
  } while (task !== undefined && isHeld(task));
  if (task?.desiredState === "RUNNING") return;
  try {
    await removeContainer();
    for (const volume of volumes) await removeIfEmpty(volume);
  } catch (error) {
    log.warn("cannot remove the empty volumes of a failed move", { volumes, error: String(error) });
  }
}
