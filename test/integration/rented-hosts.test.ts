// Tests rented hosts: on a public network with untrusted hosts, with several addresses, and hardened with
// userns-remap. The swarm starts on the previous release. The tests run in order.
import { chmodSync } from "node:fs";
import { beforeAll, describe, expect, test } from "vitest";
import { readNodeStatus } from "../../packages/swarmctl/src/client/node-status.ts";
import { removeOrphanedFilterScript } from "../../packages/swarmctl/src/hosts/up/host-files.ts";
import { macOf } from "../../packages/swarmd/src/core/network/addresses.ts";
import { sendersTable } from "../../packages/swarmd/src/core/network/sender-rules.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";

const what = "rented hosts";
const isPossible =
  hasGoEngine("rented-hosts.test.ts") && hasNetworkLabFor(what) && (await hasReleaseFor(what));
const image = "swarmkit-test:latest";
const remapped = {
  "daemon.json": '{"userns-remap": "nobody:nogroup"}',
  subuid: "nobody:200000:65536\n",
  subgid: "nobody:200000:65536\nnogroup:200000:65536\n",
};

let hosts: ContainerHosts;
const ctl = (line: string) => hosts.local.mustCtl(...line.split(" "));
const on = (name: string, script: string) => hosts.runOn(name, "sh", "-ec", script);
const ping = async (task: string, target: string, flags = "-c 1") =>
  await hosts.exec(
    task,
    "sh",
    "-c",
    `ping -q -W 1 ${flags} ${await hosts.addressOf(target, "back")}`,
  );

beforeAll(async () => {
  if (!isPossible) return;
  hosts = await ContainerHosts.start("rh", ["one", "two"], {
    swarmd: (await buildRelease()).swarmd,
    files: { three: remapped },
    prepare: async ({ path }) => chmodSync(path, 0o711),
  });
  for (const name of ["one", "two"]) await sendFromAnotherAddress(name, 100);
  await ctl("network create back");
  await Promise.all(["one", "two"].map((name) => create(name)));
  await hosts.runOutside("sh", "-ec", await describeIntruder());
  return () => hosts.destroy();
});

describe.runIf(isPossible)(what, () => {
  test("an upgrade shuts out other hosts, and loses no packet between nodes", async () => {
    expect(await countIntrusions()).toBe(3);
    const pinging = ping("on-one", "on-two", "-i 0.1 -c 200");
    await Promise.all(hosts.local.nodes.map((node) => node.upgrade()));
    for (const name of ["one", "two"]) await untilFiltered(name);
    expect(await countIntrusions()).toBe(0);
    expect(await pinging).toContain(" 0% packet loss");
    await ping("on-two", "on-one");
  });

  test("a worker tells doctor that its data path is not encrypted", async () => {
    const status = await readNodeStatus(hosts.local.nodes[1].controlSocket);
    expect(status).toMatchObject({ plaintextAddress: hosts.engine("two").address });
  });

  test("a node's new source address is accepted", async () => {
    await sendFromAnotherAddress("two", 150);
    await hosts.until("an answer", () => ping("on-two", "on-one"), / 0% packet loss/);
  });

  test("the rules return after a flush, and stay while swarmd is stopped", async () => {
    await on("two", "nft delete table inet swarmkit-senders; iptables -A FORWARD -j DROP");
    await untilFiltered("two");
    const [, two] = hosts.local.nodes;
    await two.stop();
    expect(await countIntrusions()).toBe(0);
    await ping("on-one", "on-two");
    two.start();
  });

  test("a repair leaves the rules as they were, so that an idle node finds no drift", async () => {
    await hosts.local.nodes[1].waitUntilReady();
    const chains = ["arriving", "overlay"].map((it) => `list chain inet swarmkit-senders ${it}`);
    const list = (flags = "") => on("one", chains.map((it) => `nft ${flags} ${it}`).join("; "));
    const [rules, handles] = [await list(), await list("--handle")];
    await on("one", "iptables -A FORWARD -j DROP");
    await hosts.until("a repair", async () => `${(await list("--handle")) !== handles}`, /true/);
    expect(await list()).toBe(rules);
  });

  test("a node with userns-remap joins, and its first task is reached and resolves names", async () => {
    const three = await hosts.local.startWorker("three");
    await three.waitUntilReady();
    await three.upgrade();
    await three.waitUntilReady();
    await create("three", "--publish 8080:80");
    await ping("on-two", "on-three");
    expect(await hosts.exec("on-three", "cat", "/proc/self/uid_map")).toMatch(/0 +200000/);
    expect(await hosts.exec("on-three", "wget", "-qO-", "on-one")).toBe(`${image}\n`);
    const url = `http://${hosts.engine("one").address}:8080/`;
    await hosts.until("the port", () => hosts.runOutside("curl", "-sm", "2", url), /swarmkit-test/);
    expect(await ctl("network doctor")).toContain("report no problems");
  });

  test("a removed node's other address is no longer accepted", async () => {
    const address = await sendFromAnotherAddress("three", 100);
    await hosts.runOutside("sh", "-ec", rewriteSource(address));
    const count = async () => `${await countIntrusions()}`;
    await hosts.until("the address to be learned", count, /3/);
    await ctl("node rm --force three");
    await hosts.until("the address to be revoked", count, /0/);
    await ping("on-two", "on-one");
  });

  test("an installer removes the rules only for a release that does not maintain them", async () => {
    const [, two] = hosts.local.nodes;
    await two.stop();
    const install = (program: string) =>
      on(
        "two",
        `prefix=$(mktemp -d); mkdir -p $prefix/lib/swarmkit; echo ${program} > $prefix/lib/swarmkit/swarmd.cjs
        echo ${sendersTable} > $prefix/lib/swarmkit/swarmd.cjs.dpkg-tmp
        ${removeOrphanedFilterScript("$prefix")}rm -r $prefix; nft list tables`,
      );
    expect(await install(sendersTable)).toContain(sendersTable);
    expect(await install("older")).not.toContain(sendersTable);
    two.start();
    await two.waitUntilReady();
  });
});

