import type { ByteOutput } from "../base/byte-output.ts";
import { toPrintableLines } from "../format/printable.ts";

/** A block of lines at the bottom of the terminal that is redrawn in place. */
export class LiveArea {
  readonly #output: ByteOutput;
  #height = 0;

  /** Needs a raw output, because `write` and `tell` filter out cursor movement. */
  constructor(output: ByteOutput) {
    this.#output = output;
  }

  /** Prints `above` permanently, then `lines`, which the next call replaces. No line may be wider than the terminal. */
  draw(above: readonly string[], lines: readonly string[]): void {
    const back = this.#height === 0 ? "" : `\u001b[${this.#height}A\u001b[J`;
    const text = [...above, ...lines].map((line) => `${line}\n`).join("");
    void this.#output.write(Buffer.from(back + toPrintableLines(text)));
    this.#height = lines.length;
  }
}
