// For a command on several objects. As in Docker, one failure does not stop the others, and all errors are thrown at the end.

import { CliError } from "../base/errors.ts";
import { RpcError } from "../client/rpc-error.ts";
import { isTransient } from "../client/trouble.ts";

/** Runs one object's step, and keeps its error for the end. */
export type Attempt = (step: () => Promise<unknown>) => Promise<unknown>;

/** An error outside an attempt, or one that is not specific to its object, stops `work`. */
export async function tryEach(work: (attempt: Attempt) => Promise<void>): Promise<void> {
  const errors: unknown[] = [];
  const attempt: Attempt = async (step) => {
    try {
      await step();
    } catch (error) {
      if (!isAboutOne(error)) throw error;
      errors.push(error);
    }
  };
  await work(attempt).catch((error: unknown) => errors.push(error));
  if (errors.length > 1) throw new AggregateError(errors);
  if (errors.length === 1) throw errors[0];
}

/** Whether the error is specific to one object, so that the remaining objects are worth trying. */
function isAboutOne(error: unknown): boolean {
  if (error instanceof RpcError) return !isTransient(error);
  return error instanceof CliError && ["not-found", "failed", "usage"].includes(error.kind);
}
