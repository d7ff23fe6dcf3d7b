import { access, constants } from "node:fs/promises";
import { join } from "node:path";
import { otherMarkers } from "@swarmkit/spec/labels";
import type { Displacement, ListedContainer } from "@swarmkit/spec/local-data-operations";

/** The engine operations that volume transfers need. */
export interface VolumeEngine {
  findVolume(name: string, signal?: AbortSignal): Promise<EngineVolume | undefined>;
  inspectVolumes(signal: AbortSignal): Promise<readonly EngineVolume[]>;
  /** Returns the names that start with the prefix. */
  listVolumes(prefix: string, signal?: AbortSignal): Promise<readonly string[]>;
  createVolume(
    options: { readonly Name: string; readonly Labels?: Record<string, string> },
    signal?: AbortSignal,
  ): Promise<void>;
  removeVolume(name: string, signal?: AbortSignal): Promise<void>;
  listContainers(
    labels: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly ListedContainer[]>;
  findContainer(id: string, signal: AbortSignal): Promise<InspectedContainer | undefined>;
  setPaused(id: string, isPaused: boolean): Promise<void>;
  setup(): Promise<{ readonly DockerRootDir: string }>;
}

interface InspectedContainer {
  readonly State: { readonly Running: boolean; readonly FinishedAt?: string };
  /** The engine copies the image's volumes and environment here. */
  readonly Config?: { readonly Volumes?: object | null; readonly Env?: readonly string[] | null };
}

/** Keeps volumes from the engine's own prune. Its failures are logged, and never fail the caller. */
export interface VolumeKeeper {
  /** Volumes in neither list stay as they are. */
  update(kept: readonly string[], released: readonly string[]): Promise<void>;
  /** Keeps `heir` if `name` is kept. */
  inherit(name: string, heir: string): Promise<void>;
  /** Keeps a volume during an operation. Call it before the volume is created with these labels. */
  guard(name: string, labels: Record<string, string>): Promise<void>;
  unguard(name: string): Promise<void>;
  /** Ends the volume's guard, and releases it while `remove` runs. */
  without(name: string, remove: () => Promise<void>): Promise<void>;
  /** Releases all volumes when the node leaves the swarm. */
  remove(): Promise<void>;
}

/** The entries of a container's archive that become an old copy. */
export interface KeptFiles {
  readonly name: string;
  readonly origin: Omit<Displacement, "atMs">;
  readonly entries: readonly string[];
  /** Whether a directory among the entries brings its contents. */
  readonly isRecursive?: boolean;
  readonly guardian?: VolumeKeeper;
  readonly openArchive: () => Promise<NodeJS.ReadableStream>;
}

export type KeepFiles = (
  engine: VolumeEngine,
  files: KeptFiles,
  signal: AbortSignal,
) => Promise<void>;

/** Keeps Compose from starting the projects that stacks have replaced. Its failures are only logged. */
export interface NameKeeper {
  readonly stacks: readonly string[];
  /** Called when one of the stacks may have been deployed or removed. */
  onChange: (() => void) | undefined;
  /** Takes note of which stacks exist. The others stay as they are. */
  update(exists: Readonly<Record<string, boolean>>): Promise<void>;
  /** Releases all names when the node leaves the swarm. */
  remove(): Promise<void>;
}

/** Whether an entry of the engine's lists is the keeper's container or image, which no user of a volume needs to see. */
export function isKeeper({ Labels }: { readonly Labels?: object | null }): boolean {
  const labels = Labels ?? {};
  // A task inherits the labels of its image, and must stay visible.
  return otherMarkers.volumeKeeper in labels && !("com.docker.swarm.service.id" in labels);
}

export interface EngineVolume {
  readonly Name: string;
  readonly Driver: string;
  readonly Mountpoint: string;
  readonly Labels: Readonly<Record<string, string>> | null;
  readonly Options: Readonly<Record<string, string>> | null;
}

/** Whether swarmd can write to the engine's volumes. An empty directory at their path does not count. */
export async function keepsMarkers(engine: Pick<VolumeEngine, "setup">): Promise<boolean> {
  const path = join((await engine.setup()).DockerRootDir, "volumes", "metadata.db");
  return await access(path, constants.W_OK).then(
    () => true,
    () => false,
  );
}

/** In its own image, swarmd sees only the engine's data directory. */
export async function seesHostPaths(engine: VolumeEngine): Promise<boolean> {
  return process.env["container"] !== "swarmkit" && (await keepsMarkers(engine));
}
