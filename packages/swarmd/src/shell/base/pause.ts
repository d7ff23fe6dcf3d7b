import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "./clock.ts";

/** Resolves after `durationMs`, or as soon as the signal is aborted. */
export function pause(clock: Clock, durationMs: Millis, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => startWait(clock, durationMs, signal, resolve));
}

/** Waits for `work`, but no longer than `durationMs` or until the signal is aborted. The work is not canceled. */
export function waitAtMost(
  clock: Clock,
  durationMs: Millis,
  work: Promise<unknown>,
  signal?: AbortSignal,
): Promise<void> {
  return new Promise((resolve, reject) => {
    void work.catch(reject).then(startWait(clock, durationMs, signal, resolve));
  });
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
    await waitAtMost(clock, stepMs, settled, signal);
  return isSettled;
}

/** Returns a function that ends the wait early. An AbortController for that would cost more than most periodic checks. */
function startWait(
  clock: Clock,
  durationMs: Millis,
  signal: AbortSignal | undefined,
  ended: () => void,
): () => void {
  const end = (): void => {
    cancel();
    signal?.removeEventListener("abort", end);
    ended();
  };
  const cancel = clock.setTimer(clock.now() + durationMs, end);
  if (signal?.aborted) end();
  else signal?.addEventListener("abort", end);
  return end;
}
