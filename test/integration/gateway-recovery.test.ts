// Tests how the gateway handles crashes and a lost node, and its isolation, with real Traefik on three hosts. The tests
// run in order.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { appFlags, GatewayLab } from "../lib/apps/gateway-lab.ts";

const what = "the gateway's recovery";
const isPossible =
  hasGoEngine("gateway-recovery.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["openssl", "pebble"]) &&
  hasCondaProgramsFor(what, ["traefik"]);

const host = "shop.example.com";
const gateway = "swarmkit-gateway";
/** DNS searches networks by name, so this one comes after the gateway's. */
const shared = "web_back";
let lab: GatewayLab;

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    lab = await GatewayLab.start(productionHeartbeat);
    const settings = ["--email", "ops@example.com", ...lab.pebble.gatewayFlags];
    await ctl("gateway", "enable", "--detach", ...settings);
    await ctl(...`service update ${gateway} --restart-delay 0s --update-parallelism 0`.split(" "));
    await ctl("network", "create", shared);
    await create(
      "blog",
      "/",
      `--mode global --constraint node.hostname!=three --network ${shared}`,
    );
    for (const address of lab.addresses) await untilServed(address, "/blog", /^blog/);
  });

  afterAll(() => lab?.destroy());

  test("only proxies can connect to routed tasks, until the user allows it", isolate);
  test("a proxy returns after each of three crashes, and answers challenges", crashProxy);
  test("a VXLAN interface in a nameless namespace does not block its network", freeLeftoverTunnel);
  test("failover does not affect WebSockets, streams, a GET's body or a task's own 502", forward);
  test("no GET through the other nodes fails when the leader's link is cut", cutLink);
});

async function isolate(): Promise<void> {
  const { hosts } = lab;
  await Promise.all([
    create("api", "/api", `--constraint node.hostname==one --network ${shared}`),
    create("near", "/near", "--constraint node.hostname==one"),
    create("far", "/far", "--constraint node.hostname==two"),
  ]);
  const resolve = async (name: string): Promise<string> => {
    const script = `dns.resolve4("${name}", (error, found) => console.log(error?.code ?? found[0]))`;
    return (await hosts.exec("api", "/node", "-e", script)).trim();
  };
  const launcher = await hosts.launcherOf("api");
  const connect = (target: string): Promise<boolean> =>
    hosts.runOutside(...launcher, "curl", "-s", "--noproxy", "*", "-m", "3", target).then(
      () => true,
      () => false,
    );
  const { services } = await hosts.local.api.use((client) =>
    client.call("ListServices", { filters: { names: ["far"] } }),
  );
  const onBridge = "{{range .Containers}}{{.IPv4Address}} {{end}}";
  const bridge = await hosts
    .engine("one")
    .docker("network", "inspect", "-f", onBridge, "docker_gwbridge");
  const own = await hosts.runOutside(...launcher, "ip", "-4", "address");
  const targets = [
    `${await hosts.addressOf("near", gateway)}:8080`,
    `${await hosts.addressOf("far", gateway)}:8080`,
    `${services[0]?.endpoint?.virtualIps[0]?.addr.split("/")[0]}:8080`,
    `${await findResponder("two")}`,
  ];
  const viaDefaultRoute = bridge
    .trim()
    .split(" ")
    .filter((address) => !own.includes(address))
    .map((address) => `${address.split("/")[0]}:8080`);
  const reached = async (all: readonly string[]): Promise<string> =>
    (await Promise.all(all.map(connect))).join();

  expect(await ctl("gateway", "status")).toContain("Network: isolated\n");
  expect(await reached(targets)).toBe("false,false,false,false");
  expect(await reached(viaDefaultRoute)).toMatch(/^false(,false)+$/);
  expect(await resolve("far")).toMatch(/^E/);
  for (const name of ["blog", "tasks.blog"])
    expect(await connect(`${await resolve(name)}:8080`)).toBe(true);
  for (const address of lab.addresses) await untilServed(address, "/far", /^far/);

  await ctl("gateway", "enable", "--detach", "--isolate=false");
  await hosts.until("open connections", () => reached(targets), /^true,true,true,true$/);
  expect(await connect(`${await resolve("far")}:8080`)).toBe(true);
  await ctl("gateway", "enable", "--detach", "--isolate");
  await hosts.until("isolation", () => reached(targets), /^false,false,false,false$/);
  await ctl("service", "rm", "api", "near", "far");
}

