// Tests the gateway with real Traefik and a real ACME CA on three hosts. The tests run in order.
import { createHash, randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { appFlags, GatewayLab, metricsPort } from "../lib/apps/gateway-lab.ts";

const what = "the gateway";
const isPossible =
  hasGoEngine("gateway.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["openssl", "pebble"]) &&
  hasCondaProgramsFor(what, ["traefik"]);

const host = "shop.example.com";
let lab: GatewayLab;

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    lab = await GatewayLab.start();
    await ctl("gateway", "enable", "--email", "ops@example.com", ...lab.pebble.gatewayFlags);
  });

  afterAll(() => lab?.destroy());

  test("serves a route on every node with one certificate from one order", serveRoute);
  test("routes by whole path segments, and rejects a route that another service owns", routeByPath);
  test("forwards HTTP/2, gRPC, a streamed response and a large upload", forwardProtocols);
  test("fails no request in an update, a renewal, a route change or a drain", changeUnderLoad);
  test("gives a canary its share of the requests", weighCanary);
  test("keeps serving while swarmd restarts", restartUnderLoad);
  test("gets a certificate although the leader is killed during the order", killLeader);
  test("explains a closed port and DNS that points elsewhere", explainFailures);
  test("serves an uploaded wildcard certificate without an order, and hides all keys", upload);
  test("takes routes from Compose, and moves them between a stack's services", deployStack);

  test("keeps the old certificate in service while the CA is unreachable", async () => {
    const before = await readCertificates();
    lab.pebble.stop();
    await ctl("certificate", "renew", host);
    await lab.hosts.until("a failure", () => ctl("gateway", "status"), /the CA is unreachable/);
    expect(await readCertificates()).toEqual(before);
  });

  test("keeps its settings while it is disabled", async () => {
    await ctl("gateway", "disable");
    const enable = ["gateway", "enable", "--no-resolve-image"];
    await ctl(...enable, "--detach", "--https-port", "8443", "--constraint", "node.hostname==one");
    await ctl("gateway", "disable");
    await ctl(...enable);
    expect(await ctl("gateway", "status")).toMatch(/8443 \(HTTPS\)\nNodes: +1\/1\n.*:14000/);
    expect(await lab.pebble.curl(lab.addresses[0] ?? "", `https://${host}:8443/`)).toMatch(
      /^shop /,
    );
  });
});

async function serveRoute(): Promise<void> {
  await create("shop", `${host}:8080`, "--replicas", "3");
  await untilServed(`https://${host}/`, new RegExp(`^shop ${lab.pebble.address}$`));
  expect(await ctl("route", "ls")).toMatch(/shop\.example\.com +shop +8080 +3\/3 +valid/);
  expect([new Set(await readCertificates()).size, lab.pebble.orderCount]).toEqual([1, 1]);
  const format = ["-o", "/dev/null", "-w", "%{http_code} %{redirect_url}"];
  expect(await curl(`http://${host}/a?b`, ...format)).toBe(`301 https://${host}/a?b`);
}

async function routeByPath(): Promise<void> {
  await create("api", `${host}/api:8080`);
  await untilServed(`https://${host}/api/orders`, /^api /);
  await untilServed(`https://${host}/apiary`, /^shop /);
  await expect(create("thief", "SHOP.example.com/api/:80")).rejects.toThrow(
    "route shop.example.com/api belongs to service api",
  );
}

async function forwardProtocols(): Promise<void> {
  const routes = ["/chat:8080", "/echo.Echo:8081", "/stream:8080", "/finish:8080"];
  // The later tests drain node three, and keep a WebSocket to this service open.
  const placement = ["--constraint", "node.hostname==one"];
  await create("chat", routes.map((route) => host + route).join(), ...placement);
  await untilServed(`https://${host}/chat`, /^chat /);
  expect(await curl(`https://${host}/`, "-o", "/dev/null", "-w", "%{http_version}")).toBe("2");
  expect(await lab.runClient("grpc", host)).toEqual({ echoes: ["one", "two"], code: 0 });
  expect(await lab.runClient("stream", host)).toBe("first\nlast\n");
  const data = randomBytes(20 << 20);
  writeFileSync(lab.pebble.path("upload"), data);
  expect(await curl(`https://${host}/upload`, "-T", lab.pebble.path("upload"))).toBe(
    createHash("sha256").update(data).digest("hex"),
  );
}

