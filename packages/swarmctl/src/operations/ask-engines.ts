// Sends the same request to many engines, some of which may fail to respond.

import { CliError } from "../base/errors.ts";
import { inTurns } from "../base/in-turns.ts";
import { RpcError } from "../client/rpc-error.ts";
import type { CommandContext } from "./command/context.ts";

/** Maximum number of engines or containers queried concurrently. */
const askedAtOnceMax = 30;

/**
 * Queries each item and returns the responses. A failure is fatal if the user named the items or if every item fails.
 * Otherwise it is only reported on stderr.
 */
export async function askEngines<Item, Answer>(
  { report }: Pick<CommandContext, "report">,
  { items, areNamed }: { readonly items: readonly Item[]; readonly areNamed: boolean },
  ask: (item: Item) => Promise<Answer>,
): Promise<readonly Answer[]> {
  const refusals: Error[] = [];
  const answers = await inTurns(items, askedAtOnceMax, async (item): Promise<readonly Answer[]> => {
    try {
      return [await ask(item)];
    } catch (error) {
      if (!isRefusal(error)) throw error;
      refusals.push(error);
      return [];
    }
  });
  const [first] = refusals;
  if (first !== undefined && (areNamed || refusals.length === items.length)) throw first;
  for (const { message } of refusals) report({ kind: "note", text: message });
  return answers.flat();
}

/** Whether the error affects a single engine. An unreachable manager fails the whole command. */
function isRefusal(error: unknown): error is Error {
  return error instanceof RpcError || (error instanceof CliError && error.kind !== "unavailable");
}
