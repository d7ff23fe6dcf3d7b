// Finds the processes of a simulated host through the kernel, so it works while the host's engine is stopped or hung.
import { existsSync, readdirSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { readIfThere } from "../base/read-if-there.ts";
import { dirsIn, pidsOf } from "../engine/engine-slot.ts";
import type { GoEngine } from "./go-engine.ts";

export interface ContainerProcess {
  readonly pid: number;
  readonly command: readonly string[];
}

export const hasCgroupV1: boolean = existsSync("/sys/fs/cgroup/memory");

/** Lists the host's PID namespace. This includes daemonized helpers, but not tasks, which have their own namespaces. */
export function listHostProcesses(host: GoEngine): readonly string[] {
  const namespace = readlinkSync(`/proc/${host.pid}/ns/pid`);
  return readdirSync("/proc").filter(
    (pid) => /^\d+$/.test(pid) && readProcessLink(pid, "ns/pid") === namespace,
  );
}

export function executableOf(pid: string): string {
  return readProcessLink(pid, "exe");
}

/** Finds a process of the host whose command line, joined by spaces, matches. */
export function findHostProcess(host: GoEngine, command: RegExp): number {
  const pid = listHostProcesses(host)
    .map(Number)
    .find((it) => command.test(commandOf(it).join(" ")));
  if (pid === undefined) throw new Error(`no process on ${host.name} matches ${command}`);
  return pid;
}

/** Lists PID 1 of each running container. */
export function listContainerProcesses(host: GoEngine): readonly ContainerProcess[] {
  return dirsIn(memoryCgroupOf(host))
    .filter((cgroup) => /[0-9a-f]{64}$/.test(cgroup))
    .flatMap((cgroup) => pidsOf(cgroup).find((pid) => /^NSpid:.*\t1$/m.test(statusOf(pid))) ?? [])
    .map((pid) => ({ pid, command: commandOf(pid) }));
}

export function memoryCgroupOf({ cgroup }: GoEngine): string {
  return join("/sys/fs/cgroup", hasCgroupV1 ? "memory" : "", cgroup);
}

/** Returns undefined if the process has exited. */
export function parentOf(pid: number): number | undefined {
  return Number(/^PPid:\t(\d+)/m.exec(statusOf(pid))?.[1]) || undefined;
}

function statusOf(pid: number): string {
  return readIfThere(`/proc/${pid}/status`);
}

function commandOf(pid: number): readonly string[] {
  return readIfThere(`/proc/${pid}/cmdline`).split("\0");
}

function readProcessLink(pid: string, name: string): string {
  try {
    return readlinkSync(`/proc/${pid}/${name}`);
  } catch {
    // The process has exited since it was listed.
    return "";
  }
}
