// Decides whether a node is short of disk space, inodes or memory.
import { type Pressure, pressures } from "@swarmkit/spec/local-data";

/** Bytes, or a number of inodes. A total of 0 means that the resource is unlimited. */
export interface Supply {
  readonly available: number;
  readonly total: number;
}

/** A resource is short below both limits, so that the rule suits small and large hosts. */
const limits: Readonly<Record<Pressure, { readonly share: number; readonly amount: number }>> = {
  disk: { share: 0.1, amount: 2 * 2 ** 30 },
  inodes: { share: 0.05, amount: 100_000 },
  memory: { share: 0.05, amount: 256 * 2 ** 20 },
};

/** Each change is a write to the store, so a condition clears only well above its limit. */
const recoveryFactor = 1.5;

/** Optional downloads stop well before a condition would begin, or would last. */
const reserveFactor = 2;

/** The result of statfs. */
export type FileSystemSize = Readonly<
  Record<"type" | "bsize" | "blocks" | "bavail" | "files" | "ffree", number>
>;

const zfsType = 0x2fc12fc1;

/**
 * The size of a ZFS dataset is its own data plus the pool's free space, so it shrinks while other datasets, such as the
 * engine's layers, fill the pool. A dataset therefore counts as at least the size from which the absolute limit applies.
 */
export function toSupplies(size: FileSystemSize): Readonly<Record<"disk" | "inodes", Supply>> {
  const { bavail, blocks, bsize, ffree, files, type } = size;
  const totalMin = type === zfsType ? limits.disk.amount / limits.disk.share : 0;
  return {
    disk: { available: bavail * bsize, total: Math.max(blocks * bsize, totalMin) },
    inodes: { available: ffree, total: files },
  };
}

/** The used share of a file system's bytes or inodes, whichever is higher. */
export function findUsedShare(size: FileSystemSize): number {
  const supplies = Object.values(toSupplies(size));
  return Math.max(...supplies.map(({ available, total }) => total && 1 - available / total));
}

/** Whether a file system can take the bytes and stay clear of pressure. */
export function hasRoomToSpare(size: FileSystemSize, bytes: number): boolean {
  const { disk, inodes } = toSupplies(size);
  const left = { ...disk, available: disk.available - bytes };
  return !isShort("disk", left, reserveFactor) && !isShort("inodes", inodes, reserveFactor);
}

export function findPressures(
  supplies: Readonly<Record<Pressure, readonly Supply[]>>,
  before: readonly Pressure[],
): readonly Pressure[] {
  return pressures.filter((pressure) => {
    const factor = before.includes(pressure) ? recoveryFactor : 1;
    return supplies[pressure].some((supply) => isShort(pressure, supply, factor));
  });
}

function isShort(pressure: Pressure, { available, total }: Supply, factor: number): boolean {
  const { share, amount } = limits[pressure];
  return available < factor * Math.min(share * total, amount);
}
