// The Docker Engine's description of itself and its host.

/** The fields of `/info` that swarmd uses. dockerode types the response as `any`. */
export interface DockerInfo {
  readonly Name: string;
  readonly OSType: string;
  readonly Architecture: string;
  readonly NCPU: number;
  readonly MemTotal: number;
  readonly ServerVersion: string;
  readonly Labels: readonly string[] | null;
  readonly DockerRootDir: string;
  readonly Driver?: string;
  /** Pairs of a name and a value. */
  readonly DriverStatus?: readonly (readonly string[])[] | null;
  readonly CgroupDriver?: string;
  readonly CgroupVersion?: string;
  /** Whether the kernel can enforce each limit. */
  readonly MemoryLimit?: boolean;
  readonly SwapLimit?: boolean;
  readonly PidsLimit?: boolean;
  readonly CpuCfsQuota?: boolean;
  readonly LiveRestoreEnabled?: boolean;
  /** Since API 1.46. */
  readonly Containerd?: { readonly Address?: string };
  readonly LoggingDriver?: string;
  /** The engine's own node ID in Docker's swarm mode. Empty if the engine is not in a swarm. */
  readonly Swarm?: { readonly NodeID: string };
  /** From the engine's `node-generic-resources`. */
  readonly GenericResources?: readonly DockerGenericResource[] | null;
  /** Empty unless CDI is enabled. */
  readonly CDISpecDirs?: readonly string[] | null;
  /** For example, `name=userns`. */
  readonly SecurityOptions?: readonly string[] | null;
  readonly Plugins: Readonly<Record<string, readonly string[] | null>>;
}

/** Settings that do not change while the engine is running. */
export type EngineSetup = Pick<
  DockerInfo,
  "CgroupDriver" | "DockerRootDir" | "LoggingDriver" | "SecurityOptions"
>;

/** Exactly one of the fields is set. */
export interface DockerGenericResource {
  readonly NamedResourceSpec?: { readonly Kind: string; readonly Value: string };
  readonly DiscreteResourceSpec?: { readonly Kind: string; readonly Value: number };
}