async function weighCanary(): Promise<void> {
  const url = `https://${host}/weighed`;
  const countCanary = async (): Promise<string> =>
    String((await curl(`${url}?[1-100]`)).match(/canary /g)?.length ?? 0);
  await create("weighed", `${host}/weighed:8080`, "--replicas", "2", "--update-canary", "1");
  await ctl(
    "service",
    "update",
    "weighed",
    "--env-add",
    "NAME=canary",
    "--update-canary-weight",
    "10%",
  );
  await lab.hosts.until("a tenth for the canary", countCanary, /^(?:9|10|11)$/);
  await ctl("service", "update", "weighed", "--update-canary-weight", "0%");
  await lab.hosts.until("nothing for the canary", countCanary, /^0$/);
  await ctl("service", "promote", "weighed");
  await lab.hosts.until("everything for the new version", countCanary, /^100$/);
  await ctl("service", "rm", "weighed");
}

async function changeUnderLoad(): Promise<void> {
  const { count, failures } = await lab.underLoad(host, async () => {
    await ctl("service", "update", "shop", "--env-add", "RELEASE=2");
    const [old] = await readCertificates();
    await ctl("certificate", "renew", host);
    const isRenewed = async () => String((await readCertificates()).every((one) => one !== old));
    await lab.hosts.until("every node to serve the new certificate", isRenewed, /true/);
    await ctl("service", "update", "api", "--route", `${host}/v2:8080`);
    await untilServed(`https://${host}/v2`, /^api /);
    await ctl("node", "drain", "three");
    await ctl("node", "activate", "three");
  });
  expect(failures).toEqual([]);
  expect(count).toBeGreaterThan(100);
}

async function restartUnderLoad(): Promise<void> {
  const { count, failures } = await lab.underLoad(host, async () => {
    const node = await lab.hosts.local.waitForLeader();
    await node.stop();
    await untilServed(`https://${host}/`, /^shop /);
    node.start();
    await node.waitUntilReady();
    await lab.hosts.local.waitUntilServing(node);
    // The restarted swarmd must have configured its proxy for this to be served.
    await ctl("service", "update", "api", "--route", `${host}/v3:8080`);
    await untilServed(`https://${host}/v3`, /^api /);
  });
  expect(failures).toEqual([]);
  expect(count).toBeGreaterThan(10);
}

async function killLeader(): Promise<void> {
  const { hosts, pebble } = lab;
  const leader = await hosts.local.waitForLeader();
  const other = lab.addresses.find((address) => address !== hosts.engine(leader.name).address);
  // The CA validates against the node whose swarmd is down.
  await pebble.resolve("new.example.com", hosts.engine(leader.name).address);
  const orders = pebble.orderCount;
  const suspended = pebble.suspendAtOrder();
  await ctl("service", "update", "--detach", "api", "--route", "new.example.com:8080");
  const resume = await suspended;
  await leader.stop("SIGKILL");
  resume();
  const read = () => pebble.readCertificate(other ?? "", "new.example.com");
  await hosts.until("the certificate", read, /END CERT/);
  // The first order is lost if the leader dies before it has stored the order's URL.
  expect(pebble.orderCount - orders).toBeLessThanOrEqual(2);
  leader.start();
  await hosts.local.waitUntilServing(leader);
  await untilServed("https://new.example.com/", /^api /);
}

