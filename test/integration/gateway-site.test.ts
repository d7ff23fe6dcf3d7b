// Upgrades a gateway of the previous release, and puts it behind HAProxy and in front of IPv6 clients. The tests run in order.
import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { GatewayLab } from "../lib/apps/gateway-lab.ts";
import { frontAddresses, startHaproxy } from "../lib/apps/haproxy.ts";

const what = "the gateway in a site";
const isPossible =
  hasGoEngine("gateway-site.test.ts") &&
  hasNetworkLabFor(what) &&
  hasProgramsFor(what, ["haproxy", "openssl", "pebble"]) &&
  hasCondaProgramsFor(what, ["traefik"]) &&
  (await hasReleaseFor(what));

const [allowed, denied, allowed6, node6] = ["192.0.2.100", "192.0.2.101", "fd77::100", "fd77::1"];
const { cdn, offloading, passing, source } = frontAddresses;
const shop = "shop.example.com";
const routes = [`${shop}:8080`];
let lab: GatewayLab;
let node: string;
let stopHaproxy: (() => void) | undefined;

const ctl = (...words) => lab.hosts.local.mustCtl(...words);
const enable = (...flags) => ctl("gateway", "enable", ...flags);

/** Returns the status and the first line of the body. */
async function get(address, url, client = allowed, ...flags) {
  const roots = address === cdn || address === offloading ? "front.pem" : "root.pem";
  const more = ["--interface", client, "-w", "\n%{http_code} %{redirect_url}", ...flags];
  const lines = (await lab.pebble.curl(address, url, roots, ...more)).split("\n");
  return `${lines.at(-1).trim()} ${lines[0]}`;
}

async function until(address, url, wanted, client = allowed, ...flags) {
  const ask = () => get(address, url, client, ...flags);
  await lab.hosts.until(`${url} through ${address}`, ask, new RegExp(wanted));
}

async function addRoutes(...added) {
  routes.push(...added);
  await ctl("service", "update", "--detach", "shop", "--route", routes.join());
}

/** Opens silent connections, and reports how many are open after they have all been answered and after `seconds`. */
async function holdConnections(count, seconds) {
  const program = `
    let [open, settled] = [0, 0];
    const settle = () => ++settled === ${count} && console.log(open);
    for (let index = 0; index < ${count}; index++) {
      const socket = require("net").connect({ host: "${node}", port: 443, localAddress: "${denied}" });
      socket.on("error", settle).on("connect", () => { open++; settle(); socket.on("end", () => --open || process.exit()).resume(); });
    }
    setTimeout(() => process.exit(), ${seconds * 1000});
    process.on("exit", () => console.log(open));`;
  return (await lab.hosts.runOutside(process.execPath, "-e", program)).split("\n").map(Number);
}

if (isPossible) {
  beforeAll(async () => {
    const { swarmd, swarmctl } = await buildRelease();
    const files = { one: { "daemon.json": '{"experimental": true, "ip6tables": true}' } };
    lab = await GatewayLab.start({ swarmd, files }, ["one"]);
    node = lab.addresses[0];
    for (const address of [`${allowed}/32`, `${denied}/32`, `${allowed6}/64`])
      await lab.hosts.runOutside("ip", "addr", "add", address, "dev", "eth0", "nodad");
    await lab.hosts.runOn("one", "ip", "addr", "add", `${node6}/64`, "dev", "eth0", "nodad");
    stopHaproxy = await startHaproxy(lab);
    const old = [swarmctl, "--socket", lab.hosts.local.nodes[0].controlSocket];
    const flags = ["--email", "ops@example.com", ...lab.pebble.gatewayFlags];
    await runOrThrow(process.execPath, [...old, "gateway", "enable", ...flags]);
    await ctl(..."service create --name shop -e NAME=shop --route".split(" "), routes[0], "app:1");
    await until(node, `https://${shop}/`, `^200 shop ${allowed}$`);
  });

  afterAll(async () => {
    stopHaproxy?.();
    await lab?.destroy();
  });
}

describe.runIf(isPossible)("the gateway's clients", () => {
  test("an upgrade limits each client of a running proxy, and enable sets the read timeout", async () => {
    await expect(
      ctl("service", "update", "shop", "--route", `${shop}:8080 allow=${allowed}`),
    ).rejects.toThrow("invalid value");
    expect(await ctl("gateway", "status")).toContain("read timeout never");
    await lab.hosts.local.nodes[0].upgrade();
    const hold = async () => String(await holdConnections(1100, 10));
    await lab.hosts.until("the limit", hold, /^1000,1000$/);
    await enable("--read-timeout", "5s", "--client-connections", "20", "--access-log");
    expect(await holdConnections(30, 60)).toEqual([20, 0]);
  });

  test("ignores the headers of an untrusted client, and logs its request", async () => {
    const forged = ["-H", "X-Forwarded-For: 10.1.1.1", "-H", "X-Forwarded-Proto: https"];
    expect(await get(node, `https://${shop}/a`, allowed, ...forged)).toBe(`200 shop ${allowed}`);
    expect(await get(node, `http://${shop}/`, allowed, ...forged)).toMatch(/^301 /);
    expect(await get(cdn, `https://${shop}/`)).toBe(`200 shop ${source}`);
    const entry = new RegExp(`"ClientHost":"${allowed}".*"RequestHost":"${shop}".*"/a"`);
    await lab.hosts.until("the log", () => ctl("service", "logs", "swarmkit-gateway"), entry);
  });

  test("gives IPv6 clients a non-private source IP, and their real one with --ipv6", async () => {
    expect(await get(`[${node6}]`, `https://${shop}/`, allowed6)).toBe("200 shop 192.0.0.8");
    await enable("--ipv6", "--trusted-proxy", source, "--proxy-protocol");
    await lab.pebble.resolve("six.example.com", "127.0.0.1");
    await lab.pebble.resolve("six.example.com", node6);
    await addRoutes("six.example.com:8080");
    await until(`[${node6}]`, "https://six.example.com/", `^200 shop ${allowed6}$`, allowed6);
  });

  test.each([
    ["cdn", cdn, `${allowed}, ${source}`],
    ["passing", passing, allowed],
  ])("gets a certificate and the source IP behind the %s proxy", async (name, at, seen) => {
    const url = `https://${name}.example.com/`;
    await lab.pebble.resolve(`${name}.example.com`, at);
    await addRoutes(`${name}.example.com:8080`);
    await until(node, url, "^200 ");
    expect(await get(at, url)).toBe(`200 shop ${seen}`);
  });
});

