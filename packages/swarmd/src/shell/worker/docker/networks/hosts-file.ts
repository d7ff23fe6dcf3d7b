// Makes a container's hostname resolve to an address that its peers can reach.
//
// The engine lists the hostname in /etc/hosts once for each network, including ingress, in an order that its clients
// cannot control. An extra host would come first, but the default hostname is unknown until the container exists.
// swarmd therefore mounts its own file, and fills it between the container's creation and its start.
import { join, resolve } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { isIngress } from "@swarmkit/spec";
import type { ContainerCreateOptions, ContainerInspectInfo, HostConfig } from "dockerode";
import {
  type FilesOwner,
  filesDirectory,
  removeFiles,
  writeFiles,
} from "../../executor/memory-files.ts";
import type { FileRules } from "../file-rules.ts";
import { attachedNetworks, toEndpointSettings } from "./networks.ts";

const hostsPath = "/etc/hosts";
const directorySuffix = ".hosts";

const standardLines = [
  "127.0.0.1\tlocalhost",
  "::1\tlocalhost ip6-localhost ip6-loopback",
  "fe00::0\tip6-localnet",
  "ff00::0\tip6-mcastprefix",
  "ff02::1\tip6-allnodes",
  "ff02::2\tip6-allrouters",
];

/** Returns the addresses on the task's first overlay network other than ingress. Empty if the task is not on ingress. */
export function findPeerAddresses(task: Task): readonly string[] {
  const overlays = attachedNetworks(task).filter(({ isOverlay }) => isOverlay);
  const own = overlays.filter(({ attachment: { network } }) => network && !isIngress(network));
  if (own[0] === undefined || own.length === overlays.length) return [];
  const { IPv4Address, IPv6Address } = toEndpointSettings(own[0]).IPAMConfig ?? {};
  return [IPv4Address, IPv6Address].filter((address) => address !== undefined);
}

/** Returns the configuration with the file mounted, or undefined if the container must keep the file that it has. */
export function withHostsFile(
  task: FilesOwner,
  config: ContainerCreateOptions,
  { needsLabels }: FileRules,
): ContainerCreateOptions | undefined {
  const { Binds = [], Mounts = [], ReadonlyRootfs = false } = config.HostConfig ?? {};
  const targets = [...Mounts.map(({ Target }) => Target), ...Binds.map((it) => it.split(":")[1])];
  if (targets.some((target = "") => resolve("/", target) === hostsPath)) return undefined;
  // Only the engine knows this address, which its `host-gateway-ip` setting can change.
  if (extraHostsOf(config.HostConfig).some((it) => it.endsWith(":host-gateway"))) return undefined;
  const Source = join(filesDirectory(lastingOwnerOf(task)), hostsPath);
  const mount = { Type: "bind", Source, Target: hostsPath, ReadOnly: ReadonlyRootfs } as const;
  const mounted = needsLabels
    ? { Binds: [...Binds, `${Source}:${hostsPath}:${ReadonlyRootfs ? "ro" : "rw"},z`] }
    : { Mounts: [...Mounts, mount] };
  return { ...config, HostConfig: { ...config.HostConfig, ...mounted } };
}

/** For a container that keeps the engine's file: lists the addresses first, if the spec sets a hostname. */
export function withOwnExtraHosts(
  task: Task,
  config: ContainerCreateOptions,
): ContainerCreateOptions {
  if (config.Hostname === undefined) return config;
  const ExtraHosts = listHosts(task, config.Hostname, config.HostConfig);
  return { ...config, HostConfig: { ...config.HostConfig, ExtraHosts } };
}

export function mountsHostsFile(task: FilesOwner, { Mounts }: ContainerInspectInfo): boolean {
  return Mounts.some(({ Source }) => Source.endsWith(`/${lastingOwnerOf(task).id}${hostsPath}`));
}

/** Without a container, writes a placeholder, because the engine refuses to mount a file that does not exist. */
export function writeHostsFile(task: Task, rules: FileRules, info?: ContainerInspectInfo): void {
  const hosts = info ? listHosts(task, info.Config.Hostname, info.HostConfig) : [];
  const lines = [...standardLines, ...hosts.map((host) => host.replace(/^(.*?):(.*)/, "$2\t$1"))];
  const data = Buffer.from(`${lines.join("\n")}\n`);
  const file = { path: hostsPath, data, mode: 0o644, uid: rules.uidShift, gid: rules.gidShift };
  writeFiles(lastingOwnerOf(task), [file], { owners: true });
}

export function removeHostsFile(task: FilesOwner): void {
  removeFiles(lastingOwnerOf(task));
}

/** Returns the ID of the task that a directory of in-memory files belongs to. */
export function taskIdOfDirectory(name: string): string {
  return name.endsWith(directorySuffix) ? name.slice(0, -directorySuffix.length) : name;
}

/** The file outlives the task's secrets, because copying from a stopped container needs the sources of its mounts. */
export function lastingOwnerOf({ id, nodeId }: FilesOwner): FilesOwner {
  return { id: id + directorySuffix, nodeId };
}

/** Returns `NAME:ADDRESS` entries. As in the engine's file, the user's come first, and the first label is an alias. */
function listHosts(task: Task, hostname: string, config: HostConfig | undefined): string[] {
  const names = [...new Set([hostname, hostname.split(".")[0]])];
  const own = findPeerAddresses(task).map((address) => `${names.join(" ")}:${address}`);
  return [...extraHostsOf(config), ...own];
}

function extraHostsOf(config: HostConfig | undefined): readonly string[] {
  return config?.ExtraHosts ?? [];
}
