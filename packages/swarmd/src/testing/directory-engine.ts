import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeTempDir } from "../shell/manager/raft/testing/temp-dir.ts";
import type { EngineVolume, VolumeEngine } from "../shell/worker/executor/volume-engine.ts";
import { hostDisk } from "../shell/worker/local-data/host-disk.ts";
import {
  LocalVolumes,
  type LocalVolumesOptions,
} from "../shell/worker/local-data/local-volumes.ts";

/** The volumes of a node that has no manager, and never sweeps. */
export function volumesOf(
  engine: VolumeEngine,
  more: Partial<LocalVolumesOptions> = {},
): LocalVolumes {
  const reports = { report: () => Promise.resolve(), changed: () => undefined };
  const sweep = (): void => undefined;
  return new LocalVolumes({ engine, disk: hostDisk, reports, tasks: () => [], sweep, ...more });
}

type Reply<Method extends keyof VolumeEngine> = Promise<Awaited<ReturnType<VolumeEngine[Method]>>>;

/** Keeps its volumes in a directory, with the same layout as Docker. */
export class DirectoryEngine implements VolumeEngine {
  readonly root: ReturnType<typeof makeTempDir>;
  readonly #labels = new Map<string, Record<string, string>>();
  /** Volumes that have driver options. */
  readonly remote: Set<string> = new Set();
  /** Volumes that a running container has mounted, and whether it can write to them. */
  readonly mounted: Map<string, boolean> = new Map();
  isPaused = false;
  /** How many more requests are served before one is refused. */
  requestsLeft: number = Number.POSITIVE_INFINITY;

  constructor(parent?: string) {
    this.root = makeTempDir(parent);
    mkdirSync(join(this.root.path, "volumes"));
    writeFileSync(join(this.root.path, "volumes", "metadata.db"), "");
  }

  pathOf(name: string): string {
    return join(this.root.path, "volumes", name, "_data");
  }

  /** Lists the files of every volume. */
  contents(): Record<string, string[]> {
    const list = (path: string): string[] => (existsSync(path) ? readdirSync(path) : []);
    const names = [...this.#labels.keys()];
    return Object.fromEntries(names.map((name) => [name, list(this.pathOf(name))]));
  }

  async findVolume(name: string): Reply<"findVolume"> {
    this.#admit();
    return this.#labels.has(name) ? this.#describe(name) : undefined;
  }

  async inspectVolumes(): Reply<"inspectVolumes"> {
    return [...this.#labels.keys()].map((name) => this.#describe(name));
  }

  async listVolumes(prefix: string): Reply<"listVolumes"> {
    this.#admit();
    return [...this.#labels.keys()].filter((name) => name.startsWith(prefix));
  }

  async createVolume({
    Name,
    Labels = {},
  }: Parameters<VolumeEngine["createVolume"]>[0]): Promise<void> {
    this.#admit();
    this.#labels.set(Name, Labels);
    mkdirSync(this.pathOf(Name), { recursive: true });
  }

  async removeVolume(name: string): Promise<void> {
    this.#admit();
    if (this.mounted.has(name)) return;
    this.#labels.delete(name);
    rmSync(join(this.root.path, "volumes", name), { recursive: true, force: true });
  }

  async listContainers(): Reply<"listContainers"> {
    this.#admit();
    return [...this.mounted].map(([Name, RW]) => ({
      Id: "1",
      Names: ["/db"],
      State: this.isPaused ? "paused" : "running",
      Mounts: [{ Name, Destination: "/data", RW }],
    }));
  }

  async setPaused(_id: string, isPaused: boolean): Reply<"setPaused"> {
    this.isPaused = isPaused;
  }

  async findContainer(): Reply<"findContainer"> {
    return { State: { Running: true } };
  }

  async setup(): Reply<"setup"> {
    return { DockerRootDir: this.root.path };
  }

  #describe(Name: string): EngineVolume {
    const [Labels = {}, Options] = [
      this.#labels.get(Name),
      this.remote.has(Name) ? { type: "nfs" } : null,
    ];
    return { Name, Driver: "local", Mountpoint: this.pathOf(Name), Labels, Options };
  }

  #admit(): void {
    this.requestsLeft -= 1;
    if (this.requestsLeft === -1) throw new Error("the engine refused");
  }
}
