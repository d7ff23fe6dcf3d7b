// Runs the operations of commands for a user interface, which outlives each of them and owns the terminal.

import { toCliError } from "../../client/report-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Outcome } from "../../view-model/session.ts";
import { stepsOf, toSentence } from "../../view-model/steps.ts";
import { withSteps } from "./step-stream.ts";

/** Returns a context whose streams stop when `cancel` is aborted, and that prints no diagnostics. */
export function withCancel<Context extends CommandContext>(
  context: Context,
  cancel: AbortSignal,
): Context {
  const { client } = context;
  const signal = AbortSignal.any([context.signal, cancel]);
  return {
    ...context,
    signal,
    tell: () => undefined,
    report: () => undefined,
    conclude: undefined,
    client: {
      ...client,
      watch: (request, inner = signal) => client.watch(request, inner),
      subscribeLogs: (request, inner = signal) => client.subscribeLogs(request, inner),
      callEngine: (call, inner = signal) => client.callEngine(call, inner),
    },
  };
}

/** Returns a context that appends the sentences of its messages to `notes`. */
export function withNotes<Context extends CommandContext>(
  context: Context,
  notes: string[],
): Context {
  return withSteps(context, (step) => {
    notes.push(...stepsOf([step], "info", "note", "warning", "error").map(toSentence));
  });
}

/** `name` completes the sentence "… failed". */
export async function attempt<Value>(
  name: string,
  run: () => Promise<Value>,
): Promise<Outcome<Value>> {
  try {
    return { ok: true, value: await run() };
  } catch (error) {
    return { ok: false, failure: toCliError(error, name).parts };
  }
}
