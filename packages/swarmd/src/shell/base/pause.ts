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
