// One host of the soak test.
import { copyFileSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readIfThere } from "../../scripts/lib/base/read-if-there.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import type { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import type { Lift } from "../../scripts/lib/hosts/faults/fault.ts";
import type { GoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { HostDisk } from "./host-disk.ts";

export interface HostProcess {
  readonly pid: number;
  readonly command: string;
}

export class Host {
  readonly name: string;
  readonly node: LocalNode;
  readonly engine: GoEngine;
  readonly dataDirectory: string;
  /** The node IDs that the host has had, oldest first. */
  readonly ids: string[] = [];
  readonly disk: HostDisk;
  readonly #hosts: ContainerHosts;

  private constructor(hosts: ContainerHosts, node: LocalNode, disk: HostDisk) {
    this.#hosts = hosts;
    this.name = node.name;
    this.node = node;
    this.engine = hosts.engine(node.name);
    this.dataDirectory = join(this.engine.path, "data");
    this.disk = disk;
  }

  static async create(hosts: ContainerHosts, node: LocalNode): Promise<Host> {
    const { path } = hosts.engine(node.name);
    const disk = await HostDisk.create(join(path, "disk"), [
      join(path, "data"),
      node.stateDirectory,
    ]);
    return new Host(hosts, node, disk);
  }

  get id(): string {
    return this.ids.at(-1) ?? "";
  }

  get isManager(): boolean {
    return this.#hosts.local.managers.includes(this.node);
  }

  get memoryDirectories(): readonly string[] {
    return this.ids.map((id) => `/dev/shm/swarmkit-${id}`);
  }

  /** Moves the host's data to a new disk, and boots from it. */
  async install(): Promise<void> {
    await this.node.stop();
    await this.engine.kill();
    await this.disk.install();
    await this.#hosts.restart(this.name);
    await this.node.waitUntilReady();
  }

  async destroy(logDirectory: string): Promise<void> {
    // A process that waits for a frozen disk cannot be killed.
    await this.disk.thaw();
    await this.engine.kill();
    await this.node.stop("SIGKILL");
    await this.disk.unmount();
    this.#clearMemory();
    copyFileSync(this.engine.logFile, join(logDirectory, `${this.name}-dockerd.log`));
    copyFileSync(this.node.logFile, join(logDirectory, `${this.name}-swarmd.log`));
  }

  run(...command: readonly string[]): Promise<string> {
    return this.#hosts.runOn(this.name, ...command);
  }

  async askEngine<Answer>(path: string): Promise<Answer> {
    return JSON.parse(await callEngine(this.engine.socketPath, { method: "GET", path }));
  }

  async listVolumes(): Promise<readonly string[]> {
    const { Volumes } = await this.askEngine<{ Volumes: { Name: string }[] | null }>("/volumes");
    return (Volumes ?? []).map(({ Name }) => Name);
  }

  /** swarmd's launchers, swarmd, and its children. Parents come first. */
  listProcesses(): readonly HostProcess[] {
    const listFrom = (pid: number): readonly HostProcess[] => {
      const children = readIfThere(`/proc/${pid}/task/${pid}/children`).match(/\d+/g) ?? [];
      const [command = ""] = readIfThere(`/proc/${pid}/cmdline`).split("\0");
      return [{ pid, command }, ...children.map(Number).flatMap(listFrom)];
    };
    const pid = this.node.process?.pid;
    return pid === undefined ? [] : listFrom(pid);
  }

  /** Keeps the directory itself, which is a mount point. */
  clearStateDirectory(): void {
    const { stateDirectory } = this.node;
    for (const name of listDirectory(stateDirectory))
      rmSync(join(stateDirectory, name), { recursive: true });
  }

  async killSwarmd(): Promise<Lift> {
    await this.node.stop("SIGKILL");
    return async () => this.node.start();
  }

  async powerOff(): Promise<Lift> {
    await this.#hosts.lose(this.name);
    this.#clearMemory();
    return () => this.#hosts.powerOn(this.name);
  }

  #clearMemory(): void {
    for (const path of this.memoryDirectories) rmSync(path, { recursive: true, force: true });
  }
}

/** Returns nothing for a directory that does not exist. */
export function listDirectory(...path: readonly string[]): readonly string[] {
  try {
    return readdirSync(join(...path));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}