/** Node three has no other task on the gateway's network, so it can leave the network with each crash. */
async function crashProxy(): Promise<void> {
  const engine = lab.hosts.engine("three");
  const others = ["one", "two"].map((name) => `https://${addressOf(name)}/blog`);
  const stop = await startLoad(await lab.hosts.launcherOutside(), others);
  for (let count = 0; count < 3; count += 1) {
    await engine.docker("kill", ...(await engine.findContainers(`^${gateway}\\.`)));
    await untilServed(engine.address, "/blog", /^blog/);
    const url = `http://${await findResponder("three")}/.well-known/acme-challenge/token`;
    const inside = ["ip", "netns", "exec", await findGatewayNamespace()];
    expect(await lab.hosts.runOn("three", ...inside, "curl", "-sS", "--noproxy", "*", url)).toMatch(
      /^token\./,
    );
  }
  expect((await stop()).failures).toEqual([]);
}

async function freeLeftoverTunnel(): Promise<void> {
  const engine = lab.hosts.engine("three");
  await ctl("network", "create", "blocked");
  const readId = () => ctl("network", "inspect", "--format", "json", "blocked");
  const pattern = /vxlanid_list": ?"(\d+)/;
  const [, id] = pattern.exec(await lab.hosts.until("the VXLAN ID", readId, pattern)) ?? [];
  const holder = (await engine.docker("run", "-d", "--network", "none", "app:1")).trim();
  const pid = (await engine.docker("inspect", "--format", "{{.State.Pid}}", holder)).trim();
  const add = `ip link add vx${id} netns ${pid} type vxlan id ${id} dstport 4789`;
  await lab.hosts.runOutside(
    ...`nsenter --target ${engine.pid} --mount --net --pid -- ${add}`.split(" "),
  );
  await create("blocked", "", "--constraint node.hostname==three --network blocked");
  expect(await lab.hosts.countContainers("blocked")).toBe("1");
  await ctl("service", "rm", "blocked");
  await engine.docker("rm", "-f", holder);
}

async function forward(): Promise<void> {
  const one = addressOf("one");
  const { count, failures } = await lab.underLoad(host, async () => {
    expect(await curl(one, "/502", "-w", " %{http_code}")).toBe("chunked error 502");
    expect(await curl(one, "/", "-X", "GET", "--data", "x".repeat(50_000))).toMatch(/^blog/);
    await expect(curl(one, "/stream", "-m", "3")).rejects.toThrow("with 6 bytes received");
  });
  expect(failures).toEqual([]);
  expect(count).toBeGreaterThan(10);
}

async function cutLink(): Promise<void> {
  const { hosts } = lab;
  const lost = (await hosts.local.waitForLeader()).name;
  const others = [...hosts.engines.keys()].filter((name) => name !== lost);
  const [first = "", second = ""] = others;
  const pinned = `--constraint node.hostname==${second} --network ${shared}`;
  await Promise.all([
    create("shop", "/shop", `--mode global --publish 8000:8080 --network ${shared}`),
    create("chat", "/stream", `${pinned} --route ${host}/finish:8080`),
  ]);
  for (const name of others)
    await untilServed(addressOf(name), "/shop", new RegExp(`^shop-${lost}`));
  const stream = readStream(addressOf(first));
  const script = `dns.resolve4("shop", (_, found) => console.log(found[0]))`;
  const virtualIp = (await hosts.exec("chat", "/node", "-e", script)).trim();
  const loads = await startLoads(others.map(addressOf), virtualIp);

  const cutAt = Date.now();
  await hosts.runOn(lost, "ip", "link", "set", "eth0", "down");
  const survivor = hosts.local.nodes.find(({ name }) => name === first);
  const listNodes = async () => (await hosts.local.ctlOn(survivor, "node", "ls")).stdout;
  await hosts.until("the node to be down", listNodes, new RegExp(`${lost} .*DOWN`, "i"), 120_000);
  const downAt = Date.now();
  // This takes ten seconds. The nodes may need the first few to reconnect to a manager.
  expect(await curl(addressOf(first), "/shop/slow?[1-10]")).not.toContain(lost);
  const results = await Promise.all(Object.values(loads).map((stop) => stop()));
  for (const [index, name] of Object.keys(loads).entries()) {
    const { count, failures, longestMs } = results[index];
    const cleanAfterMs = Math.max(cutAt, ...failures.map(({ startedAt }) => startedAt)) - cutAt;
    const downAfterMs = downAt - cutAt;
    const figures = { count, failed: failures.length, longestMs, cleanAfterMs, downAfterMs };
    process.stdout.write(`${name}: ${JSON.stringify(figures)}\n`);
    expect.soft(count).toBeGreaterThan(100);
    // A pooled connection to the lost task fails whenever it is next used.
    expect.soft(cleanAfterMs).toBeLessThan(name.endsWith("keep-alive") ? downAfterMs + 7000 : 5000);
    if (name === "gateway") expect(failures).toEqual([]);
  }
  await curl(addressOf(first), "/finish");
  expect(await stream).toBe("first\nlast");

  await hosts.runOn(lost, "ip", "link", "set", "eth0", "up");
  for (const name of others)
    await untilServed(addressOf(name), "/shop", new RegExp(`^shop-${lost}`));
}

