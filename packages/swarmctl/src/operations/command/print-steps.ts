// Renders an operation's steps for a terminal or a pipe.
import { toPrintable } from "../../format/printable.ts";
import { type Step, toSentence } from "../../view-model/steps.ts";
import type { CommandContext } from "./context.ts";

const labels = {
  info: "",
  note: "Note: ",
  warning: "Warning: ",
  error: "Error: ",
  risk: "Risk: ",
} as const;

export function printSteps({
  tell,
  write,
}: Pick<CommandContext, "tell" | "write">): CommandContext["report"] {
  return (steps, printed) => {
    if (printed === undefined) for (const step of [steps].flat()) tell(formatStep(step));
    else if ("write" in printed) write(printed.write, printed.style);
    else tell(printed.tell, printed.style);
  };
}

/** The layout of the other kinds depends on their neighbors or on the terminal, so their source supplies it. */
function formatStep(step: Step): string {
  if (step.kind === "progress") return `${toPrintable(step.text)}\n`;
  if (step.kind === "change" || step.kind === "summary") return "";
  if (step.kind === "replicas" || step.kind === "verdict") return "";
  return `${labels[step.kind]}${toPrintable(toSentence(step))}\n`;
}
