// Renders an operation's steps for a terminal or a pipe.

import { formatExcerpt } from "../../base/errors.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatElapsed } from "../../format/progress.ts";
import { marks } from "../../format/style.ts";
import { type Step, toSentence, type Verdict } from "../../view-model/steps.ts";
import type { CommandContext } from "./context.ts";

const labels = {
  info: "",
  note: "Note: ",
  warning: "Warning: ",
  error: "Error: ",
  risk: "Risk: ",
} as const;

const tones = { ok: marks.good, warning: marks.warning, error: marks.bad } as const;
const linksMax = 4;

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

/** For a command that another one runs, and whose standard output is not that of the outer command. */
export function redirectOutput(context: CommandContext, to: "stderr" | "nowhere"): CommandContext {
  const report: CommandContext["report"] = (steps, printed) => {
    if (printed === undefined || !("write" in printed)) context.report(steps, printed);
    else context.report(steps, { tell: to === "stderr" ? printed.write : "" });
  };
  return { ...context, report, write: (text) => report([], { write: text }) };
}

/** The layout of the other kinds depends on their neighbors or on the terminal, so their source supplies it. */
function formatStep(step: Step): string {
  if (step.kind === "progress") return `${toPrintable(step.text)}\n`;
  if (step.kind === "log") return formatExcerpt(step);
  if (step.kind === "change" || step.kind === "summary") return "";
  if (step.kind === "replicas" || step.kind === "verdict") return "";
  return `${labels[step.kind]}${toPrintable(toSentence(step))}\n`;
}

/** No comma follows a URL, because a terminal would make it a part of the link. */
export function formatVerdict({
  durationMs = 0,
  links = [],
  revision,
  text,
  tone,
}: Verdict): string {
  const facts = `${revision === undefined ? "" : `revision ${revision}, `}${formatElapsed(durationMs)}`;
  const more = links.length > linksMax ? ` and ${links.length - linksMax} more` : "";
  const urls = links.length === 0 ? "" : `: ${links.slice(0, linksMax).join(" ")}${more}`;
  return `${toPrintable(`${tones[tone]} ${text} (${facts})${urls}`)}\n`;
}
