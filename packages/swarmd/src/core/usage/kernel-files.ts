// Parsers for the kernel's accounting files.
import { type BytePair, sumPairs } from "./usage.ts";

/** USER_HZ, which is the same on every architecture that Node.js supports. */
const ticksPerSecond = 100;
/** /proc/diskstats counts in this unit, whatever the device's sector size. */
const sectorBytes = 512;

/** Returns the first group of the pattern as a number, or 0. */
export function findNumber(text: string, pattern: RegExp): number {
  return toCount(pattern.exec(text)?.[1]);
}

/** Parses cgroup v2's `io.stat` or v1's `blkio.throttle.io_service_bytes`. */
export function parseCgroupIo(text: string): BytePair {
  const sum = (pattern: RegExp): number =>
    [...text.matchAll(pattern)].reduce((total, match) => total + toCount(match[1]), 0);
  return [sum(/ (?:rbytes=|Read )(\d+)/g), sum(/ (?:wbytes=|Write )(\d+)/g)];
}

/** Sums the selected interfaces of `/proc/net/dev`. */
export function parseNetDev(text: string, isCounted: (name: string) => boolean): BytePair {
  const lines = [...text.matchAll(/^ *([^\s:]+): *(\d+)(?: +\d+){7} +(\d+)/gm)];
  const counted = lines.filter(([, name = ""]) => isCounted(name));
  return sumPairs(counted.map((match) => [toCount(match[2]), toCount(match[3])]));
}

/** Sums the selected devices of `/proc/diskstats`. */
export function parseDiskStats(text: string, isCounted: (name: string) => boolean): BytePair {
  const lines = [...text.matchAll(/^ *\d+ +\d+ (\S+)(?: +\d+){2} +(\d+)(?: +\d+){3} +(\d+)/gm)];
  // A host has many unused loop devices, and selecting a device takes a system call.
  const counted = lines.filter(
    ([, name = "", read, written]) => (read !== "0" || written !== "0") && isCounted(name),
  );
  return sumPairs(
    counted.map((match) => [toCount(match[2]) * sectorBytes, toCount(match[3]) * sectorBytes]),
  );
}

/** Parses `/proc/stat`. Idle, I/O wait and steal time are not usage, and user time already includes guests. */
export function parseHostCpu(text: string): { cpuSeconds: number; cpuCount: number } {
  const [, user, nice, system, , , irq, softirq] = text.split(/\s+/, 8);
  return {
    cpuSeconds: toSeconds([user, nice, system, irq, softirq]),
    cpuCount: text.match(/^cpu\d/gm)?.length ?? 0,
  };
}

/** Parses `/proc/PID/stat`. The time includes the children that the process has waited for. */
export function parseProcessCpu(text: string): number {
  // The command name can contain spaces and parentheses.
  return toSeconds(
    text
      .slice(text.lastIndexOf(")") + 2)
      .split(" ")
      .slice(11, 15),
  );
}

/** Excludes the inactive page cache, as `docker stats` does. */
export function workingSet(usedBytes: number, inactiveFileBytes: number): number {
  return inactiveFileBytes < usedBytes ? usedBytes - inactiveFileBytes : usedBytes;
}

function toSeconds(ticks: readonly (string | undefined)[]): number {
  return ticks.reduce((sum, text) => sum + toCount(text), 0) / ticksPerSecond;
}

function toCount(text: string | undefined): number {
  const count = Number(text);
  return count > 0 && count <= 2 ** 64 ? count : 0;
}