async function explainFailures(): Promise<void> {
  const { hosts, pebble } = lab;
  await pebble.resolve("closed.example.com", pebble.address);
  await pebble.resolve("elsewhere.example.com", "127.0.0.1");
  const stopServer = await lab.startOtherServer();
  const orders = pebble.orderCount;
  const routes = "closed.example.com:8080,elsewhere.example.com:8080";
  await ctl("service", "update", "--detach", "api", "--route", routes);
  const causes = /port 80 of closed\S+ is closed.*DNS for elsewhere\S+ points elsewhere/s;
  await hosts.until("both failures", () => ctl("gateway", "status"), causes).finally(stopServer);
  expect(pebble.orderCount - orders).toBe(2);
  expect((await hosts.local.ctl("doctor")).stdout).toMatch(causes);
  const { name } = await hosts.local.waitForLeader();
  const url = `http://127.0.0.1:${metricsPort}/metrics`;
  expect(await hosts.runOn(name, "curl", "-sS", "--noproxy", "*", url)).toMatch(
    /^swarm_gateway_certificate_expiry_timestamp_seconds\{.*shop\.example\.com.*\} \d{10}/m,
  );
}

async function upload(): Promise<void> {
  const { pebble } = lab;
  const orders = pebble.orderCount;
  const files = ["--cert", pebble.path("own.pem"), "--key", pebble.path("own.key")];
  await pebble.createSelfSigned("own", "DNS:*.own.test", "clientAuth");
  await expect(ctl("certificate", "add", "own", ...files)).rejects.toThrow("not for servers");
  await pebble.createSelfSigned("own", "DNS:*.own.test");
  await ctl("certificate", "add", "own", ...files);
  await ctl("service", "update", "api", "--route", "api.own.test:8080");
  await untilServed("https://api.own.test/", /^api /, "own.pem");
  expect(pebble.orderCount).toBe(orders);
  expect(await ctl("secret", "ls", "-q")).toBe("");
  await expect(ctl("secret", "inspect", "swarmkit.ts.acme/account")).rejects.toThrow();
}

async function deployStack(): Promise<void> {
  const deploy = (paths: Readonly<Record<string, string>>): Promise<string> => {
    const services = Object.entries(paths).map(([name, path]) => {
      const labels = { "swarmkit.ts.routes": `${host}/${path}:8080` };
      const deploy = { labels, update_config: { monitor: "1s" } };
      return [name, { image: "app:1", environment: { NAME: name }, deploy }];
    });
    const file = lab.pebble.path("compose.yaml");
    writeFileSync(file, JSON.stringify({ services: Object.fromEntries(services) }));
    return ctl("stack", "deploy", "--prune", "--resolve-image", "never", "-f", file, "site");
  };
  await deploy({ blue: "live", green: "next" });
  await untilServed(`https://${host}/live`, /^blue /);
  expect(await deploy({ blue: "live", green: "next" })).not.toMatch(/Updating/);
  expect(await deploy({ blue: "next", green: "live" })).toContain("Moving routes");
  await untilServed(`https://${host}/live`, /^green /);
  await deploy({ blue: "next", renamed: "live" });
  await untilServed(`https://${host}/live`, /^renamed /);
}

function ctl(...words: readonly string[]): Promise<string> {
  return lab.hosts.local.mustCtl(...words);
}

function curl(url: string, ...flags: readonly string[]): Promise<string> {
  return lab.pebble.curl(lab.addresses[0] ?? "", url, "root.pem", ...flags);
}

function create(name: string, route: string, ...flags: readonly string[]): Promise<string> {
  return ctl(
    ...["service", "create", "--name", name, "--env", `NAME=${name}`, "--route", route],
    ...[...appFlags, ...flags, "app:1"],
  );
}

function readCertificates(): Promise<readonly string[]> {
  return Promise.all(lab.addresses.map((address) => lab.pebble.readCertificate(address, host)));
}

async function untilServed(url: string, wanted: RegExp, roots = "root.pem"): Promise<void> {
  for (const address of lab.addresses) {
    const request = () => lab.pebble.curl(address, url, roots);
    await lab.hosts.until(`${url} on ${address}`, request, wanted);
  }
}
