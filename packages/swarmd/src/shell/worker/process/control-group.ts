// A task's cgroup. It enforces the task's limits and contains all of its processes, including daemons that have left
// the process group.
import { existsSync, mkdirSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { signalIfThere } from "../executor/host-process.ts";
import { readKernelFile } from "../executor/kernel-file.ts";
import { ExecutorError } from "../executor/port.ts";
import { type Controller, type ControlTree, enableController } from "./control-trees.ts";

/** 0 means unlimited. */
export interface ControlLimits {
  readonly nanoCpus: number;
  readonly memoryBytes: number;
  /** The maximum number of processes and threads. */
  readonly pids: number;
}

/** A cgroup setting: the files and values to write for each cgroup version. */
interface Setting {
  readonly controller: Controller;
  readonly name: string;
  readonly files: Readonly<Record<1 | 2, readonly (readonly [file: string, value: string])[]>>;
}

export class ControlGroup {
  readonly #name: string;
  readonly #trees: readonly ControlTree[];

  /** The name must be unique on this host. Without any hierarchy there is no cgroup, and no limits can be set. */
  constructor(name: string, trees: readonly ControlTree[]) {
    this.#name = name;
    this.#trees = trees;
  }

  /** Creates the cgroup if necessary. Throws an `ExecutorError` if a limit cannot be enforced. */
  create(limits: ControlLimits): void {
    // One hierarchy is enough to track the task's processes. The others are needed only for limits.
    for (const tree of this.#trees.slice(0, 1)) mkdirSync(this.#in(tree), { recursive: true });
    for (const setting of toSettings(limits)) this.#set(setting);
  }

  /**
   * Restores lost limits and returns their names. systemd interferes with cgroups that belong to no unit: on cgroup v2
   * it disables controllers that no unit needs, and on v1 it moves processes out. Throws if the kernel rejects a limit.
   */
  restore(limits: ControlLimits): readonly string[] {
    const { pids } = this;
    if (pids.size === 0) return [];
    return toSettings(limits).flatMap((setting) => {
      const tree = this.#trees.find(({ controllers }) => controllers.includes(setting.controller));
      if (tree === undefined || this.#isKept(setting, tree, pids)) return [];
      const place = tree.version === 2 ? (this.#placeIn(tree) ?? tree.path) : tree.path;
      this.#write(setting, place, tree.version);
      for (const pid of pids) enterIfThere(join(place, this.#name), pid);
      return [setting.name];
    });
  }

  /** The `cgroup.procs` files. A process joins the cgroup by writing `0` to each. */
  get entrances(): readonly string[] {
    return this.#trees.flatMap((tree) => {
      const place = this.#placeIn(tree);
      return place === undefined ? [] : [join(place, this.#name, "cgroup.procs")];
    });
  }

  get pids(): ReadonlySet<string> {
    return new Set(this.#directories.flatMap(readPids));
  }

  /** Whether the OOM killer has killed a process in the cgroup. */
  get hasRunOutOfMemory(): boolean {
    const files = ["memory.events", "memory.oom_control"];
    return this.#directories.some((directory) =>
      files.some((file) => /^oom_kill [1-9]/m.test(readKernelFile(join(directory, file)))),
    );
  }

  /** Kills all processes in the cgroup and removes it. Returns false while some are still exiting. */
  remove(): boolean {
    for (const pid of this.pids) signalIfThere(Number(pid), "SIGKILL");
    return this.#directories.map(removeGroup).every(Boolean);
  }

  #isKept({ files }: Setting, tree: ControlTree, pids: ReadonlySet<string>): boolean {
    const directories = placesOf(tree).map((place) => join(place, this.#name));
    const kept = directories.filter((directory) =>
      files[tree.version].every(([file]) => /^\d/.test(readKernelFile(join(directory, file)))),
    );
    const within = new Set(kept.flatMap(readPids));
    return [...pids].every((pid) => within.has(pid));
  }

  get #directories(): readonly string[] {
    return this.#trees
      .flatMap(placesOf)
      .map((place) => join(place, this.#name))
      .filter(existsSync);
  }

  /** Returns the cgroup's parent directory in a hierarchy. */
  #placeIn(tree: ControlTree): string | undefined {
    return placesOf(tree).find((place) => existsSync(join(place, this.#name)));
  }

  #in({ path }: ControlTree): string {
    return join(path, this.#name);
  }

  #set(setting: Setting): void {
    const { controller, name } = setting;
    const tree = this.#trees.find((candidate) => candidate.controllers.includes(controller));
    const remedy = "run swarmd as root on a host with cgroups, or use a node with Docker";
    if (tree === undefined) {
      throw new ExecutorError("rejected", `${name} cannot be enforced on this node: ${remedy}`);
    }
    try {
      this.#write(setting, tree.path, tree.version);
    } catch (error) {
      const message = `${name} cannot be enforced on this node: ${(error as Error).message}; ${remedy}`;
      throw new ExecutorError("rejected", message, { cause: error });
    }
  }

  #write({ controller, files }: Setting, place: string, version: 1 | 2): void {
    enableController(place, version, controller);
    const directory = join(place, this.#name);
    mkdirSync(directory, { recursive: true });
    for (const [file, value] of files[version]) writeFileSync(join(directory, file), value);
  }
}

function placesOf({ path, otherPath }: ControlTree): readonly string[] {
  return otherPath === undefined ? [path] : [path, otherPath];
}

function toSettings({ nanoCpus, memoryBytes, pids }: ControlLimits): readonly Setting[] {
  const settings: Setting[] = [];
  if (memoryBytes > 0) {
    const value = String(memoryBytes);
    const files = { 1: [["memory.limit_in_bytes", value]], 2: [["memory.max", value]] } as const;
    settings.push({ controller: "memory", name: "a memory limit", files });
  }
  if (nanoCpus > 0) {
    // The kernel's minimum quota is 1 ms per period, and its maximum period is one second.
    const periodUs = nanoCpus < 1e7 ? 1e6 : 1e5;
    const quotaUs = Math.round((nanoCpus * periodUs) / 1e9);
    const files = {
      1: [
        ["cpu.cfs_period_us", String(periodUs)] as const,
        ["cpu.cfs_quota_us", String(quotaUs)] as const,
      ],
      2: [["cpu.max", `${quotaUs} ${periodUs}`] as const],
    };
    settings.push({ controller: "cpu", name: "a CPU limit", files });
  }
  if (pids > 0) {
    const file = ["pids.max", String(pids)] as const;
    settings.push({ controller: "pids", name: "a process limit", files: { 1: [file], 2: [file] } });
  }
  return settings;
}

function removeGroup(directory: string): boolean {
  try {
    rmdirSync(directory);
    return true;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "EBUSY") return false;
    if (code === "ENOENT") return true;
    throw error;
  }
}

/**
 * Lists a cgroup's processes. Skips 0, which stands for a process in another PID namespace and would signal swarmd
 * itself.
 */
function readPids(directory: string): readonly string[] {
  return readKernelFile(join(directory, "cgroup.procs")).match(/^[1-9]\d*$/gm) ?? [];
}

function enterIfThere(directory: string, pid: string): void {
  try {
    writeFileSync(join(directory, "cgroup.procs"), pid);
  } catch (error) {
    // The process has exited in the meantime.
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}
