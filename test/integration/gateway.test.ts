// Tests the gateway with real Traefik and a real ACME CA on three hosts. The tests run in order.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { GatewayLab } from "../lib/apps/gateway-lab.ts";

const what = "the gateway";
const isPossible =
  hasGoEngine("gateway.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["openssl", "pebble"]) &&
  hasCondaProgramsFor(what, ["traefik"]);

const host = "shop.example.com";
let lab: GatewayLab;

describe.runIf(isPossible)(what, { timeout: 240_000 }, () => {
  beforeAll(async () => {
    lab = await GatewayLab.start();
    await enableGateway();
  }, 600_000);

  afterAll(() => lab?.destroy(), 120_000);

  test("serves a route on every node with one certificate from one order", async () => {
    await create("shop", `${host}:8080`, "--replicas", "3");
    await untilServed(`https://${host}/`, new RegExp(`^shop ${lab.outsideAddress}$`));
    expect(await ctl("route", "ls")).toMatch(/shop\.example\.com +shop +8080 +3\/3 +valid/);
    expect(lab.orderCount).toBe(1);
    const format = ["-o", "/dev/null", "-w", "%{http_code} %{redirect_url}"];
    expect(
      await lab.curl(lab.addresses[0] ?? "", `http://${host}/a?b`, "root.pem", ...format),
    ).toBe(`301 https://${host}/a?b`);
  });

  test("routes by whole path segments, and refuses a route that has an owner", async () => {
    await create("api", `${host}/api:8080`);
    await untilServed(`https://${host}/api/orders`, /^api /);
    await untilServed(`https://${host}/apiary`, /^shop /);
    await expect(create("thief", "SHOP.example.com/api/:80")).rejects.toThrow(
      "route shop.example.com/api belongs to service api",
    );
  });

  test("fails no request in an update, a renewal, a route change or a drain", async () => {
    const { count, failures } = await lab.underLoad(host, async () => {
      await ctl("service", "update", "shop", "--env-add", "RELEASE=2");
      const before = await readCertificates();
      await ctl("certificate", "renew", host);
      await lab.hosts.until(
        "a renewal",
        async () => `${before !== (await readCertificates())}`,
        /true/,
      );
      await ctl("service", "update", "api", "--route", `${host}/v2:8080`);
      await untilServed(`https://${host}/v2`, /^api /);
      await ctl("node", "drain", "three");
      await ctl("node", "activate", "three");
    });
    expect(failures).toEqual([]);
    expect(count).toBeGreaterThan(100);
  });

  test("keeps serving while swarmd restarts", async () => {
    const { count, failures } = await lab.underLoad(host, async () => {
      const node = await lab.hosts.local.waitForLeader();
      await node.stop();
      await untilServed(`https://${host}/`, /^shop /);
      node.start();
      await node.waitUntilReady();
      await lab.hosts.local.waitUntilServing(node);
    });
    expect(failures).toEqual([]);
    expect(count).toBeGreaterThan(10);
  });

  test("serves an uploaded wildcard certificate without an order, and hides all keys", async () => {
    const orders = lab.orderCount;
    await lab.createSelfSigned("own", "DNS:*.own.test");
    await ctl(
      "certificate",
      "add",
      "own",
      "--cert",
      lab.path("own.pem"),
      "--key",
      lab.path("own.key"),
    );
    await ctl("service", "update", "api", "--route", "api.own.test:8080");
    await untilServed("https://api.own.test/", /^api /, "own.pem");
    expect(lab.orderCount).toBe(orders);
    expect(await ctl("secret", "ls", "-q")).toBe("");
    await expect(ctl("secret", "inspect", "swarmkit.ts.acme/account")).rejects.toThrow();
  });

  test("keeps the old certificate in service while the CA is unreachable", async () => {
    lab.stopPebble();
    await ctl("certificate", "renew", host);
    await lab.hosts.until("a failure", () => ctl("gateway", "status"), /the CA is unreachable/);
    await untilServed(`https://${host}/`, /^shop /);
  });
});

function ctl(...words: readonly string[]): Promise<string> {
  return lab.hosts.local.mustCtl(...words);
}

function enableGateway(): Promise<string> {
  return ctl(
    ...["gateway", "enable", "--email", "ops@example.com"],
    ...["--acme-directory", `https://${lab.outsideAddress}:14000/dir`],
    ...["--acme-roots", lab.path("pebble.pem")],
  );
}

function create(name: string, route: string, ...flags: readonly string[]): Promise<string> {
  const health = ["--health-interval", "500ms", "--health-start-period", "60s"];
  return ctl(
    ...["service", "create", "--name", name, "--env", `NAME=${name}`, "--route", route],
    ...["--health-cmd", "/bash -c ': </dev/tcp/127.0.0.1/8080'", ...health, ...flags, "app:1"],
  );
}

async function readCertificates(): Promise<string> {
  return (
    /"fingerprint": ?"\w+"/.exec(await ctl("certificate", "ls", "--format", "json"))?.[0] ?? ""
  );
}

async function untilServed(url: string, wanted: RegExp, roots = "root.pem"): Promise<void> {
  for (const address of lab.addresses) {
    await lab.hosts.until(`${url} on ${address}`, () => lab.curl(address, url, roots), wanted);
  }
}
