// Removes the partial copies of failed moves. The leader asks for that only once, and its request is lost if this node is
// unreachable. The move's held task is a lasting signal: whichever manager is the leader withdraws it.
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { pause } from "../../base/pause.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";

export const sweepIntervalMs: Millis = 10_000;

export interface StagingSweeperOptions {
  readonly engine: Pick<VolumeEngine, "removeVolume">;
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
      return await engine.removeVolume(staging, signal);
    } catch (error) {
      log.warn("cannot remove the partial copy of a move; retrying", {
        volume: staging,
        error: String(error),
      });
    }
  }
}
