import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "./clock.ts";
import { orAborted } from "./or-aborted.ts";

/** Resolves after `durationMs`, or as soon as the signal is aborted. */
export function pause(clock: Clock, durationMs: Millis, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = (): void => {
      cancel();
      signal.removeEventListener("abort", end);
      resolve();
    };
    const cancel = clock.setTimer(clock.now() + durationMs, end);
    if (signal.aborted) end();
    else signal.addEventListener("abort", end);
  });
}

/** Waits for `work`, but no longer than `durationMs` or until the signal is aborted. The work is not canceled. */
export async function waitAtMost(
  clock: Clock,
  durationMs: Millis,
  work: Promise<unknown>,
  signal?: AbortSignal,
): Promise<void> {
  const over = new AbortController();
  const either = signal === undefined ? over.signal : AbortSignal.any([signal, over.signal]);
  await Promise.race([work, pause(clock, durationMs, either)]).finally(() => over.abort());
}

/**
 * Whether `work` settles in time. The time is counted in steps, so that a period in which this process did not run
 * counts as one step at most.
 */
export async function settlesWithin(
  clock: Clock,
  durationMs: Millis,
  work: Promise<unknown>,
  signal: AbortSignal,
): Promise<boolean> {
  const stepMs = 500;
  let isSettled = false;
  const settled = Promise.allSettled([work]).then(() => {
    isSettled = true;
  });
  for (let left = durationMs; left > 0 && !isSettled && !signal.aborted; left -= stepMs)
    await waitAtMost(
      clock,
      stepMs,
      orAborted(settled, signal).catch(() => undefined),
    );
  return isSettled;
}
