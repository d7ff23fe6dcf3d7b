// Finds a container's main process in /proc. The cgroup proves that a process is the container's.
import {
  findProcess,
  type HostProcess,
  isAlive,
  listPids,
  readProcessFile,
} from "../executor/host-process.ts";

/** An engine in a nested PID namespace knows the process by another PID. Undefined if swarmd cannot see it. */
export function locateByPid(containerId: string, pid: number): HostProcess | undefined {
  try {
    if (isInside(pid, containerId)) return findProcess(pid);
    const alias = new RegExp(`^NSpid:.*\\t${pid}\\b`, "m");
    const own = listPids().findLast(
      (it) => isInside(it, containerId) && alias.test(readProcessFile(it, "status")),
    );
    return own === undefined ? undefined : findProcess(own);
  } catch {
    return undefined;
  }
}

/** Returns the oldest live process, "none" if there certainly is none, or undefined if swarmd cannot tell. */
export function locateOldest(containerId: string): HostProcess | "none" | undefined {
  try {
    const pids = listPids();
    const [oldest] = pids
      .filter((pid) => isInside(pid, containerId))
      .flatMap((pid) => findProcess(pid) ?? [])
      .filter(isAlive)
      .sort((a, b) => Number(a.startTicks) - Number(b.startTicks) || a.pid - b.pid);
    return oldest ?? (seesContainers(pids) ? "none" : undefined);
  } catch {
    return undefined;
  }
}

/** Containers are visible from wherever the kernel's threads or the engine are. */
export function seesContainers(pids: readonly number[] = listPids()): boolean {
  return pids.some((pid) => /^(kthreadd|dockerd|containerd)/.test(readProcessFile(pid, "comm")));
}

function isInside(pid: number, containerId: string): boolean {
  return containerId !== "" && readProcessFile(pid, "cgroup").includes(containerId);
}
