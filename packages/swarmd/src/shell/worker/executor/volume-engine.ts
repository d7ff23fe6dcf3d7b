/** The engine operations that volume transfers need. */
export interface VolumeEngine {
  findVolume(name: string, signal?: AbortSignal): Promise<EngineVolume | undefined>;
  /** Returns the names that start with the prefix. */
  listVolumes(prefix: string, signal?: AbortSignal): Promise<readonly string[]>;
  createVolume(
    options: { readonly Name: string; readonly Labels?: Record<string, string> },
    signal: AbortSignal,
  ): Promise<void>;
  removeVolume(name: string, signal?: AbortSignal): Promise<void>;
  listContainers(labels: readonly string[], signal: AbortSignal): Promise<readonly VolumeUser[]>;
  findContainer(
    id: string,
    signal: AbortSignal,
  ): Promise<{ readonly State: { readonly Running: boolean } } | undefined>;
  setup(): Promise<{ readonly DockerRootDir: string }>;
}

interface EngineVolume {
  readonly Driver: string;
  readonly Mountpoint: string;
  readonly Labels: Readonly<Record<string, string>> | null;
  readonly Options: Readonly<Record<string, string>> | null;
}

interface VolumeUser {
  readonly Id: string;
  readonly Names: readonly string[];
  readonly Mounts: readonly { readonly Name?: string | undefined; readonly RW: boolean }[];
}
