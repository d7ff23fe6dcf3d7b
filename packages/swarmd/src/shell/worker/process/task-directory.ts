// A task's state on disk. It is written partly by swarmd and partly by the shells that run the task, so that neither
// the task nor its exit code depends on swarmd running:
//
//   process     boot ID and /proc stat line of the task's supervisor, which writes this file first
//   group       the task's process group ID, which is the PID of its first process
//   exit        the exit code, written by the supervisor when the command exits
//   stdout      pipe from the task to its log writer
//   stdout.log  the log, with related files next to it (`output-file.ts`)
//   stderr, stderr.log
//   health      output of a health check, unlinked as soon as it is open
//   work/       the task's default working directory
import {
  chownSync,
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readFileSync,
  rmSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import type { Millis } from "../../../core/lib/time.ts";
import { type HostProcess, isAlive, parseStat } from "../executor/host-process.ts";
import type { TaskExit } from "../executor/port.ts";
import { OutputFile } from "./output-file.ts";
import type { TaskUser } from "./task-user.ts";

/** Reported when the supervisor was killed before it could write an exit code. */
const killedExitCode = 137;

export class TaskDirectory {
  readonly path: string;

  constructor(root: string, taskId: string) {
    this.path = join(root, taskId);
  }

  get stdout(): OutputFile {
    return new OutputFile(join(this.path, "stdout.log"));
  }

  get stderr(): OutputFile {
    return new OutputFile(join(this.path, "stderr.log"));
  }

  /** The file that receives the output of a health check. */
  get health(): string {
    return join(this.path, "health");
  }

  get work(): string {
    return join(this.path, "work");
  }

  /** Creates the directory. The working directory belongs to `user`, or else to swarmd's user. */
  create(user: TaskUser | undefined): void {
    // Logs can contain sensitive data, so only the owner has access.
    mkdirSync(this.work, { recursive: true, mode: 0o700 });
    if (user !== undefined) chownSync(this.work, user.uid, user.gid);
  }

  exists(): boolean {
    return statSync(this.path, { throwIfNoEntry: false }) !== undefined;
  }

  remove(): void {
    rmSync(this.path, { recursive: true, force: true });
  }

  /** Lets a task that has exited start again. Its logs and working directory remain. */
  forgetRun(): void {
    for (const name of ["stdout", "stderr", "group", "exit", "process"])
      rmSync(join(this.path, name), { force: true });
  }

  /** The task's supervisor, if the task was ever started. */
  findSupervisor(): HostProcess | undefined {
    const line = this.#readLine("process");
    if (line === undefined) return undefined;
    const blank = line.indexOf(" ");
    const stat = parseStat(line.slice(blank + 1));
    return stat && { pid: stat.pid, startTicks: stat.startTicks, bootId: line.slice(0, blank) };
  }

  /** Returns the task's process group ID, which is also its first PID. It can be reused after the task exits. */
  findGroup(): number | undefined {
    const line = this.#readLine("group");
    return line === undefined ? undefined : Number(line);
  }

  /** When the task was started, if it was. */
  findStart(): Millis | undefined {
    return statSync(join(this.path, "process"), { throwIfNoEntry: false })?.mtimeMs;
  }

  /** Returns the task's exit status, or undefined if it is running or was never started. */
  findExit(): TaskExit | undefined {
    const supervisor = this.findSupervisor();
    if (supervisor === undefined) return undefined;
    // Check liveness first, because the supervisor writes the exit code before it exits.
    const isRunning = isAlive(supervisor);
    const code = this.#readLine("exit");
    if (code !== undefined) return { exitCode: Number(code) };
    if (isRunning) return undefined;
    return { exitCode: killedExitCode, cause: "killed" };
  }

  /** Whether the log writers are still running, so that more output may reach the files. */
  get hasKeepers(): boolean {
    return ["stdout", "stderr"].some((name) => isRead(join(this.path, name)));
  }

  /** Rotates the logs if necessary and records timestamps for new output. */
  trimOutput(now: Millis): void {
    // The task may be removed at any moment.
    if (!this.exists()) return;
    this.stdout.trim(now);
    this.stderr.trim(now);
  }

  /** Returns the first line of a file, once it is complete. */
  #readLine(name: string): string | undefined {
    let content: string;
    try {
      content = readFileSync(join(this.path, name), "utf8");
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
      throw error;
    }
    const end = content.indexOf("\n");
    return end === -1 ? undefined : content.slice(0, end);
  }
}

/** Whether a pipe has a reader. A non-blocking open for writing succeeds only if it does. */
function isRead(path: string): boolean {
  try {
    closeSync(openSync(path, constants.O_WRONLY | constants.O_NONBLOCK));
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENXIO" || code === "ENOENT") return false;
    throw error;
  }
}
