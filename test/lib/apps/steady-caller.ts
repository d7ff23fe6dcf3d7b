import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";
import { text } from "node:stream/consumers";

const program = resolve("test/lib/apps/steady-caller-program.ts");

/** What came of the calls of a steady caller. */
export interface CallCounts {
  readonly done: number;
  /** Kept connections that the server had closed when the next request was sent. */
  readonly ended: number;
  /** When each began, where it went and what went wrong. */
  readonly failures: readonly string[];
}

export interface SteadyCallerOptions {
  /** Whether connections are kept for the next call, as browsers do; by default each call has a new one. */
  readonly keeps?: boolean;
  /** The time between requests; 25 ms by default. */
  readonly everyMs?: number;
}

/** Calls URLs one after the other, at a constant rate. */
export class SteadyCaller {
  readonly #child: ChildProcess;
  readonly #output: Promise<string>;

  /** `launcher`: words that start a program where the calls are to come from. */
  constructor(
    launcher: readonly string[],
    urls: readonly string[],
    options: SteadyCallerOptions = {},
  ) {
    const { keeps = false, everyMs = 25 } = options;
    const flags = [`--every-ms=${everyMs}`, ...(keeps ? ["--keep"] : [])];
    const [first = "", ...words] = [...launcher, process.execPath, program, ...flags, ...urls];
    this.#child = spawn(first, words, { stdio: ["pipe", "pipe", "inherit"] });
    this.#output = this.#child.stdout === null ? Promise.resolve("") : text(this.#child.stdout);
  }

  /** Waits for the calls that are out. */
  async stop(): Promise<CallCounts> {
    this.#child.stdin?.end();
    return JSON.parse(await this.#output);
  }
}
