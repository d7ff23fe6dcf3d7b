// A directory has moved after the state from which the swarm is restored, and the later host is down.

import { expect, test } from "vitest";
import { currentKey, recoveryRecords } from "../../../packages/spec/src/backups/index.ts";
import { succeedNodes } from "../../../packages/swarmd/src/core/backups/restores/successors.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { changeRecord, findRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { prepareSnapshot } from "../../../packages/swarmd/src/core/restore/record-fates.ts";
import { recover } from "../safe-data/recovery.ts";
import { AnonymousWorld } from "./anonymous-world.ts";

class World extends AnonymousWorld {
  copy(host: string, path: string, files: Record<string, string>): void {
    this.hosts.find(({ name }) => name === host).node.write(path, files);
  }

  async deployAt(home: string, flags = ""): Promise<void> {
    const services = { db: { image: "box", volumes: ["./data:/a"] } };
    const line = `stack deploy --resolve-image never shop --home ${home}${flags}`;
    const result = await this.run({
      line,
      files: { "compose.yaml": JSON.stringify({ services }) },
    });
    expect(result.exitCode, result.stderr).toBe(0);
    await this.wait(5000);
  }

  restore(snapshot): void {
    this.swarm.restore(prepareSnapshot(snapshot, { ...this.swarm.controlContext(), index: 1 }));
  }

  async tell(line: string): Promise<string> {
    return (await this.run({ line })).stdout;
  }
}

/** The stack's home goes from h1 to h2, which recreates its service. `isHeard` says whether h1 is up to learn of that. */
async function restoreAfterHomeMove(directory: string, isHeard: boolean) {
  const world = new World();
  await world.ctl("cluster update --defaults safe");
  await world.deployAt("h1:/srv/shop");
  const [earlier] = world.write("earlier");
  await world.wait(5000);
  const snapshot = world.swarm.save();
  await world.ctl("stack rm shop");
  await world.wait(10_000);
  world.copy("h2", `${directory}/data`, earlier);
  if (!isHeard) await world.do("power-off h1");
  await world.deployAt(
    `h2:${directory}`,
    isHeard ? "" : " --lenient --accept-risk drop:shop_db:/a",
  );
  const later = world.write("later");
  await world.wait(5000);
  await world.do("power-off h2");
  world.restore(snapshot);
  if (isHeard) await world.do("power-off h1");
  await world.do("power-on h1");
  await world.wait(180_000);
  return { earlier: [earlier], later, world };
}

test.each([
  { directory: "/srv/shop", isHeard: true },
  { directory: "/opt/shop", isHeard: true },
  { directory: "/srv/shop", isHeard: false },
  { directory: "/opt/shop", isHeard: false },
])("one deployment returns to the later home: %j", async ({ directory, isHeard }) => {
  const { earlier, later, world } = await restoreAfterHomeMove(directory, isHeard);
  expect(world.read()).toEqual(isHeard ? [] : earlier);
  await world.do("power-on h2");
  await world.wait(60_000);
  expect(world.list()).toEqual([]);
  const status = await world.tell("status");
  expect(status).toMatch(/shop_db.1 is waiting for its data.*h2/s);
  expect(status).not.toContain("fix the service's settings");
  if (directory === "/srv/shop") expect(status).toContain("stack deploy --home h2:/srv/shop'");
  const listed = await world.tell("volume ls --local");
  expect(listed).toMatch(/\/srv\/shop\/data +h1/);
  expect(listed).toMatch(new RegExp(`${directory}/data +h2`));
  await world.deployAt(`h2:${directory}`);
  await world.crash();
  expect(world.read()).toEqual(later);
  expect(await world.tell("volume ls --old")).toMatch(/\/srv\/shop\/data +h1/);
});

test.each([
  ["/srv/shop", "volume choose /srv/shop/data --node h1"],
  ["/opt/shop", "service update shop_db --accept-risk drop:shop_db:/opt/shop/data"],
])("consent to the earlier home outlasts the return of h2:%s", async (directory, line) => {
  const { earlier, world } = await restoreAfterHomeMove(directory, true);
  expect(await world.tell("task why shop_db")).toMatch(/--force/);
  if (line.includes("choose"))
    expect((await world.run({ line })).stderr).toContain("has since moved to h2");
  await world.ctl(`${line} --force`);
  await world.do("power-on h2");
  await world.wait(60_000);
  await world.crash();
  expect(world.read()).toEqual(earlier);
  expect(await world.tell("volume ls --old")).toMatch(new RegExp(`${directory}/data +h2`));
});

