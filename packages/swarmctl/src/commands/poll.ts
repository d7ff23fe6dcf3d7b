// Repeats a check until a long operation on the leader has finished, and shows its progress on stderr.
import type { CommandContext } from "../context.ts";
import { CliError } from "../errors.ts";
import { breakLines } from "../format/details.ts";
import { toPrintable } from "../format/printable.ts";
import { LiveArea } from "../live-area.ts";
import { isPassing } from "./trouble.ts";

const intervalMs = 200;
/** How long the managers may be unreachable, for example during an election. */
const troubleMsMax = 60_000;

export interface ProgressLine {
  readonly text: string;
  /** Shown only on a terminal, because it changes constantly. */
  readonly detail?: string;
}

export type PollResult<T> = { readonly result: T } | { readonly lines: readonly ProgressLine[] };

/** `operation` names it in errors, as in "the drain". Throws CliError after --timeout or an interrupt. */
export async function poll<T>(
  context: CommandContext,
  { operation, isQuiet }: { readonly operation: string; readonly isQuiet: boolean },
  check: () => Promise<PollResult<T>>,
): Promise<T> {
  const { now, pause, signal, timeoutMs = Infinity } = context;
  const output = new ProgressOutput(context, isQuiet);
  const beganAt = now();
  let heardAt = beganAt;
  try {
    while (!signal.aborted && now() - beganAt < timeoutMs) {
      try {
        const state = await check();
        if ("result" in state) return state.result;
        output.show(state.lines);
        heardAt = now();
      } catch (error) {
        if (!signal.aborted && (!isPassing(error) || now() - heardAt > troubleMsMax)) throw error;
      }
      await pause(intervalMs, signal);
    }
  } finally {
    output.show([]);
  }
  throw new CliError(signal.aborted ? "interrupted" : "timeout", {
    what: signal.aborted ? "interrupted" : "timed out",
    why: `${operation} continues in the background`,
    remedy: "run 'swarmctl task ls' to see the tasks",
  });
}

/** Redraws the lines on a terminal. Elsewhere, it prints each line when it first appears. */
class ProgressOutput {
  readonly #context: CommandContext;
  readonly #isQuiet: boolean;
  readonly #live: LiveArea;
  #shown: ReadonlySet<string> = new Set();

  constructor(context: CommandContext, isQuiet: boolean) {
    this.#context = context;
    this.#isQuiet = isQuiet;
    this.#live = new LiveArea(context.outputs.stderr);
  }

  show(lines: readonly ProgressLine[]): void {
    const { tell, terminal } = this.#context;
    if (this.#isQuiet) return;
    if (terminal === undefined) {
      for (const { text } of lines) if (!this.#shown.has(text)) tell(`${toPrintable(text)}\n`);
      this.#shown = new Set(lines.map(({ text }) => text));
      return;
    }
    const texts = lines.map(({ text, detail }) =>
      toPrintable(detail ? `${text} (${detail})` : text),
    );
    const fitted = texts.flatMap((text) => breakLines(text, terminal.columns - 1));
    this.#live.draw(
      [],
      fitted.slice(0, terminal.rows - 2).map((text) => text.slice(0, terminal.columns - 1)),
    );
  }
}
