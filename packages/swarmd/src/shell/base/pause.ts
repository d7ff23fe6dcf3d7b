import type { Millis } from "../../core/lib/time.ts";
import type { Clock } from "./clock.ts";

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
