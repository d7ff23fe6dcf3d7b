// The parts of a `containers/create` body that swarmd reads. Any field may be missing.

type Texts = Readonly<Record<string, string>>;

export interface CreateBody {
  readonly Image?: string;
  readonly Cmd?: readonly string[];
  readonly Entrypoint?: readonly string[];
  readonly Env?: readonly string[];
  readonly Labels?: Texts;
  readonly Hostname?: string;
  readonly MacAddress?: string;
  readonly User?: string;
  readonly WorkingDir?: string;
  readonly Tty?: boolean;
  readonly OpenStdin?: boolean;
  readonly StopSignal?: string;
  /** In seconds. */
  readonly StopTimeout?: number;
  readonly Healthcheck?: object;
  readonly ExposedPorts?: Readonly<Record<string, unknown>>;
  readonly Volumes?: Readonly<Record<string, unknown>>;
  readonly HostConfig?: HostConfig;
  readonly NetworkingConfig?: {
    readonly EndpointsConfig?: Readonly<Record<string, EndpointConfig>>;
  };
}

export interface EndpointConfig {
  readonly Aliases?: readonly string[] | null;
  readonly DriverOpts?: Texts | null;
  readonly GwPriority?: number;
  readonly IPAMConfig?: {
    readonly IPv4Address?: string;
    readonly IPv6Address?: string;
    readonly LinkLocalIPs?: readonly string[];
  } | null;
  readonly Links?: readonly string[] | null;
  readonly MacAddress?: string;
  readonly NetworkID?: string;
}

export interface MountConfig {
  readonly Type?: string;
  readonly Source?: string;
  readonly ReadOnly?: boolean;
  readonly VolumeOptions?: {
    readonly DriverConfig?: { readonly Name?: string; readonly Options?: Texts };
  };
}

export type PortBindings = Readonly<
  Record<string, readonly { readonly HostIp?: string; readonly HostPort?: string }[] | null>
>;

export interface HostConfig {
  readonly Binds?: readonly string[];
  readonly Mounts?: readonly MountConfig[];
  readonly Tmpfs?: Texts;
  readonly VolumeDriver?: string;
  readonly VolumesFrom?: readonly string[];
  readonly PortBindings?: PortBindings;
  readonly PublishAllPorts?: boolean;
  readonly RestartPolicy?: { readonly Name?: string; readonly MaximumRetryCount?: number };
  readonly AutoRemove?: boolean;
  readonly NetworkMode?: string;
  readonly IpcMode?: string;
  readonly PidMode?: string;
  readonly Cgroup?: string;
  readonly Links?: readonly string[];
  readonly CapAdd?: readonly string[];
  readonly CapDrop?: readonly string[];
  readonly Dns?: readonly string[];
  readonly DnsOptions?: readonly string[];
  readonly DnsSearch?: readonly string[];
  readonly ExtraHosts?: readonly string[];
  readonly GroupAdd?: readonly string[];
  readonly ReadonlyRootfs?: boolean;
  readonly Sysctls?: Texts;
  readonly Ulimits?: readonly object[];
  readonly OomScoreAdj?: number;
  readonly Init?: boolean;
  readonly SecurityOpt?: readonly string[];
  readonly LogConfig?: { readonly Type?: string; readonly Config?: Texts };
  readonly NanoCpus?: number;
  readonly Memory?: number;
  readonly MemoryReservation?: number;
  readonly PidsLimit?: number;
}
