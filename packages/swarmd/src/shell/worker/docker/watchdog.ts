// A fenced task's watchdog process and its files. See docs/inside/fencing.md.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { setPriority } from "node:os";
import { join } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { fencingGraceMs } from "@swarmkit/spec/pods";
import type { MountSettings } from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { findProcess, type HostProcess, isAlive } from "../executor/host-process.ts";
import { filesDirectory, readFiles, writeFiles } from "../executor/memory-files.ts";
import type { TaskFence } from "../executor/port.ts";
import { parseSignal } from "../executor/stop-signal.ts";
import { lastingOwnerOf } from "./networks/hosts-file.ts";
import { watchdogScript } from "./watchdog-script.ts";

const deadlinePrefix = "deadline.";

export interface WatchdogOptions {
  readonly cgroupRoot: string;
  readonly inspect: (signal: AbortSignal) => Promise<readonly { Id: string; Config: object }[]>;
}

export class Watchdog implements TaskFence {
  until: Millis | undefined;
  readonly #task: Task;
  readonly #options: WatchdogOptions;
  readonly #directory: string;
  #record: { readonly containers: readonly string[]; process?: HostProcess } = { containers: [] };

  /** Adopts the watchdog that an earlier process of swarmd has started. */
  constructor(task: Task, options: WatchdogOptions) {
    this.#task = task;
    this.#options = options;
    this.#directory = filesDirectory(lastingOwnerOf(task));
    const [record] = readFiles(lastingOwnerOf(task), ["watchdog"]) ?? [];
    const [deadline] = record === undefined ? [] : this.#listDeadlines();
    if (deadline === undefined || record === undefined) return;
    this.until = Number(deadline.slice(deadlinePrefix.length));
    this.#record = JSON.parse(Buffer.from(record).toString());
  }

  get hasFenced(): boolean {
    return existsSync(join(this.#directory, "fenced"));
  }

  /** The engine neither creates nor starts a container while the source of a mount is missing. */
  async withPermit(create: (permit: MountSettings) => Promise<void>): Promise<void> {
    if (this.until === undefined) this.#writePermit();
    try {
      await create({
        Type: "bind",
        Source: this.#permit,
        Target: "/.swarmkit-lease",
        ReadOnly: true,
      });
    } finally {
      if (this.until === undefined) rmSync(this.#permit, { force: true });
    }
  }

  async prepare(signal: AbortSignal): Promise<void> {
    const containers = (await this.#options.inspect(signal)).map(({ Id, Config }) => {
      const { StopSignal = "" } = Config as { StopSignal?: string };
      return `${Id}:${parseSignal(StopSignal) ?? "TERM"}`;
    });
    this.#record = { containers };
  }

  extend(until: Millis): void {
    const isFirst = this.until === undefined;
    if (isFirst) this.#writePermit();
    else if (!existsSync(this.#permit)) throw new Error("the watchdog has revoked the lease");
    if (until !== this.until) this.#writeDeadline(until);
    this.until = until;
    if (this.#record.process !== undefined && isAlive(this.#record.process)) return;
    const started = findProcess(this.#spawn(fencingGraceMs(this.#task)).pid ?? 0);
    if (started === undefined) throw new Error("cannot start the watchdog");
    this.#record.process = started;
    const path = join(this.#directory, "watchdog");
    try {
      writeFileSync(`${path}.new`, JSON.stringify(this.#record));
      renameSync(`${path}.new`, path);
    } catch (error) {
      // An outdated record only makes the next swarmd start another copy.
      if (isFirst) throw error;
    }
  }

  /** Runs another copy of the script, because the first may be frozen or dead. */
  async revoke(graceMs: Millis): Promise<void> {
    rmSync(this.#permit, { force: true, recursive: true });
    const [code, signal] = await once(this.#spawn(graceMs), "exit");
    if (code !== 0) throw new Error(`the watchdog exited with ${code ?? signal}`);
  }

  get #permit(): string {
    return join(this.#directory, "permit");
  }

  #writePermit(): void {
    const file = { path: "permit", data: new Uint8Array(), uid: 0, gid: 0, mode: 0o444 };
    writeFiles(lastingOwnerOf(this.#task), [file], { owners: false });
  }

  /** The time is in the file's name, because a rename is atomic and works on a full tmpfs. */
  #writeDeadline(until: Millis): void {
    const [old] = this.#listDeadlines();
    const path = join(this.#directory, deadlinePrefix + Math.floor(until));
    if (old === undefined) writeFileSync(path, "");
    else renameSync(join(this.#directory, old), path);
  }

  #listDeadlines(): readonly string[] {
    return readdirSync(this.#directory).filter((name) => name.startsWith(deadlinePrefix));
  }

  #spawn(graceMs: Millis): ChildProcess {
    const { cgroupRoot } = this.#options;
    const times = [this.until ?? 0, graceMs].map((ms) => String(Math.floor(ms)));
    const values = [this.#directory, cgroupRoot, ...times, ...this.#record.containers];
    // In the environment, the script stays out of process lists.
    const child = spawn("/bin/sh", ["-c", 'eval "$script"', "lease-watchdog", ...values], {
      cwd: "/",
      detached: true,
      env: { PATH: process.env["PATH"], script: watchdogScript },
      stdio: "ignore",
    });
    child.on("error", () => {}).unref();
    if (child.pid !== undefined) void protect(child.pid, cgroupRoot);
    return child;
  }
}

/** Best effort, because a host that is itself a container refuses some of these. */
async function protect(pid: number, cgroupRoot: string): Promise<void> {
  const write = async (path: string, value: number): Promise<void> =>
    writeFileSync(path, String(value), { flag: "r+" });
  // `systemctl kill` and `systemctl freeze` affect every process in the cgroups of swarmd's unit.
  const roots = [`${cgroupRoot}/../systemd`, `${cgroupRoot}/../unified`, cgroupRoot];
  await Promise.allSettled([
    (async () => setPriority(pid, -20))(),
    write(`/proc/${pid}/oom_score_adj`, -1000),
    ...roots.map((root) => write(`${root}/cgroup.procs`, pid)),
  ]);
}
