// Finds a disk that rejects writes or hangs. One probe runs at a time, because a hung one occupies one of libuv's threads.
import type { HostFault } from "@swarmkit/spec/fitness";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause, settlesWithin } from "../../base/pause.ts";
import { probeDisk } from "./disk-probe.ts";

const probeIntervalMs: Millis = 5000;
const hungMs: Millis = 10_000;
/** A flush is rare and gets more time, because it queues behind everything that a busy host has written. */
const probesPerFlush = 12;
const flushHungMs: Millis = 30_000;

export interface DiskMonitorOptions {
  readonly clock: Clock;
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
  #checks = 0;

  constructor(options: DiskMonitorOptions) {
    this.#options = options;
  }

  async run(): Promise<void> {
    const { clock, signal } = this.#options;
    while (!signal.aborted) {
      await this.check();
      await pause(clock, probeIntervalMs, signal);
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
    const { clock, directories, signal } = this.#options;
    this.#checks += 1;
    const flush = this.fault !== undefined || this.#checks % probesPerFlush === 0;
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
