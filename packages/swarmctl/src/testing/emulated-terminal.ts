// A terminal that shows both streams, wraps and scrolls like a real one, and throws at any escape sequence but swarmctl's.

import type { World } from "../operations/command/world.ts";

const toneNames: Readonly<Record<string, string>> = {
  1: "bold",
  2: "dim",
  31: "red",
  32: "green",
  33: "yellow",
  36: "cyan",
};
const token = new RegExp(`${"\u001b"}\\[(\\d+)(m|F${"\u001b"}\\[J)|.`, "gsu");
const wide = /[\p{Script=Han}\p{Emoji_Presentation}]/u;

interface Row {
  text: string;
  cells: number;
  /** The line continues in the next row. */
  isWrapped?: boolean;
}

export class EmulatedTerminal {
  /** The live lines that have been erased, oldest first. */
  readonly frames: string[] = [];
  readonly size: { columns: number; rows: number };
  readonly #rows: Row[] = [];
  #row: Row = { text: "", cells: 0 };

  constructor(columns = 100, rows = 24) {
    this.size = { columns, rows };
  }

  /** What remains on the screen and in the scrollback, with colors as `<red>text</>`. */
  get text(): string {
    return join(this.#rows) + this.#row.text;
  }

  toWorld(environment: World["environment"] = { TERM: "xterm" }): Partial<World> {
    const write = (text: string): void => this.#write(text);
    const output = {
      isTerminal: true,
      write: (bytes: Uint8Array) => Promise.resolve(write(Buffer.from(bytes).toString())),
    };
    return {
      environment,
      columns: this.size.columns,
      terminal: this.size,
      writeOutput: write,
      writeError: write,
      outputs: { stdout: output, stderr: output },
    };
  }

  #write(text: string): void {
    for (const [character, number = "", kind] of text.matchAll(token)) {
      if (kind === "m") this.#row.text += number === "0" ? "</>" : `<${toneNames[number]}>`;
      else if (kind !== undefined) this.#erase(Number(number));
      else if (character === "\n") this.#endRow(false);
      else if (/[^\P{Cc}\t]/u.test(character))
        throw new Error(`the terminal got a control character: ${JSON.stringify(text)}`);
      else this.#put(character);
    }
  }

  #put(character: string): void {
    const cells = wide.test(character) ? 2 : 1;
    if (this.#row.cells + cells > this.size.columns) this.#endRow(true);
    this.#row.text += character;
    this.#row.cells += cells;
  }

  #endRow(isWrapped: boolean): void {
    this.#rows.push({ ...this.#row, isWrapped });
    this.#row = { text: "", cells: 0 };
  }

  /** The cursor stops at the top of the screen. */
  #erase(count: number): void {
    const start = this.#rows.length - Math.min(count, this.size.rows - 1);
    this.frames.push(join(this.#rows.splice(start)));
    this.#row = { text: "", cells: 0 };
  }
}

function join(rows: readonly Row[]): string {
  return rows.map(({ isWrapped, text }) => (isWrapped ? text : `${text}\n`)).join("");
}
