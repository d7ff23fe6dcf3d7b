import { expect, test } from "vitest";
import { aTask } from "../../../../testing/builders.ts";
import { attachedNetworks, networkIdLabel } from "./networks.ts";
import { holdsSubnetOf, isPredecessor } from "./obsolete-networks.ts";

const network = {
  id: "new",
  spec: { annotations: { name: "app" } },
  ipam: { configs: [{ subnet: "10.0.1.0/24" }] },
};
const [wanted] = attachedNetworks(aTask({ networks: [{ network }] }));
if (wanted === undefined) throw new Error("the task has a network");

const current = { Name: "app", Driver: "swarmkit", Internal: false, ...withSubnet("10.0.1.0/24") };

test.each([
  ["has its id", { Labels: { [networkIdLabel]: "new" } }, false],
  ["has another id", { Labels: { [networkIdLabel]: "old" } }, true],
  ["has another id and driver", { Labels: { [networkIdLabel]: "old" }, Driver: "bridge" }, true],
  ["has no id and the same settings", {}, false],
  ["has no id and another subnet", withSubnet("10.0.2.0/24"), true],
  ["has no id and another prefix length", withSubnet("10.0.1.0/25"), true],
  ["has no id and is internal", { Internal: true }, true],
  ["is the administrator's", { Driver: "bridge", ...withSubnet("10.0.2.0/24") }, false],
])("whether a network of the same name that %s is a predecessor", (_, change, expected) => {
  expect(isPredecessor({ ...current, ...change }, wanted)).toBe(expected);
});

test.each([
  ["app", "10.0.1.0/24", false],
  ["other", "10.0.1.0/24", true],
  ["other", "10.0.0.0/16", true],
  ["other", "10.0.2.0/24", false],
])("whether network %s with %s holds the subnet", (Name, subnet, expected) => {
  expect(holdsSubnetOf({ ...current, Name, ...withSubnet(subnet) }, wanted)).toBe(expected);
});

function withSubnet(Subnet: string) {
  return { IPAM: { Driver: "default", Config: [{ Subnet }] } };
}
