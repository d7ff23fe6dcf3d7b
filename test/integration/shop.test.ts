// Tests the reference application in examples/shop on three hosts, starting from the previous release. The tests run in
// order, and each leaves the application running for the next. The commands that manage the application come from
// docs/tutorial.md.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { say } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildDebianImage } from "../../scripts/lib/images/debian-image.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { databaseHost, external, ports, ShopLab } from "../lib/apps/shop-lab.ts";
import { type Lookup, listSeries, readLookups } from "../lib/apps/shop-probes.ts";
import { readTutorialStep } from "../lib/apps/shop-tutorial.ts";

const what = "the reference application";
const isPossible =
  hasGoEngine("shop.test.ts") && hasNetworkLabFor(what) && hasShopProgramsFor(what);
const canUpgrade = isPossible && (await hasReleaseFor(`the upgrade of ${what}`));

let lab: ShopLab;

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    lab = await ShopLab.start({ swarmd: canUpgrade ? (await buildRelease()).swarmd : undefined });
    // The previous release ignores the database's sticky-volumes policy, and the schedule of the dump.
    if (canUpgrade) await ctl("cluster", "update", "--allow-mixed-managers");
    await lab.deploy(["probes.yaml", "preloaded.yaml", "previous-release.yaml"]);
    await lab.untilServing();
    expect(await lab.runStep(readTutorialStep("Send requests"))).toMatch(
      /^\{"order": 1\}\n\{"release": "1", "replica": "\w+", "orders": 1, "visits": \d+\}\n$/,
    );
  }, 900_000);

  afterAll(() => lab?.destroy());

  test.runIf(canUpgrade)("fails no request or lookup in an upgrade, host by host", async () => {
    // The previous release gives no external names to a task that is also on an internal network.
    const broken = listSeries((await readLookups(lab.hosts, Date.now())).filter(hasFailed));
    const known = `shop_probe-both on \\S+: ${external.name}`;
    expect(broken.filter((series) => !new RegExp(known).test(series))).toEqual([]);
    const containers = await listContainers();
    await expectNoFailure("upgrade", () => forEachNode((node) => node.upgrade()), broken);
    expect(await listContainers()).toEqual(containers);
  });

  test("is built from its directory, and its new tasks resolve every name", async () => {
    await lab.startWorkstation();
    await ctl("service", "rm", "shop_migrate");
    await lab.deploy(["probes.yaml"], { PROBE_GENERATION: "2" });
    expect(await ctl("image", "ls")).toMatch(/shop-web:latest .* shop_web\n/);
    expect((await readLookups(lab.hosts, 0)).filter(hasFailed)).toEqual([]);
  });

  test("shows its services, tasks, logs and data", inspectApplication);

  test("has a nightly dump that can be restored", dumpDatabase);

  test("scales", async () => {
    await lab.runStep(readTutorialStep("Scale the application"));
    expect(await lab.hosts.countContainers("shop_web")).toBe("4");
  });

  test("fails no request or lookup in a rolling update", async () => {
    await expectNoFailure("rolling update", async () => {
      const output = await lab.runStep(
        `exec 2>&1\n${readTutorialStep("Perform a rolling update")}`,
      );
      expect(output).toMatch(/sent 1 of \d layers/);
      await expectRelease("2");
    });
  });

  test("fails no request or lookup in a rollback of the stack, and in one back", rollBackStack);

  test("fails no request or lookup while swarmd restarts on every host", async () => {
    const containers = await listContainers();
    const restart = async (node: LocalNode): Promise<void> => {
      await node.stop();
      node.start();
    };
    await expectNoFailure("restart of swarmd", () => forEachNode(restart));
    expect(await listContainers()).toEqual(containers);
  });

  test("has a Traefik that still follows updates after these restarts", async () => {
    // With the virtual IP, Traefik would serve new tasks even without the Docker API. It cannot know a new route without.
    const rule = "traefik.http.routers.web.rule=!Path(`/health`)";
    const url = `${lab.urlsOf(ports.traefik)[0]}health`;
    expect(await lab.request(url)).toMatch(/healthy/);
    await expectNoFailure("update after the restart", async () => {
      await ctl("service", "update", "shop_web", "--label-add", rule, "--force");
      await lab.hosts.until("Traefik to apply the new rule", () => lab.request(url), /error: 404/);
      await expectRelease("2");
    });
  });

  test("recovers with its data when tasks crash", async () => {
    const before = await listContainers();
    const crashed = ["shop_db", "shop_redis", "shop_web.1", "shop_traefik", "shop_probe-both"];
    for (const engine of lab.hosts.engines.values()) {
      const filters = crashed.flatMap((name) => ["--filter", `name=^${name}\\.`]);
      const ids = (await engine.docker("ps", "--quiet", ...filters)).match(/\S+/g) ?? [];
      if (ids.length > 0) await engine.docker("kill", ...ids);
    }
    await expectRecovery("crash", before.length);
  });

  test("recovers with its data when the database's host and the manager reboot", async () => {
    const before = await listContainers();
    await lab.request(`${lab.urlsOf(ports.web)[0]}orders`, "POST");
    orders += 1;
    for (const name of [databaseHost, lab.hosts.local.manager.name]) {
      await lab.hosts.restart(name);
      await expectRecovery(`reboot of ${name}`, before.length);
    }
  });

  test("shares its hosts with etcd, whose members find each other by hostname", formEtcdCluster);

  test("answers over HTTPS on every node, with one certificate from one order", serveHttps);

  test("is removed with its containers and its volume", removeApplication);
});

