// Tests the host faults that the network layer reports, with real kernel networking and engines.

import { beforeAll, describe, expect, test } from "vitest";
import { hostFaultsOf } from "../../packages/spec/src/fitness/index.ts";
import { ContainerHosts, productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible =
  hasGoEngine("overlay-host-faults.test.ts") && hasNetworkLabFor("network host faults");

describe.runIf(isPossible)("one of three hosts", () => {
  let hosts: ContainerHosts;
  const doctor = async () => (await hosts.local.ctl("network", "doctor")).stdout;

  beforeAll(async () => {
    hosts = await ContainerHosts.start("hf", ["one", "two", "three"], {
      ...productionHeartbeat,
      restartsEngines: true,
    });
    return () => hosts.destroy();
  });

  test("reports a blocked data path until it is open again", async () => {
    const web = ["--name", "web", "--mode", "global", "--publish", "8080:80"];
    await hosts.local.mustCtl("service", "create", ...web, "swarmkit-test:latest");
    const rule = ["INPUT", "-p", "udp", "--dport", "4789", "-j", "DROP"];
    await hosts.runOn("two", "iptables", "-I", ...rule);
    await untilFaults(/^two data-path 4789\/udp$/);
    await hosts.runOn("two", "iptables", "-D", ...rule);
    await untilFaults(/^$/);
  });

  test("reports Docker's lost NAT rules until Docker restarts", async () => {
    await hosts.runOn("three", "iptables", "-t", "nat", "-F");
    await untilFaults(/^three firewall-rules $/);
    expect(await doctor()).toMatch(/three: Docker's firewall rules.*restart Docker/s);
    await hosts.engine("three").crash();
    await untilFaults(/^$/);
  });

  test("reports a ruleset that was flushed while swarmd was stopped", async () => {
    const node = hosts.local.nodes.find(({ name }) => name === "two");
    await node?.stop();
    await hosts.runOn("two", "nft", "flush", "ruleset");
    node?.start();
    await untilFaults(/^two firewall-rules $/);
  });

  async function untilFaults(wanted: RegExp): Promise<void> {
    const list = async (): Promise<string> =>
      (await hosts.local.api.use((client) => client.call("ListNodes", {}))).nodes
        .flatMap(({ description }) =>
          hostFaultsOf(description?.engine).map(
            ({ detail, kind }) => `${description?.hostname} ${kind} ${detail}`,
          ),
        )
        .join();
    await hosts.until("the faults", list, wanted);
  }
});
