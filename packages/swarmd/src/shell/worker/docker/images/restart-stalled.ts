// Restarts a pull whose download has stalled, because an engine waits on a dead connection forever.
import type { Millis } from "../../../../core/lib/time.ts";
import type { Clock } from "../../../base/clock.ts";
import { settlesWithin } from "../../../base/pause.ts";
import type { Pull } from "./pull-progress.ts";

/** Doubles with each restart, so that a registry that is only slow to respond gets the time that it needs. */
const firstPatienceMs: Millis = 15_000;

export interface StallOptions {
  readonly clock: Clock;
  /** Changes while any pull on the node advances. The engine downloads only a few layers at a time, so a silent pull may be queued. */
  readonly countAllChanges: () => number;
  /** Called before each restart. Throws to end the pull instead. */
  readonly stalled: () => void;
}

export async function restartStalled(
  { signal, tally }: Pull,
  attempt: (pull: Pull) => Promise<void>,
  { clock, countAllChanges, stalled }: StallOptions,
): Promise<void> {
  for (let patienceMs = firstPatienceMs; ; patienceMs *= 2) {
    const stall = new AbortController();
    const pulling = attempt({
      tally,
      signal: AbortSignal.any([stall.signal, signal ?? []].flat()),
    });
    while (!stall.signal.aborted) {
      const before = countAllChanges();
      if (await settlesWithin(clock, patienceMs, pulling, stall.signal)) return await pulling;
      // Some engines report nothing while they unpack.
      if (countAllChanges() === before && !tally.isDownloaded) stall.abort();
    }
    await Promise.allSettled([pulling]);
    signal?.throwIfAborted();
    stalled();
  }
}
