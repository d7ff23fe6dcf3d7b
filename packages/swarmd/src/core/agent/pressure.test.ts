import { expect, test } from "vitest";
import { collectFromShare } from "../model/pulled-images.ts";
import { findPressures, findUsedShare, toSupplies } from "./pressure.ts";

const gibibyte = 2 ** 30;
const ofDisk = (available: number, total: number, before: "disk"[] = []) =>
  findPressures(
    {
      disk: [{ available: available * gibibyte, total: total * gibibyte }],
      inodes: [],
      memory: [],
    },
    before,
  );

test("disk pressure is reported only below both thresholds", () => {
  expect([ofDisk(1.9, 100), ofDisk(0.05, 1)]).toEqual([["disk"], ["disk"]]);
  expect([ofDisk(50, 4000), ofDisk(0.5, 1)]).toEqual([[], []]);
});

test("a condition clears only well above its threshold", () => {
  expect([ofDisk(2.5, 100, ["disk"]), ofDisk(3.1, 100, ["disk"])]).toEqual([["disk"], []]);
});

test("a file system without an inode limit is never short of inodes", () => {
  const none = { available: 0, total: 0 };
  expect(findPressures({ disk: [], inodes: [none], memory: [] }, [])).toEqual([]);
});

const types = { ext4: 0xef53, zfs: 0x2fc12fc1 };

test.each([
  ["zfs", 3.1, false, false],
  ["zfs", 2.9, true, false],
  ["zfs", 1.9, true, true],
  ["ext4", 1.9, false, false],
  ["ext4", 0.1, true, true],
] as const)(
  "%s with 1 GiB used and %d GiB free: collection %s, pressure %s",
  (name, free, collects, isShort) => {
    const blocks = { bsize: gibibyte, blocks: 1 + free, bavail: free };
    const size = { ...blocks, type: types[name], files: 0, ffree: 0 };
    const found = findPressures({ disk: [toSupplies(size).disk], inodes: [], memory: [] }, []);
    expect(findUsedShare(size) >= collectFromShare).toBe(collects);
    expect(found).toEqual(isShort ? ["disk"] : []);
  },
);
