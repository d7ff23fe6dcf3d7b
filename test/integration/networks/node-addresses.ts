// Tests overlay networks over a second host interface with IPv4 and IPv6, and subnets that are exhausted or already in
// use.
import { afterAll, beforeAll, expect, test } from "vitest";
import { clearSwarm, create, ctl, hosts, image, on, untilDiagnosed } from "./shared-hosts.ts";

const names = ["one", "two"];
/** The response of the image's web server. */
const answer = /^swarmkit-test:latest$/m;
/** VXLAN and WireGuard get through by the second interface only. */
const firewall = `add table inet test
add chain inet test input { type filter hook input priority 0; }
add rule inet test input iifname eth0 udp dport { 4789, 51821 } drop`;

export function nodeAddressesSuite(): void {
  beforeAll(addSecondInterface);
  afterAll(clearSwarm);

  test("overlay traffic uses one node's data path address and the other's advertised address", async () => {
    await expectTraffic();
  });

  test("new subnets avoid the hosts' networks, and network doctor reports a requested overlap", async () => {
    // The rest of a host's /16 may be a cloud network.
    expect(await ctl("network", "inspect", "plain")).toContain("10.1.0.0/24");
    await ctl("network", "create", "--subnet", "10.0.1.128/25", "clash");
    await untilDiagnosed(/network clash overlaps.*10\.0\.1\.0\/24 on one/);
    await ctl("network", "rm", "clash");
  });

  test("a full subnet runs the tasks that fit, and explains why the others are pending", async () => {
    await ctl("network", "create", "--subnet", "10.9.0.0/29", "tiny");
    await create("many", "--detach", "--replicas", "4", "--network", "tiny", image);
    await hosts.local.untilOutput(["service", "ls"], /many .* 2\/4/);
    const full = "network tiny has no free address";
    expect(await ctl("service", "ps", "--no-trunc", "many")).toContain(full);
    expect(await ctl("task", "why", "many")).toContain(full);
    expect(await ctl("network", "doctor")).toContain(`${full} for 2 tasks of many`);
    await ctl("service", "rm", "many");
  });

  test("the data path address is the source IP, even if routing would choose another", async () => {
    await restart("two", "--data-path-addr", "10.0.1.12");
    await hosts.runOn(
      "one",
      "nft",
      "add rule inet test input ip saddr 10.0.1.2 udp dport 4789 drop",
    );
    await expectTraffic();
  });

  test("network doctor reports mixed IP versions, and overlays work once both nodes use IPv6", async () => {
    await restart("two", "--data-path-addr", "fd77::2");
    await untilDiagnosed(/IPv4 on one \(10\.0\.1\.1\); IPv6 on two \(fd77::2\)/);
    await restart("one", "--data-path-addr", "fd77::1");
    await hosts.runOn(
      "one",
      "nft",
      "add rule inet test input ip saddr 10.0.1.0/24 iifname data0 drop",
    );
    await expectTraffic();
    await create("late", ...on("one"), "--network", "plain", image);
    expect(await hosts.exec("late", "ip", "link", "show", "eth0")).toContain("mtu 1430");
    await untilDiagnosed(/report no problems/);
  });
}

async function addSecondInterface(): Promise<void> {
  const peer = ["peer", "name", "data0", "netns", String(hosts.engine("two").pid)];
  await hosts.runOn("one", "ip", "link", "add", "data0", "type", "veth", ...peer);
  for (const [at, name] of names.entries()) {
    const script = `ip addr add 10.0.1.${at + 1}/24 dev data0
      ip addr add 10.0.1.${at + 11}/24 dev data0
      ip addr add fd77::${at + 1}/64 dev data0 nodad
      ip link set data0 up`;
    await hosts.runOn(name, "sh", "-ec", script);
    await hosts.runOn(name, "nft", firewall);
  }
  await untilDiagnosed(/available on one, two/);
  await restart("one", "--data-path-addr", "data0");
  await restart("two", "--advertise-remote-api", "10.0.1.2:4242");
  await ctl("network", "create", "plain");
  await ctl("network", "create", "--opt", "encrypted", "sealed");
  await Promise.all([
    create("web", ...on("two"), "--network", "plain", "--publish", "8080:80", image),
    create("vault", ...on("two"), "--network", "sealed", image),
    create("caller", ...on("one"), "--network", "plain", "--network", "sealed", image),
  ]);
}

async function restart(name: string, ...flags: readonly string[]): Promise<void> {
  const node = hosts.local.nodes.find((other) => other.name === name);
  await node?.stop();
  node?.start(flags);
  await hosts.local.waitUntilServing();
  const address = flags[1] === "data0" ? "10.0.1.1" : (flags[1] ?? "").replace(":4242", "");
  const inspect = ["node", "inspect", "--format", "json", name];
  await hosts.local.untilOutput(inspect, new RegExp(`-addr": "${address}"`));
}

/** Through a virtual IP, an encrypted network and the routing mesh, each from one host to the other. */
async function expectTraffic(): Promise<void> {
  const get = ["timeout", "2", "wget", "-qO-"];
  for (const service of ["web", "vault"]) {
    await hosts.until(service, () => hosts.exec("caller", ...get, `http://${service}/`), answer);
  }
  const url = `http://${hosts.engine("one").address}:8080/`;
  await hosts.until("the mesh", () => hosts.runOutside("curl", "-sm", "2", url), answer);
}
