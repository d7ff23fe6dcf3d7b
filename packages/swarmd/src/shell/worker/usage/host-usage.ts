// Reads the usage of the whole host.
import { existsSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { freemem, totalmem } from "node:os";
import { parseDiskStats, parseHostCpu, parseNetDev } from "../../../core/usage/kernel-files.ts";
import type { Readings } from "../../../core/usage/usage-recorder.ts";
import type { Clock } from "../../base/clock.ts";
import { readKernelFile } from "../executor/kernel-file.ts";

/** Disk space is that of the fullest of the directories that swarmd can see. */
export async function readHostUsage(
  directories: readonly string[],
  clock: Clock,
): Promise<Pick<Readings, "host" | "capacity">> {
  const disks = await Promise.all(directories.map((path) => statfs(path).catch(() => [])));
  const [space] = disks.flat().sort((a, b) => a.bavail / a.blocks - b.bavail / b.blocks);
  const { bavail = 0, bfree = 0, blocks = 0, bsize = 0 } = space ?? {};
  const { cpuCount, cpuSeconds } = parseHostCpu(readKernelFile("/proc/stat"));
  const memoryTotalBytes = totalmem();
  return {
    host: {
      atMs: clock.now(),
      cpuSeconds,
      memoryBytes: memoryTotalBytes - freemem(),
      disk: parseDiskStats(readKernelFile("/proc/diskstats"), isPhysicalDisk),
      network: parseNetDev(readKernelFile("/proc/net/dev"), isUplink),
    },
    capacity: {
      cpuCount,
      memoryTotalBytes,
      diskUsedBytes: (blocks - bfree) * bsize,
      // As in the percentage that df shows, blocks that are reserved for root do not count.
      diskTotalBytes: (blocks - bfree + bavail) * bsize,
    },
  };
}

/** Partitions, RAID arrays and logical volumes would count the same bytes again. */
function isPhysicalDisk(name: string): boolean {
  return existsSync(`/sys/block/${name}/device`);
}

/** Bridges, bonds and tunnels would count the same bytes again. The uplink of a container has no device. */
function isUplink(name: string): boolean {
  if (name.startsWith("veth")) return false;
  return /^(eth|venet)\d+$/.test(name) || existsSync(`/sys/class/net/${name}/device`);
}
