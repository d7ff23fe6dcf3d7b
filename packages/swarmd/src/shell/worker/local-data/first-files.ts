// Notices the first files in a task's mounts, because the managers treat a mount that has never had any as dispensable.
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";

const pollMs: Millis = 1000;

/** Asks until `isOver` is true, and for the last time after the exit. */
export async function pollDuring(
  exit: Promise<unknown>,
  { changed, clock }: { readonly clock: Clock; readonly changed: () => void },
  isOver: () => Promise<boolean>,
): Promise<void> {
  const exited = new AbortController();
  void Promise.allSettled([exit]).then(() => exited.abort());
  for (let round = 0; ; round += 1) {
    const isLast = exited.signal.aborted;
    if ((await isOver()) || isLast) return;
    // The task's start may reach the managers after the first report, which then had no record to change.
    if (round === 2) changed();
    await pause(clock, pollMs, exited.signal);
  }
}
