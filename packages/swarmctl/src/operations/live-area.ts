import type { ByteOutput } from "../base/byte-output.ts";
import { toPrintableLines } from "../format/printable.ts";

/** A block of lines at the bottom of the terminal that is redrawn in place. */
export class LiveArea {
  readonly #output: ByteOutput;
  #height = 0;
  #shown = "";

  /** Needs a raw output, because `write` and `tell` filter out cursor movement. */
  constructor(output: ByteOutput) {
    this.#output = output;
  }

  /** Replaces the lines of the last call. No line may be wider than the terminal. `decorate` gets the escaped text. */
  draw(lines: readonly string[], decorate = (text: string): string => text): void {
    const text = decorate(toPrintableLines(lines.map((line) => `${line}\n`).join("")));
    if (text === this.#shown) return;
    // The echo of a key, such as ^C, has moved the cursor to the right.
    const back = this.#height === 0 ? "" : `\u001b[${this.#height}F\u001b[J`;
    void this.#output.write(Buffer.from(back + text));
    this.#height = lines.length;
    this.#shown = text;
  }

  /** Leaves the lines on the terminal for good. */
  keep(): void {
    this.#height = 0;
    this.#shown = "";
  }
}
