// Tests overlay networks shared by Docker and swarmd nodes, with either kind of manager. Docker nodes need IPVS for
// VIPs and the routing mesh, and ESP for encrypted networks. `pnpm kernel-host` provides both.

import { existsSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { run } from "../../scripts/lib/base/run.ts";
import { skip } from "../../scripts/lib/base/skip.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { type GoEngine, hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { ContainerCaller } from "../lib/apps/container-caller.ts";

const title = "an overlay network shared by Docker and swarmd nodes";
const isPossible = hasGoEngine("engine-overlays.test.ts") && hasNetworkLabFor(title);
const image = "swarmkit-test:latest";
const hasIpvs = await hasModule("ip_vs");
const hasIpsec = await hasModule("esp4");
/** Hosts without a node of ours. */
const engines = ["docker", "docker-2"] as const;
/** On the first of them, where it was started by hand. */
const guest = "hand";

const pingCount = 1000;

let hosts: ContainerHosts;

describe.runIf(isPossible)(`${title}, with swarmd managers`, () => {
  beforeAll(startUnderOurs);
  afterAll(() => hosts?.destroy());

  test("connects a service's tasks on all nodes", testAll);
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
  test("loses no packet while a swarmd is killed and restarted", testRestart);
  test.runIf(hasIpsec)(
    "connects both kinds of node over an IPsec-encrypted network",
    testEncryption,
  );
  test("fails no request while swarmd's tasks are updated", testUpdate);
  test("stops resolving the name of a removed service", async () => {
    await ctl("service", "rm", "ours");
    await hosts.until("its name to go", () => ping(guest, "tasks.ours", 1), /bad address/);
  });
});

describe.runIf(isPossible)(`${title}, with Docker managers`, () => {
  beforeAll(startUnderDocker);
  afterAll(() => hosts?.destroy());

  test("connects a service's tasks on all nodes", testAll);
  test("routes published ports of every swarmd node to the task", async () => {
    for (const host of ["one", "two"]) await untilVisited(host, 8083);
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

async function startUnderOurs(): Promise<void> {
  // Docker nodes drop the tasks of a swarmd that is silent for 5 s, which a restart must not take.
  hosts = await ContainerHosts.start("eo", ["one", "two"]);
  for (const name of engines) await hosts.addDocker(name);
  await ctl("network", "create", "back", "--attachable");
  const create = ["service", "create", "--no-resolve-image", "--network", "back"];
  await ctl(...create, "--name", "web", "--mode", "global", "--endpoint-mode", "dnsrr", image);
  const place = (name: string) => ["--constraint", `node.hostname==${name}`];
  // Whoever has no check is called before his program listens.
  const check = [
    "--health-cmd",
    "wget -q -O /dev/null http://127.0.0.1/",
    "--health-interval",
    "1s",
  ];
  const published = ["--publish", "8081:80"];
  await ctl(...create, "--name", "ours", ...place("two"), ...check, ...published, image);
  await ctl(...create, "--name", "theirs", ...place("docker"), "--publish", "8082:80", image);
  await docker("run", "--detach", "--name", guest, "--network", "back", image);
}

async function startUnderDocker(): Promise<void> {
  hosts = await ContainerHosts.startDocker("ed", engines);
  for (const name of ["one", "two"]) await hosts.joinDocker(name);
  await docker("network", "create", "--driver", "overlay", "--attachable", "back");
  const create = ["service", "create", "--detach", "--no-resolve-image"];
  const tasks = ["--mode", "global", "--endpoint-mode", "dnsrr", "--network", "back"];
  await docker(...create, "--name", "web", ...tasks, image);
  const place = ["--constraint", "node.hostname==two"];
  await docker(...create, "--name", "shown", ...place, "--publish", "8083:80", image);
  // Docker's managers may tell its engine of the container before they tell it of the network.
  await untilWebRuns(hosts.engine("docker"));
  await docker("run", "--detach", "--name", guest, "--network", "back", image);
}

/** By name, by `tasks.`, and by address, from each to each. */
async function testAll(): Promise<void> {
  const all = [...hosts.engines.values()];
  const many = new RegExp(`(?:Address: 10\\.[\\d.]+\\n[\\s\\S]*){${all.length}}`);
  for (const engine of all) {
    const container = await untilWebRuns(engine);
    const exec = (...words: readonly string[]) => engine.docker("exec", container, ...words);
    await hosts.until("all by the name", () => exec("nslookup", "web"), many);
    const found = await hosts.until("all tasks", () => exec("nslookup", "tasks.web"), many);
    for (const address of [guest, ...(found.match(/(?<=Address: )10\.[\d.]+/g) ?? [])]) {
      const call = (): Promise<string> => exec("ping", "-c", "1", "-W", "1", address);
      await hosts.until(`${address} to answer`, call, / 0% packet loss/);
    }
  }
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
  const pings = ping(guest, await hosts.addressOf("ours", "back"), pingCount);
  const node = hosts.local.nodes.find(({ name }) => name === "two");
  await node?.stop();
  node?.start();
  // Otherwise Docker nodes would see the two restarts as one long outage.
  const findGossip = (): Promise<string> => hosts.runOn("two", "ss", "-Htln", "sport = :7946");
  await hosts.until("swarmd to rejoin the gossip", findGossip, /LISTEN/);
  await untilAnswered(guest, "tasks.ours");
  await node?.stop("SIGKILL");
  node?.start();
  const answers = new Set(
    [...(await pings).matchAll(/seq=(\d+)/g)].map(([, number]) => Number(number)),
  );
  const missed = Array.from({ length: pingCount }, (_, number) => number).filter(
    (it) => !answers.has(it),
  );
  expect(missed).toEqual([]);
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
  await ctl("service", "update", "ours", "--replicas", "3", ...names);
  const called = { image, network: "back", service: "ours" };
  const caller = await ContainerCaller.start(hosts.engine("docker"), called);
  await hosts.until("calls", async () => String(await caller.count()), /^\d{2,}/);
  await caller.forget();
  const before = await caller.count();
  await ctl("service", "update", "ours", "--env-add", "VERSION=2");
  expect(await caller.stop()).toEqual([]);
  expect(await caller.count()).toBeGreaterThan(before + 100);
}

function ctl(...words: readonly string[]): Promise<string> {
  return hosts.local.mustCtl(...words);
}

function docker(...words: readonly string[]): Promise<string> {
  return hosts.engine("docker").docker(...words);
}

/** Returns the ID of the container. */
function untilWebRuns(engine: GoEngine): Promise<string> {
  const find = async (): Promise<string> => (await engine.findContainers("^web")).join();
  return hosts.until(`a task on ${engine.name}`, find, /./);
}

async function untilAnswered(container: string, name: string): Promise<void> {
  await hosts.until(`${name} to answer`, () => ping(container, name, 1), / 0% packet loss/);
}

async function untilVisited(host: string, port: number): Promise<void> {
  const url = `http://${hosts.engine(host).address}:${port}/`;
  await hosts.until(url, () => hosts.runOutside("curl", "-sS", "--max-time", "5", url), /./);
}

/** From a container on Docker's node, fifty times a second. */
function ping(container: string, name: string, count: number): Promise<string> {
  return docker("exec", container, "ping", "-i", "0.02", "-W", "1", "-c", String(count), name);
}
