// An engine's volumes and containers in memory, with Docker's layout on the disk.
import { dirname } from "node:path";
import type { ListedContainer } from "../../../packages/spec/src/local-data/read-model/writers.ts";
import type {
  EngineVolume,
  VolumeEngine,
} from "../../../packages/swarmd/src/shell/worker/executor/volume-engine.ts";
import type { MemoryFiles } from "./memory-files.ts";

const root = "/var/lib/docker";

type Container = ListedContainer & {
  readonly Config?: { readonly Volumes: object; readonly Env?: readonly string[] };
  readonly FinishedAt?: string;
};

export class MemoryEngine implements VolumeEngine {
  readonly volumes = new Map<string, EngineVolume>();
  /** The engine's event for a volume that is created, mounted or removed. */
  onEvent: (name: string) => void = () => undefined;
  /** Called before each look at the containers. */
  refresh: () => void = () => undefined;
  readonly #containers = new Map<string, Container>();
  readonly #files: MemoryFiles;

  constructor(files: MemoryFiles) {
    this.#files = files;
    files.makeDirectory(`${root}/volumes`);
  }

  get containers(): readonly Container[] {
    this.refresh();
    return [...this.#containers.values()];
  }

  pathOf(name: string): string {
    return `${root}/volumes/${name}/_data`;
  }

  /** Does nothing if the volume exists. */
  add(Name: string, more: Partial<EngineVolume> = {}): void {
    if (this.volumes.has(Name)) return;
    const Mountpoint = this.pathOf(Name);
    this.#files.makeDirectory(Mountpoint);
    this.volumes.set(Name, {
      Name,
      Driver: "local",
      Mountpoint,
      Labels: null,
      Options: null,
      ...more,
    });
    this.onEvent(Name);
  }

  delete(name: string): void {
    this.#files.remove(dirname(this.pathOf(name)));
    if (this.volumes.delete(name)) this.onEvent(name);
  }

  /** A container that does not run counts too. */
  isUsed(name: string): boolean {
    return this.containers.some(({ Mounts }) => Mounts?.some(({ Name }) => Name === name));
  }

  addContainer(container: Container): void {
    this.#containers.set(container.Id, container);
  }

  setState(id: string, State: string): void {
    const container = this.#containers.get(id);
    if (container === undefined) throw new Error(`no such container: ${id}`);
    this.#containers.set(id, { ...container, State });
    for (const { Name } of container.Mounts ?? []) if (Name) this.onEvent(Name);
  }

  removeContainer(id: string): void {
    this.#containers.delete(id);
  }

  async findVolume(name: string) {
    return this.volumes.get(name);
  }

  async inspectVolumes() {
    return [...this.volumes.values()];
  }

  async listVolumes(prefix: string) {
    return [...this.volumes.keys()].filter((name) => name.startsWith(prefix));
  }

  async createVolume({ Name, Labels }: Parameters<VolumeEngine["createVolume"]>[0]) {
    this.add(Name, { Labels: Labels ?? null });
  }

  async removeVolume(name: string) {
    if (!this.isUsed(name)) this.delete(name);
  }

  async listContainers() {
    return this.containers;
  }

  async findContainer(id: string) {
    const container = this.containers.find(({ Id }) => Id === id);
    if (container === undefined) return undefined;
    const { FinishedAt = "", State } = container;
    return { ...container, State: { Running: State !== "created" && !FinishedAt, FinishedAt } };
  }

  async setPaused(id: string, isPaused: boolean) {
    this.setState(id, isPaused ? "paused" : "running");
  }

  async setup() {
    return { DockerRootDir: root };
  }
}
