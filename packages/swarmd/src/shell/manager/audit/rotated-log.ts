// A log of lines in numbered files, such as `successes-000007.jsonl`. The oldest file is deleted at the size limit.
import { mkdir, open, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { readFileIfAny } from "../../base/atomic-file.ts";

export interface RotationLimits {
  readonly fileBytesMax: number;
  readonly filesMax: number;
}

const newline = 0x0a;

export class RotatedLog {
  readonly #directory: string;
  readonly #name: string;
  readonly #limits: RotationLimits;

  constructor(directory: string, name: string, limits: RotationLimits) {
    this.#directory = directory;
    this.#name = name;
    this.#limits = limits;
  }

  /**
   * Appends the lines, and removes them from the array as they are written. Calls must not overlap. Nothing is kept
   * in memory between calls, so an operator may move or delete the files at any time.
   */
  async append(lines: string[]): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    const numbers = await this.list();
    for (let number = numbers.at(-1) ?? 1; ; number += 1) {
      if (!numbers.includes(number)) numbers.push(number);
      for (const old of numbers.splice(0, numbers.length - this.#limits.filesMax))
        await rm(this.#pathOf(old), { force: true });
      await this.#fill(number, lines);
      if (lines.length === 0) return;
    }
  }

  /** Returns the numbers of the files in ascending order. The first file that was ever written has number 1. */
  async list(): Promise<number[]> {
    const names = await readdir(this.#directory).catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return [];
      throw error;
    });
    const pattern = new RegExp(`^${this.#name}-(\\d{6,15})\\.jsonl$`);
    return names
      .flatMap((name) => pattern.exec(name)?.[1] ?? [])
      .map(Number)
      .sort((left, right) => left - right);
  }

  /** Returns an empty string for a file that has been deleted. */
  async read(number: number): Promise<string> {
    return new TextDecoder().decode(await readFileIfAny(this.#pathOf(number)));
  }

  /** Appends as many lines as the file has room for. */
  async #fill(number: number, lines: string[]): Promise<void> {
    const file = await open(this.#pathOf(number), "a+", 0o600);
    try {
      const { size } = await file.stat();
      const last = Buffer.of(newline);
      if (size > 0) await file.read(last, 0, 1, size - 1);
      // A crash may have torn the last line, which must not swallow the next one.
      let text = last[0] === newline ? "" : "\n";
      let bytes = size + text.length;
      let count = 0;
      for (const line of lines) {
        const isFirst = bytes === 0;
        bytes += Buffer.byteLength(line) + 1;
        if (bytes > this.#limits.fileBytesMax && !isFirst) break;
        text += `${line}\n`;
        count += 1;
      }
      await file.appendFile(text).catch(async (error: unknown) => {
        // A full disk takes part of the text, and the caller counts all of it as lost.
        await file.truncate(size);
        throw error;
      });
      lines.splice(0, count);
    } finally {
      await file.close();
    }
  }

  #pathOf(number: number): string {
    return join(this.#directory, `${this.#name}-${String(number).padStart(6, "0")}.jsonl`);
  }
}
