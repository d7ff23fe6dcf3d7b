// Recognizes the well-known paths and devices that give root on a host. No list can be complete.
import { containsHome, isWithin, pathsOverlap } from "../local-data/directories.ts";
import type { SwarmState } from "../swarm-state.ts";
import { type HostUse, isWritableMount } from "./host-uses.ts";

/** Reading these is enough: they have sockets, which a read-only mount does not protect, or keys. */
const secretPaths: readonly string[] = [
  ...["/dev", "/proc", "/run", "/var/run"],
  ...["/etc/docker", "/etc/shadow", "/etc/ssh", "/etc/swarmkit"],
  ...["/var/lib/containerd", "/var/lib/docker", "/var/lib/swarmd", "/var/snap/docker"],
];
/** The host runs or obeys what is written here. */
const systemPaths: readonly string[] = [
  ...["/bin", "/boot", "/etc", "/lib", "/lib64", "/sbin", "/sys", "/usr"],
  ...["/var/lib/dpkg", "/var/spool"],
];
/** A project's directory below these is harmless. */
const sharedDirectory = /^\/(home(\/[^/]+)?|root|tmp|var\/(log|tmp))$/;
const userSettings = /^\/(home\/[^/]+|root)\/\./;
const engineSocket = /\/(containerd|docker|podman|swarmd)[^/]*\.sock$/;
const removableMedia = "/run/media";
const rawDevice =
  /^\/dev(\/(block|disk|mapper)(\/.*)?|\/(k?mem|port|root|(dm-|loop|md|mmcblk|nbd|nvme|sg)\d.*|(h|s|v|xv)d[a-z]+\d*))?$/;

export function givesRoot(state: SwarmState, use: HostUse): boolean {
  const { kind, source } = use;
  if (kind === "device") return rawDevice.test(source);
  if ([engineSocket, sharedDirectory, userSettings].some((it) => it.test(source))) return true;
  // An administrator deploys the Compose files that are there.
  if (isWritableMount(use) && containsHome(state, source)) return true;
  if (isWithin(source, removableMedia)) return false;
  const paths = isWritableMount(use) ? [...secretPaths, ...systemPaths] : secretPaths;
  return paths.some((path) => pathsOverlap(source, path));
}

/** Whether the path is, or contains, a whole directory of the system. */
export function containsSystem(path: string): boolean {
  return [...secretPaths, ...systemPaths].some((it) => isWithin(it, path));
}
