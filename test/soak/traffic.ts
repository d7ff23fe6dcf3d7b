// Runs the shop's client on the machine outside the swarm, and accounts for its requests.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { waitUntil } from "../../scripts/lib/base/run.ts";
import {
  isExcused,
  type Outage,
  type RequestKind,
  type RequestResult,
  type WriteKind,
} from "./requests.ts";
import type { Write } from "./writes.ts";

/** Two rounds over all routes and hosts. They take longer than a request's timeout, so no failure is still to come. */
const steadyRequestsMin = 64;
const steadyTimeoutMs = 90_000;

export class Traffic {
  /** The acknowledged writes that no restore has undone. */
  readonly writes: Readonly<Record<WriteKind, Set<Write>>> = { order: new Set(), file: new Set() };
  requestCount = 0;
  excusedCount = 0;
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  readonly #outages: Outage[] = [];
  readonly #failures: RequestResult[] = [];
  #successesInARow = 0;

  /** `words` are the arguments of the client program. Every failure is appended to `logFile`. */
  constructor(launcher: readonly string[], words: readonly string[], logFile: string) {
    const program = join(import.meta.dirname, "client-program.ts");
    const [first = "", ...rest] = [...launcher, process.execPath, program, ...words];
    const child = spawn(first, rest, { stdio: ["pipe", "pipe", "inherit"] });
    this.#child = child;
    this.#closed = once(child, "close");
    createInterface(child.stdout).on("line", (line) => this.#record(JSON.parse(line), logFile));
  }

  /** Lets these kinds of requests fail from now until the shop answers steadily after the action. */
  async excuse(kinds: readonly RequestKind[], action: () => Promise<unknown>): Promise<void> {
    const outage = { kinds, startMs: Date.now(), endMs: Number.POSITIVE_INFINITY };
    this.#outages.push(outage);
    try {
      await action();
      this.#successesInARow = 0;
      await waitUntil(() => this.#successesInARow >= steadyRequestsMin || undefined, {
        what: "the shop to answer every request",
        timeoutMs: steadyTimeoutMs,
      });
    } finally {
      outage.endMs = Date.now();
    }
  }

  /** Throws if a request has failed without an excuse since the last check. */
  check(): void {
    const { exitCode, signalCode } = this.#child;
    if (exitCode || signalCode) throw new Error(`the client exited with ${exitCode ?? signalCode}`);
    const failures = this.#failures.splice(0);
    if (failures.length === 0) return;
    const examples = failures.slice(0, 5).map(describeFailure);
    throw new Error([`${failures.length} requests failed:`, ...examples].join("\n"));
  }

  /** Waits for the requests in flight. */
  async stop(): Promise<void> {
    this.#child.stdin?.end();
    await this.#closed;
  }

  #record(result: RequestResult, logFile: string): void {
    this.requestCount += 1;
    this.#successesInARow += 1;
    const { order, file, startMs, endMs } = result;
    if (order !== undefined) this.writes.order.add({ id: order, startMs, endMs });
    if (file !== undefined) this.writes.file.add({ id: file, startMs, endMs });
    if (result.error === undefined) return;
    this.#successesInARow = 0;
    const hasExcuse = isExcused(result, this.#outages);
    if (hasExcuse) this.excusedCount += 1;
    else this.#failures.push(result);
    appendFileSync(logFile, `${describeFailure(result)}${hasExcuse ? " (excused)" : ""}\n`);
  }
}

function describeFailure({ startMs, url, error }: RequestResult): string {
  return `${new Date(startMs).toISOString()} ${url}: ${error}`;
}
