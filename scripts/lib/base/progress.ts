// Progress lines on stderr for commands that run for minutes.
import { say } from "./run.ts";

/** Runs `work`, and prints `describe()` with the elapsed time at each interval until it finishes. */
export async function withProgress<Result>(
  describe: () => string,
  work: () => Promise<Result>,
  intervalMs = 10_000,
): Promise<Result> {
  const startMs = performance.now();
  const timer = setInterval(() => {
    say(`${describe()} (${Math.round((performance.now() - startMs) / 1000)} s)`);
  }, intervalMs);
  try {
    return await work();
  } finally {
    clearInterval(timer);
  }
}
