// Spawns programs from a small, persistent shell. Forking swarmd itself would block it for longer than most tools take
// to run.
import { type ChildProcess, spawn } from "node:child_process";
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { formatShellLine } from "@swarmkit/spec/parse";
import type { Millis } from "../../../core/lib/time.ts";
import { signalGroup } from "../../base/signal-group.ts";

const timeoutMs: Millis = 30_000;
/** Maximum length of an error message. It is below PIPE_BUF, so that results of concurrent tools do not interleave. */
const complaintCharactersMax = 500;

export interface Ended {
  readonly status: number;
  /** The first line of stderr, or an empty string. */
  readonly complaint: string;
}

interface Waiting {
  readonly resolve: (ended: Ended) => void;
  readonly reject: (error: Error) => void;
}

export class ToolShell {
  #shell: ChildProcess | undefined;
  readonly #waiting = new Map<string, Waiting>();
  #count = 0;

  /** Runs a program and discards its stdout. Rejects if the outcome is unknown. */
  run(program: string, words: readonly string[], input: string): Promise<Ended> {
    this.#count += 1;
    const id = String(this.#count);
    const { promise, resolve, reject } = Promise.withResolvers<Ended>();
    // The shell remembers finished jobs until `wait` is called.
    const tidying = this.#waiting.size === 0 ? "wait\n" : "";
    this.#waiting.set(id, { resolve, reject });
    const late = AbortSignal.timeout(timeoutMs);
    late.addEventListener("abort", () => this.#waiting.has(id) && this.#end());
    this.#shell ??= this.#start();
    this.#shell.stdin?.write(tidying + toScript(id, [program, ...words], input));
    this.#keepAlive();
    return promise;
  }

  #start(): ChildProcess {
    // The shell exits when its stdin closes, and therefore when swarmd exits.
    const shell = spawn("sh", [], { stdio: ["pipe", "pipe", "ignore"], detached: true });
    shell.once("error", (error) => this.#forget(shell, error));
    shell.once("close", () => this.#forget(shell, new Error("timed out")));
    // Without free descriptors there are no pipes, and the error event follows.
    if (shell.pid === undefined) return shell;
    shell.stdin.on("error", () => undefined);
    createInterface({ input: shell.stdout }).on("line", (line) => this.#take(line));
    return shell;
  }

  #take(line: string): void {
    const [, id = "", status, complaint = ""] = /^(\d+) (\d+) (.*)$/.exec(line) ?? [];
    this.#waiting.get(id)?.resolve({ status: Number(status), complaint });
    this.#waiting.delete(id);
    this.#keepAlive();
  }

  /** Keeps the event loop alive only while a program is running. */
  #keepAlive(): void {
    const shell = this.#shell;
    const pipes = [shell?.stdin, shell?.stdout] as readonly (Socket | undefined)[];
    for (const handle of [shell, ...pipes]) {
      if (this.#waiting.size > 0) handle?.ref();
      else handle?.unref();
    }
  }

  /** Kills the shell and all of its programs, because a hung tool would never exit. */
  #end(): void {
    signalGroup(this.#shell?.pid, "SIGKILL");
  }

  #forget(shell: ChildProcess, error: Error): void {
    if (shell !== this.#shell) return;
    this.#shell = undefined;
    for (const { reject } of this.#waiting.values()) reject(error);
    this.#waiting.clear();
  }
}

/**
 * The program runs in the background, so that the shell can accept further commands. The input is not a here-document,
 * because dash never waits for the process that writes a long one. If swarmd is PID 1, nothing else reaps it either.
 */
function toScript(id: string, command: readonly string[], input: string): string {
  // A pipeline costs two more processes.
  const source = input === "" ? "< /dev/null" : `${formatShellLine(["printf", "%s", input])} |`;
  return `(complaint=$(${source} ${formatShellLine(command)} 2>&1 >/dev/null)
printf '${id} %s %.${complaintCharactersMax}s\\n' "$?" "\${complaint%%
*}") &
`;
}
