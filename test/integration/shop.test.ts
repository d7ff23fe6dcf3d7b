// Tests that the reference application in examples/shop fails no request and no DNS lookup while its swarm is upgraded,
// changed and maintained. The tests run in order, and each leaves the application running for the next.
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { say } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { buildTraefikImage } from "../../scripts/lib/images/traefik-image.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { buildWebImage, hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { databaseHost, external, hostNames, ports, ShopLab } from "../lib/apps/shop-lab.ts";
import { type Lookup, readLookups } from "../lib/apps/shop-probes.ts";

const what = "the reference application";
const isPossible =
  hasGoEngine("shop.test.ts") &&
  hasNetworkLabFor(what) &&
  hasShopProgramsFor(what) &&
  hasProgramsFor(what, ["rsync"]);
const canUpgrade = isPossible && (await hasReleaseFor(`the upgrade of ${what}`));

const files = ["traefik.yaml", "probes.yaml", "preloaded.yaml", "rare-checks.yaml"];
/** The size of the database's filler table. `pnpm bench --only volume-move` moves a full gigabyte. */
const megabytes = Number(process.env["SWARMKIT_TEST_DATABASE_MB"] ?? 50);

let lab: ShopLab;
/** The IDs of the orders that the application has confirmed. */
const committed: number[] = [];

beforeAll(async () => {
  if (!isPossible) return;
  lab = await ShopLab.start({ swarmd: canUpgrade ? (await buildRelease()).swarmd : undefined });
  await lab.importImage(await buildTraefikImage());
  for (const release of ["1", "2"]) await lab.importImage(await buildWebImage(release));
  await lab.deploy(files);
  await lab.untilServing();
  await order();
});

afterAll(() => lab?.destroy());

describe.runIf(isPossible)(what, () => {
  // Without the previous release, this only restarts each swarmd.
  test("fails no request or lookup in an upgrade, host by host", async () => {
    const containers = await lab.listContainers();
    await expectNoFailure("upgrade", () => lab.restartEachNode((node) => node.upgrade()));
    expect(await lab.listContainers()).toEqual(containers);
  });

  test("resolves every name from the first lookup of a new task", async () => {
    await lab.deploy(files, { PROBE_GENERATION: "2" });
    expect((await readLookups(lab.hosts, 0)).filter(hasFailed)).toEqual([]);
  });

  test("fails no request or lookup in a rolling update, and Traefik follows it", async () => {
    // With the virtual IP, Traefik would serve new tasks even without the Docker API. It cannot know a new route without.
    const rule = "traefik.http.routers.web.rule=!Query(`blocked`)";
    const url = `${lab.urlsOf(ports.traefik)[0]}health?blocked`;
    expect(await lab.request(url)).toMatch(/healthy/);
    await expectNoFailure("rolling update", async () => {
      await ctl(`service update shop_web --image shop-web:release-2 --label-add ${rule}`);
      await lab.hosts.until("Traefik to apply the new rule", () => lab.request(url), /error: 404/);
      await lab.expectRelease("2");
    });
  });
});

describe.runIf(isPossible)(`maintenance of ${what}, with three managers,`, () => {
  beforeAll(async () => {
    await ctl("service rm shop_probe-both shop_probe-frontend");
    await ctl("node promote host-2 host-3");
    await lab.hosts.local.waitUntilReachable(3);
    await lab.keepServicesWithData();
    // The only web task joins the database on the host that is drained.
    await ctl("service update shop_web --replicas 1 --constraint-add node.labels.shop-db==true");
    await untilTraefikRunsEverywhere();
    await lab.importImage(await buildPostgresImage(), ["host-3"]);
    await ctl("node update host-3 --label-add shop-db=true");
    const rows = `SELECT repeat(md5(n::text), 30) FROM generate_series(1, ${megabytes * 1000}) AS n`;
    await query(`CREATE TABLE filler AS ${rows}`);
  });

  test("fails no request while the database's host is drained and reactivated", async () => {
    const drain = async (): Promise<void> => {
      await ctl(`node drain ${databaseHost} --move-volumes --wait`);
      expect(await lab.hosts.engine(databaseHost).findContainers("^shop_")).toEqual([]);
      await ctl(`node activate ${databaseHost}`);
      await untilTraefikRunsEverywhere();
    };
    // The health route needs neither the database nor Redis, which have one replica and must stop to move.
    await expectNoFailedRequest("drain", () => whileOrdering(drain), "health");
  });

  test("gives a fourth host its share as planned, and fails no request", rebalanceOntoNewHost);

  test("keeps every committed row, and the leader", async () => {
    const stored = (await query("SELECT id FROM orders")).match(/\d+/g)?.map(Number);
    expect(committed.length).toBeGreaterThan(10);
    expect(stored).toEqual(expect.arrayContaining(committed));
    // A lost row's ID would have been used again.
    expect(new Set(committed).size).toBe(committed.length);
    expect(await query("SELECT count(*) FROM filler")).toBe(`${megabytes * 1000}\n`);
    expect(lab.hosts.local.manager.hasLogged("this manager is no longer the leader")).toBe(false);
  });
});

