// Every field of a `containers/create` request, and what happens to it. The engine applies a field unless the table
// says otherwise. A test checks the table against the Engine API definition.

export type FieldKind = "text" | "texts" | "flag" | "number" | "list" | "object";

export interface Field {
  readonly kind: FieldKind;
  /** The API version that introduced the field, if it is newer than Docker 20.10. Older engines would ignore it. */
  readonly since?: number;
  /** The reason why a request that sets the field is rejected. */
  readonly refusal?: string;
  /** Values that mean "not set", in addition to null and the zero value. */
  readonly unset?: readonly unknown[];
  /** True for a field that configures nothing. Docker uses it only in the client, or only in responses. */
  readonly isInert?: true;
  /** The fields of the object, or of each item of the list. */
  readonly fields?: Fields;
  /** The fields of each value of the map. */
  readonly values?: Fields;
}

export type Fields = Readonly<Record<string, Field>>;

const text: Field = { kind: "text" };
const texts: Field = { kind: "texts" };
const flag: Field = { kind: "flag" };
const number: Field = { kind: "number" };
const list: Field = { kind: "list" };
const object: Field = { kind: "object" };
const windowsOnly: Field = { kind: "number", refusal: "it requires Windows" };
const removed: Field = { kind: "number", refusal: "current kernels and engines ignore it" };

function group(fields: Fields): Field {
  return { kind: "object", fields };
}

function inert(field: Field): Field {
  return { ...field, isInert: true };
}

/** Also the `EndpointConfig` of a `networks/connect` request. */
export const endpointFields: Fields = {
  Aliases: texts,
  DriverOpts: object,
  GwPriority: { ...number, since: 48 },
  IPAMConfig: group({ IPv4Address: text, IPv6Address: text, LinkLocalIPs: texts }),
  Links: texts,
  MacAddress: text,
  DNSNames: inert(texts),
  EndpointID: inert(text),
  Gateway: inert(text),
  GlobalIPv6Address: inert(text),
  GlobalIPv6PrefixLen: inert(number),
  IPAddress: inert(text),
  IPPrefixLen: inert(number),
  IPv6Gateway: inert(text),
  NetworkID: inert(text),
};

const mountFields: Fields = {
  BindOptions: group({
    // Without it, an older engine reports the missing directory.
    CreateMountpoint: flag,
    NonRecursive: flag,
    Propagation: text,
    ReadOnlyForceRecursive: { ...flag, since: 44 },
    // This is how older engines always behave.
    ReadOnlyNonRecursive: flag,
  }),
  Consistency: text,
  ImageOptions: { ...group({ Subpath: text }), since: 48 },
  ReadOnly: flag,
  Source: text,
  Target: text,
  TmpfsOptions: group({ Mode: number, Options: { ...list, since: 46 }, SizeBytes: number }),
  Type: text,
  VolumeOptions: group({
    DriverConfig: group({ Name: text, Options: object }),
    Labels: object,
    NoCopy: flag,
    Subpath: { ...text, since: 45 },
  }),
};

const resourceFields: Fields = {
  BlkioDeviceReadBps: list,
  BlkioDeviceReadIOps: list,
  BlkioDeviceWriteBps: list,
  BlkioDeviceWriteIOps: list,
  BlkioWeight: number,
  BlkioWeightDevice: list,
  CgroupParent: text,
  CpuCount: windowsOnly,
  CpuPercent: windowsOnly,
  CpuPeriod: number,
  CpuQuota: number,
  CpuRealtimePeriod: number,
  CpuRealtimeRuntime: number,
  CpuShares: number,
  CpusetCpus: text,
  CpusetMems: text,
  DeviceCgroupRules: texts,
  DeviceRequests: list,
  Devices: list,
  IOMaximumBandwidth: windowsOnly,
  IOMaximumIOps: windowsOnly,
  KernelMemory: removed,
  KernelMemoryTCP: removed,
  Memory: number,
  MemoryReservation: number,
  MemorySwap: number,
  MemorySwappiness: { ...number, unset: [-1] },
  NanoCpus: number,
  OomKillDisable: flag,
  PidsLimit: number,
  Ulimits: list,
};

const hostFields: Fields = {
  ...resourceFields,
  Annotations: { ...object, since: 43 },
  AutoRemove: flag,
  Binds: texts,
  CapAdd: texts,
  CapDrop: texts,
  Cgroup: text,
  CgroupnsMode: { ...text, unset: ["private"] },
  // Clients also resize the terminal after the start, which works on all engines.
  ConsoleSize: inert(list),
  ContainerIDFile: inert(text),
  Dns: texts,
  DnsOptions: texts,
  DnsSearch: texts,
  ExtraHosts: texts,
  GroupAdd: texts,
  Init: flag,
  IpcMode: { ...text, unset: ["private", "shareable"] },
  Isolation: { ...text, unset: ["default"] },
  Links: texts,
  LogConfig: group({ Config: object, Type: text }),
  MaskedPaths: texts,
  Mounts: { kind: "list", fields: mountFields },
  NetworkMode: text,
  OomScoreAdj: number,
  PidMode: text,
  PortBindings: object,
  Privileged: flag,
  PublishAllPorts: flag,
  ReadonlyPaths: texts,
  ReadonlyRootfs: flag,
  RestartPolicy: group({ MaximumRetryCount: number, Name: text }),
  Runtime: { ...text, unset: ["runc"] },
  SecurityOpt: texts,
  ShmSize: { ...number, unset: [64 * 1024 * 1024] },
  StorageOpt: object,
  Sysctls: object,
  Tmpfs: object,
  UsernsMode: text,
  UTSMode: text,
  VolumeDriver: text,
  VolumesFrom: texts,
};

export const createFields: Fields = {
  ArgsEscaped: inert(flag),
  AttachStderr: inert(flag),
  AttachStdin: inert(flag),
  AttachStdout: inert(flag),
  Cmd: texts,
  Domainname: text,
  Entrypoint: texts,
  Env: texts,
  ExposedPorts: object,
  Healthcheck: group({
    Interval: number,
    Retries: number,
    StartInterval: { ...number, since: 44 },
    StartPeriod: number,
    Test: texts,
    Timeout: number,
  }),
  HostConfig: group(hostFields),
  Hostname: text,
  Image: text,
  Labels: object,
  MacAddress: text,
  NetworkDisabled: flag,
  NetworkingConfig: group({ EndpointsConfig: { kind: "object", values: endpointFields } }),
  OnBuild: inert(texts),
  OpenStdin: flag,
  Shell: texts,
  StdinOnce: flag,
  StopSignal: text,
  StopTimeout: number,
  Tty: flag,
  User: text,
  Volumes: object,
  WorkingDir: text,
};
