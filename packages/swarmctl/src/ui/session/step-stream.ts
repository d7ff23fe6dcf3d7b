// Passes an operation's steps to a user interface. An operation cannot wait for a slow page, so the stream is bounded.
import type { CommandContext } from "../../operations/command/context.ts";
import type { Step } from "../../view-model/steps.ts";

/** Bounds what a slow page can leave queued. Progress has a budget of its own, so that it never displaces a warning. */
export const streamLengthMax: number = 256 * 1024;

export const rawTextWarning = "swarmctl has printed a message that this interface cannot show";

/** Returns a context that passes each step to `listener`, and prints nothing. */
export function withSteps<Context extends CommandContext>(
  context: Context,
  listener: (step: Step) => void,
): Context {
  const left = { progress: streamLengthMax, other: streamLengthMax };
  const send = (step: Step): void => {
    const isLive =
      step.kind === "progress" || (step.kind === "replicas" && step.state === "under-way");
    const budget = isLive ? "progress" : "other";
    if (left[budget] < 0) return;
    left[budget] -= JSON.stringify(step).length;
    if (left[budget] >= 0) listener(step);
    else if (isLive) listener({ kind: "note", text: "further progress is omitted" });
    else listener({ kind: "warning", text: "further changes and warnings are omitted" });
  };
  // A test keeps raw text out of these operations. Throwing here would abandon a change halfway.
  const flag = (text: string): void => {
    if (text !== "") send({ kind: "warning", text: rawTextWarning, remedy: "report this bug" });
  };
  return {
    ...context,
    report: (steps) => {
      // An operation has one verdict, which is never omitted.
      for (const step of [steps].flat()) (step.kind === "verdict" ? listener : send)(step);
    },
    tell: flag,
    write: flag,
    terminal: undefined,
  };
}
