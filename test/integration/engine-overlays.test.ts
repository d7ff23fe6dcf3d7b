// Tests overlay networks shared by Docker and swarmd nodes under a swarmd manager. engine-migration.test.ts has Docker
// managers. Docker nodes need IPVS for VIPs and the routing mesh, and ESP for encrypted networks. `pnpm kernel-host`
// provides both.

import { existsSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ContainerCaller } from "../lib/apps/container-caller.ts";
import { untilTasksConnect } from "./networks/mixed-tasks.ts";

const title = "an overlay network shared by Docker and swarmd nodes";
const isPossible = hasGoEngine("engine-overlays.test.ts") && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";
const hasIpvs = await hasModule("ip_vs");
const hasIpsec = await hasModule("esp4");
/** A standalone container on the first Docker node. */
const guest = "hand";

const pingCount = 1200;

let hosts: ContainerHosts;

describe.runIf(isPossible)(title, () => {
  beforeAll(startSwarm);
  afterAll(() => hosts?.destroy());

  test("connects a service's tasks on all nodes", () => untilTasksConnect(hosts, "web", [guest]));
  test("resolves names across both kinds of node", testNames);
  test("routes published ports of swarmd nodes to tasks on Docker nodes", async () => {
    await untilVisited("one", 8082);
  });
  test.runIf(hasIpvs)(
    "routes virtual IPs and published ports of Docker nodes to swarmd's tasks",
    async () => {
      await untilAnswered(guest, "ours");
      await untilVisited("docker", 8081);
    },
  );
  test("translates the published port for requests from Docker's routing mesh", testTranslation);
  test.runIf(hasIpsec)(
    "connects both kinds of node over an IPsec-encrypted network",
    testEncryption,
  );
  test("fails no request while swarmd's tasks are updated", testUpdate);
  test("accepts a Docker node's packets from an address that the swarm does not know", testSource);
  test("loses no packet while a swarmd is killed and restarted", testRestart);
  test("stops resolving the name of a removed service", async () => {
    await ctl("service", "rm", "ours");
    await hosts.until("its name to go", () => ping(guest, "tasks.ours", 1), /bad address/);
  });
});

/** Where there is no modprobe, the kernel has what it has. */
async function hasModule(name: string): Promise<boolean> {
  if (existsSync(`/sys/module/${name}`)) return true;
  const loaded = await run("modprobe", [name]).catch(() => undefined);
  return (
    loaded?.status === 0 ||
    skip(`parts of ${title}`, `the kernel has no module ${name}`, { isOptional: true })
  );
}

async function startSwarm(): Promise<void> {
  // Docker nodes drop the tasks of a swarmd that is silent for 5 s, which a restart must not take. With fewer than
  // four members, they would not wait for each other's confirmation.
  hosts = await ContainerHosts.start("eo", ["one", "two"]);
  for (const name of ["docker", "docker-2"]) await hosts.addDocker(name);
  await ctl("network", "create", "back", "--attachable");
  const create = (name: string, ...flags: readonly string[]) =>
    ctl(
      "service",
      "create",
      "--no-resolve-image",
      "--network",
      "back",
      "--name",
      name,
      ...flags,
      image,
    );
  const place = (name: string) => ["--constraint", `node.hostname==${name}`];
  // Without a health check, Docker nodes call a task before its program listens.
  const check = [
    "--health-cmd",
    "wget -q -O /dev/null http://127.0.0.1/",
    "--health-interval",
    "2s",
  ];
  await Promise.all([
    create("web", "--mode", "global", "--endpoint-mode", "dnsrr"),
    create("ours", ...place("two"), ...check, "--publish", "8081:80", "--update-monitor", "1s"),
    create("theirs", ...place("docker"), "--publish", "8082:80"),
  ]);
  await docker("run", "--detach", "--name", guest, "--network", "back", image);
}

async function testNames(): Promise<void> {
  await untilAnswered(guest, "tasks.ours");
  for (const name of ["theirs", "tasks.theirs", guest]) {
    const ask = (): Promise<string> => hosts.exec("ours", "ping", "-c", "1", "-W", "1", name);
    await hosts.until(`${name} to answer`, ask, / 0% packet loss/);
  }
}

