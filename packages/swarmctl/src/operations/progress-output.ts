// Shows the progress of a long operation on stderr.

import { breakLines } from "../format/details.ts";
import { toPrintable } from "../format/printable.ts";
import { withDetails } from "../format/progress.ts";
import type { CommandContext } from "./command/context.ts";

const stepLinesMax = 8;

export interface ProgressLine {
  readonly text: string;
  /** Shown only on a terminal, because it changes constantly. */
  readonly detail?: string;
}

/** Reports a line of progress that belongs on stdout. Does nothing if it is empty. */
export function reportActivity({ report }: Pick<CommandContext, "report">, text: string): void {
  if (text !== "") report({ kind: "progress", text }, { write: `${text}\n` });
}

/** Redraws the lines on a terminal. Elsewhere, it prints each line when it first appears. */
export class ProgressOutput {
  readonly #context: CommandContext;
  readonly #isQuiet: boolean;
  readonly #startedMs: number;
  #shown: ReadonlySet<string> = new Set();
  #reported = "";

  constructor(context: CommandContext, isQuiet: boolean) {
    this.#context = context;
    this.#isQuiet = isQuiet;
    this.#startedMs = context.now();
  }

  show(lines: readonly ProgressLine[]): void {
    const { now, report, terminal } = this.#context;
    if (this.#isQuiet) return;
    if (terminal === undefined) {
      const fresh = lines.filter(({ text }) => !this.#shown.has(text));
      this.#shown = new Set(lines.map(({ text }) => text));
      const tell = fresh.map(({ text }) => `${toPrintable(text)}\n`).join("");
      // One step has all current lines, because it supersedes the previous one.
      const text = lines
        .slice(0, stepLinesMax)
        .map((it) => withDetails(it.text, 0, it.detail))
        .join("\n");
      report(text === this.#reported ? [] : { kind: "progress", text }, { tell });
      this.#reported = text;
      return;
    }
    const texts = lines.map(({ text, detail }, index) =>
      toPrintable(withDetails(text, index === 0 ? now() - this.#startedMs : 0, detail)),
    );
    terminal.showLive(texts.flatMap((text) => breakLines(text, terminal.columns - 1)));
  }
}
