import { isOutOfSequence } from "../client/rpc-error.ts";

/** Maximum number of attempts to write an object that keeps changing concurrently. */
const attemptsMax = 10;

/**
 * Updates an object that the command has read (`seen`). A command specifies only the fields to change, so on a version
 * conflict with another client or a manager, the change is retried on the latest version.
 */
export async function changeNewest<Seen, Result>(
  seen: Seen,
  steps: {
    readonly look: () => Promise<Seen>;
    readonly write: (newest: Seen) => Promise<Result>;
    /** Defaults to version conflicts. */
    readonly isRace?: (error: unknown) => boolean;
  },
): Promise<Result> {
  let newest = seen;
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await steps.write(newest);
    } catch (error) {
      if (attempt === attemptsMax || !(steps.isRace ?? isOutOfSequence)(error)) throw error;
    }
    newest = await steps.look();
  }
}
