// Shows the progress of a long operation on stderr.

import { breakLines } from "../format/details.ts";
import { toPrintable } from "../format/printable.ts";
import { withDetails } from "../format/progress.ts";
import type { CommandContext } from "./command/context.ts";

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
  #shown: ReadonlyMap<string, string | undefined> = new Map();

  constructor(context: CommandContext, isQuiet: boolean) {
    this.#context = context;
    this.#isQuiet = isQuiet;
    this.#startedMs = context.now();
  }

  show(lines: readonly ProgressLine[]): void {
    const { now, report, terminal } = this.#context;
    if (this.#isQuiet) return;
    if (terminal === undefined) {
      for (const line of lines) {
        const step = { kind: "progress", ...line } as const;
        if (!this.#shown.has(line.text)) report(step);
        else if (this.#shown.get(line.text) !== line.detail) report(step, { tell: "" });
      }
      this.#shown = new Map(lines.map(({ detail, text }) => [text, detail]));
      return;
    }
    const texts = lines.map(({ text, detail }, index) =>
      toPrintable(withDetails(text, index === 0 ? now() - this.#startedMs : 0, detail)),
    );
    terminal.showLive(texts.flatMap((text) => breakLines(text, terminal.columns - 1)));
  }
}
