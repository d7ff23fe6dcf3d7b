// Converts the body of `containers/create` to a service spec in Docker's JSON format.
import { isPropagationMode, splitShortMount } from "@swarmkit/spec/words";
import { type Outcome, refuse, succeed } from "../../../core/lib/outcome.ts";
import { autoRemoveLabel, runLabel } from "../../../core/model/run-labels.ts";
import type { RunBody, RunHostConfig } from "./run-body.ts";
import { readPorts } from "./run-ports.ts";

export interface RunPlace {
  readonly constraints: readonly string[];
  readonly env: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** Options that services do not support, with the values that are safe to ignore. */
const impossible: readonly (readonly [
  field: string,
  flag: string,
  harmless: readonly unknown[],
])[] = [
  ["Privileged", "--privileged", [false]],
  ["Devices", "--device", []],
  ["DeviceRequests", "--gpus", []],
  ["DeviceCgroupRules", "--device-cgroup-rule", []],
  ["PidMode", "--pid", [""]],
  ["IpcMode", "--ipc", ["", "private", "shareable"]],
  ["UTSMode", "--uts", [""]],
  ["UsernsMode", "--userns", [""]],
  ["CgroupParent", "--cgroup-parent", [""]],
  ["Links", "--link", []],
  ["VolumesFrom", "--volumes-from", []],
  ["VolumeDriver", "--volume-driver", [""]],
  ["PublishAllPorts", "--publish-all", [false]],
  ["ShmSize", "--shm-size", [0, 67_108_864]],
  ["Runtime", "--runtime", ["", "runc"]],
  ["CpuShares", "--cpu-shares", [0]],
  ["CpuQuota", "--cpu-quota", [0]],
  ["CpuPeriod", "--cpu-period", [0]],
  ["CpusetCpus", "--cpuset-cpus", [""]],
  ["CpusetMems", "--cpuset-mems", [""]],
  ["MemorySwap", "--memory-swap", [0]],
  ["MemorySwappiness", "--memory-swappiness", [-1]],
  ["StorageOpt", "--storage-opt", []],
  ["CgroupnsMode", "--cgroupns", ["", "private"]],
  ["BlkioWeight", "--blkio-weight", [0]],
  ["OomKillDisable", "--oom-kill-disable", [false]],
];

/** Returns a service with zero replicas, so that nothing runs until `start`. */
export function toRunService(name: string, body: RunBody, place: RunPlace): Outcome<object> {
  const host = body.HostConfig ?? {};
  const refusal = findImpossible(host);
  if (refusal !== undefined) return refuse("invalid-argument", refusal);
  const ports = readPorts(host.PortBindings);
  if (!ports.ok) return ports;
  const networks = toNetworks(body, host);
  if (!networks.ok) return networks;
  const privileges = toPrivileges(host.SecurityOpt ?? []);
  if (!privileges.ok) return privileges;
  const own = { [runLabel]: name };
  return succeed({
    Name: name,
    Labels: { ...own, ...(host.AutoRemove ? { [autoRemoveLabel]: "true" } : {}) },
    TaskTemplate: {
      ContainerSpec: {
        ...toContainer(body, host),
        Env: place.env,
        Labels: { ...place.labels, ...own },
        Privileges: privileges.value,
      },
      Resources: toResources(host),
      RestartPolicy: toRestartPolicy(host),
      Placement: { Constraints: place.constraints },
      Networks: networks.value,
      ...(host.LogConfig?.Type
        ? { LogDriver: { Name: host.LogConfig.Type, Options: host.LogConfig.Config ?? {} } }
        : {}),
    },
    Mode: { Replicated: { Replicas: 0 } },
    EndpointSpec: { Ports: ports.value },
  });
}

function findImpossible(host: object): string | undefined {
  for (const [field, flag, harmless] of impossible) {
    const value: unknown = Reflect.get(host, field);
    const isEmpty = value == null || (typeof value === "object" && Object.keys(value).length === 0);
    if (isEmpty || harmless.includes(value)) continue;
    const remedy = "run the container directly on a node's engine";
    return `${flag} is not supported for swarm containers; ${remedy}`;
  }
  return undefined;
}

function toContainer(body: RunBody, host: RunHostConfig): object {
  return {
    Image: body.Image ?? "",
    Command: body.Entrypoint ?? [],
    Args: body.Cmd ?? [],
    Hostname: body.Hostname ?? "",
    Dir: body.WorkingDir ?? "",
    User: body.User ?? "",
    Groups: host.GroupAdd ?? [],
    TTY: body.Tty ?? false,
    OpenStdin: body.OpenStdin ?? false,
    StopSignal: body.StopSignal ?? "",
    ...(body.StopTimeout == null ? {} : { StopGracePeriod: body.StopTimeout * 1e9 }),
    ...(body.Healthcheck == null ? {} : { Healthcheck: body.Healthcheck }),
    Mounts: [...(host.Binds ?? []).map(toBind), ...(host.Mounts ?? []), ...toMemory(host.Tmpfs)],
    Hosts: (host.ExtraHosts ?? []).map(toHostsLine),
    DNSConfig: {
      Nameservers: host.Dns ?? [],
      Search: host.DnsSearch ?? [],
      Options: host.DnsOptions ?? [],
    },
    ReadOnly: host.ReadonlyRootfs ?? false,
    Sysctls: host.Sysctls ?? {},
    CapabilityAdd: host.CapAdd ?? [],
    CapabilityDrop: host.CapDrop ?? [],
    Ulimits: host.Ulimits ?? [],
    OomScoreAdj: host.OomScoreAdj ?? 0,
    ...(host.Init == null ? {} : { Init: host.Init }),
  };
}

/** Parses `SOURCE:TARGET:OPTIONS`. A source that is not an absolute path is a volume name. */
function toBind(text: string): object {
  const { source, target = "", options } = splitShortMount(text, "api");
  const isPath = source.startsWith("/");
  const propagation = options.find(isPropagationMode);
  return {
    Type: isPath ? "bind" : "volume",
    Source: source,
    Target: target,
    ReadOnly: options.includes("ro"),
    // Like the engine, create a missing source directory for this syntax.
    ...(isPath ? { BindOptions: { CreateMountpoint: true, Propagation: propagation ?? "" } } : {}),
    ...(!isPath && options.includes("nocopy") ? { VolumeOptions: { NoCopy: true } } : {}),
  };
}

function toMemory(folders: RunHostConfig["Tmpfs"]): readonly object[] {
  return Object.entries(folders ?? {}).map(([target, options]) => ({
    Type: "tmpfs",
    Target: target,
    TmpfsOptions: {
      Options: options.split(",").flatMap((word) => (word === "" ? [] : [word.split("=")])),
    },
  }));
}

/** Converts `NAME:ADDRESS` to the order of /etc/hosts. The address may contain colons. */
function toHostsLine(text: string): string {
  const at = text.search(/[:=]/);
  return `${text.slice(at + 1)} ${text.slice(0, at)}`;
}

function toResources({ Memory, MemoryReservation, NanoCpus, PidsLimit }: RunHostConfig): object {
  return {
    Limits: {
      NanoCPUs: NanoCpus ?? 0,
      MemoryBytes: Memory ?? 0,
      Pids: Math.max(0, PidsLimit ?? 0),
    },
    Reservations: { MemoryBytes: MemoryReservation ?? 0 },
  };
}

function toRestartPolicy({ RestartPolicy: policy }: RunHostConfig): object {
  const { MaximumRetryCount: attempts = 0, Name: name = "" } = policy ?? {};
  if (name === "always" || name === "unless-stopped") return { Condition: "any" };
  return name === "on-failure"
    ? { Condition: "on-failure", MaxAttempts: attempts }
    : { Condition: "none" };
}

function toNetworks(
  body: RunBody,
  { NetworkMode: mode = "" }: RunHostConfig,
): Outcome<readonly object[]> {
  if (mode === "none" || mode.startsWith("container:")) {
    return refuse("invalid-argument", `--network ${mode} is not supported for swarm containers`);
  }
  const endpoints = Object.entries(body.NetworkingConfig?.EndpointsConfig ?? {});
  const named = new Map(endpoints.map(([name, endpoint]) => [name, endpoint?.Aliases ?? []]));
  if (!named.has(mode)) named.set(mode, []);
  const usual = ["", "default", "bridge"];
  return succeed(
    [...named].flatMap(([name, aliases]) =>
      usual.includes(name) ? [] : [{ Target: name, Aliases: aliases }],
    ),
  );
}

function toPrivileges(options: readonly string[]): Outcome<object> {
  const privileges: Record<string, unknown> = {};
  for (const option of options) {
    const [key = "", value = "true"] = option.split(/[=:](.*)/s);
    if (key === "no-new-privileges") privileges["NoNewPrivileges"] = value !== "false";
    else if (key === "apparmor" && value === "unconfined")
      privileges["AppArmor"] = { Mode: "disabled" };
    else if (key === "seccomp") privileges["Seccomp"] = toSeccomp(value);
    else
      return refuse(
        "invalid-argument",
        `--security-opt ${key} is not supported for swarm containers`,
      );
  }
  return succeed(privileges);
}

/** The profile arrives as JSON text, and the spec stores it as bytes. */
function toSeccomp(value: string): object {
  if (value === "unconfined") return { Mode: "unconfined" };
  return { Mode: "custom", Profile: Buffer.from(value).toString("base64") };
}
