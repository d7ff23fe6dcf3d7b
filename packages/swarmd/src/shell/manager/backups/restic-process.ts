// Runs one restic command so that it can neither outlive swarmd nor mistake a broken input for a complete one.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import type { Readable, Writable } from "node:stream";
import type { Millis } from "../../../core/lib/time.ts";
import { startAsUsual } from "../../base/priority.ts";
import { signalGroup } from "../../base/signal-group.ts";

/** restic retries a failed request for a quarter of an hour, and all other backups would wait. */
const retryMsMax: Millis = 45_000;
/** Fewer failures may be those of separate requests with the same name. */
const failuresMin = 3;
const hopeless = /no space left|storage backend has reached|quota exceeded/i;
/** restic 0.14 keeps asking for a file that does not exist. */
const absent = /^Load\(<data.*(does not exist|no such file)/;
/** The first line of a frame in Go's stack traces, which restic prints after some errors. */
const stackFrame = /^(main|runtime|[\w.-]+\/[\w./-]+)\.[\w.()*]+$/;
const errorCharactersMax = 4000;
/** A stalled restic still renews its lock. */
const idleBytesMax = 256 * 1024;

/**
 * restic saves a snapshot when its input ends, whatever the cause. So the shell keeps the pipe open until swarmd confirms
 * the input on descriptor 3. If that descriptor closes first, because swarmd has exited, it kills the process group.
 */
const withInput = '{ cat && read -r line <&3 || kill -s KILL 0; } | exec "$@" 3<&-';
const withoutInput = `(read -r line <&3; kill -s KILL 0) > /dev/null 2>&1 &
exec "$@" 3<&-`;

export interface ResticCall {
  readonly words: readonly string[];
  /** If it throws, restic is killed and the call fails with that error. */
  readonly input?: AsyncIterable<Uint8Array> | readonly Uint8Array[];
  readonly directory?: string;
  /** A command that replaces itself with its further arguments. */
  readonly launcher?: readonly string[];
  /** How long the command may go without any input or output. */
  readonly idleMs: Millis;
  /** Whether files and the network count as input and output too. */
  readonly countsFileIo?: boolean;
  /** How long one request may keep failing. */
  readonly retryMs?: Millis;
  readonly onErrorLine?: (line: string) => void;
  readonly signal: AbortSignal;
}

/** The message is restic's own, and may contain credentials until `Restic` has masked them. */
export class ResticError extends Error {
  override readonly name = "ResticError";
  /** Undefined unless restic has exited by itself. */
  readonly status: number | undefined;

  constructor(message: string, status?: number) {
    super(message);
    this.status = status;
  }
}

/** Yields the standard output, and throws at its end unless restic has succeeded. Leaving the loop kills restic. */
export async function* runRestic(
  call: ResticCall,
  environment: Readonly<Record<string, string>>,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { words, input, directory = "/", launcher = [] } = call;
  const command = [...launcher, "nice", "restic", ...words];
  const failure = new AbortController();
  const signal = AbortSignal.any([call.signal, failure.signal]);
  signal.throwIfAborted();
  const child = startAsUsual(() =>
    spawn("sh", ["-c", input ? withInput : withoutInput, "restic", ...command], {
      env: environment,
      cwd: directory,
      detached: true,
      stdio: ["pipe", "pipe", "pipe", "pipe"],
    }),
  );
  await once(child, "spawn");
  const [stdin, stdout, stderr, lifeline] = child.stdio as [
    Writable,
    Readable,
    Readable,
    Writable,
    undefined,
  ];
  // The exit status tells why restic has stopped reading.
  for (const stream of [stdin, lifeline]) stream.on("error", () => undefined);
  const exited = Promise.all([once(child, "exit"), once(stderr, "close")]);
  const kill = (): void => signalGroup(child.pid, "SIGKILL");
  signal.addEventListener("abort", kill, { once: true });
  if (signal.aborted) kill();
  const watch = new ErrorWatch(stderr, child.pid, call, (error) => failure.abort(error));
  try {
    if (input === undefined) stdin.end();
    else feed(input, { stdin, lifeline, watch, signal }).catch((error) => failure.abort(error));
    for await (const chunk of stdout) {
      // A database stops reading a dump while it builds an index.
      watch.isHeldUp = true;
      yield chunk;
      watch.isHeldUp = false;
      watch.progressed();
    }
    const [[status, killedBy]] = await exited;
    signal.throwIfAborted();
    if (status === null) throw watch.explain(`killed by ${killedBy}`);
    if (status !== 0)
      throw watch.explain(status === 127 ? notInstalled : `exit status ${status}`, status);
  } finally {
    watch.stop();
    failure.abort();
    lifeline.destroy();
    stdin.destroy();
  }
}

const notInstalled =
  "it is not installed on this manager; install the package restic on every manager";

async function feed(
  input: NonNullable<ResticCall["input"]>,
  to: {
    readonly stdin: Writable;
    readonly lifeline: Writable;
    readonly watch: ErrorWatch;
    readonly signal: AbortSignal;
  },
): Promise<void> {
  const { stdin, lifeline, watch, signal } = to;
  for await (const chunk of input) {
    watch.progressed();
    const isTaken = await new Promise((done) => stdin.write(chunk, (error) => done(!error)));
    // restic has exited, and has printed why.
    if (!isTaken) return;
  }
  signal.throwIfAborted();
  stdin.end();
  lifeline.end("\n");
}

/** Collects the error output, and reports a command that has stalled or keeps retrying. */
class ErrorWatch {
  isHeldUp = false;
  readonly #idleTimer: NodeJS.Timeout;
  #text = "";
  #isInTrace = false;
  #ioBytes = 0;
  /** When each request has failed, by restic's name for it. */
  readonly #failures = new Map<string, readonly Millis[]>();

  constructor(
    stderr: Readable,
    pid: number | undefined,
    call: ResticCall,
    fail: (error: Error) => void,
  ) {
    const { idleMs, onErrorLine, retryMs = retryMsMax } = call;
    const stalled = `no progress for ${Math.round(idleMs / 1000)} s`;
    this.#idleTimer = setTimeout(() => {
      if (call.countsFileIo && this.#hasMovedData(pid)) this.#idleTimer.refresh();
      else if (!this.isHeldUp) fail(this.explain(stalled));
    }, idleMs);
    createInterface(stderr).on("line", (line) => {
      this.#isInTrace ||= stackFrame.test(line);
      if (this.#isInTrace) return;
      this.#text = `${this.#text}${line}\n`.slice(-errorCharactersMax);
      onErrorLine?.(line);
      if (this.#keepsFailing(line, retryMs)) fail(this.explain(stalled));
    });
  }

  #hasMovedData(pid: number | undefined): boolean {
    const before = this.#ioBytes;
    try {
      const [read, written] = readFileSync(`/proc/${pid}/io`, "utf8").match(/\d+/g) ?? [];
      this.#ioBytes = Number(read) + Number(written);
      return this.#ioBytes - before > idleBytesMax;
    } catch {
      // This kernel keeps no count.
      return true;
    }
  }

  #keepsFailing(line: string, retryMs: Millis): boolean {
    const [, request] = /^(.*) returned error, retrying after/.exec(line) ?? [];
    if (request === undefined) return false;
    const now = performance.now();
    for (const [name, times] of this.#failures)
      if (now - Math.max(...times) > 2 * retryMsMax) this.#failures.delete(name);
    const times = [...(this.#failures.get(request) ?? []), now];
    this.#failures.set(request, times);
    if (hopeless.test(line) || absent.test(line)) return true;
    return times.length >= failuresMin && now - Math.min(...times) > retryMs;
  }

  progressed(): void {
    this.#idleTimer.refresh();
    this.#failures.clear();
  }

  stop(): void {
    clearTimeout(this.#idleTimer);
  }

  explain(fallback: string, status?: number): ResticError {
    const lines = this.#text.split(/[\r\n]+/).filter((line) => line.trim() !== "");
    const fatal = lines.findLast((line) => /Fatal: |already locked/.test(line));
    const causes = [
      lines.findLast((line) => line.startsWith("subprocess ")),
      fatal ?? lines.at(-1),
    ];
    const text = fallback === notInstalled ? "" : [...new Set(causes.filter(Boolean))].join("; ");
    return new ResticError(
      text.replace(/Fatal: |, retrying after [\w.]+/g, "") || fallback,
      status,
    );
  }
}
