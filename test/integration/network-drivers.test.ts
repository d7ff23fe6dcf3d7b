// Tests networks on real engines: driver options, multiple networks, and the errors that users see when hosts cannot
// reach each other.
import { beforeAll, describe, expect, test } from "vitest";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";

const isPossible = hasGoEngine("network-drivers.test.ts") && hasNetworkLabFor("network drivers");
const image = "swarmkit-test:latest";

describe.runIf(isPossible)("networks on two hosts", () => {
  let hosts: ContainerHosts;
  const ctl = (...words: readonly string[]) => hosts.local.mustCtl(...words);

  beforeAll(async () => {
    hosts = await ContainerHosts.start("nd", ["one", "two"]);
    return () => hosts.destroy();
  });

  /** A service with a task on each host. */
  async function start(name: string, ...networks: readonly string[]): Promise<void> {
    const flags = networks.flatMap((network) => ["--network", network]);
    await ctl(
      "service",
      "create",
      "--mode",
      "global",
      "--name",
      name,
      ...flags,
      image,
      "sleep",
      "1000",
    );
  }

  async function routesOf(task: string): Promise<string> {
    return await hosts.exec(task, "ip", "route");
  }

  test("a task of an internal network reaches its peers and nothing else", async () => {
    await ctl("network", "create", "--internal", "inner");
    await start("vault", "inner");
    const found = await hosts.exec("vault", "nslookup", "tasks.vault");
    const peers = [...found.matchAll(/^Address: ([\d.]+)$/gm)].map(([, address = ""]) => address);
    expect(peers).toHaveLength(2);
    for (const peer of peers) await hosts.exec("vault", "ping", "-c", "1", "-W", "3", peer);
    expect(await routesOf("vault")).not.toContain("default");
  });

  test("a task is on several networks, each with its own packets and port", async () => {
    const options = ["--opt", "com.docker.network.driver.mtu=1300", "--opt", "data-path-port=4790"];
    await ctl("network", "create", ...options, "small");
    await ctl("network", "create", "--driver", "bridge", "local");
    await start("broker", "inner", "small", "local");
    const links = await hosts.exec("broker", "ip", "link");
    for (const mtu of [1450, 1300, 1500]) expect(links).toContain(`mtu ${mtu} `);
    expect(await routesOf("broker")).toContain("default");
  });

  test("a driver of the engine has its options", async () => {
    await ctl("network", "create", "--driver", "macvlan", "--opt", "parent=eth0", "lan");
    await start("sensor", "lan");
    const [lan] = JSON.parse(await hosts.engine("one").docker("network", "inspect", "lan"));
    expect(lan).toMatchObject({ Driver: "macvlan", Options: { parent: "eth0" } });
  });

  test("a container that was started by hand is refused, with the reason", async () => {
    const run = hosts.engine("one").docker("run", "--rm", "--network", "inner", image, "true");
    await expect(run).rejects.toThrow("network inner is not attachable");
  });

  test("a closed port between hosts is named, until it is open", async () => {
    const doctor = (): Promise<string> => ctl("network", "doctor");
    expect(await doctor()).not.toContain("What is wrong");
    const chain = "inet closed in";
    const rules = [
      "add table inet closed",
      `add chain ${chain} { type filter hook input priority -300 ; }`,
      `add rule ${chain} udp dport 4789 drop`,
    ];
    await hosts.runOn("two", "nft", rules.join("; "));
    await hosts.until("the port to be named", doctor, /allow UDP port 4789 between/);
    await hosts.runOn("two", "nft", "delete table inet closed");
    await hosts.until("it to be open", doctor, /report no problems/);
  });
});
