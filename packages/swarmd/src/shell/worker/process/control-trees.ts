// This host's cgroup hierarchies: one for all controllers (cgroup v2), or one per controller (cgroup v1).
import { execFileSync } from "node:child_process";
import { accessSync, constants, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Millis } from "../../../core/lib/time.ts";

/** The cgroup controllers that enforce task limits. */
export type Controller = "cpu" | "memory" | "pids";

const systemctlTimeoutMs: Millis = 5000;

const controllers: readonly Controller[] = ["cpu", "memory", "pids"];

export interface ControlTree {
  /** The directory in which task cgroups are created. */
  readonly path: string;
  /** Another directory that can hold task cgroups, created before swarmd or its systemd unit was changed. */
  readonly otherPath?: string;
  readonly version: 1 | 2;
  /** The controllers available in this hierarchy. */
  readonly controllers: readonly Controller[];
}

/**
 * Returns the hierarchies in which this process can create cgroups, v2 first. Prefers a cgroup that systemd has
 * delegated to swarmd's unit, because at the root systemd may disable controllers and thereby drop limits.
 */
export function findControlTrees(): readonly ControlTree[] {
  const mounts = readFileSync("/proc/self/mounts", "utf8").split("\n");
  const own = findUnitGroup(readFileSync("/proc/self/cgroup", "utf8"));
  const isOurs = own !== undefined && isDelegated(own.unit);
  const trees = mounts.flatMap((line) => {
    const [, root = "", type, options = ""] = line.split(" ");
    const tree = toTree(root, type, options.split(","));
    if (tree === undefined || !isWritable(root)) return [];
    if (own === undefined) return [tree];
    const group = join(root, own.path);
    const isPlace = isOurs && canHoldTasks(tree, own) && isWritable(group);
    return [{ ...tree, ...(isPlace ? { path: group, otherPath: root } : { otherPath: group }) }];
  });
  return trees.sort((left, right) => right.version - left.version);
}

/** The cgroup of swarmd's systemd unit. */
export interface UnitGroup {
  readonly unit: string;
  /** The path relative to the root of each hierarchy. */
  readonly path: string;
  /** True if swarmd runs in a child cgroup (`DelegateSubgroup=`). */
  readonly isAbove: boolean;
}

/** Parses the unit's cgroup from the contents of `/proc/PID/cgroup`. */
export function findUnitGroup(groups: string): UnitGroup | undefined {
  for (const line of groups.split("\n")) {
    const path = line.split(":").slice(2).join(":");
    const [, unitPath, unit, below] = /^(.*\/([^/]+\.service))(\/.+)?$/.exec(path) ?? [];
    if (unitPath === undefined || unit === undefined) continue;
    return { unit, path: unitPath, isAbove: below !== undefined };
  }
  return undefined;
}

/**
 * On cgroup v2, a cgroup that enables controllers for its children cannot contain processes. systemd could not restart
 * swarmd in it while tasks are running.
 */
export function canHoldTasks(
  { controllers: limited, version }: Pick<ControlTree, "controllers" | "version">,
  { isAbove }: UnitGroup,
): boolean {
  return version === 1 || limited.length === 0 || isAbove;
}

/** Whether systemd manages this host, and therefore the root cgroups. */
function hasSystemd(): boolean {
  return existsSync("/run/systemd/system");
}

function isDelegated(unit: string): boolean {
  if (!hasSystemd()) return false;
  try {
    const words = ["show", "--property=Delegate", "--value", "--", unit];
    const options = { encoding: "utf8", timeout: systemctlTimeoutMs, stdio: "pipe" } as const;
    return execFileSync("systemctl", words, options).trim() === "yes";
  } catch {
    // If systemd cannot be queried, fall back to the root cgroup.
    return false;
  }
}

/** Enables a controller for the children of a cgroup. Throws if the kernel refuses. */
export function enableController(
  path: string,
  version: ControlTree["version"],
  controller: Controller,
): void {
  if (version === 2) writeFileSync(join(path, "cgroup.subtree_control"), `+${controller}`);
}

function toTree(path: string, type = "", options: readonly string[]): ControlTree | undefined {
  if (type === "cgroup2") {
    const offered = readFileSync(join(path, "cgroup.controllers"), "utf8").trim().split(" ");
    return { path, version: 2, controllers: controllers.filter((name) => offered.includes(name)) };
  }
  const own = controllers.filter((name) => options.includes(name));
  return type === "cgroup" && own.length > 0 ? { path, version: 1, controllers: own } : undefined;
}

function isWritable(path: string): boolean {
  try {
    accessSync(path, constants.W_OK);
    return true;
  } catch {
    // swarmd is not root, or runs in a container without write access.
    return false;
  }
}
