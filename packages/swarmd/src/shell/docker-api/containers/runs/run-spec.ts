// Converts the body of `containers/create` to a service spec in Docker's JSON format.
import { isPropagationMode, splitShortMount } from "@swarmkit/spec/parse";
import type { CreateBody, HostConfig } from "../../../../core/docker-api/create-body.ts";
import type { ReadFields } from "../../../../core/docker-api/read-fields.ts";
import { type Outcome, refuse, succeed } from "../../../../core/lib/outcome.ts";
import { autoRemoveLabel, runLabel } from "../../../../core/model/run-labels.ts";
import { readPorts } from "./run-ports.ts";

export interface RunPlace {
  readonly constraints: readonly string[];
  readonly env: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

export type RunRequest = Pick<ReadFields<CreateBody>, "body" | "used">;

/** The fields that a service can express, each with the fields nested in it. */
const serviceFields: readonly string[] = [
  ...["Image", "Cmd", "Entrypoint", "Env", "Labels", "Hostname", "User", "WorkingDir", "Tty"],
  ...["OpenStdin", "StdinOnce", "StopSignal", "StopTimeout", "Healthcheck"],
  "NetworkingConfig.EndpointsConfig.Aliases",
  ...[
    ...["Binds", "Mounts", "Tmpfs", "PortBindings", "RestartPolicy", "AutoRemove", "NetworkMode"],
    ...["CapAdd", "CapDrop", "Dns", "DnsOptions", "DnsSearch", "ExtraHosts", "GroupAdd", "Init"],
    ...["ReadonlyRootfs", "Sysctls", "Ulimits", "OomScoreAdj", "SecurityOpt", "LogConfig"],
    ...["NanoCpus", "Memory", "MemoryReservation", "PidsLimit"],
  ].map((field) => `HostConfig.${field}`),
];

const unsupported = "is not supported for a container that runs as a service";

/** Returns a service with zero replicas, so that nothing runs until `start`. */
export function toRunService(name: string, request: RunRequest, place: RunPlace): Outcome<object> {
  const { body } = request;
  const host = body.HostConfig ?? {};
  const field = findUnsupported(request);
  if (field !== undefined) return refuse("invalid-argument", `${field} ${unsupported}`);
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

function findUnsupported({ body, used }: RunRequest): string | undefined {
  const { Binds = [], LogConfig, PortBindings = {} } = body.HostConfig ?? {};
  const targets = Binds.map((bind) => splitShortMount(bind, "api").target);
  // Clients repeat the published ports and the mount points in these fields.
  const isRepetition: Readonly<Record<string, boolean>> = {
    ExposedPorts: Object.keys(body.ExposedPorts ?? {}).every((port) => port in PortBindings),
    Volumes: Object.keys(body.Volumes ?? {}).every((path) => targets.includes(path)),
  };
  if (!LogConfig?.Type && used.includes("HostConfig.LogConfig.Config")) {
    return "HostConfig.LogConfig.Config without a Type";
  }
  const isSupported = (path: string): boolean =>
    isRepetition[path] ?? serviceFields.some((field) => `${path}.`.startsWith(`${field}.`));
  return used.find((path) => !isSupported(path));
}

function toContainer(body: CreateBody, host: HostConfig): object {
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

function toMemory(dirs: HostConfig["Tmpfs"]): readonly object[] {
  return Object.entries(dirs ?? {}).map(([target, options]) => ({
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

function toResources({ Memory, MemoryReservation, NanoCpus, PidsLimit }: HostConfig): object {
  return {
    Limits: {
      NanoCPUs: NanoCpus ?? 0,
      MemoryBytes: Memory ?? 0,
      Pids: Math.max(0, PidsLimit ?? 0),
    },
    Reservations: { MemoryBytes: MemoryReservation ?? 0 },
  };
}

function toRestartPolicy({ RestartPolicy: policy }: HostConfig): object {
  const { MaximumRetryCount: attempts = 0, Name: name = "" } = policy ?? {};
  if (name === "always" || name === "unless-stopped") return { Condition: "any" };
  return name === "on-failure"
    ? { Condition: "on-failure", MaxAttempts: attempts }
    : { Condition: "none" };
}

function toNetworks(
  body: CreateBody,
  { NetworkMode: mode = "" }: HostConfig,
): Outcome<readonly object[]> {
  if (mode === "none" || mode.startsWith("container:")) {
    return refuse("invalid-argument", `--network ${mode} ${unsupported}`);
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
    else return refuse("invalid-argument", `--security-opt ${key} ${unsupported}`);
  }
  return succeed(privileges);
}

/** The profile arrives as JSON text, and the spec stores it as bytes. */
function toSeccomp(value: string): object {
  if (value === "unconfined") return { Mode: "unconfined" };
  return { Mode: "custom", Profile: Buffer.from(value).toString("base64") };
}