let orders = 1;

async function inspectApplication(): Promise<void> {
  const output = await lab.runStep(readTutorialStep("Inspect the application"));
  expect(output).toMatch(/shop_web .* 3\/3/);
  expect(output).toMatch(/shop_db\.1 .*RUNNING.* host-2/);
  expect(output).toContain("the schema is up to date");
  expect(output).toMatch(/count *\n-+\n +1\n/);
}

async function dumpDatabase(): Promise<void> {
  const output = await lab.runStep(readTutorialStep("Dump the database"));
  expect(output).toMatch(/shop_dump +30 2 \* \* \* .* succeeded +in \d+ /);
  const [, path = ""] = /-> '(.+)'/.exec(await ctl("job", "logs", "shop_dump")) ?? [];
  const run = [
    "run",
    "--rm",
    "--network",
    "none",
    "-v",
    "shop_db-dumps:/dumps",
    "--entrypoint",
    "pg_restore",
    "postgres:17",
  ];
  const script = await lab.hosts.engine(databaseHost).docker(...run, "--file", "-", path);
  expect(script).toMatch(/COPY public\.orders .*\n1\t/);
}

async function rollBackStack(): Promise<void> {
  const hooks = await ctl("job", "ls", "shop_web", "--quiet");
  await expectNoFailure("stack rollback", async () => {
    expect(await lab.runStep(readTutorialStep("Roll back"))).toMatch(/Rolling back stack shop/);
    await expectRelease("1");
    await ctl("stack", "rollback", "shop");
    await expectRelease("2");
  });
  expect(await ctl("job", "ls", "shop_web", "--quiet")).toBe(hooks);
}

async function formEtcdCluster(): Promise<void> {
  const packages = ["etcd-server", "etcd-client"];
  await lab.importImage(
    await buildDebianImage({ name: "etcd:3", packages, changes: ['CMD ["etcd"]'] }),
  );
  await lab.deployStack("etcd", ["test/stacks/etcd/compose.yaml"]);
  const etcdctl = (slot: number, ...words: readonly string[]): Promise<string> =>
    lab.hosts.exec(`etcd_member.${slot}`, "etcdctl", ...words);
  await etcdctl(1, "put", "greeting", "hello");
  for (const slot of [1, 2, 3]) {
    const member = `--endpoints=http://etcd-${(slot % 3) + 1}:2379`;
    expect(await etcdctl(slot, member, "get", "greeting")).toBe("greeting\nhello\n");
  }
}

