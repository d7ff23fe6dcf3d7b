// Extracts from a `containers/create` request what ties the container to a host: files, volumes, images, ports and other
// containers.
import { splitShortMount } from "@swarmkit/spec/parse";
import type { CreateBody, HostConfig } from "./create-body.ts";

export interface VolumeSource {
  readonly Driver?: string | undefined;
  readonly Options?: Readonly<Record<string, string>> | null | undefined;
}

/** Whether the volume's data is on its node, rather than on a file server or behind a plugin. */
export function isNodeLocal({ Driver: driver, Options: options }: VolumeSource): boolean {
  const { device = "", o = "", type = "" } = options ?? {};
  const isRemote = /(^|,)addr=/.test(o) || /^\/\/|:/.test(device);
  return (!driver || driver === "local") && !isRemote && type !== "tmpfs";
}

/** Returns the names of the mounted volumes, except those that the request itself defines as remote. */
export function volumeNames({ Binds = [], Mounts = [], VolumeDriver }: HostConfig): string[] {
  const bound = isNodeLocal({ Driver: VolumeDriver }) ? bindSources(Binds) : [];
  const mounted = Mounts.flatMap(({ Source = "", Type, VolumeOptions }) => {
    const { Name: Driver, Options } = VolumeOptions?.DriverConfig ?? {};
    return Type === "volume" && isNodeLocal({ Driver, Options }) ? [Source] : [];
  });
  const isName = (source: string): boolean => source !== "" && !source.startsWith("/");
  return [...new Set([...bound, ...mounted].filter(isName))];
}

/** Files that describe the container's own host, whichever that is. */
const anyHostPaths: ReadonlySet<string> = new Set([
  "/etc/localtime",
  "/etc/timezone",
  "/lib/modules",
  "/sys/fs/cgroup",
]);

/** Returns the path if the volume is only a name for a directory of its host. */
export function boundPath(volume: VolumeSource): string | undefined {
  const { device, o = "" } = volume.Options ?? {};
  return isNodeLocal(volume) && /(^|,)r?bind(,|$)/.test(o) ? device : undefined;
}

/** Returns the bind mount sources that mean the files of the host that serves the request. */
export function hostPaths({ Binds = [], Mounts = [] }: HostConfig): string[] {
  const mounted = Mounts.flatMap(({ Source = "", Type, VolumeOptions }) => {
    const { Name: Driver, Options } = VolumeOptions?.DriverConfig ?? {};
    return Type === "bind" ? Source : (boundPath({ Driver, Options }) ?? []);
  });
  return [...bindSources(Binds), ...mounted].filter(
    (source) => source.startsWith("/") && !anyHostPaths.has(source),
  );
}

/** Returns the container's image, and the images that it mounts. */
export function imageNames({ HostConfig, Image = "" }: CreateBody): string[] {
  const mounted = (HostConfig?.Mounts ?? []).filter(({ Type }) => Type === "image");
  return [...new Set([Image, ...mounted.flatMap(({ Source }) => Source || [])])];
}

/** Returns the fixed host ports in the form `8080/tcp`. */
export function hostPorts({ PortBindings = {} }: HostConfig): string[] {
  const ports = Object.entries(PortBindings).flatMap(([target, bindings]) =>
    listBindings(bindings)
      .filter(({ HostPort }) => /^[1-9]\d*$/.test(HostPort ?? ""))
      .map(({ HostPort }) => `${HostPort}/${target.split("/")[1] ?? "tcp"}`),
  );
  return [...new Set(ports)];
}

/** Whether the client probably expects the container on its own host, because it will connect to `localhost`. */
export function expectsClientHost({
  PortBindings = {},
  PublishAllPorts = false,
}: HostConfig): boolean {
  const isForLocalhost = Object.values(PortBindings)
    .flatMap(listBindings)
    .some(
      ({ HostIp, HostPort }) => !Number(HostPort) || !["", "0.0.0.0", "::"].includes(HostIp ?? ""),
    );
  return isForLocalhost || PublishAllPorts;
}

/** Testcontainers connects containers to bridge networks after creating them, so they must all be on one node. */
export function isTestcontainer({ Labels = {} }: CreateBody): boolean {
  return Object.hasOwn(Labels, "org.testcontainers");
}

/** Returns the containers whose namespaces, volumes or bridge addresses the new container uses. */
export function sharedContainers(host: HostConfig): string[] {
  const { Cgroup, IpcMode, Links = [], NetworkMode, PidMode, VolumesFrom = [] } = host;
  const joined = [NetworkMode, IpcMode, PidMode, Cgroup].flatMap(
    (mode) => /^container:(.+)$/.exec(mode ?? "")?.[1] ?? [],
  );
  return [...new Set([...joined, ...[...VolumesFrom, ...Links].map(beforeColon)])];
}

/** Returns the containers that are linked on user-defined networks. */
export function linkedContainers({ NetworkingConfig }: CreateBody): string[] {
  const endpoints = Object.values(NetworkingConfig?.EndpointsConfig ?? {});
  return [...new Set(endpoints.flatMap(({ Links }) => Links ?? []).map(beforeColon))];
}

function beforeColon(reference: string): string {
  return reference.replace(/^\//, "").replace(/:.*$/s, "");
}

function bindSources(binds: readonly string[]): readonly string[] {
  return binds.filter((bind) => bind.includes(":")).map((it) => splitShortMount(it, "api").source);
}

/** The field table does not describe the bindings, and the engine rejects malformed ones. */
function listBindings<T>(bindings: readonly T[] | null): readonly T[] {
  return Array.isArray(bindings) ? bindings.filter((binding) => binding !== null) : [];
}
