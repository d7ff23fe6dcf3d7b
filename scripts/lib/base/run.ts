// Shared script helpers for running child processes, polling and printing.
import { spawn } from "node:child_process";
import { watch } from "node:fs";

/** The exit status and output of a child process. */
export interface RunResult {
  /** Undefined if the process was killed by a signal. */
  readonly status: number | undefined;
  readonly signal: NodeJS.Signals | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunOptions {
  readonly cwd?: string;
  readonly environment?: NodeJS.ProcessEnv;
  /** Written to the child's standard input, which is empty otherwise. */
  readonly input?: string | Uint8Array;
  /** The child is killed after this time; the default is one minute. */
  readonly timeoutMs?: number;
  /** Kills the child with SIGKILL, which the result then shows. */
  readonly signal?: AbortSignal | undefined;
}

export interface WaitOptions {
  /** Completes the message "timed out after N s waiting for …". */
  readonly what: string;
  readonly timeoutMs: number;
  /** A change in this directory triggers an immediate check. */
  readonly watchDirectory?: string;
  /** Set for measurements: poll at the shortest interval, however long a check takes. */
  readonly isTimed?: boolean;
  /** Cancels the wait, which then throws the abort reason. */
  readonly signal?: AbortSignal;
}

const defaultTimeoutMs = 60_000;
/** Only the tail of each stream is kept, because errors come last. Must fit a list of thousands of nodes. */
const capturedBytesMax = 64 * 1024 * 1024;
/** The minimum polling interval. */
const pollMsMin = 100;
const pollMsMax = 1000;
/**
 * Many checks spawn a process. Sleeping for a multiple of the check's duration leaves CPU time for the awaited work.
 */
const pauseFactor = 3;

/** Runs a program until it exits. Rejects only if it cannot be started or times out. */
export function run(
  program: string,
  programArguments: readonly string[],
  options: RunOptions = {},
): Promise<RunResult> {
  const timeoutMs = options.timeoutMs ?? defaultTimeoutMs;
  return new Promise((resolve, reject) => {
    const child = spawn(program, programArguments, {
      cwd: options.cwd,
      env: options.environment ?? process.env,
      stdio: "pipe",
    });
    const stdout = captureTail(child.stdout);
    const stderr = captureTail(child.stderr);
    options.signal?.addEventListener("abort", () => child.kill("SIGKILL"));
    let isLate = false;
    const timer = setTimeout(() => {
      isLate = true;
      child.kill("SIGKILL");
      // A grandchild may hold the pipes open forever, so do not wait for them to close.
      child.stdout.destroy();
      child.stderr.destroy();
    }, timeoutMs);
    child.on("error", (cause) => {
      clearTimeout(timer);
      reject(new Error(`cannot run ${program}: ${cause.message}`, { cause }));
    });
    child.on("close", (status, signal) => {
      clearTimeout(timer);
      if (isLate) {
        const line = [program, ...programArguments].join(" ");
        const said = lastLines(stderr(), 10);
        reject(new Error(`"${line}" did not end within ${timeoutMs / 1000} s:\n${said}`));
      } else {
        const ended = { status: status ?? undefined, signal: signal ?? undefined };
        resolve({ ...ended, stdout: stdout(), stderr: stderr() });
      }
    });
    // Ignore EPIPE from a child that exits without reading its input.
    child.stdin.on("error", () => {});
    child.stdin.end(options.input ?? "");
  });
}

/** Like `run`, but throws with the last lines of output unless the exit status is 0. */
export async function runOrThrow(
  program: string,
  programArguments: readonly string[],
  options: RunOptions = {},
): Promise<RunResult> {
  const result = await run(program, programArguments, options);
  if (result.status === 0) return result;
  const how = result.signal ?? `status ${result.status}`;
  const said = lastLines(result.stderr.trim() === "" ? result.stdout : result.stderr, 10);
  throw new Error(`"${[program, ...programArguments].join(" ")}" ended with ${how}:\n${said}`);
}

/**
 * Resolves with the first result of `check` that is not undefined. Calls it immediately, after every change in
 * `watchDirectory`, and periodically, but never concurrently.
 */
export async function waitUntil<Value>(
  check: () => Value | undefined | Promise<Value | undefined>,
  options: WaitOptions,
): Promise<Value> {
  const deadline = performance.now() + options.timeoutMs;
  let wake = (): void => {};
  const watcher =
    options.watchDirectory === undefined ? undefined : watch(options.watchDirectory, () => wake());
  try {
    while (true) {
      let hasChanged = false;
      wake = () => {
        hasChanged = true;
      };
      const startMs = performance.now();
      const value = await check();
      const checkMs = options.isTimed === true ? 0 : performance.now() - startMs;
      if (value !== undefined) return value;
      options.signal?.throwIfAborted();
      if (performance.now() >= deadline) {
        throw new Error(
          `timed out after ${options.timeoutMs / 1000} s waiting for ${options.what}`,
        );
      }
      if (hasChanged) continue;
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, pauseAfter(checkMs));
        wake = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  } finally {
    watcher?.close();
  }
}

function pauseAfter(checkMs: number): number {
  return Math.min(Math.max(pauseFactor * checkMs, pollMsMin), pollMsMax);
}

/** Progress and notices go to stderr, so that stdout carries results only. */
export function say(message: string): void {
  process.stderr.write(`${message}\n`);
}

export function lastLines(text: string, count: number): string {
  return text.trimEnd().split("\n").slice(-count).join("\n");
}

/** Returns the message of any thrown value. */
export function describeError(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function captureTail(stream: NodeJS.ReadableStream): () => string {
  const chunks: Buffer[] = [];
  let capturedBytes = 0;
  stream.on("data", (chunk: Buffer) => {
    chunks.push(chunk);
    capturedBytes += chunk.length;
    while (chunks[0] !== undefined && capturedBytes - chunks[0].length >= capturedBytesMax) {
      capturedBytes -= chunks[0].length;
      chunks.shift();
    }
  });
  return () => Buffer.concat(chunks).toString("utf8");
}
