// Tests driver options, multiple networks, and the errors that users see when hosts cannot reach each other.
import { afterAll, expect, test } from "vitest";
import {
  clearSwarm,
  create,
  ctl,
  hosts,
  image,
  on,
  resolve,
  untilDiagnosed,
} from "./shared-hosts.ts";

export function networkDriversSuite(): void {
  afterAll(clearSwarm);

  test("a task on an internal network reaches its peers and has no default route", async () => {
    await ctl("network", "create", "--internal", "inner");
    await create("vault", "--mode", "global", "--network", "inner", image);
    const peers = await resolve("vault", "tasks.vault");
    expect(peers).toHaveLength(hosts.engines.size);
    for (const peer of peers) await hosts.exec("vault", "ping", "-c", "1", "-W", "3", peer);
    expect(await routesOf("vault")).not.toContain("default");
  });

  test("a task joins several networks, each with its own MTU and data path port", async () => {
    const options = ["--opt", "com.docker.network.driver.mtu=1300", "--opt", "data-path-port=4790"];
    await ctl("network", "create", ...options, "small");
    await ctl("network", "create", "--driver", "bridge", "local");
    await create("broker", "--network=inner", "--network=small", "--network=local", image);
    const links = await hosts.exec("broker", "ip", "link");
    for (const mtu of [1450, 1300, 1500]) expect(links).toContain(`mtu ${mtu} `);
    expect(await routesOf("broker")).toContain("default");
  });

  test("a network passes its options to the engine's driver", async () => {
    await ctl("network", "create", "--driver", "macvlan", "--opt", "parent=eth0", "lan");
    await create("sensor", "--network", "lan", ...on("one"), image);
    const [lan] = JSON.parse(await hosts.engine("one").docker("network", "inspect", "lan"));
    expect(lan).toMatchObject({ Driver: "macvlan", Options: { parent: "eth0" } });
  });

  test("a standalone container cannot join a network that is not attachable", async () => {
    const run = hosts.engine("one").docker("run", "--rm", "--network", "inner", image, "true");
    await expect(run).rejects.toThrow("network inner is not attachable");
  });

  test("network doctor reports a blocked VXLAN port until it is opened", async () => {
    expect(await ctl("network", "doctor")).not.toContain("What is wrong");
    const chain = "inet closed in";
    const rules = [
      "add table inet closed",
      `add chain ${chain} { type filter hook input priority -300 ; }`,
      `add rule ${chain} udp dport 4789 drop`,
    ];
    await hosts.runOn("two", "nft", rules.join("; "));
    await untilDiagnosed(/allow UDP port 4789 between/);
    await hosts.runOn("two", "nft", "delete table inet closed");
    await untilDiagnosed(/report no problems/);
  });
}

function routesOf(task: string): Promise<string> {
  return hosts.exec(task, "ip", "route");
}