async function rebalanceOntoNewHost(): Promise<void> {
  await ctl("node update host-1 --label-add shop-db=true");
  await ctl("service scale shop_web=4");
  await lab.addHost("host-4", "2");
  await ctl("node update host-4 --label-add shop-db=true");
  const plan = await ctl("service rebalance shop_web --dry-run");
  await expectNoFailedRequest("rebalance", async () => {
    expect(await ctl("service rebalance shop_web")).toBe("shop_web: moved 1 task\n");
  });
  const listReplicas = async (host: string) =>
    (await lab.hosts.engine(host).docker("ps", "--format", "{{.Names}}")).match(/^shop_web\.\d+/gm);
  for (const host of hostNames) expect(await listReplicas(host)).toHaveLength(1);
  expect(await listReplicas("host-4")).toEqual(plan.match(/shop_web\.\d+(?= +host-\d +host-4)/g));
  expect(await ctl("service rebalance --all")).toMatch(
    /shop_db: skipped.*shop_web: already balanced/s,
  );
}

function ctl(line: string): Promise<string> {
  return lab.hosts.local.mustCtl(...line.split(" "));
}

function query(sql: string): Promise<string> {
  return lab.hosts.exec("shop_db", "psql", "-qAt", "-U", "shop", "-c", sql);
}

async function untilTraefikRunsEverywhere(): Promise<void> {
  await lab.hosts.local.untilOutput(["service", "ls"], /shop_traefik .*3\/3/);
  await lab.untilServing();
}

async function order(): Promise<void> {
  committed.push(JSON.parse(await lab.request(`${lab.urlsOf(ports.web)[0]}orders`, "POST")).order);
}

/** Places orders during the action. They may fail. */
async function whileOrdering(action: () => Promise<void>): Promise<void> {
  let isOver = false;
  const keepOrdering = async (): Promise<void> => {
    while (!isOver) await Promise.allSettled([order(), setTimeout(200)]);
  };
  await Promise.all([
    keepOrdering(),
    action().finally(() => {
      isOver = true;
    }),
  ]);
}

/** The upstream server also knows `web`, with an address that is not the swarm's. */
function hasFailed({ name, address = "" }: Lookup): boolean {
  return name === external.name ? address !== external.address : !address.startsWith("10.");
}

async function expectNoFailure(phase: string, action: () => Promise<void>): Promise<void> {
  const beganAtMs = Date.now();
  await expectNoFailedRequest(phase, action);
  const lookups = await readLookups(lab.hosts, beganAtMs);
  const slowest = lookups.reduce((left, right) => (right.tookMs > left.tookMs ? right : left));
  say(`${phase}: ${lookups.length} lookups, the slowest ${slowest.tookMs} ms (${slowest.series})`);
  expect(lookups.filter(hasFailed)).toEqual([]);
}

async function expectNoFailedRequest(phase: string, action: () => Promise<void>, path = "") {
  const { traefik, web } = await lab.underLoad(action, path);
  say(`${phase}: ${traefik.done + web.done} requests`);
  expect.soft([...traefik.failures, ...web.failures]).toEqual([]);
  expect(Math.min(traefik.done, web.done)).toBeGreaterThan(10);
}
