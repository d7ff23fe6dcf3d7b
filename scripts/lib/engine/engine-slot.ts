// Allocates a slot for a private engine: a bridge, an address range and cgroups named after the bridge.
//
// Creating the bridge acquires the slot, and the bridge's alias records the owner's PID. A slot whose owner has exited
// is released before it is reused. Releasing a slot removes the bridge, all other interfaces with an address in the
// range, and the cgroups. The caller must stop the processes in those cgroups first. Requires root and `ip`.

import { randomInt } from "node:crypto";
import { existsSync, readdirSync, rmdirSync } from "node:fs";
import { join } from "node:path";
import { readIfThere } from "../base/read-if-there.ts";
import { describeError, run, say } from "../base/run.ts";
import { environment } from "../base/search-path.ts";

/** A bridge and its address range, 10.N.0.0/16, reserved for one engine. */
export interface Slot {
  readonly name: string;
  readonly prefix: string;
}

const slotFirst = 160;
const slotCount = 64;
const cgroupRoot = "/sys/fs/cgroup";

/** Claims a slot by creating its bridge, which succeeds for only one process. */
export async function claimSlot(): Promise<Slot> {
  const first = randomInt(slotCount);
  for (let attempt = 0; attempt < slotCount; attempt++) {
    const number = slotFirst + ((first + attempt) % slotCount);
    const slot = { name: `swarmkit${number}`, prefix: `10.${number}` };
    // The alias holds the owner's PID. If the owner has exited, the slot is free.
    const owner = readIfThere(`/sys/class/net/${slot.name}/ifalias`).trim();
    if (owner !== "" && !existsSync(`/proc/${owner}`)) await releaseSlot(slot);
    if ((await listLinks(slot.prefix)).length > 0) continue;
    const added = await ip("link", "add", slot.name, "type", "bridge");
    if (added.status !== 0) {
      if (added.stderr.includes("File exists")) continue;
      throw new Error(`cannot create a network bridge: ${added.stderr.trim()}`);
    }
    await ip("link", "set", slot.name, "alias", String(process.pid));
    await ip("address", "add", `${slot.prefix}.0.1/24`, "dev", slot.name);
    await ip("link", "set", slot.name, "up");
    return slot;
  }
  throw new Error(`the networks 10.${slotFirst}.0.0/16 and up are all in use`);
}

/** Removes the slot's bridge, the bridges of the engine's networks, and the cgroups. */
export async function releaseSlot(slot: Slot): Promise<void> {
  for (const name of await listLinks(slot.prefix)) await ip("link", "delete", name);
  if (existsSync(`/sys/class/net/${slot.name}`)) await ip("link", "delete", slot.name);
  for (const cgroup of cgroupsOf(slot)) {
    try {
      rmdirSync(cgroup);
    } catch (error) {
      say(`warning: cannot remove ${cgroup}: ${describeError(error)}`);
    }
  }
}

/** The network interfaces with an address that starts with `prefix`. */
async function listLinks(prefix: string): Promise<string[]> {
  const { stdout } = await ip("-oneline", "-4", "address", "show");
  return stdout
    .split("\n")
    .map((line) => line.split(/\s+/))
    .filter(([, , , address]) => address?.startsWith(`${prefix}.`))
    .flatMap(([, name]) => name ?? []);
}

function ip(...words: readonly string[]): ReturnType<typeof run> {
  return run("ip", words, { environment });
}

/** The engine's cgroups, children first: one tree per controller with cgroup v1, one with v2. */
export function cgroupsOf(slot: Pick<Slot, "name">): string[] {
  if (!existsSync(cgroupRoot)) return [];
  const trees = [cgroupRoot, ...dirsIn(cgroupRoot)].map((dir) => join(dir, slot.name));
  const withChildren = (dir: string): string[] => [...dirsIn(dir).flatMap(withChildren), dir];
  return trees.filter((dir) => existsSync(dir)).flatMap(withChildren);
}

/** Removes cgroups, children first. Returns undefined while the kernel is still cleaning up their processes. */
export function removeCgroups(cgroups: readonly string[]): true | undefined {
  try {
    for (const cgroup of cgroups.filter(existsSync)) rmdirSync(cgroup);
    return true;
  } catch (error) {
    // ENOENT means that another process removed the cgroup concurrently.
    if (/^(EBUSY|ENOENT)$/.test((error as NodeJS.ErrnoException).code ?? "")) return undefined;
    throw error;
  }
}

/** Lists subdirectories. Returns [] if the directory is gone, because a cgroup disappears when its container exits. */
export function dirsIn(dir: string): string[] {
  try {
    return readdirSync(dir, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map((entry) => join(dir, entry.name));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}

/** Lists the processes in a cgroup, excluding child cgroups. Returns [] if the cgroup is gone. */
export function pidsOf(cgroup: string): number[] {
  return readIfThere(join(cgroup, "cgroup.procs")).split("\n").filter(Boolean).map(Number);
}
