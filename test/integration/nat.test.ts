// Tests overlay networks across real nftables routers: two workers behind one masquerading router, and one behind another.
// The tests build on each other.
import { describe, expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import {
  create,
  ctl,
  hosts,
  image,
  on,
  untilDiagnosed,
  useHosts,
} from "./networks/shared-hosts.ts";

const title = "nodes behind NAT";
const isPossible = hasGoEngine("nat.test.ts") && hasNetworkLabFor(title);
const names = ["public", "desk", "rack", "cloud"];
const routers = { desk: "office", rack: "office", cloud: "provider" };
const transferBytes = 1_000_000;
/** A fault is reported after two rounds of probes. */
const diagnosisMs = 100_000;

describe.runIf(isPossible)(title, { timeout: 240_000 }, () => {
  useHosts("nat", names, { ...productionHeartbeat, routers });
  describe("turning encryption on", encryptionSuite);
  describe("a changing path", pathSuite);
});

function encryptionSuite() {
  test("network doctor recognizes NAT, and its advice connects the running tasks", async () => {
    await ctl("network", "create", "--ipv6", "plain");
    const echoing = ["--entrypoint", "nc", image, "-ll", "-p", "7", "-e", "cat"];
    await Promise.all(
      names.map((name, index) =>
        create(name, "--network", "plain", "-p", `${7000 + index}:7`, ...on(name), ...echoing),
      ),
    );
    const report = await untilDiagnosed(
      /NAT of desk: .*cluster update --encrypt-networks/,
      diagnosisMs,
    );
    expect(report).toContain("desk is behind NAT: its address is 192.168.200.2");
    expect(report).not.toContain("public is behind NAT");
    const before = await listContainers();
    await ctl("cluster", "update", "--encrypt-networks");
    for (const name of names.slice(1)) await untilConnected("public", name);
    await untilConnected("desk", "rack");
    await expectTransfers();
    expect(await listContainers()).toEqual(before);
  });

  test("nodes behind different routers connect once one router forwards the port", async () => {
    await untilDiagnosed(
      /cloud and desk cannot reach.*\n.*different NATs.*forward UDP port 51821/,
      diagnosisMs,
    );
    await (await hosts.router("provider")).forwardPort(51_821, hosts.engine("cloud").address);
    await untilConnected("cloud", "desk");
    await untilDiagnosed(/report no problems/, diagnosisMs);
  });

  test("a host with one-to-one NAT can name its public address", async () => {
    const provider = await hosts.router("provider");
    await provider.mapTo(hosts.engine("cloud").address);
    await provider.run("conntrack -F");
    await restart("cloud", ["--data-path-addr", provider.address]);
    await untilConnected("public", "cloud");
    await untilConnected("rack", "cloud");
  });

  test("the tunnel gives no access to the hosts behind the router", async () => {
    const [address = ""] =
      /24[67][\d.]+/.exec(await hosts.runOn("desk", "ip", "-br", "addr", "show", "sk-wg")) ?? [];
    const ping = (host) => hosts.runOn(host, "busybox", "ping", "-c1", "-W1", address);
    await ping("desk");
    await expect(ping("public")).rejects.toThrow();
  });
}

function pathSuite() {
  test("large transfers pass a path with an MTU of 1280 that drops fragments", async () => {
    await (await hosts.router("office")).limitMtu(1280);
    for (const name of ["public", "desk"]) await untilRoutes(name, /(mtu 1216.*){2}/s);
    await expectTransfers();
    // These datagrams are fragmented inside the tunnel.
    for (const flags of ["-4 -s1400", "-4 -s5000", "-6 -s1400"]) {
      await hosts.exec("public", "sh", "-c", `ping -c1 -W5 ${flags} tasks.desk`);
    }
  });

  test("the measured MTU outlasts swarmd, and rises with the path's", async () => {
    await restart("public");
    await expectTransfers();
    await (await hosts.router("office")).limitMtu(1500);
    await untilRoutes("public", /(mtu 1440.*){4}/s);
  });

  test("traffic resumes after the router changes its address, and no task is replaced", async () => {
    const before = await listContainers();
    await (await hosts.router("office")).changeAddress("192.0.2.99");
    await untilConnected("public", "desk");
    await untilDiagnosed(/(know it as 192\.0\.2\.99.*){2}/s, diagnosisMs);
    await untilConnected("cloud", "desk");
    await untilConnected("rack", "desk");
    expect(await listContainers()).toEqual(before);
  });

  test("without the policy, the tunnel is removed, and unencrypted traffic passes one-to-one NAT", async () => {
    await ctl("cluster", "update", "--encrypt-networks=false");
    await hosts.until(
      "the tunnel to go",
      () => hosts.runOn("public", "ip", "link"),
      /^(?!.*sk-wg)/s,
    );
    await untilConnected("public", "cloud");
    await untilConnected("cloud", "public");
    await echo(await hosts.launcherOutside(), hosts.engine("public").address, 7003);
    // The nodes behind the masquerading router need the tunnel.
    const masqueraded = hosts.local.nodes.filter(({ name }) => routers[name] === "office");
    for (const node of masqueraded) await node.stop();
    await ctl("node", "rm", "--force", "desk", "rack");
    await untilDiagnosed(/report no problems/, diagnosisMs);
  });

  test("TCP on an unencrypted network follows the MTU of one host's interface", async () => {
    await hosts.runOn("cloud", "ip", "link", "set", "eth0", "mtu", "1280");
    const rules = () =>
      hosts.runOn("cloud", "ip", "-all", "netns", "exec", "nft", "list", "ruleset");
    await hosts.until("both networks to clamp the MSS", rules, /(maxseg size set 1190.*){2}/s);
    await echo(await hosts.launcherOutside(), hosts.engine("public").address, 7003);
  });
}

/** Covers a task's address in both IP versions, a virtual IP, and the routing mesh, each in both directions. */
async function expectTransfers() {
  const launcher = await hosts.launcherOf("public");
  const answers = await hosts.exec("public", "sh", "-c", "nslookup desk.; nslookup tasks.desk.");
  const addresses = [...answers.matchAll(/^Address: (\S+)$/gm)].map(([, address]) => address);
  expect(addresses).toHaveLength(4);
  for (const address of addresses) await echo(launcher, address, 7);
  await echo(await hosts.launcherOutside(), hosts.engine("public").address, 7001);
}

async function echo([program, ...words], address, port) {
  const script = `head -c ${transferBytes} /dev/zero | timeout 30 busybox nc ${address} ${port} | wc -c`;
  const { stdout } = await runOrThrow(program, [...words, "sh", "-c", script], {
    timeoutMs: 40_000,
  });
  expect(Number(stdout), `bytes echoed by ${address}`).toBe(transferBytes);
}

function untilConnected(from, to) {
  const ask = () => hosts.exec(from, "sh", "-c", `echo hello | nc -w 2 ${to} 7`);
  return hosts.until(`${from} to reach ${to}`, ask, /^hello/);
}

function untilRoutes(name, wanted) {
  const ask = () => hosts.runOn(name, "ip", "route", "show", "table", "29550");
  return hosts.until(`the routes of ${name}`, ask, wanted);
}

function listContainers() {
  return Promise.all(names.map((name) => hosts.engine(name).docker("ps", "-q")));
}

async function restart(name, flags = []) {
  const node = hosts.local.nodes.find((each) => each.name === name);
  await node.stop();
  node.start(flags);
  await node.waitUntilReady();
}
