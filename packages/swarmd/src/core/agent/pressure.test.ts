import { expect, test } from "vitest";
import { findPressures } from "./pressure.ts";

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
