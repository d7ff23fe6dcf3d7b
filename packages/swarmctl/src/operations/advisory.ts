import { CliError } from "../base/errors.ts";
import type { CommandContext } from "../cli/command/context.ts";
import { RpcError } from "../client/rpc-error.ts";
import { toPrintable } from "../format/printable.ts";

/** Awaits requests that only lead to warnings. Their failure must not make an applied change look failed. */
export async function askForWarnings<T>(
  { tell }: Pick<CommandContext, "tell">,
  subject: string,
  asking: Promise<T>,
): Promise<T | undefined> {
  try {
    return await asking;
  } catch (error) {
    if (!(error instanceof RpcError || (error instanceof CliError && error.kind !== "interrupted")))
      throw error;
    tell(`Warning: ${subject} could not be checked: ${toPrintable(error.message)}\n`);
    return undefined;
  }
}
