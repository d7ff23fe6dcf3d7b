// Host processes, as seen in /proc. PIDs are reused, so a process is identified by its PID, start time and boot ID.
import { readdirSync, readFileSync } from "node:fs";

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
  readonly threads: number;
  readonly startTicks: string;
}

/** Parses the needed fields of `/proc/PID/stat`. Returns undefined for a malformed line. */
export function parseStat(line: string): ProcessStat | undefined {
  // The command name is in parentheses and can itself contain spaces and parentheses.
  const match = /^(\d+) \(.*\) (\S) -?\d+ (-?\d+) (?:\S+ ){14}(\S+) \S+ (\d+)/s.exec(line);
  if (match === null) return undefined;
  const [, pid, state = "", groupId, threads, startTicks = ""] = match;
  return {
    pid: Number(pid),
    state,
    groupId: Number(groupId),
    threads: Number(threads),
    startTicks,
  };
}

/** Returns an empty string if the process is gone. Throws other errors, such as a lack of file descriptors. */
export function readProcessFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ESRCH") return "";
    throw error;
  }
}

export function findProcess(pid: number): HostProcess | undefined {
  const stat = parseStat(readProcessFile(pid, "stat"));
  return stat && { pid, startTicks: stat.startTicks, bootId: currentBootId() };
}

export function checkProcess({
  pid,
  startTicks,
  bootId,
}: HostProcess): "alive" | "dead" | "unknown" {
  try {
    if (bootId !== currentBootId()) return "dead";
    const stat = parseStat(readProcessFile(pid, "stat"));
    if (stat?.startTicks !== startTicks) return "dead";
    // The state is that of the main thread, which can exit before the others.
    return (stat.state === "Z" || stat.state === "X") && stat.threads <= 1 ? "dead" : "alive";
  } catch {
    return "unknown";
  }
}

/** Whether the process may still be running. */
export function isAlive(target: HostProcess): boolean {
  return checkProcess(target) !== "dead";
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

export function listPids(): readonly number[] {
  return readdirSync("/proc").map(Number).filter(Boolean);
}

let bootId: string | undefined;

function currentBootId(): string {
  bootId ??= readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  return bootId;
}
