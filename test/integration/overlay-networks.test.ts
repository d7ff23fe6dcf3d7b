// Tests overlay networks on three hosts, with real kernel networking and engines. The suites share the hosts.
import { describe, expect, test } from "vitest";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { networkDriversSuite } from "./networks/network-drivers.ts";
import { networkKindsSuite } from "./networks/network-kinds.ts";
import { overlayFaultsSuite } from "./networks/overlay-faults.ts";
import { overlayTrafficSuite } from "./networks/overlay-traffic.ts";
import { ctl, hosts, useHosts } from "./networks/shared-hosts.ts";

const title = "overlay networks";

describe.runIf(hasGoEngine("overlay-networks.test.ts") && hasNetworkLabFor(title))(title, () => {
  useHosts("o", ["one", "two", "three"]);

  describe("services on three hosts", overlayTrafficSuite);
  describe("network options", networkDriversSuite);
  describe("IPv6, encryption and attachments", networkKindsSuite);

  test("a host that leaves the swarm removes its namespaces and firewall rules", async () => {
    const leaving = hosts.local.nodes.find(({ name }) => name === "three");
    if (leaving === undefined) throw new Error("there is no host three");
    await hosts.until("the ingress network", () => hosts.listNamespaces("three"), /sk-/);
    await hosts.local.mustCtlOn(leaving, "swarm", "leave");
    await leaving.waitUntilEnded();
    expect(await hosts.listNamespaces("three")).toBe("");
    expect(await hosts.runOn("three", "nft", "list", "tables")).not.toContain("swarmkit");
    await ctl("node", "rm", "--force", "three");
  });

  // This one removes Docker's firewall rules, so it comes last.
  describe("tasks on two hosts", overlayFaultsSuite);
});