async function testTranslation(): Promise<void> {
  const address = await hosts.addressOf("ours", "ingress");
  // From there Docker's IPVS sends them, which not every kernel has.
  const mesh = `--net=${hosts.engine("docker").path}/exec/netns/ingress_sbox`;
  const visit = (): Promise<string> =>
    hosts.runOn("docker", "nsenter", mesh, "curl", "-sS", `http://${address}:8081/`);
  await hosts.until("our task to answer", visit, /./);
}

async function testRestart(): Promise<void> {
  const address = await hosts.addressOf("ours", "back");
  const start = new Date().toISOString();
  const pings = ping(guest, address, pingCount);
  const node = hosts.local.nodes.find(({ name }) => name === "two");
  await node?.stop();
  node?.start();
  // Otherwise Docker nodes would see the two restarts as one long outage.
  const findGossip = (): Promise<string> => hosts.runOn("two", "ss", "-Htln", "sport = :7946");
  await hosts.until("swarmd to rejoin the gossip", findGossip, /LISTEN/);
  await untilAnswered(guest, "tasks.ours");
  // The pings must outlast the time after which Docker declares a silent node failed.
  expect(Date.now() - Date.parse(start)).toBeLessThan(pingCount * 20 - 6000);
  await node?.stop("SIGKILL");
  node?.start();
  const answers = new Set(
    [...(await pings).matchAll(/seq=(\d+)/g)].map(([, number]) => Number(number)),
  );
  const missed = Array.from({ length: pingCount }, (_, number) => number).filter(
    (it) => !answers.has(it),
  );
  // On a busy machine, a restart can take so long that Docker declares the node failed.
  const gossip = readFileSync(hosts.engine("docker").logFile, "utf8").match(
    /.*(Suspect|change state).*/g,
  );
  const lost = `lost ${missed[0]} to ${missed.at(-1)} of the pings since ${start}`;
  expect(missed.length, [lost, ...(gossip ?? [])].join("\n")).toBe(0);
  await untilAnswered(guest, "tasks.ours");
}

async function testEncryption(): Promise<void> {
  await ctl("network", "create", "--attachable", "--opt", "encrypted", "vault");
  const create = ["service", "create", "--no-resolve-image", "--network", "vault"];
  await ctl(...create, "--name", "safe", "--constraint", "node.hostname==two", image);
  await docker("run", "--detach", "--name", "visitor", "--network", "vault", image);
  await untilAnswered("visitor", "tasks.safe");
}

async function testUpdate(): Promise<void> {
  const names = ["--endpoint-mode", "dnsrr", "--publish-rm", "80"];
  await ctl("service", "update", "ours", "--replicas", "2", ...names);
  const called = { image, network: "back", service: "ours" };
  const caller = await ContainerCaller.start(hosts.engine("docker"), called);
  await hosts.until("calls", async () => String(await caller.count()), /^\d{2,}/);
  await caller.forget();
  const before = await caller.count();
  await ctl("service", "update", "ours", "--env-add", "VERSION=2");
  expect(await caller.stop()).toEqual([]);
  expect(await caller.count()).toBeGreaterThan(before + 30);
}

async function testSource(): Promise<void> {
  const address = "192.0.2.103";
  const script = `ip address add ${address}/24 dev eth0
    nft 'add table ip other
      add chain ip other source { type filter hook output priority raw; }
      add rule ip other source udp dport 4789 ip saddr set ${address}'`;
  await hosts.runOn("docker", "sh", "-ec", script);
  // Nodes challenge their peers every 5 seconds.
  await untilAnswered(guest, "tasks.ours", 10_000);
  const accepted = await hosts.runOn("two", "nft", "list set inet swarmkit-senders answered");
  expect(accepted).toContain(address);
}

function ctl(...words: readonly string[]): Promise<string> {
  return hosts.local.mustCtl(...words);
}

function docker(...words: readonly string[]): Promise<string> {
  return hosts.engine("docker").docker(...words);
}

async function untilAnswered(container: string, name: string, timeoutMs?: number): Promise<void> {
  const ask = () => ping(container, name, 1);
  await hosts.until(`${name} to answer`, ask, / 0% packet loss/, timeoutMs);
}

async function untilVisited(host: string, port: number): Promise<void> {
  const url = `http://${hosts.engine(host).address}:${port}/`;
  await hosts.until(url, () => hosts.runOutside("curl", "-sS", "--max-time", "5", url), /./);
}

/** From a container on Docker's node, fifty times a second. */
function ping(container: string, name: string, count: number): Promise<string> {
  return docker("exec", container, "ping", "-i", "0.02", "-W", "1", "-c", String(count), name);
}
