// Passes an operation's steps to a user interface. An operation cannot wait for a slow page, so the stream is bounded.
import type { CommandContext } from "../../operations/command/context.ts";
import { liveKeyOf, type Step } from "../../view-model/steps.ts";

/** Bounds the steps that stay. Live ones replace each other, so a listener that is behind keeps only the newest. */
export const streamLengthMax: number = 256 * 1024;

const rawTextWarning = "swarmctl has printed a message that this interface cannot show";

/** Returns a context that passes each step to `listener`, and prints nothing. */
export function withSteps<Context extends CommandContext>(
  context: Context,
  listener: (step: Step) => void,
): Context {
  let lengthLeft = streamLengthMax;
  const send = (step: Step): void => {
    if (step.kind === "verdict" || liveKeyOf(step) !== undefined) listener(step);
    else if (lengthLeft >= 0) {
      lengthLeft -= JSON.stringify(step).length;
      listener(
        lengthLeft >= 0
          ? step
          : { kind: "warning", text: "further changes and warnings are omitted" },
      );
    }
  };
  // A test keeps raw text out of these operations. Throwing here would abandon a change halfway.
  const flag = (text: string): void => {
    if (text !== "") send({ kind: "warning", text: rawTextWarning, remedy: "report this bug" });
  };
  return {
    ...context,
    report: (steps) => [steps].flat().forEach(send),
    tell: flag,
    write: flag,
    terminal: undefined,
  };
}
