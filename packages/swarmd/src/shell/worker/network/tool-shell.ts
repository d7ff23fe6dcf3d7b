// Runs programs from small, persistent shells. Forking swarmd itself would block it for longer than most tools take to run.
import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import type { Socket } from "node:net";
import { formatShellLine } from "@swarmkit/spec/parse";
import type { Millis } from "../../../core/lib/time.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { signalGroup } from "../../base/signal-group.ts";

const timeoutMs: Millis = 30_000;
/** Each runs one program at a time. Several can be waiting for the lock of the legacy iptables. */
const shellsMax = 16;
/** At this interval, all idle shells but one exit. */
const retireMs: Millis = 5000;
/** A network can have thousands of neighbors. */
const outputCharactersMax = 64 * 1024 * 1024;
/** Ends each result. */
const terminator = randomUUID();

export interface Ended {
  readonly status: number;
  readonly output: string;
  /** The first line of stderr, or an empty string. */
  readonly complaint: string;
}

export class ToolShell {
  readonly #running = new Semaphore(shellsMax);
  readonly #idle: ChildProcess[] = [];
  #retiring: NodeJS.Timeout | undefined;

  /** Rejects if the outcome is unknown. */
  run(program: string, words: readonly string[], input = ""): Promise<Ended> {
    return this.#running.run(async () => {
      const shell = this.#idle.pop() ?? this.#start();
      const ended = await exchange(shell, toScript([program, ...words], input));
      if (this.#idle.push(shell) > 1)
        this.#retiring ??= setTimeout(() => this.#retire(), retireMs).unref();
      return ended;
    });
  }

  #retire(): void {
    this.#retiring = undefined;
    for (const shell of this.#idle.splice(1)) shell.stdin?.end();
  }

  /** The shell exits when its stdin closes, and therefore when swarmd exits. */
  #start(): ChildProcess {
    const shell = spawn("sh", [], { stdio: ["pipe", "pipe", "ignore"], detached: true });
    shell.once("exit", () => {
      if (this.#idle.includes(shell)) this.#idle.splice(this.#idle.indexOf(shell), 1);
    });
    // Without free descriptors there are no pipes, and an error event follows.
    shell.stdin?.on("error", () => undefined).write("exec 3>&1\n");
    shell.stdout?.setEncoding("utf8");
    // The timeout keeps the event loop alive while a program is running.
    for (const handle of [shell, shell.stdin, shell.stdout])
      (handle as Socket | undefined)?.unref();
    return shell;
  }
}

async function exchange(shell: ChildProcess, script: string): Promise<Ended> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  // Kills the program too, because a hung one would never exit.
  const kill = (): void => void signalGroup(shell.pid, "SIGKILL");
  const lost = (): void => reject(new Error("timed out or was killed"));
  let [text, tail] = ["", ""];
  const take = (chunk: string): void => {
    text += chunk;
    tail = (tail + chunk).slice(-terminator.length);
    if (tail === terminator) resolve();
    else if (text.length > outputCharactersMax) kill();
  };
  const timer = setTimeout(kill, timeoutMs);
  shell.on("error", reject).on("exit", lost).stdout?.on("data", take);
  shell.stdin?.write(script);
  await promise.finally(() => {
    clearTimeout(timer);
    shell.off("error", reject).off("exit", lost).stdout?.off("data", take);
  });
  const end = text.lastIndexOf("\n");
  const [status, ...complaint] = text.slice(end + 1, -terminator.length).split(" ");
  return { status: Number(status), output: text.slice(0, end), complaint: complaint.join(" ") };
}

/**
 * The input is not a here-document, because bash may put one on disk, and dash never waits for the process that writes a long
 * one. If swarmd is PID 1, nothing else reaps it either.
 */
function toScript(command: readonly string[], input: string): string {
  // A pipeline costs two more processes.
  const source = input === "" ? "< /dev/null" : `${formatShellLine(["printf", "%s", input])} |`;
  return `complaint=$(${source} ${formatShellLine(command)} 2>&1 >&3 3>&-)
printf '\\n%s %.500s${terminator}' "$?" "\${complaint%%
*}"
`;
}
