// One host of the soak test. Its engine and swarmd share a file system of their own, which can be filled.
import {
  appendFileSync,
  copyFileSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  statfsSync,
  truncateSync,
} from "node:fs";
import { join } from "node:path";
import { readIfThere } from "../../scripts/lib/base/read-if-there.ts";
import { run, runOrThrow } from "../../scripts/lib/base/run.ts";
import { callEngine } from "../../scripts/lib/engine/engine-api.ts";
import type { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import type { GoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";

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
  readonly #hosts: ContainerHosts;
  readonly #disk: string;
  readonly #mounts: string[] = [];
  /** Names an open descriptor. After an interrupted run has unmounted the disk, an ordinary path would fill the real one. */
  #filler = "";

  constructor(hosts: ContainerHosts, node: LocalNode) {
    this.#hosts = hosts;
    this.name = node.name;
    this.node = node;
    this.engine = hosts.engine(node.name);
    this.dataDirectory = join(this.engine.path, "data");
    this.#disk = join(this.engine.path, "disk");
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
    const image = `${this.#disk}.img`;
    await runOrThrow("mkfs.ext4", ["-q", "-m", "0", image, "6G"]);
    mkdirSync(this.#disk);
    // With barriers, one host's sync would stall the others, whose images are on the same real disk.
    await this.#mount("loop,nobarrier,noinit_itable", image, this.#disk);
    this.#filler = `/proc/${process.pid}/fd/${openSync(join(this.#disk, "filler"), "w")}`;
    for (const [name, target] of Object.entries({
      engine: this.dataDirectory,
      swarmd: this.node.stateDirectory,
    })) {
      await runOrThrow("cp", ["--archive", target, join(this.#disk, name)]);
      await this.#mount("bind", join(this.#disk, name), target);
    }
    await this.#hosts.restart(this.name);
    await this.node.waitUntilReady();
  }

  async destroy(logDirectory: string): Promise<void> {
    await this.engine.kill();
    await this.node.stop("SIGKILL");
    for (const target of this.#mounts.toReversed()) await runOrThrow("umount", ["--lazy", target]);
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

  async whileSwarmdIsDown(action: () => Promise<unknown>): Promise<void> {
    await this.node.stop("SIGKILL");
    await action().finally(() => this.node.start());
  }

  async whilePoweredOff(action: () => Promise<unknown>): Promise<void> {
    const links = (await this.run("ip", "-brief", "link")).match(/^veth\w+/gm) ?? [];
    const gateway = /via (\S+)/.exec(await this.run("ip", "route", "show", "default"))?.[1];
    await this.#hosts.lose(this.name);
    this.#clearMemory();
    try {
      await action();
    } finally {
      await this.#hosts.restart(this.name);
      // Unlike in a real reboot, unclosed connections can keep a dead container's interface and address in use.
      await this.run("sh", "-c", 'for link; do ip link delete "$link" || :; done', "sh", ...links);
      await this.run("ip", "link", "set", "eth0", "up");
      if (gateway) await this.run("ip", "route", "replace", "default", "via", gateway);
    }
  }

  async whilePartitioned(action: () => Promise<unknown>): Promise<void> {
    const chains = [
      "chain in { type filter hook prerouting priority -400; iifname eth0 drop; }",
      "chain out { type filter hook postrouting priority 400; oifname eth0 drop; }",
    ];
    await this.run("nft", `table inet partition { ${chains.join("; ")}; }`);
    try {
      await action();
    } finally {
      await this.run("nft", "delete table inet partition");
    }
  }

  async whileDiskIsFull(action: () => Promise<unknown>): Promise<void> {
    const filler = this.#filler;
    let refill: NodeJS.Timeout | undefined;
    try {
      // Both commands fail when they have taken all the space that they can.
      await run("sh", ["-c", 'fallocate --length 6G "$0"; cat /dev/zero >> "$0"', filler]);
      if (statfsSync(this.#disk).bavail > 256) throw new Error(`cannot fill ${this.#disk}`);
      // Otherwise the few blocks that a daemon frees would be enough for its next write.
      refill = setInterval(() => takeFreeBlocks(filler), 2);
      await action();
    } finally {
      clearInterval(refill);
      truncateSync(filler);
    }
  }

  #clearMemory(): void {
    for (const path of this.memoryDirectories) rmSync(path, { recursive: true, force: true });
  }

  async #mount(options: string, source: string, target: string): Promise<void> {
    await runOrThrow("mount", ["-o", options, source, target]);
    this.#mounts.push(target);
  }
}

function takeFreeBlocks(file: string): void {
  try {
    for (;;) appendFileSync(file, Buffer.alloc(4096));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOSPC") throw error;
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