describe.runIf(isPossible)("route options", () => {
  test("admits only the allowed addresses, however they arrive", async () => {
    await addRoutes(`${shop}/admin:8080 allow=${allowed} allow=fd77::/64`);
    await until(node, `https://${shop}/admin`, "^403 ", denied);
    expect(await get(`[${node6}]`, `https://${shop}/admin`, allowed6)).toMatch(/^200 /);
    const forged = ["-H", `X-Forwarded-For: ${allowed}`, "--path-as-is"];
    const grpc = ["-H", "Content-Type: application/grpc"];
    for (const address of [node, cdn, offloading, passing]) {
      const ask = (path, ...rest) => get(address, `https://${shop}${path}`, ...rest);
      expect(await ask("/admin/a")).toContain(`200 shop ${allowed}`);
      expect(await ask("/administrator", denied)).toContain(`200 shop ${denied}`);
      expect(await ask("/admin", denied, ...grpc)).toMatch(/^403 /);
      for (const path of ["/admin", "/ADMIN/a", "//admin", "/a/../admin", "/%61dmin", "/admin%2Fa"])
        expect(await ask(path, denied, ...forged), path).toMatch(/^403 /);
    }
  });

  test("asks for a password, and follows the secret's next version", async () => {
    const file = lab.pebble.path("users");
    const write = async (password) => {
      const { stdout } = await runOrThrow("openssl", ["passwd", "-apr1", password]);
      writeFileSync(file, `\ufeff# staff\r\nann:${stdout.trim()}\r\n`);
    };
    await write("first");
    await ctl("secret", "create", "staff", file);
    routes.push(`${shop}/staff:8080 auth=staff`);
    await expect(addRoutes()).rejects.toThrow("the service has no secret file staff");
    await ctl("service", "update", "shop", "--secret-add", "staff", "--route", routes.join());
    const url = `https://${shop}/staff`;
    await until(node, url, "^200 ", allowed, "-u", "ann:first");
    expect(await get(offloading, url)).toMatch(/^401 /);
    await write("second");
    await ctl("secret", "update", "staff", file);
    await until(node, url, "^200 ", allowed, "-u", "ann:second");
    expect(await get(node, url, allowed, "-u", "ann:first")).toMatch(/^401 /);
  });

  test("redirects one host name to another", async () => {
    await addRoutes(`www.example.com redirect=${shop}`);
    await until(node, "https://www.example.com/a?b", `^301 https://${shop}/a\\?b `);
    expect(await get(offloading, "https://www.example.com/")).toContain(`301 https://${shop}/ `);
  });

  test("guards a wildcard route with an authenticator, and limits a chunked upload", async () => {
    await lab.pebble.createSelfSigned("any", "DNS:*.apps.example.com");
    const [cert, key] = ["any.pem", "any.key"].map((name) => lab.pebble.path(name));
    await ctl("certificate", "add", "any", "--cert", cert, "--key", key);
    // The CA that the client trusts is not the subject here.
    const [url, insecure] = ["https://a.apps.example.com/", "--insecure"];
    await addRoutes(`*.apps.example.com:8080 forward-auth=${shop}/check body-limit=3m`);
    await until(node, url, "^503 ", allowed, insecure);
    await addRoutes(`${shop}/check:8080`);
    await until(node, url, "^200 shop", allowed, insecure);
    const file = lab.pebble.path("upload");
    const chunked = [insecure, "-T", file, "-H", "Transfer-Encoding: chunked", "--http1.1"];
    for (const [mebibytes, status] of [
      [2, /^200 /],
      [4, /^413 /],
    ]) {
      writeFileSync(file, Buffer.alloc(mebibytes * 2 ** 20));
      expect(await get(node, url, allowed, ...chunked)).toMatch(status);
    }
  });

  test("keeps these settings while it is disabled", async () => {
    const describe = async () => (await ctl("gateway", "status")).split("\n\n")[0];
    const before = await describe();
    await ctl("gateway", "disable");
    await enable("--no-resolve-image");
    expect(await describe()).toBe(before);
    await until(`[${node6}]`, `https://${shop}/`, `^200 shop ${allowed6}$`, allowed6);
  });
});
