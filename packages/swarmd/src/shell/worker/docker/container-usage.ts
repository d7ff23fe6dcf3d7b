// Reads the usage of containers from their cgroups or, where swarmd cannot see those, from the engine.
import { existsSync } from "node:fs";
import type { Task } from "@swarmkit/proto/types";
import {
  type CgroupDirectory,
  type CgroupMount,
  type ContainerCgroups,
  findContainerCgroups,
  parseCgroupMounts,
} from "../../../core/usage/cgroup-paths.ts";
import {
  findNumber,
  parseCgroupIo,
  parseNetDev,
  workingSet,
} from "../../../core/usage/kernel-files.ts";
import type { BytePair, UsageCounters } from "../../../core/usage/usage.ts";
import type { Clock } from "../../base/clock.ts";
import { forEachInSlices, readKernelFile } from "../executor/kernel-file.ts";
import type { TaskReadings } from "../executor/port.ts";
import { readEngineStats } from "./engine-stats.ts";
import { attachedNetworks } from "./networks/networks.ts";

const onDemand =
  "samples its tasks only on request, because swarmd cannot read their cgroups: try again in 15 s";

interface Source extends ContainerCgroups {
  /** Undefined on the host's network, where the file would show the host's traffic. */
  readonly networkFile: string | undefined;
}

export class ContainerUsage {
  readonly #socketPath: string;
  readonly #clock: Clock;
  readonly #proc: string;
  /** By task ID. */
  #sources = new Map<string, Source>();
  #mounts: readonly CgroupMount[] | undefined;

  constructor(socketPath: string, clock: Clock, procDirectory = "/proc") {
    this.#socketPath = socketPath;
    this.#clock = clock;
    this.#proc = procDirectory;
  }

  /** See `Executor.readUsage`. */
  async read(tasks: readonly Task[], isWatched: boolean): Promise<TaskReadings> {
    const known = this.#sources;
    this.#sources = new Map();
    const counters = new Map<string, UsageCounters>();
    const hidden: Task[] = [];
    await forEachInSlices(tasks, (task) => {
      const source = known.get(task.id) ?? this.#locate(task);
      const reading = source && readSource(source, this.#clock.now());
      if (source !== undefined && reading !== undefined) {
        this.#sources.set(task.id, source);
        counters.set(task.id, reading);
      } else if (!known.has(task.id)) {
        hidden.push(task);
      }
    });
    if (hidden.length === 0) return { counters };
    // If the cgroups of other containers are visible, these containers have just exited.
    if (!isWatched) return { counters, problem: counters.size === 0 ? onDemand : undefined };
    const rest = await readEngineStats(hidden, this.#socketPath, this.#clock);
    return { ...rest, counters: new Map([...counters, ...rest.counters]) };
  }

  #locate(task: Task): Source | undefined {
    const { containerId = "", pid = 0 } = task.status.container ?? {};
    this.#mounts ??= parseCgroupMounts(readKernelFile(`${this.#proc}/self/mountinfo`));
    const membership = readKernelFile(`${this.#proc}/${pid}/cgroup`);
    const cgroups = findContainerCgroups(containerId, membership, this.#mounts);
    const isOnHost = attachedNetworks(task).some(({ name }) => name === "host");
    return (
      cgroups && { ...cgroups, networkFile: isOnHost ? undefined : `${this.#proc}/${pid}/net/dev` }
    );
  }
}

function readSource(
  { cpu, io, memory, networkFile }: Source,
  atMs: number,
): UsageCounters | undefined {
  const cpuSeconds = readCpu(cpu);
  const memoryBytes = readMemory(memory);
  if (cpuSeconds === undefined || memoryBytes === undefined) return undefined;
  const interfaces = networkFile && readKernelFile(networkFile);
  const network = interfaces ? parseNetDev(interfaces, (name) => name !== "lo") : undefined;
  return { atMs, cpuSeconds, memoryBytes, disk: io && readDisk(io), network };
}

function readCpu({ path, version }: CgroupDirectory): number | undefined {
  const text = readKernelFile(`${path}/${version === 1 ? "cpuacct.usage" : "cpu.stat"}`);
  if (text === "") return undefined;
  return version === 1 ? Number(text) / 1e9 : findNumber(text, /^usage_usec (\d+)/m) / 1e6;
}

function readMemory({ path, version }: CgroupDirectory): number | undefined {
  const used = readKernelFile(
    `${path}/${version === 1 ? "memory.usage_in_bytes" : "memory.current"}`,
  );
  if (used === "") return undefined;
  const inactive = version === 1 ? /^total_inactive_file (\d+)/m : /^inactive_file (\d+)/m;
  return workingSet(Number(used), findNumber(readKernelFile(`${path}/memory.stat`), inactive));
}

function readDisk({ path, version }: CgroupDirectory): BytePair | undefined {
  const file = `${path}/${version === 1 ? "blkio.throttle.io_service_bytes_recursive" : "io.stat"}`;
  const text = readKernelFile(file);
  // io.stat is empty until the first I/O, and missing if the controller is disabled.
  return text !== "" || existsSync(file) ? parseCgroupIo(text) : undefined;
}
