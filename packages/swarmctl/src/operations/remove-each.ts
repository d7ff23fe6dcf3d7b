import { CliError } from "../base/errors.ts";
import { RpcError } from "../client/rpc-error.ts";
import { isTransient } from "../client/trouble.ts";
import type { CommandContext } from "./command/context.ts";

/**
 * Removes objects one by one and prints each removed name. As in Docker, one failure does not stop the others, and all
 * errors are thrown at the end. `remove` returns false if there was nothing to remove.
 */
export async function removeEach(
  { report }: CommandContext,
  names: readonly string[],
  remove: (wanted: string) => Promise<unknown>,
): Promise<void> {
  const errors: unknown[] = [];
  for (const wanted of names) {
    try {
      if ((await remove(wanted)) !== false) report([], { write: `${wanted}\n` });
    } catch (error) {
      errors.push(error);
      if (!isAboutOne(error)) break;
    }
  }
  if (errors.length > 1) throw new AggregateError(errors);
  if (errors.length === 1) throw errors[0];
}

/** Whether the error is specific to one object, so that the remaining objects are worth trying. */
function isAboutOne(error: unknown): boolean {
  if (error instanceof RpcError) return !isTransient(error);
  return error instanceof CliError && ["not-found", "failed", "usage"].includes(error.kind);
}
