// Tests that the reference application in examples/shop fails no request and no DNS lookup while its swarm is upgraded
// and changed. The tests run in order, and each leaves the application running for the next.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { say } from "../../scripts/lib/base/run.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildDebianImage } from "../../scripts/lib/images/debian-image.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-node.ts";
import { buildRelease, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { databaseHost, external, ports, ShopLab } from "../lib/apps/shop-lab.ts";
import { type Lookup, readLookups } from "../lib/apps/shop-probes.ts";
import { readTutorialStep } from "../lib/apps/shop-tutorial.ts";

const what = "the reference application";
const isPossible =
  hasGoEngine("shop.test.ts") && hasNetworkLabFor(what) && hasShopProgramsFor(what);
const canUpgrade = isPossible && (await hasReleaseFor(`the upgrade of ${what}`));

let lab: ShopLab;

describe.runIf(isPossible)(what, () => {
  beforeAll(async () => {
    lab = await ShopLab.start({ swarmd: canUpgrade ? (await buildRelease()).swarmd : undefined });
    await lab.preload();
    await lab.deploy(["traefik.yaml", "probes.yaml", "preloaded.yaml"]);
    await lab.untilServing();
    await lab.request(`${lab.urlsOf(ports.web)[0]}orders`, "POST");
  });

  afterAll(() => lab?.destroy());

  test.runIf(canUpgrade)("fails no request or lookup in an upgrade, host by host", async () => {
    const containers = await lab.listContainers();
    await expectNoFailure("upgrade", () => lab.restartEachNode((node) => node.upgrade()));
    expect(await lab.listContainers()).toEqual(containers);
  });

  test("resolves every name from the first lookup of a new task", async () => {
    await lab.startWorkstation();
    await lab.deploy(["traefik.yaml", "probes.yaml"], { PROBE_GENERATION: "2" });
    expect((await readLookups(lab.hosts, 0)).filter(hasFailed)).toEqual([]);
  });

  test("fails no request or lookup in a rolling update", async () => {
    await expectNoFailure("rolling update", async () => {
      await lab.runStep(readTutorialStep("Perform a rolling update"));
      await lab.expectRelease("2");
    });
  });

  test("fails no request or lookup when the stack is rolled back twice", rollBackStack);

  test("fails no request or lookup while swarmd restarts on every host", async () => {
    const containers = await lab.listContainers();
    const restart = async (node: LocalNode): Promise<void> => {
      await node.stop();
      node.start();
    };
    await expectNoFailure("restart of swarmd", () => lab.restartEachNode(restart));
    expect(await lab.listContainers()).toEqual(containers);
  });

  test("has a Traefik that still follows updates after these restarts", async () => {
    // With the virtual IP, Traefik would serve new tasks even without the Docker API. It cannot know a new route without.
    const rule = "traefik.http.routers.web.rule=!Path(`/health`)";
    const url = `${lab.urlsOf(ports.traefik)[0]}health`;
    expect(await lab.request(url)).toMatch(/healthy/);
    await expectNoFailure("update after the restart", async () => {
      await ctl("service", "update", "shop_web", "--label-add", rule, "--force");
      await lab.hosts.until("Traefik to apply the new rule", () => lab.request(url), /error: 404/);
      await lab.expectRelease("2");
    });
  });

  test("recovers with its data when the database's host and the manager reboot", async () => {
    const before = await lab.listContainers();
    await lab.request(`${lab.urlsOf(ports.web)[0]}orders`, "POST");
    orders += 1;
    for (const name of [databaseHost, lab.hosts.local.manager.name]) {
      await lab.hosts.restart(name);
      await expectRecovery(`reboot of ${name}`, before.length);
    }
  });

  test("shares its hosts with etcd, whose members find each other by hostname", formEtcdCluster);
});

let orders = 1;

async function rollBackStack(): Promise<void> {
  await expectNoFailure("stack rollback", async () => {
    expect(await lab.runStep(readTutorialStep("Roll back"))).toMatch(/Rolling back stack shop/);
    await lab.expectRelease("1");
    await ctl("stack", "rollback", "shop");
    await lab.expectRelease("2");
  });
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

function ctl(...words: readonly string[]): Promise<string> {
  return lab.hosts.local.mustCtl(...words);
}

/** The upstream server also knows `web`, with an address that is not the swarm's. */
function hasFailed({ name, address = "" }: Lookup): boolean {
  return name === external.name ? address !== external.address : !address.startsWith("10.");
}

async function expectNoFailure(phase: string, action: () => Promise<void>): Promise<void> {
  const beganAtMs = Date.now();
  const { traefik, web } = await lab.underLoad(action);
  const lookups = await readLookups(lab.hosts, beganAtMs);
  const slowest = lookups.reduce((left, right) => (right.tookMs > left.tookMs ? right : left));
  const counts = `${traefik.done + web.done} requests, ${lookups.length} lookups`;
  say(`${phase}: ${counts}, the slowest ${slowest.tookMs} ms (${slowest.series})`);
  expect.soft([...traefik.failures, ...web.failures]).toEqual([]);
  expect.soft(lookups.filter(hasFailed)).toEqual([]);
  expect(Math.min(traefik.done, web.done)).toBeGreaterThan(10);
}

/** Waits for the swarm to repair the application, which must then be free of failures again. */
async function expectRecovery(phase: string, containerCount: number): Promise<void> {
  await lab.untilHealthy(containerCount);
  for (const status of await lab.untilServing()) expect(status.orders).toBe(orders);
  await expectNoFailure(`after the ${phase}`, async () => {
    const url = lab.urlsOf(ports.web)[0] ?? "";
    const visits = async (): Promise<number> => JSON.parse(await lab.request(url)).visits;
    const goal = (await visits()) + 50;
    await lab.hosts.until("more visits", async () => String((await visits()) > goal), /true/);
  });
}