async function serveHttps(): Promise<void> {
  const pebble = await lab.startPebble();
  // The gateway needs its port.
  await ctl("service", "rm", "shop_traefik");
  const routes = await lab.runStep(readTutorialStep("Serve the shop over HTTPS"));
  expect(routes).toMatch(/shop\.example\.com +shop_web +8000 +3\/3/);
  const certificates = new Set<string>();
  for (const { address } of lab.hosts.engines.values()) {
    const read = () => pebble.readCertificate(address, "shop.example.com");
    certificates.add(await lab.hosts.until(`the certificate on ${address}`, read, /END CERT/));
    expect(await pebble.curl(address, "https://shop.example.com/")).toMatch(/"release": "2"/);
  }
  expect([certificates.size, pebble.orderCount]).toEqual([1, 1]);
  expect(await lab.runStep(readTutorialStep("Send a request over HTTPS"))).toMatch(/"release"/);
}

async function removeApplication(): Promise<void> {
  await lab.runStep(readTutorialStep("Remove the application"));
  expect((await listContainers()).filter((name) => name.startsWith("shop_"))).toEqual([]);
  const list = () => lab.hosts.engine(databaseHost).docker("ps", "-aq", "--filter", "name=^shop_d");
  await lab.hosts.until("the database's containers to be removed", list, /^$/);
  expect(await lab.runStep(readTutorialStep("Delete the volumes"))).toBe(
    "shop_db-data\nshop_db-dumps\n",
  );
}

function ctl(...words: readonly string[]): Promise<string> {
  return lab.hosts.local.mustCtl(...words);
}

/** The upstream server also knows `web`, with an address that is not the swarm's. */
function hasFailed({ name, address = "" }: Lookup): boolean {
  return name === external.name ? address !== external.address : !address.startsWith("10.");
}

/** Restarts one swarmd after the other. */
async function forEachNode(restart: (node: LocalNode) => Promise<void>): Promise<void> {
  for (const node of lab.hosts.local.nodes) {
    await restart(node);
    await node.waitUntilReady();
    await lab.untilServing();
  }
}

async function expectRelease(tag: string): Promise<void> {
  // The last of the old tasks stops after the command has returned.
  await lab.hosts.until("old tasks to stop", () => lab.hosts.countContainers("shop_web"), /^3$/);
  for (const status of await lab.untilServing()) expect(status.release).toBe(tag);
}

/** `excused` are the series of lookups that failed before the action already. */
async function expectNoFailure(
  phase: string,
  action: () => Promise<void>,
  excused: readonly string[] = [],
): Promise<void> {
  const beganAtMs = Date.now();
  const { traefik, web } = await lab.underLoad(action);
  const all = await readLookups(lab.hosts, beganAtMs);
  const lookups = all.filter(({ series }) => !excused.includes(series));
  const slowest = lookups.reduce((left, right) => (right.tookMs > left.tookMs ? right : left));
  const counts = `${traefik.done + web.done} requests, ${lookups.length} lookups`;
  say(`${phase}: ${counts}, the slowest ${slowest.tookMs} ms (${slowest.series})`);
  expect.soft([...traefik.failures, ...web.failures]).toEqual([]);
  expect.soft(lookups.filter(hasFailed)).toEqual([]);
  expect(Math.min(traefik.done, web.done)).toBeGreaterThan(10);
}

/** Waits for the swarm to repair the application, which must then be free of failures again. */
async function expectRecovery(phase: string, containerCount: number): Promise<void> {
  const count = async (): Promise<string> => String((await listContainers()).length);
  await lab.hosts.until("all tasks to be healthy", count, new RegExp(`^${containerCount}$`));
  for (const status of await lab.untilServing()) expect(status.orders).toBe(orders);
  await expectNoFailure(`after the ${phase}`, async () => {
    const url = lab.urlsOf(ports.web)[0] ?? "";
    const visits = async (): Promise<number> => JSON.parse(await lab.request(url)).visits;
    const goal = (await visits()) + 50;
    await lab.hosts.until("more visits", async () => String((await visits()) > goal), /true/);
  });
}

/** The containers that run and have passed their health check, if they have one. */
async function listContainers(): Promise<readonly string[]> {
  const filters = ["--filter", "health=healthy", "--filter", "health=none"];
  const lists = [...lab.hosts.engines.values()].map((engine) =>
    engine.docker("ps", ...filters, "--format", "{{.Names}}"),
  );
  return (await Promise.all(lists)).flatMap((list) => list.match(/\S+/g) ?? []).sort();
}
