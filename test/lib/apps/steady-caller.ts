import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";
import { text } from "node:stream/consumers";

const program = resolve("test/lib/apps/steady-caller-program.ts");

/** The results of a `SteadyCaller` run. */
export interface CallCounts {
  readonly done: number;
  /** The number of requests sent on a keep-alive connection that the server had closed. */
  readonly ended: number;
  /** The start time, URL and error of each failed request. */
  readonly failures: readonly string[];
}

export interface SteadyCallerOptions {
  /** Whether to use keep-alive connections, as browsers do. By default each request opens a new connection. */
  readonly keeps?: boolean;
  /** The time between requests; 25 ms by default. */
  readonly everyMs?: number;
  /** For HTTPS URLs: the host name to request and verify, and the file with its CA certificate. */
  readonly tls?: { readonly host: string; readonly rootsPath: string };
}

/** Requests URLs in round-robin order at a constant rate. */
export class SteadyCaller {
  readonly #child: ChildProcess;
  readonly #output: Promise<string>;

  /** `launcher` is the command prefix that runs a program on the client's machine. */
  constructor(
    launcher: readonly string[],
    urls: readonly string[],
    options: SteadyCallerOptions = {},
  ) {
    const { keeps = false, everyMs = 25, tls } = options;
    const flags = [`--every-ms=${everyMs}`, ...(keeps ? ["--keep"] : [])];
    if (tls !== undefined) flags.push(`--tls-host=${tls.host}`);
    const env = { ...process.env, NODE_EXTRA_CA_CERTS: tls?.rootsPath };
    const [first = "", ...words] = [...launcher, process.execPath, program, ...flags, ...urls];
    this.#child = spawn(first, words, { env, stdio: ["pipe", "pipe", "inherit"] });
    this.#output = this.#child.stdout === null ? Promise.resolve("") : text(this.#child.stdout);
  }

  /** Stops sending, waits for in-flight requests and returns the results. */
  async stop(): Promise<CallCounts> {
    this.#child.stdin?.end();
    return JSON.parse(await this.#output);
  }
}
