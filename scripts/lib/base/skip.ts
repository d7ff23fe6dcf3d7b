// Reports tests that cannot run on this machine, so that no test is skipped silently.
import { appendFileSync } from "node:fs";
import { say } from "./run.ts";

/** Names the file in which the test runner collects the reasons for its summary. */
export const skipLogVariable = "SWARMKIT_TEST_SKIP_LOG";

/** One line of that file, as JSON. */
export interface Skip {
  readonly what: string;
  readonly reason: string;
  /** Whether a release may go without the test, because no installation can make it run on this machine. */
  readonly isOptional: boolean;
}

/** Reports that `what` is skipped. Returns false, so that a `has...For` check can return the result directly. */
export function skip(
  what: string,
  reason: string,
  { isOptional = false }: Partial<Pick<Skip, "isOptional">> = {},
): false {
  const log = process.env[skipLogVariable];
  if (log === undefined) say(`SKIPPED: ${what}: ${reason}`);
  else appendFileSync(log, `${JSON.stringify({ what, reason, isOptional } satisfies Skip)}\n`);
  return false;
}
