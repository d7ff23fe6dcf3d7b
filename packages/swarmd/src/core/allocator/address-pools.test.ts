import { getCodec } from "@swarmkit/proto";
import { parseSubnet } from "@swarmkit/spec";
import { addressPoolPolicy, subnetSizePolicy } from "@swarmkit/spec/overlay";
import { withPolicy } from "@swarmkit/spec/policies";
import { describe, expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { Allocator } from "./allocator.ts";

const aNetwork = (id: string) =>
  getCodec("Network").create({ id, spec: { annotations: { name: id } } });
const subnetOf = ({ view }: ComponentHarness, id: string) =>
  view.get("network", id)?.ipam?.configs[0]?.subnet;

test("the pools of the policies apply as soon as they are set, and networks keep their subnets", () => {
  const harness = new ComponentHarness([new Allocator()]);
  const cluster = aCluster({ defaultAddressPool: ["10.5.0.0/24"], subnetSize: 24 });
  harness.create("cluster", cluster);
  harness.start();
  harness.create("network", aNetwork("a"), aNetwork("b"));
  expect(subnetOf(harness, "b")).toBeUndefined();
  harness.change((tx) => {
    const stored = tx.get("cluster", cluster.id);
    const pooled = withPolicy(stored.spec, addressPoolPolicy, ["172.20.0.0/16"]);
    tx.update("cluster", { ...stored, spec: withPolicy(pooled, subnetSizePolicy, 26) });
  });
  expect([subnetOf(harness, "a"), subnetOf(harness, "b")]).toEqual([
    "10.5.0.0/24",
    "172.20.0.0/26",
  ]);
});

describe("host subnets", () => {
  function firstSubnet(ofLeader: string, ofNode: string, pools: string[] = []): string | undefined {
    const readHostSubnets = () => [parseSubnet(ofLeader) ?? []].flat();
    const harness = new ComponentHarness([new Allocator({ readHostSubnets })]);
    const engine = { labels: { "swarmkit.ts.host-subnets": ofNode } };
    harness.create("node", aNode({ description: { engine } }));
    harness.create("cluster", aCluster({ defaultAddressPool: pools }));
    harness.start();
    harness.create("network", aNetwork("back"));
    return subnetOf(harness, "back");
  }

  test("are avoided together with the rest of their cloud network", () => {
    expect(firstSubnet("10.0.16.0/20", "10.1.200.7/32,192.168.1.0/24")).toBe("10.2.0.0/24");
  });

  test("are still excluded if the pools lie in that network", () => {
    const ofNode = "10.0.1.7/32,10.0.2.0/23,nonsense";
    expect(firstSubnet("10.0.0.0/24", ofNode, ["10.0.0.0/16"])).toBe("10.0.4.0/24");
  });

  test("are used when the pools have nothing else", () => {
    expect(firstSubnet("", "10.0.0.0/8")).toBe("10.0.0.0/24");
  });
});