test("a host that is restored under a new node ID does not start on the directory that has left it", async () => {
  const world = new World();
  await world.ctl("cluster update --defaults safe");
  world.copy("h1", "/s/a", { file: "first" });
  await world.ctl("service create --name db --volume /s/a:/a box");
  const [{ task }] = world.list();
  const snapshot = world.swarm.save();
  await world.ctl("service scale db=0");
  world.copy("h2", "/s/a", { file: "first" });
  await world.ctl("volume choose /s/a --node h2", "service scale db=1");
  const later = world.write("later");
  await world.do("rejoin h1");
  await world.wait(10_000);
  const node = world.view
    .find("node", { by: "all" })
    .find((it) => it.description.hostname === "h1");
  for (const host of ["h1", "h2"]) await world.do(`power-off ${host}`);
  world.restore(snapshot);
  world.swarm.write((tx) => succeed(tx.create("node", node)));
  await world.do("power-on h1");
  await world.wait(60_000);
  world.swarm.write((tx) => succeed(tx.remove("node", task.nodeId)));
  await world.wait(120_000);
  expect(world.list()).toEqual([]);
  await world.do("power-on h2");
  await world.wait(30_000);
  expect(await world.tell("task why db")).toContain("'swarmctl volume choose /s/a --node h2'");
  await world.ctl("volume choose /s/a --node h2");
  expect(world.read()).toEqual(later);
});

test("a lost host that returns after a recovery has its directory reported", async () => {
  const world = new World();
  await world.ctl("cluster update --defaults safe");
  world.copy("h1", "/s/a", { file: "later" });
  await world.ctl("service create --name db --volume /s/a:/a box");
  const snapshot = world.swarm.save();
  await world.crash();
  await recover(world, "h1", false, snapshot);
  for (const host of ["h2", "h3"]) world.copy(host, "/s/a", { file: "earlier" });
  const { formerNodes } = findRecord(world.view, recoveryRecords, currentKey);
  world.swarm.batch((store) => void succeedNodes(store, formerNodes));
  world.swarm.write((tx) =>
    succeed(changeRecord(tx, recoveryRecords, currentKey, { phase: "done" })),
  );
  await world.ctl("service move db.1 h2 --no-copy --accept-risk drop:db:/a");
  expect(world.read()).toEqual([{ file: "earlier" }]);
  await world.do("rejoin h1");
  await world.wait(60_000);
  expect(world.read()).toEqual([{ file: "earlier" }]);
  expect(await world.tell("status")).toContain("swarmctl volume revert /s/a --node h1");
  expect(await world.tell("volume ls --old")).toMatch(/\/s\/a +h1/);
});

/** The replica restarts on h1 after the snapshot, and h1 is down from then on. */
async function restartAfterSnapshot(start: (world: World) => Promise<unknown>) {
  const world = new World();
  await world.ctl("cluster update --defaults safe");
  await start(world);
  const [earlier] = world.write("earlier");
  await world.wait(40_000);
  const snapshot = world.swarm.save();
  await world.crash();
  await world.do("power-off h1");
  return { earlier, snapshot, world };
}

test.each(["/srv/shop", "/opt/shop"])(
  "a host that a replica has left for h2:%s after a restore does not stop it",
  async (directory) => {
    const { earlier, snapshot, world } = await restartAfterSnapshot((it) =>
      it.deployAt("h1:/srv/shop"),
    );
    world.restore(snapshot);
    await world.wait(180_000);
    await world.ctl("stack rm shop");
    world.copy("h2", `${directory}/data`, earlier);
    await world.deployAt(`h2:${directory}`, " --lenient --accept-risk drop:shop_db:/a");
    const { taskIds } = world;
    expect(taskIds).toHaveLength(1);
    await world.do("power-on h1");
    await world.wait(60_000);
    expect(world.taskIds).toEqual(taskIds);
    expect(await world.tell("volume ls --old")).toMatch(/\/srv\/shop\/data +h1/);
  },
);

test("the earlier host is not taken for a later one when it returns after the choice", async () => {
  const { earlier, snapshot, world } = await restartAfterSnapshot((it) => {
    it.copy("h1", "/s/a", { file: "first" });
    return it.ctl("service create --name db --volume /s/a:/a box");
  });
  await world.wait(60_000);
  world.copy("h2", "/s/a", earlier);
  await world.ctl("service move db.1 h2 --no-copy --accept-risk drop:db:/a");
  const later = world.write("later");
  await world.wait(5000);
  world.restore(snapshot);
  await world.wait(180_000);
  await world.ctl("volume choose /s/a --node h2");
  await world.wait(30_000);
  expect(world.read()).toEqual(later);
  await world.do("power-on h1");
  await world.wait(60_000);
  expect(world.read()).toEqual(later);
});
