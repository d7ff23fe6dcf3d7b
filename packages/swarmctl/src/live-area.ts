import type { ByteOutput } from "./byte-output.ts";
import { toPrintableLines } from "./format/printable.ts";

/** Lines at the end of a terminal's output that are redrawn as things change. */
export class LiveArea {
  readonly #output: ByteOutput;
  #height = 0;

  /** Takes a raw output, because `write` and `tell` let no cursor movement through. */
  constructor(output: ByteOutput) {
    this.#output = output;
  }

  /** Writes `above` for good, and `lines` below it until the next call. No line may be wider than the terminal. */
  draw(above: readonly string[], lines: readonly string[]): void {
    const back = this.#height === 0 ? "" : `\u001b[${this.#height}A\u001b[J`;
    const text = [...above, ...lines].map((line) => `${line}\n`).join("");
    void this.#output.write(Buffer.from(back + toPrintableLines(text)));
    this.#height = lines.length;
  }
}
