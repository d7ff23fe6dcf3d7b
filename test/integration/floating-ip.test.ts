// Tests the floating IP with real keepalived, on three hosts whose firewalls drop VRRP and the heartbeats. The tests run in order.
import { hash } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts, productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { cutBetween, cutOneWay } from "../../scripts/lib/hosts/faults/network-faults.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const what = "the floating IP";
const isPossible =
  hasGoEngine("floating-ip.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["keepalived"]);
const names = ["one", "two", "three"];
const address = "192.0.2.100";
/** The machine outside is the fourth of the lab. */
const client = "192.0.2.4";
const requestIntervalMs = 50;
const takeoverMsMax = 5000;

let hosts: ContainerHosts;
const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));
const call = (seconds: number) =>
  hosts.runOutside("curl", "-sS", "-m", String(seconds), `http://${address}:8080/cgi-bin/caller`);

async function listHolders(among = names): Promise<string> {
  const shown = await Promise.all(among.map((name) => hosts.runOn(name, "ip", "address")));
  return among.filter((_, index) => shown[index]?.includes(address)).join();
}

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    hosts = await ContainerHosts.start("v", names, productionHeartbeat);
    for (const name of names)
      await hosts.runOn(
        name,
        "sh",
        "-c",
        "iptables -A INPUT -p 112 -j DROP; iptables -A INPUT -p udp --dport 791 -j DROP",
      );
    await ctl(
      "service create --name web --constraint node.hostname==two --publish 8080:80 --no-resolve-image --update-monitor 1s swarmkit-test:latest",
    );
    await hosts.launcherOutside();
  });

  afterAll(() => hosts?.destroy());

  test("stays on its node when peers are added, and when a used address is refused", async () => {
    const late = hosts.local.nodes.slice(1);
    for (const node of late) await node.stop();
    await ctl(`cluster update --floating-ip ${address}`);
    await withoutFailure(async () => {
      for (const node of late) node.start();
      await hosts.until("a standby", () => ctl("status"), /100 on one\n.*none/s);
    });
    await expect(
      ctl(`cluster update --floating-ip ${hosts.engine("two").address}`),
    ).rejects.toThrow("address of node two");
    await withoutFailure(() =>
      expect(ctl(`cluster update --floating-ip ${client}`)).rejects.toThrow("in use by"),
    );
    expect(await listHolders()).toBe("one");
  });

  test("stays during a cut between two hosts, and leaves a deaf holder, and a drained one", async () => {
    const [one, , three] = names.map((name) => hosts.engine(name));
    await hosts.until("three candidates", () => ctl("status"), /100 on one\n.*none/s);
    // The hosts share /run with each other and with other labs.
    const key = hash("sha256", hosts.local.nodes[2].stateDirectory).slice(0, 8);
    const abstains = () => hosts.runOn("three", "cat", `/run/swarmkit-vrrp-${key}/abstains`);
    const join = await cutBetween(one, three);
    await hosts.until("the standby to abstain", abstains, /^1/);
    expect(await listHolders()).toBe("one");
    await join();
    await hosts.until("the standby to compete", abstains, /^0/);
    const lift = await cutOneWay(one, "deaf");
    const successor = await hosts.until("the handover", listHolders, /^(two|three)$/);
    await hosts.until("an answer", () => call(0.5), /^\d/);
    await lift();
    await hosts.until("a healthy swarm", () => ctl("status"), /100 on \w+\n.*none/s);
    expect(await listHolders()).toBe(successor);
    for (const name of ["two", "three"]) await ctl(`node update --availability drain ${name}`);
    await hosts.until("the handover", listHolders, /^one$/);
    for (const name of ["two", "three"]) await ctl(`node update --availability active ${name}`);
    await hosts.until("the service", () => call(1), /^\d/);
  });

  test("stays while each swarmd restarts and a peer is removed", async () => {
    await withoutFailure(async () => {
      for (const node of hosts.local.nodes) {
        await node.upgrade();
        await node.waitUntilReady();
      }
      await ctl("node remove --force three");
      await hosts.local.nodes[2]?.waitUntilEnded();
    });
    expect(await listHolders()).toBe("one");
  });

  test("moves without a quorum when the leader loses power, and is released", async () => {
    await hosts.lose("one");
    const lostAt = performance.now();
    await hosts.until("an answer", () => call(0.5), /^\d/);
    expect(performance.now() - lostAt).toBeLessThan(takeoverMsMax);
    await hosts.powerOn("one");
    await hosts.until("a healthy swarm", () => ctl("status"), /100 on two\n.*none/s);
    await ctl("cluster update --floating-ip none");
    await hosts.until("the release", listHolders, /^$/);
  });
});

async function withoutFailure(work: () => Promise<unknown>): Promise<void> {
  let isDone = false;
  const keepCalling = async (): Promise<void> => {
    for (; !isDone; await setTimeout(requestIntervalMs)) await call(2);
  };
  const working = work().finally(() => {
    isDone = true;
  });
  await Promise.all([working, keepCalling()]);
}
