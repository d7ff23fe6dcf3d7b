// Finds a disk that rejects writes or hangs. One probe runs at a time, because a hung one occupies one of libuv's threads.

import { writeFile } from "node:fs";
import { constants, realpath, statfs } from "node:fs/promises";
import { promisify } from "node:util";
import type { HostFault } from "@swarmkit/spec/fitness";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { settlesWithin } from "../../base/pause.ts";
import { readKernelFile } from "../executor/kernel-file.ts";
import type { ProbePace } from "./probe-pace.ts";

/** O_TMPFILE: the file has no name, so not even a crash leaves it behind. */
const unnamedFile = 0o20000000 | constants.O_DIRECTORY | constants.O_WRONLY;
/** A full disk is reported as pressure, and a missing or forbidden directory says nothing about its disk. */
const diskErrors: readonly unknown[] = ["EROFS", "EIO", "ESTALE", "ENOTCONN"];

/** The version in `fs/promises` takes twice the CPU time. */
const write = promisify(writeFile);

const hungMs: Millis = 10_000;
/** A flush is rare and gets more time, because it queues behind everything that a busy host has written. */
const roundsPerFlush = 12;
const flushHungMs: Millis = 30_000;

export interface DiskMonitorOptions {
  readonly clock: Clock;
  readonly pace: ProbePace;
  readonly directories: () => readonly string[];
  readonly changed: () => void;
  readonly signal: AbortSignal;
}

export class DiskMonitor {
  fault: HostFault | undefined;
  readonly #options: DiskMonitorOptions;
  /** Directories that have accepted a write, and so are not in a sandbox. */
  readonly #written = new Set<string>();
  #checking: Promise<void> | undefined;
  #flushRound: number;

  constructor(options: DiskMonitorOptions) {
    this.#options = options;
    this.#flushRound = options.pace.round + roundsPerFlush;
  }

  async run(): Promise<void> {
    const { pace, signal } = this.#options;
    while (!signal.aborted) {
      await this.check();
      if (this.fault !== undefined) pace.wake();
      await pace.next(signal);
    }
  }

  /** Stays pending while a disk hangs. */
  check(): Promise<void> {
    this.#checking ??= this.#findUnwritable().then((fault) => {
      this.#checking = undefined;
      this.#set(fault);
    });
    return this.#checking;
  }

  async #findUnwritable(): Promise<HostFault | undefined> {
    const { clock, directories, pace, signal } = this.#options;
    const flush = this.fault !== undefined || pace.round >= this.#flushRound;
    if (flush) this.#flushRound = pace.round + roundsPerFlush;
    for (const detail of directories()) {
      // A frozen file system must not get the longer time of a flush.
      for (const limitMs of flush ? [hungMs, flushHungMs] : [hungMs]) {
        const probe = probeDisk(detail, limitMs === flushHungMs);
        if (!(await settlesWithin(clock, limitMs, probe, signal)))
          this.#set({ kind: "disk-hung", detail });
        const result = await probe;
        if (result === "writable") this.#written.add(detail);
        if (result === "unwritable" || (result === "read-only-view" && this.#written.has(detail)))
          return { kind: "disk-unwritable", detail };
      }
    }
    return undefined;
  }

  #set(fault: HostFault | undefined): void {
    if (isEqual(fault, this.fault)) return;
    this.fault = fault;
    this.#options.changed();
  }
}

/**
 * Tests whether a directory's file system accepts writes. Hangs if the file system does. With `flush`, also if only its
 * device does.
 */
async function probeDisk(
  directory: string,
  flush: boolean,
): Promise<"writable" | "unwritable" | "read-only-view" | "unknown"> {
  try {
    const options = { flag: unnamedFile as never, mode: 0o600, flush };
    await write(directory, "probe", options).catch(async (error: unknown) => {
      // Network file systems have no unnamed files, but this call reaches their server.
      await statfs(directory);
      throw error;
    });
    return "writable";
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EROFS" && isReadOnlyView(await realpath(directory).catch(() => directory)))
      return "read-only-view";
    return diskErrors.includes(code) ? "unwritable" : "unknown";
  }
}

/** A sandbox, such as systemd's ProtectSystem, is a read-only mount of a writable file system. */
function isReadOnlyView(path: string): boolean {
  const mount = readKernelFile("/proc/self/mountinfo")
    .split("\n")
    .map((line) => line.split(" "))
    .map((fields) => ({ point: fields[4] ?? "?", own: fields[5], shared: fields.at(-1) }))
    .filter(({ point }) => point === "/" || `${path}/`.startsWith(`${point}/`))
    .sort((left, right) => left.point.length - right.point.length)
    .at(-1);
  return Boolean(mount?.own?.startsWith("ro") && mount.shared?.startsWith("rw"));
}
