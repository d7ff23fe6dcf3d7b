// Everything that a command prints passes through here. Names, labels and errors come from nodes and other users, so text
// is escaped first, and styled afterward. Piped data is left unchanged, and only `outputs` passes raw bytes to a terminal.

import { isWindows } from "../../base/windows.ts";
import { toPrintable, toPrintableLines } from "../../format/printable.ts";
import { clip } from "../../format/progress.ts";
import {
  inColor,
  lastLineStyle,
  messageStyle,
  type Paint,
  type Style,
  shortenDigests,
  withoutColor,
} from "../../format/style.ts";
import type { Judge, LiveTerminal } from "../../operations/command/context.ts";
import { formatVerdict } from "../../operations/command/print-steps.ts";
import type { Terminal, World } from "../../operations/command/world.ts";
import { LiveArea } from "../../operations/live-area.ts";

export class Screen {
  /** Undefined unless stderr is a terminal that can move the cursor. */
  readonly terminal: LiveTerminal | undefined;
  readonly #world: World;
  readonly #paint: Paint;
  readonly #area: LiveArea;
  #live: { readonly lines: readonly string[]; readonly style?: Style | undefined } = { lines: [] };
  /** Live lines would continue an unfinished line, and then erase it. */
  #isInLine = false;
  #judge: Judge | undefined;
  #lastLine = "";

  constructor(world: World) {
    this.#world = world;
    this.#paint = hasColor(world.environment) ? inColor : withoutColor;
    this.#area = new LiveArea(world.outputs.stderr);
    this.terminal = world.terminal && this.#extend(world.terminal);
  }

  readonly write = (text: string, style?: Style): void => {
    const { outputs, writeOutput } = this.#world;
    // A pipe often leads to the same terminal, through a program such as tee.
    this.#print(text, () =>
      writeOutput(outputs.stdout.isTerminal ? this.#apply(style, toPrintableLines(text)) : text),
    );
  };

  readonly tell = (text: string, style: Style = messageStyle): void => {
    const { outputs, writeError } = this.#world;
    const printable = toPrintableLines(text);
    this.#print(text, () =>
      writeError(outputs.stderr.isTerminal ? this.#apply(style, printable) : printable),
    );
  };

  /** The verdict ends the output, even after an error message. */
  readonly conclude = (judge: Judge): void => {
    this.#judge = judge;
  };

  /** Returns the world in which text is printed through this screen. */
  toWorld(): World {
    const { confirm } = this.#world;
    return {
      ...this.#world,
      writeOutput: this.write,
      writeError: this.tell,
      confirm:
        confirm &&
        ((question, byDefault) => {
          this.terminal?.showLive([]);
          return confirm(toPrintableLines(question), byDefault);
        }),
    };
  }

  /** Call it while the manager is connected. Live lines that remain show what an interrupted command was waiting for. */
  async finish(error: unknown): Promise<void> {
    this.#area.keep();
    this.#live = { lines: [] };
    // The exit code must not depend on a line that only a terminal gets.
    const verdict = await this.#judge?.(error).catch(() => undefined);
    this.#lastLine = verdict ? formatVerdict(verdict) : "";
  }

  tellLastLine(): void {
    this.tell(this.#lastLine, lastLineStyle);
  }

  #extend(size: Terminal): LiveTerminal {
    return {
      get columns(): number {
        return size.columns;
      },
      get rows(): number {
        return size.rows;
      },
      showLive: (lines, style) => {
        this.#live = { lines, style };
        this.#redraw();
      },
    };
  }

  #apply(style: Style | undefined, text: string): string {
    return style === undefined ? text : style(text, this.#paint);
  }

  #print(text: string, write: () => void): void {
    if (text === "") return;
    this.#area.draw([]);
    write();
    this.#isInLine = !text.endsWith("\n");
    this.#redraw();
  }

  /** The cursor cannot return over a line that has wrapped, or that has scrolled off the top. */
  #redraw(): void {
    const { terminal } = this;
    if (terminal === undefined || this.#isInLine) return;
    const { lines, style } = this.#live;
    const fitted = lines
      .slice(0, Math.max(0, terminal.rows - 1))
      .map((line) => clip(shortenDigests(toPrintable(line)), terminal.columns - 1));
    this.#area.draw(fitted, (text) => this.#apply(style, text));
  }
}

/** See https://no-color.org. As for Git, a terminal without a type is a dumb one, except on Windows, which sets none. */
function hasColor({ NO_COLOR, TERM }: World["environment"]): boolean {
  return !NO_COLOR && (TERM ? TERM !== "dumb" : isWindows);
}