/** The stream lasts for the whole outage, which can exceed the default timeout of a command. */
async function readStream(address: string): Promise<string> {
  const flags = ["-sS", ...lab.pebble.curlFlags(address, "root.pem"), `https://${host}/stream`];
  const [program = "", ...words] = [...(await lab.hosts.launcherOutside()), "curl", ...flags];
  return (await runOrThrow(program, words, { timeoutMs: 200_000 })).stdout.trim();
}

/** Only the gateway hides a lost node. The other loads show how long a client has to retry. */
async function startLoads(addresses: readonly string[], virtualIp: string) {
  const outside = await lab.hosts.launcherOutside();
  const inside = await lab.hosts.launcherOf("chat");
  // A task that closes its connections leaves Go's HTTP client no pooled connection to retry on.
  const paths = ["/shop", "/shop/slow", "/shop/slow/close"];
  const routes = addresses.flatMap((address) => paths.map((path) => `https://${address}${path}`));
  const vip = (path: string) => Array(4).fill(`http://${virtualIp}:8080${path}`);
  const mesh = (path: string) =>
    [...addresses, ...addresses].map((it) => `http://${it}:8000${path}`);
  return {
    gateway: await startLoad(outside, routes),
    "virtual IP, keep-alive": await startLoad(inside, vip("/")),
    "virtual IP, new connections": await startLoad(inside, vip("/close"), 3000),
    "routing mesh, keep-alive": await startLoad(outside, mesh("/")),
    "routing mesh, new connections": await startLoad(outside, mesh("/close"), 3000),
  };
}

/** Returns once all clients are connected. The result stops them, and returns what they saw. */
async function startLoad(launcher: readonly string[], urls: readonly string[], timeoutMs = 10_000) {
  const program = join(import.meta.dirname, "../lib/apps/get-load-program.ts");
  const [command = "", ...words] = [
    ...launcher,
    process.execPath,
    program,
    String(timeoutMs),
    host,
    ...urls,
  ];
  const env = { ...process.env, NODE_EXTRA_CA_CERTS: lab.pebble.path("root.pem") };
  const child = spawn(command, words, { env, stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.stdin.end());
  await once(child.stdout, "readable");
  const output = text(child.stdout);
  return async () => {
    child.stdin.end();
    return JSON.parse((await output).replace("ready", ""));
  };
}

async function findGatewayNamespace(): Promise<string> {
  const { network } = await lab.hosts.local.api.use((client) =>
    client.call("GetNetwork", { name: gateway }),
  );
  return `sk-${network?.id.slice(0, 12)}`;
}

async function findResponder(name: string): Promise<string> {
  const shown = await lab.hosts.runOn(name, "ip", "-n", await findGatewayNamespace(), "address");
  // The /32 addresses are virtual IPs.
  return `${/inet ([\d.]+)\/(?!32)\d+ .*br0/.exec(shown)?.[1]}:8089`;
}

function ctl(...words: readonly string[]): Promise<string> {
  return lab.hosts.local.mustCtl(...words);
}

function addressOf(name: string): string {
  return lab.hosts.engine(name).address;
}

function curl(address: string, path: string, ...flags: readonly string[]): Promise<string> {
  return lab.pebble.curl(address, `https://${host}${path}`, "root.pem", ...flags);
}

function create(name: string, path: string, flags: string): Promise<string> {
  const route = path === "" ? [] : ["--route", `${host}${path === "/" ? "" : path}:8080`];
  return ctl(
    ...["service", "create", "--name", name, "--env", `NAME=${name}-{{.Node.Hostname}}`, ...route],
    ...[...appFlags, ...flags.split(" "), "app:1"],
  );
}

async function untilServed(address: string, path: string, wanted: RegExp): Promise<void> {
  await lab.hosts.until(`${path} on ${address}`, () => curl(address, path, "-m", "5"), wanted);
}
