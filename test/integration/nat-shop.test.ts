// Tests examples/shop and the gateway on two public hosts, with PostgreSQL on a worker behind an nftables router.
// The tests build on each other.
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { say, waitUntil } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { productionHeartbeat } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import type { NatRouter } from "../../scripts/lib/hosts/nat-router.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import type { Pebble } from "../lib/apps/pebble.ts";
import { buildWebImage, hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { databaseHost, hostNames, ports, ShopLab } from "../lib/apps/shop-lab.ts";
import { PacketCapture } from "../lib/hosts/packet-capture.ts";

const what = "the reference application behind NAT";
const isPossible =
  hasGoEngine("nat-shop.test.ts") &&
  hasNetworkLabFor(what) &&
  hasShopProgramsFor(what) &&
  hasProgramsFor(what, ["pebble", "tcpdump"]);
const [entryHost, , otherHost] = hostNames;
const site = "shop.example.com";
const httpMarkers = ["through-app-network", "through-ingress", "through-gateway"];
const markers = [...httpMarkers, "INSERT INTO"];
const noPlaintext = { router: [], public: [] };
const recoveryMsMax = 60_000;

/** Each direction has its own checksum. The marker repeats throughout the data. */
const transferProgram = `
import hashlib, os
from database import transaction
sent = "".join("${markers[0]}".ljust(20) + os.urandom(40).hex() for _ in range(100_000))
with transaction() as cursor:
    cursor.execute("CREATE TEMP TABLE blobs (body text); INSERT INTO blobs VALUES (%s)", [sent])
    cursor.execute("SELECT md5(body), body FROM blobs")
    digest, received = cursor.fetchone()
print(len(received), digest == hashlib.md5(sent.encode()).hexdigest(), received == sent)
`;

let lab: ShopLab;
let router: NatRouter;
let pebble: Pebble;
const acknowledged: number[] = [];

describe.runIf(isPossible)(what, { timeout: 480_000 }, () => {
  beforeAll(deploy, 360_000);
  afterAll(() => lab?.destroy());

  test("without encryption, the captures show the traffic of every network", async () => {
    expect(await findPlaintext(sendMarkers)).toEqual({
      router: markers,
      public: expect.arrayContaining(httpMarkers),
    });
  });

  test("with encryption, they show none, and the router forwards no port", async () => {
    await router.run("nft flush chain ip router inbound");
    await router.limitMtu(1280);
    await lab.hosts.local.mustCtl("cluster", "update", "--encrypt-networks");
    for (const name of hostNames) {
      const routes = () => lab.hosts.runOn(name, "ip", "route", "show", "table", "all");
      await lab.hosts.until(`the path MTU of ${name}`, routes, /mtu 1216/);
    }
    await untilOrdersWork();
    expect(await findPlaintext(sendMarkers)).toEqual(noPlaintext);
  });

  test("10 MB reach PostgreSQL and return intact, with an MTU of 1280 and no fragments", async () => {
    const seen = await findPlaintext(async () => {
      expect(await runInWeb(entryHost, "python3", "-c", transferProgram)).toMatch(
        /^10000000 True True/,
      );
    });
    expect(seen).toEqual(noPlaintext);
  });

  test("public hosts connect after a pause in which the router forgets an idle flow", async () => {
    await sendDatagram(databaseHost, addressOf(entryHost), "idle");
    const listFlow = () => router.run("conntrack -L -p udp --dport 9");
    expect(await listFlow()).toContain("dport=9");
    await lab.hosts.until("the router to forget the flow", listFlow, /^$/);
    for (const name of [entryHost, otherHost]) await orderFromReplica(name);
  });

  test("orders resume after an address change, and no order or task is lost", async () => {
    const containers = await lab.listContainers();
    const seen = await findPlaintext(async () => {
      await changeAddress("192.0.2.91");
      await sendMarkers();
    });
    expect(seen).toEqual(noPlaintext);
    const rows = await lab.hosts.exec("shop_db", "psql", "-Ushop", "-Atc", "SELECT id FROM orders");
    expect(rows.split("\n").map(Number)).toEqual(expect.arrayContaining(acknowledged));
    expect(new Set(acknowledged).size).toBe(acknowledged.length);
    expect(await lab.listContainers()).toEqual(containers);
  });
});

async function deploy() {
  lab = await ShopLab.start({ ...productionHeartbeat, routers: { [databaseHost]: "office" } });
  router = await lab.hosts.router("office");
  // Unencrypted VXLAN needs this to pass the router.
  await router.forwardPort(4789, addressOf(databaseHost));
  await lab.importImage(await buildWebImage());
  pebble = await lab.startPebble();
  await lab.runStep("swarmctl gateway enable --email ops@example.com");
  await lab.deploy(["https.yaml", "preloaded.yaml", "rare-checks.yaml"], { SHOP_HOST: site });
  await untilOrdersWork();
}

/** A customer keeps ordering, from before the change until the manager has seen the new address. */
async function changeAddress(address) {
  let isDone = false;
  const keepOrdering = async () => {
    await Promise.allSettled([orderFromIngress(entryHost), setTimeout(500)]);
    return isDone || undefined;
  };
  const customer = waitUntil(keepOrdering, { what: "the change", timeoutMs: 4 * recoveryMsMax });
  try {
    await router.changeAddress(address);
    const start = performance.now();
    const elapsed = () => `${((performance.now() - start) / 1000).toFixed(1)} s`;
    const inspect = ["node", "inspect", databaseHost];
    const [orders, session] = await Promise.all([
      untilOrdersWork().then(elapsed),
      lab.hosts.local.untilOutput(inspect, new RegExp(address), recoveryMsMax).then(elapsed),
    ]);
    say(`${address}: orders work after ${orders}, the worker has reconnected after ${session}`);
  } finally {
    isDone = true;
    await customer;
  }
}

async function untilOrdersWork() {
  const attempts = [entryHost, otherHost].flatMap((name) =>
    [orderFromReplica, orderFromIngress, orderFromGateway].map((order) =>
      lab.hosts.until(`${order.name} on ${name}`, () => order(name), /^\{"order"/, recoveryMsMax),
    ),
  );
  await Promise.all(attempts);
}

/** Bypasses load balancing, so that this host opens the connection to PostgreSQL. */
function orderFromReplica(name) {
  return runInWeb(name, "curl", "-fsSm5", "-XPOST", `localhost:${ports.web}/orders`).then(record);
}

function orderFromIngress(name) {
  return lab.request(`http://${addressOf(name)}:${ports.web}/orders`, "POST").then(record);
}

function orderFromGateway(name) {
  const url = `https://${site}/orders`;
  return pebble.curl(addressOf(name), url, "root.pem", "-fm5", "-XPOST").then(record);
}

function record(answer) {
  acknowledged.push(JSON.parse(answer).order);
  return answer;
}

/** Opens enough connections to reach the replica on every host. */
async function sendMarkers() {
  const [app, ingress, gateway] = httpMarkers.map((marker) => `health?${marker}=[1-40]`);
  const flags = ["-fsSm10", "--fail-early", "-H", "Connection: close"];
  const entry = addressOf(entryHost);
  await runInWeb(entryHost, "curl", ...flags, `http://web:${ports.web}/${app}`);
  await lab.hosts.runOutside("curl", ...flags, `http://${entry}:${ports.web}/${ingress}`);
  await pebble.curl(entry, `https://${site}/${gateway}`, "root.pem", ...flags);
  await orderFromReplica(entryHost);
}

/** Returns the markers that appear on the router's public link, and between the public hosts, during an action. */
async function findPlaintext(action) {
  const captures = [
    new PacketCapture(router.launcher, ""),
    new PacketCapture(lab.hosts.engine(otherHost).launcher, `host ${addressOf(entryHost)}`),
  ];
  try {
    for (const capture of captures) await capture.untilListening();
    await action();
    const last = "end-of-capture";
    for (const to of [router.address, addressOf(otherHost)])
      await sendDatagram(entryHost, to, last);
    const packets = await Promise.all(captures.map((capture) => capture.finish(last)));
    const seen = packets.map((text) => markers.filter((marker) => text.includes(marker)));
    return { router: seen[0], public: seen[1] };
  } finally {
    for (const capture of captures) capture.stop();
  }
}

function sendDatagram(name, address, text) {
  return lab.hosts.runOn(name, "bash", "-c", `echo ${text} > /dev/udp/${address}/9`);
}

async function runInWeb(name, ...command) {
  const engine = lab.hosts.engine(name);
  const [container] = await engine.findContainers("^shop_web\\.");
  return await engine.docker("exec", container, ...command);
}

function addressOf(name) {
  return lab.hosts.engine(name).address;
}
