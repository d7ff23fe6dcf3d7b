// Runs the shop's client on the machine outside the swarm, and accounts for its requests.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { say, waitUntil } from "../../scripts/lib/base/run.ts";
import { limits, listKindsNeeding } from "./bounds.ts";
import { findExcuse, type Outage, type RequestResult, type WriteKind } from "./requests.ts";
import type { Write } from "./writes.ts";

/** The time in which the client tries every route at every address. */
export const roundMs = 10_000;
/** One round. It takes longer than a request's timeout, so no failure is still to come. */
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
  readonly #logFile: string;
  #successesInARow = 0;

  /** `words` are the arguments of the client program. Every failure is appended to `logFile`. */
  constructor(launcher: readonly string[], words: readonly string[], logFile: string) {
    const program = join(import.meta.dirname, "client-program.ts");
    const [first = "", ...rest] = [...launcher, process.execPath, program, ...words];
    const child = spawn(first, rest, { stdio: ["pipe", "pipe", "inherit"] });
    this.#child = child;
    this.#logFile = logFile;
    this.#closed = once(child, "close");
    createInterface(child.stdout).on("line", (line) => this.#record(JSON.parse(line)));
  }

  allow(...outages: readonly Outage[]): void {
    this.#outages.push(...outages);
  }

  /** Excuses the requests that need these services, while a command stops and starts their only tasks. */
  async whileStopping<Result>(
    services: readonly string[],
    command: () => Promise<Result>,
  ): Promise<Result> {
    const [kinds, startMs] = [services.flatMap(listKindsNeeding), Date.now()];
    try {
      return await command();
    } finally {
      this.allow({
        reason: "stopped by a command",
        kinds,
        startMs,
        endMs: Date.now() + limits.reroute * 1000,
      });
    }
  }

  /** After an outage, waits until a whole round of requests has succeeded. */
  async untilSteady(): Promise<void> {
    if (this.#outages.length === 0) return;
    this.#successesInARow = 0;
    await waitUntil(() => this.#successesInARow >= steadyRequestsMin || undefined, {
      what: "the shop to answer every request",
      timeoutMs: steadyTimeoutMs,
    });
  }

  /** Throws if a request has failed without an excuse since the last check. Ends all outages, so that none covers the next operation. */
  check(): void {
    const { exitCode, signalCode } = this.#child;
    if (exitCode || signalCode) throw new Error(`the client exited with ${exitCode ?? signalCode}`);
    const failures = this.#takeUnexcused();
    if (failures.length === 0) return;
    const examples = failures.slice(0, 5).map(describeFailure);
    throw new Error([`${failures.length} requests failed:`, ...examples].join("\n"));
  }

  /** Waits for the requests in flight. */
  async stop(): Promise<void> {
    this.#child.stdin?.end();
    await this.#closed;
  }

  #record(result: RequestResult): void {
    this.requestCount += 1;
    this.#successesInARow += 1;
    const { order, file, startMs, endMs } = result;
    if (order !== undefined) this.writes.order.add({ id: order, startMs, endMs });
    if (file !== undefined) this.writes.file.add({ id: file, startMs, endMs });
    if (result.error === undefined) return;
    this.#successesInARow = 0;
    this.#failures.push(result);
  }

  /** Logs every failure, and prints how much of each bound was used. */
  #takeUnexcused(): readonly RequestResult[] {
    // A failure counts toward the longest outage that covers it.
    const outages = this.#outages.splice(0).sort((left, right) => right.endMs - left.endMs);
    const groups = Map.groupBy(this.#failures.splice(0), (it) => findExcuse(it, outages));
    for (const [outage, failures] of groups) {
      const lines = failures.map(
        (it) => `${describeFailure(it)} (${outage?.reason ?? "no excuse"})\n`,
      );
      appendFileSync(this.#logFile, lines.join(""));
      if (outage === undefined) continue;
      this.excusedCount += failures.length;
      const toSeconds = (ms: number): string => ((ms - outage.startMs) / 1000).toFixed(1);
      const lastMs = Math.max(...failures.map(({ startMs }) => startMs));
      say(
        `  ${outage.reason}: ${failures.length} failed, the last after ${toSeconds(lastMs)} of ${toSeconds(outage.endMs)} s`,
      );
    }
    return groups.get(undefined) ?? [];
  }
}

function describeFailure({ startMs, url, error }: RequestResult): string {
  return `${new Date(startMs).toISOString()} ${url}: ${error}`;
}
