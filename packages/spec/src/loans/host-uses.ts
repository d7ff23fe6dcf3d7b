// The paths and devices of a host that a spec uses, in the form in which an administrator lends them.
import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { hostPathOf } from "../local-data/directories.ts";
import { readPodLabel } from "../pods/members.ts";
import { devicesPolicy } from "../policies/container-policies.ts";
import type { Device } from "../policies/devices-type.ts";
import { readPolicy } from "../policies/policy.ts";

export const hostUseKinds = ["mount", "device"] as const;

export interface HostUse {
  readonly kind: (typeof hostUseKinds)[number];
  /** A path without a trailing slash, or a CDI name. */
  readonly source: string;
  /** For a mount, its restrictions and its propagation. For a device, its permissions, unless it has all. */
  readonly options: readonly string[];
}

export const restrictions: readonly string[] = ["ro", "nonrecursive"];
export const propagations: readonly string[] = ["rshared", "shared", "rslave", "slave"];
const allPermissions = "rwm";

export function toMountUse({ bindOptions, readonly: isReadOnly, source }: Mount): HostUse {
  const { nonrecursive, propagation = "", readonlynonrecursive } = bindOptions ?? {};
  // `readonlynonrecursive` leaves the file systems below the path writable.
  const isProtected = isReadOnly && (nonrecursive || !readonlynonrecursive);
  const mode = String(propagation).toLowerCase();
  const options = [
    ...(isProtected ? ["ro"] : []),
    ...(nonrecursive ? ["nonrecursive"] : []),
    ...(["", "private", "rprivate"].includes(mode) ? [] : [mode]),
  ];
  return { kind: "mount", source: trimSlashes(source), options };
}

export function toDeviceUse(device: Device): HostUse {
  if (device.kind === "cdi") return { kind: "device", source: device.name, options: [] };
  const access = [...allPermissions].filter((it) => device.access.includes(it)).join("");
  const options = access === allPermissions ? [] : [access];
  return { kind: "device", source: device.source, options };
}

export function trimSlashes(path: string): string {
  let end = path.length;
  while (end > 1 && path[end - 1] === "/") end -= 1;
  return path.slice(0, end);
}

/** Includes the uses of sidecars and init containers. */
export function listHostUses({ container }: ServiceSpec["task"]): readonly HostUse[] {
  const containers = [container, ...readPodLabel(container).map(({ spec }) => spec?.container)];
  const devices = containers.flatMap((it) =>
    readPolicy(devicesPolicy, { annotations: { labels: it?.labels ?? {} } }),
  );
  const binds = container?.mounts.filter(({ type }) => type === "BIND") ?? [];
  return [...binds.map(toMountUse), ...devices.map(toDeviceUse)];
}

/** Returns every path that the engine will look up on the host, as it is written. */
export function listHostPaths(task: ServiceSpec["task"]): readonly string[] {
  const devices = listHostUses(task).filter(({ kind }) => kind === "device");
  const paths = [
    ...(task.container?.mounts ?? []).map(hostPathOf),
    ...devices.map((it) => it.source),
  ];
  return paths.filter((path) => path.startsWith("/"));
}

/** Whether `use` is the same path or device as `lent`, with no more access. */
export function isCovered(use: HostUse, lent: HostUse): boolean {
  if (use.kind !== lent.kind || use.source !== lent.source) return false;
  if (use.kind === "device") {
    const [wanted = allPermissions] = use.options;
    const [given = allPermissions] = lent.options;
    return [...wanted].every((permission) => given.includes(permission));
  }
  return (
    lent.options.every((it) => !restrictions.includes(it) || use.options.includes(it)) &&
    use.options.every((it) => restrictions.includes(it) || lent.options.includes(it))
  );
}

export function isWritableMount({ kind, options }: HostUse): boolean {
  return kind === "mount" && !options.includes("ro");
}
