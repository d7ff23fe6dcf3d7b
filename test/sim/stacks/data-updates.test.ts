// What a user is told before and after a newer image is released onto data.
import { expect, test } from "vitest";
import { newRestore, restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { withLoadingImages } from "../../../packages/swarmd/src/core/backups/verify-loader.ts";
import { putRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { digestOf, ImageWorld } from "./image-world.ts";

const minuteMs = 60_000;
const backedUp = "--volume data:/data --backup @daily --backup-command dump";

async function updateAutomatically(flags: string, quality: "good" | "crashing") {
  const world = new ImageWorld();
  const first = world.push("db:1");
  await world.ctl("cluster update --check-images 5m");
  await world.ctl(`service create --name db --auto-update ${flags} db:1`);
  const second = world.push("db:1", quality);
  await world.pass(9 * minuteMs);
  return { first, second, world };
}

test.each([
  ["crashing", "first"],
  ["good", "second"],
] as const)("after a %s update, the %s image verifies the backup", async (quality, which) => {
  const { world, ...digests } = await updateAutomatically(backedUp, quality);
  const { from } = world.backups.find(({ name }) => name === "db");
  const { task } = withLoadingImages(world.view, world.service("db"), from, world.swarm.now);
  expect(task.container.image).toBe(`db:1@${digests[which]}`);
});

test("a failed update names its backup, and a restore that fails on it names the rollback", async () => {
  const { world } = await updateAutomatically(backedUp, "crashing");
  expect(await world.ctl("status", {}, 1)).toMatch(
    /service rollback db'.*roll back and then run 'swarmctl backup restore db --id id'/s,
  );
  const serviceId = world.service("db").id;
  const restore = { ...newRestore, id: "r", serviceId, phase: "failed", error: "it crashed" };
  world.swarm.batch((it) => it.update((tx) => putRecord(tx, restoreRecords, "db", restore)));
  world.swarm.settle();
  world.moreHandlers = {
    ListBackups: () => ({ backups: [{ id: "id", service: "db", timeMs: world.swarm.now }] }),
    RestoreBackup: () => ({ restoreId: "r" }),
  };
  expect(await world.ctl("backup restore db", {}, 1)).toMatch(
    /run 'swarmctl service rollback db', and then run the\s+command again/,
  );
});

test("an automatic update that waits at its canary is notified once", async () => {
  const { world } = await updateAutomatically("--replicas 2 --update-canary 1", "good");
  expect(world.notices.filter(({ image }) => image?.state === "held")).toMatchObject([
    { reasons: [{ action: { kind: "promote", name: "db" } }] },
  ]);
});

test("image update follows depends_on, and asks a terminal before it touches data", async () => {
  const world = new ImageWorld();
  const [first] = ["app:1", "same:1"].map((tag) => world.push(tag));
  const file = `
volumes: { data: {} }
services:
  api: { image: "app:1", depends_on: [pool] }
  pool: { image: "same:1", depends_on: [store] }
  store: { image: "app:1", volumes: ["data:/data"] }`;
  await world.ctl("stack deploy shop -c compose.yaml", { "compose.yaml": file });
  await world.ctl("service update shop_store --backup @daily --backup-command dump");
  world.push("app:1");
  const declined = await world.run({ line: "image update --stack shop", answer: false });
  expect(declined.stderr).toMatch(/data in \/data.*backup run shop_store'.*nothing was updated/s);
  expect(["shop_api", "shop_store"].map((it) => digestOf(world.service(it)))).toEqual([
    first,
    first,
  ]);
  expect(await world.ctl("image update --all")).toMatch(
    /may migrate.*shop_store: app.*shop_api: app/s,
  );
  world.push("app:1");
  expect((await world.run({ line: "image update shop_store", answer: false })).exitCode).toBe(1);
  expect((await world.run({ line: "image update --all --yes", answer: false })).exitCode).toBe(0);
});
