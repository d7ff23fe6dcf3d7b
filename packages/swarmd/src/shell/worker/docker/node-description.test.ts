import { expect, test } from "vitest";
import type { DockerInfo } from "./engine-info.ts";
import { toDescription } from "./node-description.ts";

test("a node has the generic resources that its engine was configured with", () => {
  const GenericResources = [
    { DiscreteResourceSpec: { Kind: "ssd", Value: 3 } },
    { NamedResourceSpec: { Kind: "gpu", Value: "uuid-1" } },
  ];
  const info = { Name: "box", Plugins: {}, GenericResources } as unknown as DockerInfo;
  expect(toDescription(info, []).resources?.generic).toEqual([
    { discreteResourceSpec: { kind: "ssd", value: 3 } },
    { namedResourceSpec: { kind: "gpu", value: "uuid-1" } },
  ]);
});

test("a node reports only the network drivers that its tasks can use", () => {
  const Plugins = { Volume: ["local"], Network: ["overlay", "host", "bridge"] };
  const info = { Name: "box", Plugins, NCPU: 1, MemTotal: 1 } as unknown as DockerInfo;
  expect(toDescription(info, []).engine?.plugins).toEqual([
    { type: "Network", name: "bridge" },
    { type: "Network", name: "host" },
    { type: "Volume", name: "local" },
  ]);
});

test("a node reports why it does not support overlay networks", () => {
  const info = { Name: "box", Plugins: {}, Labels: ["disk=ssd"] } as unknown as DockerInfo;
  const hindrance = "nft not found on this host: install nftables";
  const { engine } = toDescription(info, [], { hasOverlays: false, hindrance });
  expect(engine?.labels).toEqual({ disk: "ssd", "swarmkit.ts.networks": hindrance });
});

test.each([
  [{}, undefined],
  [{ CgroupVersion: "2" }, "swappiness"],
  [{ MemoryLimit: false }, "memory,swap,swappiness"],
  [{ SwapLimit: false, PidsLimit: false, CpuCfsQuota: false }, "cpu,pids,swap"],
])("an engine with %j discards the limits %s", (lacks, limits) => {
  const all = { MemoryLimit: true, SwapLimit: true, PidsLimit: true, CpuCfsQuota: true };
  const info = { Name: "box", Plugins: {}, ...all, ...lacks } as unknown as DockerInfo;
  expect(toDescription(info, []).engine?.labels["swarmkit.ts.discarded-limits"]).toBe(limits);
});
