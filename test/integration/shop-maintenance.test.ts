// Tests maintenance of the three hosts that run examples/shop, under load. The tests run in order.
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { say } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { databaseHost, hostNames, ports, ShopLab } from "../lib/apps/shop-lab.ts";

const what = "maintenance of the reference application";
const isPossible =
  hasGoEngine("shop-maintenance.test.ts") &&
  hasNetworkLabFor(what) &&
  hasShopProgramsFor(what) &&
  hasProgramsFor(what, ["rsync"]);
/** The size of the database's filler table. `pnpm bench --only volume-move` moves a full gigabyte. */
const megabytes = Number(process.env["SWARMKIT_TEST_DATABASE_MB"] ?? 50);

let lab: ShopLab;
const committed: number[] = [];
const ctl = (line: string) => lab.runStep(`swarmctl ${line}`);
const query = (sql: string) => lab.hosts.exec("shop_db", "psql", "-qAt", "-U", "shop", "-c", sql);

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    lab = await ShopLab.start({ managers: 3 });
    await lab.preload();
    await lab.deploy(["traefik.yaml", "preloaded.yaml"]);
    const others = hostNames.filter((name) => name !== databaseHost);
    await lab.importImage(await buildPostgresImage(), others);
    for (const name of others) await ctl(`node update ${name} --label-add shop-db=true`);
    await ctl("service scale shop_web=1");
    const rows = `SELECT repeat(md5(n::text), 30) FROM generate_series(1, ${megabytes * 1000}) AS n`;
    await query(`CREATE TABLE filler AS ${rows}`);
    await lab.untilServing();
  });

  afterAll(() => lab?.destroy());

  test.each(hostNames)("draining and reactivating %s fails no request", async (name) => {
    // The health route needs neither the database nor Redis, which have one replica and must stop to move.
    const { traefik, web } = await lab.underLoad(async () => {
      await whileOrdering(() => ctl(`node drain ${name} --move-volumes --wait`));
      expect(await lab.hosts.engine(name).docker("ps", "--quiet", "-f", "name=^shop_")).toBe("");
      await ctl(`node activate ${name}`);
      await lab.hosts.local.untilOutput(["service", "ls"], /shop_traefik .*3\/3/);
      await lab.untilServing();
    }, "health");
    say(`${name}: ${traefik.done + web.done} requests`);
    expect([...traefik.failures, ...web.failures]).toEqual([]);
    expect(Math.min(traefik.done, web.done)).toBeGreaterThan(10);
  });

  test(
    "a fourth host gets its share from a rebalance, as planned, with no failed request",
    rebalanceOntoNewHost,
  );

  test("has kept every committed row, and its leader", async () => {
    const stored = (await query("SELECT id FROM orders")).match(/\d+/g)?.map(Number);
    expect(committed.length).toBeGreaterThan(10);
    expect(stored).toEqual(expect.arrayContaining(committed));
    // A lost row's ID would have been used again.
    expect(new Set(committed).size).toBe(committed.length);
    expect(await query("SELECT count(*) FROM filler")).toBe(`${megabytes * 1000}\n`);
    const deposed = lab.hosts.local.nodes.filter((node) =>
      node.hasLogged("this manager is no longer the leader"),
    );
    expect(deposed).toEqual([]);
  });
});

async function rebalanceOntoNewHost(): Promise<void> {
  await ctl("service scale shop_web=8");
  await lab.addHost("host-4");
  const plan = await ctl("service rebalance shop_web --dry-run");
  const { traefik, web } = await lab.underLoad(async () => {
    expect(await ctl("service rebalance shop_web")).toBe("shop_web: moved 2 tasks\n");
  });
  say(`rebalance: ${traefik.done + web.done} requests`);
  expect([...traefik.failures, ...web.failures]).toEqual([]);
  expect(Math.min(traefik.done, web.done)).toBeGreaterThan(10);
  const listReplicas = async (host: string) =>
    (await lab.hosts.engine(host).docker("ps", "--format", "{{.Names}}"))
      .match(/^shop_web\.\d+/gm)
      ?.sort();
  for (const host of hostNames) expect(await listReplicas(host)).toHaveLength(2);
  expect(await listReplicas("host-4")).toEqual(plan.match(/shop_web\.\d+(?= +host-\d +host-4)/g));
  expect(await ctl("service rebalance --all")).toMatch(
    /shop_db: skipped.*shop_web: already balanced/s,
  );
}

/** Places orders during the action, and records those that were confirmed. */
async function whileOrdering(action: () => Promise<unknown>): Promise<void> {
  let isOver = false;
  const order = async (): Promise<void> => {
    while (!isOver) {
      const reply = await lab.request(`${lab.urlsOf(ports.web)[0]}orders`, "POST").catch(() => "");
      if (reply !== "") committed.push(JSON.parse(reply).order);
      await setTimeout(200);
    }
  };
  await Promise.all([
    order(),
    action().finally(() => {
      isOver = true;
    }),
  ]);
}
