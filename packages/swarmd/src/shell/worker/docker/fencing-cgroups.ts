import { accessSync, constants, existsSync } from "node:fs";
import { readKernelFile } from "../executor/kernel-file.ts";
import { seesHostPaths } from "../executor/volume-engine.ts";
import type { Engine } from "./engine.ts";
import { seesContainers } from "./locate-process.ts";

/** The hierarchy in which containers are paused, with cgroup v2 or v1. */
export function findCgroupRoot(): string {
  return `/sys/fs/cgroup${existsSync("/sys/fs/cgroup/cgroup.procs") ? "" : "/freezer"}`;
}

/** Whether swarmd can find and kill the engine's containers by itself. */
export async function canFence(engine: Engine): Promise<boolean> {
  if (process.getuid?.() !== 0 || !(await seesHostPaths(engine))) return false;
  if ((await engine.setup()).CgroupDriver === "none") return false;
  try {
    accessSync(`${findCgroupRoot()}/cgroup.procs`, constants.W_OK);
    accessSync("/bin/sh", constants.X_OK);
    // A private cgroup namespace hides the containers' cgroups.
    return seesContainers() && !readKernelFile("/proc/1/cgroup").includes(":/..");
  } catch {
    return false;
  }
}
