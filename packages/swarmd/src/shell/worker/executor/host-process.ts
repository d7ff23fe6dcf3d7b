// Host processes, as seen in /proc. PIDs are reused, so a process is identified by its PID, start time and boot ID.
import { readFileSync } from "node:fs";
import { readKernelFile } from "./kernel-file.ts";

/** Uniquely identifies a process on this host. */
export interface HostProcess {
  readonly pid: number;
  /** The start time, in clock ticks since boot. */
  readonly startTicks: string;
  readonly bootId: string;
}

interface ProcessStat {
  readonly pid: number;
  readonly state: string;
  readonly groupId: number;
  readonly startTicks: string;
}

/** Parses the needed fields of `/proc/PID/stat`. Returns undefined for a malformed line. */
export function parseStat(line: string): ProcessStat | undefined {
  // The command name is in parentheses and can itself contain spaces and parentheses.
  const match = /^(\d+) \(.*\) (\S) -?\d+ (-?\d+) ((?:\S+ ){16})(\d+)/s.exec(line);
  if (match === null) return undefined;
  const [, pid, state = "", groupId, , startTicks = ""] = match;
  return { pid: Number(pid), state, groupId: Number(groupId), startTicks };
}

export function findProcess(pid: number): HostProcess | undefined {
  const stat = parseStat(readKernelFile(`/proc/${pid}/stat`));
  return stat && { pid, startTicks: stat.startTicks, bootId: currentBootId() };
}

/** Whether the process is still running. A zombie is not. */
export function isAlive({ pid, startTicks, bootId }: HostProcess): boolean {
  const stat = parseStat(readKernelFile(`/proc/${pid}/stat`));
  if (stat === undefined || stat.startTicks !== startTicks) return false;
  return stat.state !== "Z" && stat.state !== "X" && bootId === currentBootId();
}

/** Sends a signal to a process, or to a process group if `pid` is negative. */
export function signalIfThere(pid: number, signal: NodeJS.Signals | number): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    // The process has exited in the meantime.
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}

let bootId: string | undefined;

function currentBootId(): string {
  bootId ??= readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  return bootId;
}
