import type { ContainerSpec, Privileges, ResourceRequirements, Task } from "@swarmkit/proto/types";
import { isGatewayTask } from "@swarmkit/spec/gateway";
import type { HostConfig, MountSettings } from "dockerode";
import type { TaskFile } from "../executor/port.ts";
import { toFileBinds, toFileMounts, toMounts, toTmpfs } from "./mounts.ts";
import { attachedNetworks } from "./networks/networks.ts";
import { toPortBindings } from "./networks/ports.ts";

/** Builds a container's host configuration: resources, mounts, networking and security. */
export function toHostConfig(
  task: Task,
  files: readonly TaskFile[] = [],
  needsLabels: boolean,
): HostConfig {
  const container = task.spec.container;
  if (container === undefined) throw new Error(`task ${task.id} has no container spec`);
  const ports = toPortBindings(task);
  const [network] = attachedNetworks(task);
  const { logDriver } = task;
  return {
    ...toResources(task.spec.resources),
    ...toProcessOptions(container),
    ...toMountOptions(task, container, needsLabels ? [] : toFileMounts(task, files)),
    ...(needsLabels && { Binds: toFileBinds(task, files) }),
    ...toNameResolution(container),
    ...toSecurity(container),
    ...(Object.keys(ports).length > 0 && { PortBindings: ports }),
    ...(network !== undefined && { NetworkMode: network.name }),
    // Without a driver name, the options apply to the engine's default log driver.
    ...(logDriver !== undefined && {
      LogConfig: { Type: logDriver.name, Config: { ...logDriver.options } },
    }),
  };
}

/** Converts limits only. Reservations matter only to the scheduler. */
function toResources(resources: ResourceRequirements | undefined): HostConfig {
  const { nanoCpus = 0, memoryBytes = 0 } = resources?.limits ?? {};
  const swap = resources?.swapBytes?.value;
  const swappiness = resources?.memorySwappiness?.value;
  return {
    ...(memoryBytes > 0 && { Memory: memoryBytes }),
    ...(nanoCpus > 0 && { NanoCpus: nanoCpus }),
    // The engine's value is memory plus swap, and -1 means unlimited.
    ...(swap !== undefined && { MemorySwap: swap === -1 ? -1 : memoryBytes + swap }),
    ...(swappiness !== undefined && { MemorySwappiness: swappiness }),
  };
}

function toProcessOptions(container: ContainerSpec): HostConfig {
  const { ulimits, groups } = container;
  return {
    ...(groups.length > 0 && { GroupAdd: [...groups] }),
    ...(container.init !== undefined && { Init: container.init.value }),
    ...(container.readOnly && { ReadonlyRootfs: true }),
    ...(container.pidsLimit !== 0 && { PidsLimit: container.pidsLimit }),
    ...(container.oomScoreAdj !== 0 && { OomScoreAdj: container.oomScoreAdj }),
    ...(ulimits.length > 0 && {
      Ulimits: ulimits.map(({ name, soft, hard }) => ({ Name: name, Soft: soft, Hard: hard })),
    }),
    ...(Object.keys(container.sysctls).length > 0 && { Sysctls: { ...container.sysctls } }),
  };
}

function toMountOptions(
  task: Task,
  container: ContainerSpec,
  fileMounts: readonly MountSettings[],
): HostConfig {
  const mounts = [...toMounts(container.mounts), ...fileMounts];
  // The proxy's file system is read-only, but `body-limit` buffers in temporary files.
  const needsTmp = isGatewayTask(task) && container.mounts.every(({ target }) => target !== "/tmp");
  const tmpfs = {
    ...toTmpfs(container.mounts),
    ...(needsTmp && { "/tmp": "size=256m,mode=1777" }),
  };
  return {
    ...(mounts.length > 0 && { Mounts: mounts }),
    ...(Object.keys(tmpfs).length > 0 && { Tmpfs: tmpfs }),
  };
}

function toNameResolution({ hosts, dnsConfig }: ContainerSpec): HostConfig {
  const { nameservers = [], search = [], options = [] } = dnsConfig ?? {};
  const extraHosts = hosts.flatMap(toExtraHost);
  return {
    ...(extraHosts.length > 0 && { ExtraHosts: extraHosts }),
    ...(nameservers.length > 0 && { Dns: [...nameservers] }),
    ...(search.length > 0 && { DnsSearch: [...search] }),
    ...(options.length > 0 && { DnsOptions: [...options] }),
  };
}

/** Converts a hosts file line, `IP host [alias…]`, to the engine's `host:IP`. Aliases are dropped. */
function toExtraHost(line: string): string[] {
  const [address, host] = line.trim().split(/\s+/);
  return address && host ? [`${host}:${address}`] : [];
}

function toSecurity({ capabilityAdd, capabilityDrop, privileges }: ContainerSpec): HostConfig {
  const options = privileges === undefined ? [] : toSecurityOptions(privileges);
  return {
    ...(capabilityAdd.length > 0 && { CapAdd: [...capabilityAdd] }),
    ...(capabilityDrop.length > 0 && { CapDrop: [...capabilityDrop] }),
    ...(options.length > 0 && { SecurityOpt: options }),
  };
}

/** Uses Docker's order and syntax, so that the container looks the same as one created by Docker. */
function toSecurityOptions(privileges: Privileges): string[] {
  const { seccomp, apparmor, selinuxContext: selinux } = privileges;
  const options: string[] = [];
  if (selinux?.disable) options.push("label=disable");
  for (const key of ["user", "role", "level", "type"] as const) {
    if (selinux?.[key]) options.push(`label=${key}:${selinux[key]}`);
  }
  if (seccomp?.mode === "UNCONFINED") options.push("seccomp=unconfined");
  if (seccomp?.mode === "CUSTOM") {
    options.push(`seccomp=${new TextDecoder().decode(seccomp.profile)}`);
  }
  if (apparmor?.mode === "DISABLED") options.push("apparmor=unconfined");
  if (privileges.noNewPrivileges) options.push("no-new-privileges=true");
  return options;
}
