// A DNS client in a container that, like nginx, reuses one socket. It never retries, so a lost query never resolves.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";

const program = join(import.meta.dirname, "relay-program.ts");

export class OneSocketClient {
  readonly #child;
  readonly #waiting = new Map<number, (result: string) => void>();
  #count = 0;

  /** `launcher` enters the container's network namespace. */
  constructor([first = "", ...words]: readonly string[]) {
    this.#child = spawn(first, [...words, process.execPath, program], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    createInterface({ input: this.#child.stdout }).on("line", (line) => {
      const [, number, result = ""] = /^(\d+) (.*)$/.exec(line) ?? [];
      this.#waiting.get(Number(number))?.(result);
      this.#waiting.delete(Number(number));
    });
  }

  /** Returns an address, or `rcode N`. */
  resolve(name: string): Promise<string> {
    this.#count += 1;
    this.#child.stdin.write(`${name}\n`);
    return new Promise((resolve) => this.#waiting.set(this.#count, resolve));
  }

  close(): void {
    this.#child.stdin.end();
  }
}
