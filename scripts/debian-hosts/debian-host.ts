// A Debian test host that runs systemd as PID 1 in its own namespaces. Its files survive a simulated power failure.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { lastLines, type RunResult, run, runOrThrow, waitUntil } from "../lib/base/run.ts";
import { environment } from "../lib/base/search-path.ts";
import { cgroupsOf, removeCgroups } from "../lib/engine/engine-slot.ts";
import type { NetworkLab } from "../lib/hosts/network-lab.ts";

const bootTimeoutMs = 120_000;
const endTimeoutMs = 30_000;

export interface DebianHostOptions {
  readonly name: string;
  readonly address: string;
  /** The command prefix that runs a program in the host's network namespace. */
  readonly launcher: readonly string[];
  readonly lab: NetworkLab;
  /** The host's directory. Its parent holds the settings shared by all hosts and the boot script. */
  readonly dir: string;
  /** The root file system of the base installation. */
  readonly root: string;
}

export class DebianHost {
  readonly name: string;
  readonly address: string;
  readonly #options: DebianHostOptions;
  #process: ChildProcess | undefined;

  constructor(options: DebianHostOptions) {
    this.name = options.name;
    this.address = options.address;
    this.#options = options;
  }

  /** Runs a program on the host as root and returns its output. */
  async run(...words: readonly string[]): Promise<string> {
    return (await runOrThrow("nsenter", [...this.#entrance, ...words])).stdout;
  }

  /** Translates a path on the running host to a path on the real machine. */
  pathOf(path: string): string {
    return join(`/proc/${this.#pid}/root`, path);
  }

  /** Shuts the host down gracefully and starts it again. */
  async restart(): Promise<void> {
    const ended = this.#process && once(this.#process, "exit");
    await this.run("systemctl", "poweroff");
    await ended;
    await this.cutPower();
    await this.start();
  }

  /** Disconnects the host and kills all its processes. It stays unreachable until `start`. */
  async cutPower(): Promise<void> {
    await this.#options.lab.unplug(this.name);
    await this.#kill();
  }

  /** Starts the host after `cutPower`. */
  async start(): Promise<void> {
    await this.#options.lab.renew(this.name);
    await this.boot();
  }

  /** Boots the host. Its network must already exist. */
  async boot(): Promise<void> {
    const { dir, launcher, root } = this.#options;
    const flag = join(dir, "booted", "yes");
    rmSync(flag, { force: true });
    for (const name of ["booted", "files", "root", "work"]) {
      mkdirSync(join(dir, name), { recursive: true });
    }
    const started = this.#spawn([
      // Kill the host if the test is killed.
      ...["--pdeathsig", "KILL", ...launcher, "unshare", "--pid", "--fork", "--kill-child"],
      ...["sh", join(dirname(dir), "boot.sh"), groupOf(dir), dir, root],
    ]);
    const hasEnded = (): boolean => started.exitCode !== null || started.signalCode !== null;
    const check = (): boolean | undefined => (hasEnded() || existsSync(flag) ? true : undefined);
    const what = `${this.name} to boot`;
    const watchDirectory = join(dir, "booted");
    await waitUntil(check, { what, timeoutMs: bootTimeoutMs, watchDirectory });
    if (hasEnded()) throw new Error(`${this.name} did not boot:\n${this.#readConsole()}`);
    const state = await this.#ask("systemctl", "is-system-running", "--wait");
    if (state.status === 0) return;
    const { stdout: failed } = await this.#ask("systemctl", "status", "--failed", "--no-pager");
    throw new Error(`${this.name} is ${state.stdout.trim()}:\n${failed}${state.stderr}`);
  }

  /** Kills the host and removes its cgroups. Its files and network remain. */
  async destroy(): Promise<void> {
    await this.#kill();
  }

  async #kill(): Promise<void> {
    const ended = this.#process;
    this.#process = undefined;
    if (ended !== undefined && ended.exitCode === null && ended.signalCode === null) {
      const exited = once(ended, "exit");
      // Killing the host's PID 1 kills all its other processes, and then the spawned process exits.
      process.kill(this.#pid, "SIGKILL");
      await exited;
    }
    await removeGroups(this.#options.dir);
  }

  #spawn(words: readonly string[]): ChildProcess {
    const log = openSync(this.#console, "w");
    const started = spawn("setpriv", words, { stdio: ["ignore", log, log], env: environment });
    closeSync(log);
    this.#process = started;
    return started;
  }

  async #ask(...words: readonly string[]): Promise<RunResult> {
    return await run("nsenter", [...this.#entrance, ...words], { timeoutMs: bootTimeoutMs });
  }

  #readConsole(): string {
    return lastLines(readFileSync(this.#console, "utf8"), 10);
  }

  get #console(): string {
    return join(this.#options.dir, "console");
  }

  get #entrance(): readonly string[] {
    const inside = ["env", "-i", "HOME=/root", "PATH=/usr/sbin:/usr/bin:/sbin:/bin"];
    return ["--target", String(this.#pid), "--all", "--", ...inside];
  }

  get #pid(): number {
    return Number(readFileSync(join(this.#options.dir, "pid"), "utf8"));
  }
}

/** Derives a host's cgroup name from its directory. */
function groupOf(dir: string): string {
  return `${basename(dirname(dir))}-${basename(dir)}`;
}

/** Removes the cgroups of a stopped host, waiting for its processes to exit. */
export async function removeGroups(dir: string): Promise<void> {
  const cgroups = cgroupsOf({ name: groupOf(dir) });
  const what = `the processes of ${dir} to end`;
  await waitUntil(() => removeCgroups(cgroups), { what, timeoutMs: endTimeoutMs });
}
