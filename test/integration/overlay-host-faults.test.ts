// Tests host faults and unusual hosts in the network layer, with real kernel networking and engines.

import { describe, expect, test } from "vitest";
import { hostFaultsOf } from "../../packages/spec/src/fitness/index.ts";
import { productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { stopEngine } from "../../scripts/lib/hosts/faults/process-faults.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import {
  callFromHost,
  callFromTask,
  countContainers,
  create,
  ctl,
  hosts,
  image,
  on,
  resolve,
  useHosts,
} from "./networks/shared-hosts.ts";

const isPossible =
  hasGoEngine("overlay-host-faults.test.ts") && hasNetworkLabFor("network host faults");

describe.runIf(isPossible)("one of three hosts", () => {
  const doctor = async () => (await hosts.local.ctl("network", "doctor")).stdout;

  const options = { ...productionHeartbeat, restartsEngines: true, confined: "two" };
  useHosts("hf", ["one", "two", "three"], options);

  test("connects two subnets, and serves DNS although its engine has its own mounts", async () => {
    await ctl("network", "create", "--subnet", "10.50.0.0/29", "--subnet", "10.50.1.0/28", "split");
    await create("web", "--network", "split", "--mode", "global", "--publish", "8080:80", image);
    await create("caller", "--network", "split", ...on("two"), image);
    expect(String(await resolve("caller", "tasks.web"))).toMatch(/^(10\.50\.0\.\d,?){3}$/);
    expect(String(await resolve("web", "caller"))).toMatch(/^10\.50\.1\.\d+$/);
    expect(countContainers(await callFromTask("caller", "web", 30))).toBe(3);
    expect(countContainers(await callFromTask("web", "caller", 3))).toBe(1);
    expect(await doctor()).not.toContain("namespaces");
  });

  test("is avoided while its engine is stopped, although the manager is down", async () => {
    const untilBackends = async (count: number, timeoutMs?: number): Promise<void> => {
      const list = async () => String((await resolve("caller", "tasks.web")).length);
      await hosts.until("the DNS answer", list, new RegExp(`^${count}$`), timeoutMs);
      const call = async () => {
        const viaMesh = await callFromHost("two", hosts.engine("three").address, 30);
        return [viaMesh, await callFromTask("caller", "web", 30)].map(countContainers).join();
      };
      await hosts.until("the rules", call, new RegExp(`^${count},${count}$`), timeoutMs);
      expect(countContainers(await callFromHost("two", "127.0.0.1", 30))).toBe(count);
    };
    const [manager] = hosts.local.nodes;
    await manager?.stop("SIGKILL");
    const startEngine = await stopEngine(hosts.engine("three"));
    await untilBackends(2, 5000);
    await startEngine();
    await untilBackends(3);
    manager?.start();
    await hosts.local.waitUntilServing();
  });

  test("reports a blocked data path until it is open again", async () => {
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
