// The namespaces of overlay networks that there are on this host, and the devices of containers.
import { readdir } from "node:fs/promises";
import { changeLinks, namespacesFolder, readKernel } from "./kernel-tools.ts";

/** A network's id behind `sk-`, as `namespaceOf` makes it. */
const ours = /^sk-[a-z0-9]{12}$/;
/** The end of a container's device. */
const port = /^v[0-9a-f]{8}$/;
/** Its other end, on its way between the host and the container. */
const underWay = /^sk[0-9a-f]{8}$/;

/** One in which a process tries what its host can do. */
const trial = /^sk-probe-(?:[a-z]+-)?(?<pid>[0-9]+)$/;

/** A device, as `ip -json link` shows it. */
export interface ShownLink {
  readonly ifname: string;
  readonly flags: readonly string[];
  readonly address?: string;
  readonly master?: string;
  readonly ifalias?: string;
}

/** The devices of a namespace, or of the host. */
export async function listLinks(namespace?: string): Promise<readonly ShownLink[]> {
  return await readKernel<ShownLink>("ip", ["link"], { namespace });
}

/** The names of a namespace's devices. */
export async function listDevices(namespace: string): Promise<readonly string[]> {
  return (await listLinks(namespace)).map(({ ifname }) => ifname);
}

export function isPort({ ifname }: ShownLink): boolean {
  return port.test(ifname);
}

/** Devices of containers that are in no container. An engine takes and gives them back at once. */
export async function listUnderWay(): Promise<readonly string[]> {
  return (await listLinks()).map(({ ifname }) => ifname).filter((name) => underWay.test(name));
}

/** Whether this host has carried networks since it was started. */
export async function hasNetworks(): Promise<boolean> {
  return (await listOurs()).length > 0;
}

/** Ours that are not to be kept, and have no task any more. */
export async function listUnused(kept: ReadonlySet<string>): Promise<readonly string[]> {
  const unused: string[] = [];
  for (const namespace of (await listOurs()).filter((name) => !kept.has(name))) {
    const links = await listLinks(namespace).catch((): readonly ShownLink[] => []);
    if (!links.some(isPort)) unused.push(namespace);
  }
  return unused;
}

/** The namespaces of overlay networks. */
export async function listOurs(): Promise<readonly string[]> {
  return (await listAll()).filter((name) => ours.test(name));
}

async function listAll(): Promise<readonly string[]> {
  return await readdir(namespacesFolder).catch((): string[] => []);
}

/** Tries something in a namespace that is gone afterwards; a process that was killed meanwhile leaves its own to the next one. */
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

/** Removes a network from this host, with all that is in it. */
export async function removeNamespace(namespace: string): Promise<void> {
  await changeLinks([`netns del ${namespace}`], { isForced: true });
}
