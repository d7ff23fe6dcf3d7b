// Reboots hosts of examples/shop and follows the manual's procedures for a restore and a rejoin. Then runs a stack whose
// services share a volume on the same three hosts. The tests run in order.
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { buildWebImage, hasShopProgramsFor } from "../lib/apps/shop-images.ts";
import { databaseHost, ports, ShopLab } from "../lib/apps/shop-lab.ts";

const what = "recovery of the reference application";
const isPossible =
  hasGoEngine("shop-recovery.test.ts") &&
  hasNetworkLabFor(what) &&
  hasShopProgramsFor(what) &&
  hasProgramsFor(what, ["rsync"]);

const sharingStack = `x-box: &box { image: "swarmkit-test:latest", init: true }
services:
  backup:
    <<: *box
    command: sh -c "cp /uploads/* /backups; ls /backups"
    volumes: ["uploads:/uploads:ro", "backups:/backups"]
    deploy: { labels: { swarmkit.ts.cron: "@yearly" } }
  web:
    <<: *box
    command: sleep 9999
    volumes: ["uploads:/uploads"]
  worker:
    <<: *box
    command: sleep 9999
    volumes: ["uploads:/uploads"]
    deploy: { placement: { constraints: [node.role == worker] } }
volumes: { uploads: {}, backups: {} }
`;

let lab: ShopLab;
let orderCount = 0;
const ctl = (line: string) => lab.hosts.local.mustCtl(...line.split(" "));
const nodeOf = (name: string) => lab.hosts.local.nodes.find((node) => node.name === name);
const hostOf = async (service: string) =>
  (await ctl(`service ps ${service} -f desired-state=running --format {{.Node}}`)).trim();

/** Checks that the shop has every order so far, and places another. */
async function order(): Promise<void> {
  for (const status of await lab.untilServing()) expect(status.orders).toBe(orderCount);
  await lab.request(`${lab.urlsOf(ports.web)[0]}orders`, "POST");
  orderCount += 1;
}

async function restartEmpty(name: string, flags: readonly string[] = []): Promise<void> {
  const node = nodeOf(name);
  await node.stop();
  rmSync(node.stateDirectory, { recursive: true });
  node.start(flags);
  await node.waitUntilReady();
}

beforeAll(async () => {
  if (!isPossible) return;
  lab = await ShopLab.start();
  await lab.importImage(await buildWebImage());
  await lab.deploy(["preloaded.yaml", "rare-checks.yaml"]);
  await lab.importImage(await buildPostgresImage(), ["host-3"]);
  await ctl("node update host-3 --label-add shop-db=true");
});

afterAll(() => lab?.destroy());

describe.runIf(isPossible)(what, () => {
  test("the shop has its data after the database's host and the manager reboot", async () => {
    await order();
    const { length } = await lab.listContainers();
    await Promise.all([databaseHost, "host-1"].map((name) => lab.hosts.restart(name)));
    await lab.untilHealthy(length);
    await order();
  });

  test("restoring a backup from before a move uses the current data", async () => {
    const backup = join(lab.hosts.local.directory, "swarm.backup");
    const formerId = (await ctl("node ls -q -f role=manager")).trim();
    await ctl(`cluster snapshot save ${backup}`);
    await ctl("service move shop_db.1 host-3");
    await order();
    await restartEmpty("host-1", ["--restore", backup]);
    await ctl(`node demote ${formerId}`);
    await ctl(`node remove --force ${formerId}`);
    await lab.hosts.local.untilOutput(["task", "why", "shop_db"], /is running on host-3/, 120_000);
    await order();
    const listed = await ctl(
      "volume ls --local -f name=shop_db-data --format {{.Node}}={{.State}}",
    );
    expect(listed).toBe("host-2=outdated\nhost-3=current\n");
  });

  test("a rejoined host gets its database back", async () => {
    await ctl("node remove --force host-3");
    await lab.hosts.local.untilOutput(
      ["task", "why", "shop_db"],
      /waits for node host-3.*join that host/s,
    );
    await restartEmpty("host-3");
    const { stderr } = await lab.hosts.local.ctl(
      "volume",
      "rm",
      "--node",
      "host-3",
      "shop_db-data",
    );
    expect(stderr).toContain("it holds the current data of shop_db.1");
    await ctl("node update host-3 --label-add shop-db=true");
    await lab.hosts.local.untilOutput(["task", "why", "shop_db"], /is running on host-3/, 120_000);
    await order();
  });
});

describe.runIf(isPossible)("an application, its worker and a backup job", () => {
  async function expectShared(file: string, all: string): Promise<void> {
    await ctl(`task exec app_web touch /uploads/${file}`);
    expect(await ctl("task exec app_worker ls /uploads")).toBe(all);
    await ctl("job run app_backup");
    expect((await ctl("job logs app_backup")).replace(/^.*\| /gm, "")).toBe(all);
  }

  test("see the same files", async () => {
    await ctl("stack rm shop");
    const file = join(lab.hosts.local.directory, "app.yaml");
    writeFileSync(file, sharingStack);
    await lab.deployStack("app", [file]);
    await expectShared("a", "a\n");
  });

  test("still see the same files after a drain moves their volumes", async () => {
    const source = await hostOf("app_web");
    await ctl(`node drain ${source} --move-volumes --wait`);
    expect(await hostOf("app_web")).not.toBe(source);
    await expectShared("b", "a\nb\n");
  });
});
