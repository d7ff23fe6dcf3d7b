// Tests DNS while swarmd is stopped, killed and restarted, with real kernel networking and engines.

import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { run, runOrThrow, say } from "../../../scripts/lib/base/run.ts";
import { startUpstream } from "../../../scripts/lib/hosts/dns-upstream.ts";
import type { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import { OneSocketClient } from "../../lib/dns/one-socket-client.ts";
import { clearSwarm, create, ctl, hosts, image, on } from "./shared-hosts.ts";

/** The machine outside the swarm, which is the third of the lab. */
const upstream = "192.0.2.3";
const external = "server.example.test";
const longAlias = "a-long-alias-that-looks-external.example.test";
const swarmNames = ["db", "DB.back", "tasks.db", "db.1", "db-1", longAlias];

let servers: ChildProcess;
let manager: LocalNode;
let worker: LocalNode;
let client: OneSocketClient;
/** The queries of `app` go to this address, in the namespace of whichever network the engine has connected first. */
let serverAddress: string;
let namespace: string;
let expected: readonly string[];
const resolveAll = () => Promise.all(swarmNames.map((name) => client.resolve(name)));
const inTask = async (task: string, ...command: readonly string[]) => {
  const [first = "", ...words] = [...(await hosts.launcherOf(task)), ...command];
  return await run(first, words);
};
const digByTcp = async (name: string) =>
  (await inTask("app", "dig", "@127.0.0.11", "+tcp", "+short", name)).stdout.trim();
const listSockets = () => hosts.runOn("two", "ss", "-N", namespace, "-Hlntup");
/** A kill reaches swarmd through its launcher, and a child process may still be opening the port. */
const untilPortCloses = () => hosts.until("port 53 to close", listSockets, /^$/);

export function dnsRestartsSuite(): void {
  beforeAll(createServices);
  beforeEach(({ onTestFailed }) => onTestFailed(() => say(`The worker's log:\n${worker.tail()}`)));
  afterAll(async () => {
    client?.close();
    servers?.kill();
    const engine = hosts.engine("one");
    for (const id of await engine.findContainers("^tool$"))
      await engine.docker("rm", "--force", id);
    await clearSwarm();
  });

  describe("across restarts of swarmd, a task", restartTests);
  describe("during an upgrade, a task", upgradeTests);
  describe("a task whose queries are redirected", redirectTests);
  describe("a standalone container", standaloneTests);
}

async function createServices(): Promise<void> {
  [manager, worker] = hosts.local.nodes as [LocalNode, LocalNode];
  servers = await startUpstream(await hosts.launcherOutside(), [upstream]);
  await ctl("network", "create", "--attachable", "back");
  const network = ["--network", `name=back,alias=${longAlias}`];
  await Promise.all([
    create("db", ...on("one"), ...network, "--hostname", "db-{{.Task.Slot}}", image),
    create(
      "app",
      ...on("two"),
      "--network",
      "back",
      "--dns",
      upstream,
      "--publish",
      "8080:80",
      image,
    ),
  ]);
  client = new OneSocketClient(await hosts.launcherOf("app"));
  await hosts.until("db to be known", () => client.resolve("tasks.db"), /^10\./);
  expected = await resolveAll();
  const rules = (await inTask("app", "nft", "list", "table", "ip", "swarmkit-dns")).stdout;
  serverAddress = /dnat to ([\d.]+)/.exec(rules)?.[1] ?? "";
  const subnetOf = (address: string) => address.replace(/\d+$/, "");
  const isOnBack = subnetOf(serverAddress) === subnetOf(await hosts.addressOf("app", "back"));
  const filter = `name=${isOnBack ? "back" : "ingress"}`;
  const id = await ctl("network", "ls", "--quiet", "--filter", filter);
  namespace = `sk-${id.slice(0, 12)}`;
}

function restartTests(): void {
  test("resolves the swarm's names and external ones", async () => {
    const [virtual] = expected;
    const task = await hosts.addressOf("db");
    expect(expected).toEqual([virtual, virtual, task, task, task, virtual]);
    expect(virtual).toMatch(/^10\./);
    expect(await client.resolve(external)).toBe(upstream);
    expect((await digByTcp("large.example.test")).split("\n")).toHaveLength(40);
  });

  test.each(["SIGTERM", "SIGKILL"] as const)(
    "after %s, resolves external names at once and the swarm's names when swarmd is back",
    async (signal) => {
      await worker.stop(signal);
      await untilPortCloses();
      const waiting = resolveAll();
      expect(await client.resolve(external)).toBe(upstream);
      expect(await client.resolve("db.example.test")).toBe("rcode 3");
      expect(await digByTcp(external)).toBe(upstream);
      const byTcp = digByTcp("db");
      worker.start();
      expect(await waiting).toEqual(expected);
      expect((await byTcp).split("\n").at(-1)).toBe(expected[0]);
      await worker.waitUntilReady();
      expect(await client.resolve(external)).toBe(upstream);
    },
  );

  test("loses no query while swarmd restarts", async () => {
    const results: Promise<string>[] = [];
    const asking = setInterval(
      () => results.push(client.resolve("db"), client.resolve(external)),
      50,
    );
    await worker.stop();
    worker.start();
    await worker.waitUntilReady();
    clearInterval(asking);
    expect(new Set(await Promise.all(results))).toEqual(new Set([expected[0], upstream]));
  });

  test("resolves names after a restart of swarmd without a manager", async () => {
    await manager.stop();
    await worker.stop();
    worker.start();
    expect(await resolveAll()).toEqual(expected);
    manager.start();
    await hosts.local.waitUntilServing();
    await worker.waitUntilReady();
  });

  test("resolves names again when an orphan of an earlier release holds the DNS port", async () => {
    await worker.stop();
    await untilPortCloses();
    const program = `require("node:net").createServer().listen(53, "${serverAddress}", () => console.log("listening"));
      // process.send("udp", udp, ...)`;
    const host = ["--target", String(hosts.engine("two").pid), "--mount", "--pid", "--"];
    const inside = ["nsenter", `--net=/run/netns/${namespace}`, "--"];
    const orphan = spawn("nsenter", [...host, ...inside, process.execPath, "-e", program]);
    const [firstOutput] = await Promise.race([
      once(orphan.stdout, "data"),
      once(orphan.stderr, "data"),
    ]);
    worker.start();
    expect(String(firstOutput)).toBe("listening\n");
    await worker.waitFor("kill the orphan", () => (orphan.signalCode === null ? undefined : true));
    expect(await resolveAll()).toEqual(expected);
    await worker.waitUntilReady();
  });
}

function upgradeTests(): void {
  test("resolves all names before the new swarmd starts, which then dismisses the stand-in", async () => {
    await worker.prepareUpgrade();
    await worker.prepareUpgrade();
    await worker.stop();
    expect(await resolveAll()).toEqual(expected);
    expect(await client.resolve(external)).toBe(upstream);
    worker.start();
    await worker.waitUntilReady();
    await hosts.until("the stand-in to exit", listSockets, /^(?!.*:54 ).*:53 /s);
    const inside = ["ip", "netns", "exec", namespace];
    expect(await hosts.runOn("two", ...inside, "nft", "list", "tables")).not.toContain("stand-in");
    expect(await resolveAll()).toEqual(expected);
  });

  test.each(["STOP", "KILL"])("loses no query if the stand-in gets SIG%s", async (signal) => {
    await worker.prepareUpgrade();
    const [, pid = ""] = /:54 .*pid=(\d+)/.exec(await listSockets()) ?? [];
    const host = ["--target", String(hosts.engine("two").pid), "--pid", "--"];
    const send = (name) => runOrThrow("nsenter", [...host, "kill", `-${name}`, pid]);
    await send(signal);
    await worker.stop();
    const waiting = resolveAll();
    expect(await client.resolve(external)).toBe(upstream);
    worker.start();
    expect(await waiting).toEqual(expected);
    await worker.waitUntilReady();
    if (signal === "STOP") await send("CONT");
    await hosts.until("the stand-in to exit", listSockets, /^(?!.*:54 ).*:53 /s);
  });
}

function redirectTests(): void {
  test("does not expose its loopback addresses to other containers", async () => {
    const address = await hosts.addressOf("app", "back");
    await hosts.exec("app", "httpd", "-p", "127.0.0.5:81", "-h", "/www");
    const setUp = `sysctl -qw net.ipv4.conf.all.route_localnet=1
      ip rule add pref 1 lookup local; ip rule add pref 0 to 127.0.0.5 lookup 7; ip rule del pref 0 lookup local
      ip route add 127.0.0.5 via ${address} table 7; nft delete table ip swarmkit-dns`;
    expect((await inTask("db", "sh", "-ec", setUp)).stderr).toBe("");
    const connect = async () =>
      (await inTask("db", "busybox", "nc", "-w", "1", "127.0.0.5", "81", "-e", "/bin/true")).status;
    expect(await connect()).not.toBe(0);
    // The attempt is real: without the rule it succeeds.
    await inTask("app", "nft", "flush", "chain", "ip", "swarmkit-dns", "arriving");
    expect(await connect()).toBe(0);
  });

  test("reaches the engine's resolver again after its rules have become stale", async () => {
    await inTask("app", "nft", "flush", "chain", "ip", "swarmkit-dns", "arriving");
    expect(await client.resolve(external)).toBe(upstream);
  });

  test("resolves a standalone container of another node by its name and alias", async () => {
    const words = ["--name", "tool", "--network", "back", "--network-alias", "helper", image];
    await hosts.engine("one").docker("run", "--detach", ...words);
    const address = await hosts.until("its name", () => client.resolve("tool"), /^10\./);
    expect(await client.resolve("helper.back")).toBe(address);
  });
}

function standaloneTests(): void {
  test("loses its names when it stops after a restart of swarmd", async () => {
    await manager.stop();
    manager.start();
    await hosts.local.waitUntilServing();
    await hosts.engine("one").docker("stop", "tool");
    // The periodic check would take at least 30 seconds.
    await expect.poll(() => client.resolve("tool"), { timeout: 25_000 }).toBe("rcode 3");
  });

  test("restarts after its node has left and rejoined the network", async () => {
    await ctl("service", "rm", "db");
    const containers = () => hosts.engine("one").docker("ps", "--all", "--format", "{{.Names}}");
    await hosts.until("the task's container to be removed", containers, /^tool\n$/);
    await create("db", ...on("one"), "--network", "back", image);
    await hosts.engine("one").docker("start", "tool");
    await hosts.until("its name", () => client.resolve("tool"), /^10\./);
  });
}