describe.runIf(isPossible)("address pools", () => {
  test("new networks and pools avoid a worker's Docker networks", async () => {
    await on(
      "two",
      "ip link add br-0123456789ab up type bridge; ip address add 10.0.2.1/24 dev br-0123456789ab",
    );
    await hosts.local.untilOutput(
      ["node", "inspect", "--format", "json", "two"],
      /10\.0\.2\.0\/24/,
    );
    await ctl("network create beside");
    await hosts.local.untilOutput(["network", "inspect", "beside"], /10\.1\.0\.0\/24/);
    await expect(ctl("cluster update --default-addr-pool 10.0.2.0/24")).rejects.toThrow(
      "10.0.2.0/24 on two",
    );
  });

  test("a new address pool applies to new networks", async () => {
    await ctl(
      "cluster update --default-addr-pool 172.20.0.0/16 --default-addr-pool-mask-length 26",
    );
    await ctl("network create later");
    await hosts.local.untilOutput(["network", "inspect", "later"], /172\.20\.0\.0\/26/);
    expect(await ctl("network inspect back")).toContain("10.0.1.0/24");
  });
});

function create(name: string, flags = "--restart-delay 1s"): Promise<string> {
  const place = `--network back --constraint node.hostname==${name}`;
  return ctl(`service create --name on-${name} ${place} ${flags} ${image}`);
}

/** The address is not the one that the swarm knows, and the managers' connections do not reveal it. */
async function sendFromAnotherAddress(name: string, offset: number): Promise<string> {
  const address = hosts.engine(name).address.replace(/\d+$/, (last) => `${Number(last) + offset}`);
  await on(name, `ip address add ${address}/24 dev eth0; ${rewriteSource(address)}`);
  return address;
}

function rewriteSource(address: string): string {
  return `nft 'add table ip other; delete table ip other; add table ip other
    add chain ip other source { type filter hook output priority raw; }
    add rule ip other source udp dport 4789 ip saddr set ${address}'`;
}

/** Connects the machine outside the swarm to the network, as far as sending to the task on host two. */
async function describeIntruder(): Promise<string> {
  const task = await hosts.addressOf("on-two");
  return `ip link add vx up type vxlan id 4097 dstport 4789 remote ${hosts.engine("two").address}
    ip address add 10.0.1.200/24 dev vx
    ip neigh add ${task} lladdr ${macOf(task)} dev vx`;
}

/** Sends three packets from outside, and returns how many the task received. */
async function countIntrusions(): Promise<number> {
  const read = async () => {
    const counters = await hosts.exec("on-two", "grep", "^Udp: [0-9]", "/proc/net/snmp");
    return Number(counters.split(" ")[2]);
  };
  const before = await read();
  const target = `/dev/udp/${await hosts.addressOf("on-two")}/9`;
  await hosts.runOutside("bash", "-ec", `for _ in 1 2 3; do echo > ${target}; done`);
  return (await read()) - before;
}

async function untilFiltered(name: string): Promise<void> {
  const list = () => on(name, "nft list chain inet swarmkit-senders overlay");
  await hosts.until(`the rules of ${name}`, list, /^\s*drop$/m);
}
