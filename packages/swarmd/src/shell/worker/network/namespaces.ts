// Lists and removes this host's overlay network namespaces and container interfaces.
import { existsSync } from "node:fs";
import { readdir, readlink } from "node:fs/promises";
import { basename } from "node:path";
import { tunnelPrefix } from "../../../core/network/network-plan.ts";
import { changeLinks, namespacesDirectory, readKernel } from "./kernel-tools.ts";

/** Matches the names that `namespaceOf` generates: `sk-` followed by a network ID. */
const ours = /^sk-[a-z0-9]{12}$/;
/** Matches the bridge side of a container's veth pair. */
const port = /^v[0-9a-f]{8}$/;
/** Matches the container side while it is in the host namespace. */
const detached = /^sk[0-9a-f]{8}$/;

/** Matches the temporary namespaces in which a process tests kernel features. */
const trial = /^sk-probe-(?:[a-z]+-)?(?<pid>[0-9]+)$/;

/** An interface in the output of `ip -json -details link`. */
export interface ShownLink {
  readonly ifname: string;
  readonly flags: readonly string[];
  readonly address?: string;
  readonly master?: string;
  readonly ifalias?: string;
  readonly linkinfo?: { readonly info_data?: { readonly port?: number } };
}

/** An interface in the output of `ip -json addr`. */
export interface ShownAddresses {
  readonly ifname: string;
  readonly mtu?: number;
  /** Addresses that the command has filtered out appear as empty objects. */
  readonly addr_info: readonly { readonly local?: string; readonly prefixlen?: number }[];
}

/** Lists the interfaces of a namespace, or of the host. */
export async function listLinks(namespace?: string): Promise<readonly ShownLink[]> {
  return await readKernel<ShownLink>("ip", ["-details", "link"], { namespace });
}

/** Lists the names of a namespace's interfaces. */
export async function listInterfaces(namespace: string): Promise<readonly string[]> {
  return (await listLinks(namespace)).map(({ ifname }) => ifname);
}

/** Returns the MTU of the host's interface with this address, or undefined if there is none. */
export async function readLinkMtu(address: string): Promise<number | undefined> {
  const links = await readKernel<ShownAddresses>("ip", ["address"]);
  return links.find((link) => link.addr_info.some(({ local }) => local === address))?.mtu;
}

/** Unlike sysfs, this directory shows the network namespace that the caller is in. */
export function hasInterface(iface: string): boolean {
  return existsSync(`/proc/sys/net/ipv4/conf/${iface}`);
}

/**
 * Returns an ID by which `ip` finds the host's namespace. swarmd's PID stands for the main thread, which enters other
 * namespaces, so this is the ID of a thread in the pool.
 */
export async function readHostThreadId(): Promise<string> {
  return basename(await readlink("/proc/thread-self"));
}

export function isPort({ ifname }: ShownLink): boolean {
  return port.test(ifname);
}

/** Lists container interfaces that are in the host namespace. Normally they are there only briefly. */
export async function listDetached(): Promise<readonly string[]> {
  return (await listLinks()).map(({ ifname }) => ifname).filter((name) => detached.test(name));
}

/** Whether this host has any overlay network namespaces. */
export async function hasNetworks(): Promise<boolean> {
  return (await listOurs()).length > 0;
}

/** Removes the overlay network namespaces that are not in `kept` and have no containers. */
export async function removeUnusedNamespaces(kept: ReadonlySet<string>): Promise<void> {
  for (const namespace of (await listOurs()).filter((name) => !kept.has(name))) {
    const links = await listLinks(namespace).catch((): readonly ShownLink[] => []);
    if (links.some(isPort)) continue;
    // Any socket or process keeps a namespace alive, and its tunnels would keep their VXLAN IDs.
    const tunnels = links.filter(({ ifname }) => ifname.startsWith(tunnelPrefix));
    const deletions = tunnels.map(({ ifname }) => `link del ${ifname}`);
    await changeLinks(deletions, { namespace, isForced: true });
    await removeNamespace(namespace);
  }
}

/** The namespaces of overlay networks. */
export async function listOurs(): Promise<readonly string[]> {
  return (await listAll()).filter((name) => ours.test(name));
}

async function listAll(): Promise<readonly string[]> {
  return await readdir(namespacesDirectory).catch((): string[] => []);
}

/** Runs a test in a temporary namespace. Also removes temporary namespaces left by killed processes. */
export async function tryInNamespace<Result>(
  purpose: "esp" | "overlay",
  attempt: (namespace: string) => Promise<Result>,
): Promise<Result> {
  for (const name of await listAll()) {
    const pid = Number(trial.exec(name)?.groups?.["pid"]);
    if (!Number.isNaN(pid) && !isRunning(pid)) await removeNamespace(name);
  }
  const namespace = `sk-probe-${purpose}-${process.pid}`;
  try {
    await changeLinks([`netns add ${namespace}`]);
    return await attempt(namespace);
  } finally {
    await removeNamespace(namespace).catch(() => undefined);
  }
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

/** Removes a namespace's name. The kernel destroys the namespace once nothing else refers to it. */
export async function removeNamespace(namespace: string): Promise<void> {
  await changeLinks([`netns del ${namespace}`], { isForced: true });
}
