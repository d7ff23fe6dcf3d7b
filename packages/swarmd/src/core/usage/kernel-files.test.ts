import * as fc from "fast-check";
import { expect, test } from "vitest";
import { findContainerCgroups, parseCgroupMounts } from "./cgroup-paths.ts";
import {
  parseCgroupIo,
  parseDiskStats,
  parseHostCpu,
  parseNetDev,
  parseProcessCpu,
} from "./kernel-files.ts";

const stat = "cpu  100 200 300 9000 9000 10 40 9000 50 0\ncpu0 1 2\ncpu1 1 2\nintr 5\n";
const disks = " 254       0 vda 5 1 2 5 3 9 6 5 0\n 254       1 vda1 5 1 2 5 3 9 6 5 0\n";
const interfaces =
  " face |bytes\n    lo:  9 1 0 0 0 0 0 0  9 1\n  eth0:123456789 1 0 0 0 0 0 0  7 1\n";
const processStat = "7 (a) b (c) S 1 7 7 0 -1 4194304 99 0 0 0 100 20 3 2 20 0 1 0 555";
const mountInfo = "42 36 0:42 /outer /sys/fs/cgroup rw shared:4 - cgroup2 cgroup2 rw,nsdelegate\n";

test("the host's and processes' counters are parsed", () => {
  expect(parseHostCpu(stat)).toEqual({ cpuSeconds: 6.5, cpuCount: 2 });
  expect(parseDiskStats(disks, (name) => name === "vda")).toEqual([1024, 3072]);
  expect(parseNetDev(interfaces, (name) => name !== "lo")).toEqual([123456789, 7]);
  expect(parseProcessCpu(processStat)).toBe(1.25);
});

test.each([
  ["0::/outer/docker-c1.scope/init.scope", "/sys/fs/cgroup/docker-c1.scope"],
  ["0::/outer/docker-other.scope", undefined],
  ["0::/outer/../docker-c1.scope", undefined],
  ["0::/elsewhere/c1", undefined],
  ["0::/", undefined],
])("the container cgroup for %s is %s", (membership, path) => {
  expect(findContainerCgroups("c1", membership, parseCgroupMounts(mountInfo))?.cpu.path).toBe(path);
});

test("damaged files give finite figures that are not negative", async () => {
  const samples = fc.constantFrom(
    stat,
    disks,
    interfaces,
    processStat,
    mountInfo,
    "8:0 rbytes=1 wbytes=2",
  );
  const damage = fc.oneof(fc.string(), fc.constantFrom("-", "e999", "\n", "9".repeat(400)));
  const property = fc.property(
    samples,
    fc.nat(80),
    fc.nat(20),
    damage,
    (sample, at, cut, inserted) => {
      const text = sample.slice(0, at) + inserted + sample.slice(at + cut);
      const numbers = [
        parseHostCpu(text).cpuSeconds,
        parseProcessCpu(text),
        ...parseCgroupIo(text),
        ...parseDiskStats(text, () => true),
        ...parseNetDev(text, () => true),
      ];
      expect(numbers.filter((number) => !(number >= 0 && number < Infinity))).toEqual([]);
      expect(findContainerCgroups("absent", text, parseCgroupMounts(text))).toBeUndefined();
    },
  );
  await fc.assert(property, { seed: 1, numRuns: 2000 });
});
