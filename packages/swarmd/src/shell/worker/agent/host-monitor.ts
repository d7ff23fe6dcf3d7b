// Describes the host and its faults without waiting for an engine or a disk that hangs.
import { readFile, statfs } from "node:fs/promises";
import { freemem, totalmem } from "node:os";
import { getCodec } from "@swarmkit/proto";
import {
  type HostFault,
  hostFaultsOf,
  isDisabling,
  isEngineFault,
  withHostFaults,
} from "@swarmkit/spec/fitness";
import { reportedLabels } from "@swarmkit/spec/labels";
import type { Pressure } from "@swarmkit/spec/local-data";
import { FaultHolds } from "../../../core/agent/fault-holds.ts";
import { findPressures, toSupplies } from "../../../core/agent/pressure.ts";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { atomicWrite } from "../../base/atomic-file.ts";
import type { Clock } from "../../base/clock.ts";
import { DeadlineTimer } from "../../base/deadline-timer.ts";
import { LastKnown } from "../../base/last-known.ts";
import type { Logger } from "../../base/log.ts";
import { waitAtMost } from "../../base/pause.ts";
import type { Executor, ExecutorDescription } from "../executor/port.ts";
import { DiskMonitor } from "./disk-monitor.ts";
import type { ProbePace } from "./probe-pace.ts";

const diskWaitMs: Millis = 1000;
const codec = getCodec("NodeDescription");

export interface HostMonitorOptions {
  readonly executor: Executor;
  readonly stateDirectory: string;
  /**
   * Keeps the engine's description for a start without the engine. If the node registered without its labels and
   * resources, the managers would reject the tasks that depend on them.
   */
  readonly descriptionFile: string;
  readonly pace: ProbePace;
  readonly clock: Clock;
  readonly log: Logger;
}

export class HostMonitor {
  /** The debounced faults. */
  faults: readonly HostFault[] = [];
  readonly #options: HostMonitorOptions;
  readonly #holds = new FaultHolds();
  readonly #stopping = new AbortController();
  readonly #timer: DeadlineTimer;
  readonly #disks: DiskMonitor;
  readonly #description: LastKnown<ExecutorDescription>;
  readonly #pressure: LastKnown<readonly Pressure[]>;
  #saved: ExecutorDescription | undefined;
  #saving: Promise<unknown> | undefined;
  #listener: (() => void) | undefined;

  constructor(options: HostMonitorOptions) {
    const { clock, executor, log, pace, stateDirectory } = options;
    this.#options = options;
    const changed = (): void => this.#changed();
    const directories = (): string[] => [stateDirectory, ...(executor.dataDirectories ?? [])];
    const gauge = new PressureGauge(log);
    const { signal } = this.#stopping;
    this.#disks = new DiskMonitor({ clock, pace, directories, changed, signal });
    this.#description = new LastKnown(clock, () => this.#readDescription(), changed);
    this.#pressure = new LastKnown(clock, () => gauge.measure(directories()), changed);
    this.#pressure.value = [];
    this.#timer = new DeadlineTimer(clock, {
      nextDeadline: () => this.#holds.nextDeadline(),
      tick: changed,
    });
  }

  /** Calls `listener` when the description may have changed. */
  start(listener: () => void): void {
    this.#listener = listener;
    this.#options.executor.watchFaults?.(() => this.#changed());
    void this.#disks.run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#timer.cancel();
    await this.#saving;
  }

  /** Rejects only if the executor has never described this host. */
  async describe(): Promise<ExecutorDescription> {
    const description = await this.#description.get();
    const pressure = (await this.#pressure.get()).join(",");
    this.#judge();
    const { engine } = description;
    if (engine === undefined) return description;
    const labels = { ...engine.labels, ...(pressure && { [reportedLabels.pressure]: pressure }) };
    return { ...description, engine: withHostFaults({ ...engine, labels }, this.faults) };
  }

  /** A task that starts or stops needs the disks, and changes the usage. */
  taskChanged(): void {
    this.#options.pace.wake();
  }

  /** Whether a fault keeps tasks from starting. Checks now, because a task can fail before the next periodic probe. */
  async hasFault(): Promise<boolean> {
    if (!this.faults.some(isDisabling))
      await waitAtMost(this.#options.clock, diskWaitMs, this.#disks.check());
    return this.faults.some(isDisabling);
  }

  async #readDescription(): Promise<ExecutorDescription> {
    const { descriptionFile, executor } = this.#options;
    try {
      const description = await executor.describe();
      if (executor.engineSocket !== undefined) this.#save(description);
      return description;
    } catch (error) {
      if (this.#description.value !== undefined || !executor.faults?.some(isEngineFault))
        throw error;
      return await readFile(descriptionFile)
        .then((bytes) => codec.decode(bytes))
        .catch(() => Promise.reject(error));
    }
  }

  /** A write that fails or is skipped is repeated with the next description. */
  #save(description: ExecutorDescription): void {
    if (this.#saving || this.#stopping.signal.aborted || isEqual(description, this.#saved)) return;
    const bytes = codec.encode(codec.create(description));
    const writing = atomicWrite(this.#options.descriptionFile, bytes, 0o600);
    this.#saving = Promise.allSettled([writing]).then(([{ status }]) => {
      if (status === "fulfilled") this.#saved = description;
      this.#saving = undefined;
    });
  }

  #changed(): void {
    this.#judge();
    this.#listener?.();
  }

  #judge(): void {
    if (this.#stopping.signal.aborted) return;
    const { clock, executor, log, pace } = this.#options;
    const described = hostFaultsOf(this.#description.value?.engine);
    const present = [this.#disks.fault ?? [], executor.faults ?? [], described].flat();
    const before = this.faults;
    this.faults = this.#holds.update(present, clock.now());
    this.#timer.arm();
    if (this.faults.length > 0) pace.wake();
    for (const { kind } of before.filter((fault) => !this.faults.includes(fault)))
      log.info("a fault of this host has cleared", { fault: kind });
    for (const { kind, detail } of this.faults.filter((fault) => !before.includes(fault)))
      log.warn("this host has a fault; new tasks avoid it", { fault: kind, detail });
  }
}

/** Measures this host's free disk space, inodes and memory, each time the node is described. */
class PressureGauge {
  readonly #log: Logger;
  #current: readonly Pressure[] = [];

  constructor(log: Logger) {
    this.#log = log;
  }

  /** Ignores a directory that swarmd cannot see, such as the engine's when swarmd runs in a container. */
  async measure(directories: readonly string[]): Promise<readonly Pressure[]> {
    const found = await Promise.all(directories.map((path) => statfs(path).catch(() => [])));
    const disks = found.flat().map(toSupplies);
    const next = findPressures(
      {
        disk: disks.map(({ disk }) => disk),
        inodes: disks.map(({ inodes }) => inodes),
        // On Linux this includes the page cache that can be reclaimed.
        memory: [{ available: freemem(), total: totalmem() }],
      },
      this.#current,
    );
    if (next.join() !== this.#current.join()) {
      if (next.length === 0) this.#log.info("this node is no longer under pressure");
      else
        this.#log.warn("this node is under pressure; new tasks avoid it", { short: next.join() });
    }
    this.#current = next;
    return next;
  }
}
