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

/** Redraws the lines on a terminal. Elsewhere, it prints each line when it first appears. */
export class ProgressOutput {
  readonly #context: CommandContext;
  readonly #isQuiet: boolean;
  readonly #startedMs: number;
  #shown: ReadonlySet<string> = new Set();

  constructor(context: CommandContext, isQuiet: boolean) {
    this.#context = context;
    this.#isQuiet = isQuiet;
    this.#startedMs = context.now();
  }

  show(lines: readonly ProgressLine[]): void {
    const { now, tell, terminal } = this.#context;
    if (this.#isQuiet) return;
    if (terminal === undefined) {
      for (const { text } of lines) if (!this.#shown.has(text)) tell(`${toPrintable(text)}\n`);
      this.#shown = new Set(lines.map(({ text }) => text));
      return;
    }
    const texts = lines.map(({ text, detail }, index) =>
      toPrintable(withDetails(text, index === 0 ? now() - this.#startedMs : 0, detail)),
    );
    terminal.showLive(texts.flatMap((text) => breakLines(text, terminal.columns - 1)));
  }
}
