// A machine has only one cgroup layout, so these tests build each layout in a directory.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { aTask, testEpoch } from "../../../testing/builders.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { ContainerUsage } from "./container-usage.ts";

const task = aTask({ status: { container: { containerId: "c1", pid: 7 } } });
const v1 = "3:cpu,cpuacct:/docker/c1\n2:memory:/docker/c1\n1:blkio:/docker/c1\n";
const v2 = "0::/docker/c1\n";
const v1Files = {
  "cpu,cpuacct/docker/c1/cpuacct.usage": "1500000000\n",
  "memory/docker/c1/memory.usage_in_bytes": "1000\n",
  "memory/docker/c1/memory.stat": "inactive_file 1\ntotal_inactive_file 300\n",
  "blkio/docker/c1/blkio.throttle.io_service_bytes_recursive":
    "8:0 Read 30\n8:0 Write 40\n8:0 Total 70\nTotal 70\n",
};
const v2Cpu = { "unified/docker/c1/cpu.stat": "usage_usec 1500000\nuser_usec 1\n" };
const v2Files = {
  ...v2Cpu,
  "unified/docker/c1/memory.current": "1000\n",
  "unified/docker/c1/memory.stat": "active_file 1\ninactive_file 300\n",
  "unified/docker/c1/io.stat": "8:0 rbytes=10 wbytes=40 rios=1 dbytes=9\n8:16 rbytes=20 wbytes=0\n",
};

function onHost(membership: string, cgroupFiles: Readonly<Record<string, string>>): ContainerUsage {
  const root = mkdtempSync(join(tmpdir(), "container-usage-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const mounts = ["cpu,cpuacct", "memory", "blkio"].map(
    (name) => `1 1 0:1 / ${root}/${name} rw - cgroup cgroup rw,${name}\n`,
  );
  const files = {
    ...cgroupFiles,
    "self/mountinfo": `${mounts.join("")}1 1 0:1 / ${root}/unified rw - cgroup2 cgroup2 rw\n`,
    "7/cgroup": membership,
    "7/net/dev": "lo: 9 0 0 0 0 0 0 0 9\neth0: 5 0 0 0 0 0 0 0 6\n",
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return new ContainerUsage(join(root, "missing.sock"), new ManualClock(), root);
}

test.each([
  ["v1", v1, v1Files],
  ["v2", v2, v2Files],
  ["hybrid", `2:memory:/docker/c1\n1:blkio:/docker/c1\n${v2}`, { ...v1Files, ...v2Cpu }],
])("usage is read from the %s cgroup layout", async (_, membership, files) => {
  const { counters } = await onHost(membership, files).read([task], false);
  expect(counters.get(task.id)).toEqual({
    atMs: testEpoch,
    cpuSeconds: 1.5,
    memoryBytes: 700,
    disk: [30, 40],
    network: [5, 6],
  });
});

test("a task on the host's network is not charged for the host's traffic", async () => {
  const shared = aTask({
    ...task,
    networks: [{ network: { spec: { annotations: { name: "host" } } } }],
  });
  const { counters } = await onHost(v2, v2Files).read([shared], false);
  expect(counters.get(task.id)).toMatchObject({ memoryBytes: 700, network: undefined });
});

test("without access to the cgroups, the engine is asked only while someone is watching", async () => {
  const usage = onHost("0::/\n", {});
  expect((await usage.read([task], false)).problem).toContain("only on request");
  expect((await usage.read([task], true)).problem).toContain("from Docker Engine: connect ENOENT");
});
