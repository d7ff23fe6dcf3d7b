// A recovery tells the lost swarm's own volumes from others of the same name.

import { dirname } from "node:path";
import { expect, test } from "vitest";
import { currentKey, lineageRecords, toCopyKey } from "../../../packages/spec/src/backups/index.ts";
import { resumeRecovery } from "../../../packages/swarmd/src/core/backups/restores/recovery.ts";
import {
  listPendingData,
  listUnknownFiles,
  type PendingData,
} from "../../../packages/swarmd/src/core/backups/restores/survivor-risks.ts";
import { changeRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { recover } from "../safe-data/recovery.ts";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";

async function start(...lines: readonly string[]): Promise<AnonymousWorld> {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", ...lines);
  world.write("file");
  await world.crash();
  return world;
}

function listHaving(world: AnonymousWorld, { name, nodes }: PendingData) {
  return nodes.filter(({ id }) => Object.keys(world.hostOf(id)?.node.read(name) ?? {}).length > 0);
}

/** The hosts on which --keep-data needs consent. */
function listDoubted(world: AnonymousWorld): readonly string[] {
  return listPendingData(world.view).flatMap((data) => {
    const found = new Map(listHaving(world, data).map((it) => [it, ""]));
    return listUnknownFiles(world.view, data, found).map(({ node }) => node.description?.hostname);
  });
}

async function keepData(world: AnonymousWorld): Promise<void> {
  const keptCopies = listPendingData(world.view).flatMap((it) =>
    listHaving(world, it).map(({ id }) => toCopyKey(it.name, id)),
  );
  world.swarm.write((tx) => resumeRecovery({ keptCopies }, tx, world.swarm));
  await world.wait(120_000);
}

test.each([
  "--volume data:/a",
  "--volume /a",
  "--replicas 2 --mount source=data-{{.Task.Slot}},target=/a",
])("a volume that has moved since the swarm's backup is its own: %s", async (flags) => {
  const world = await start(`service create --name db ${flags} box`);
  const saved = world.swarm.save();
  const target = world.hosts.find((it) => it.name !== world.list()[0]?.host)?.name;
  await world.ctl(`service move db.1 ${target}`);
  const files = world.read();
  await recover(world, "", true, saved);
  expect(listPendingData(world.view)).not.toEqual([]);
  expect(listDoubted(world)).toEqual([]);
  await keepData(world);
  expect(world.read()).toMatchObject(files);
});

test.each(
  [0, 1].flatMap((at) => ["", "--backup @daily --backup-method live"].map((flags) => [at, flags])),
)("a drill's volume on a spare host does not displace the survivor (%i) %s", async (at, flags) => {
  const world = await start(`service create --name db --volume data:/a ${flags && `${flags} `}box`);
  if (world.list()[0]?.host !== world.hosts[at].name)
    await world.ctl(`service move db ${world.hosts[at].name}`);
  if (flags) await world.ctl("backup run db");
  const files = world.write("later");
  const saved = world.swarm.save();
  const [own, spare] = [world.hosts[at], world.hosts[1 - at]];
  const marker = { ...own.node.markerOf("data"), dataId: "drill", usedAt: world.swarm.now + 1 };
  spare.node.write("data", { file: "stale" });
  spare.node.write(dirname(spare.node.pathOf("data")), {
    "swarmkit-copy.json": JSON.stringify(marker),
  });
  await recover(world, "", true, saved);
  expect(listDoubted(world)).toEqual([spare.name]);
  spare.node.clear("data");
  await keepData(world);
  expect(world.read()).toMatchObject(files);
  await world.crash();
  expect(world.read()).toMatchObject(files);
});

test.each(["recovery", "production"])(
  "a drill on a host with an old copy gives up none of the data of a later %s",
  async (later) => {
    const world = await start("service create --name db --volume data:/a --backup-method live box");
    const own = world.list()[0]?.host === "h2" ? "h1" : "h2";
    await world.ctl("service create --name web --volume data:/a:ro box", "backup run db");
    await world.ctl(`service move db.1 ${own}`);
    const [files] = world.write("later");
    const saved = world.swarm.save();
    await recover(world, own);
    world.swarm.write((tx) => {
      changeRecord(tx, lineageRecords, currentKey, { isDrill: true });
      return resumeRecovery({}, tx, world.swarm);
    });
    await world.wait(120_000);
    const drilled = world.list();
    expect(world.read().map((it) => Object.keys(it))).toEqual(
      Array(2).fill(expect.arrayContaining(["file"])),
    );

    for (const { name } of world.hosts) await world.do(`power-off ${name}`);
    world.swarm.restore(saved);
    for (const { name } of world.hosts) await world.do(`power-on ${name}`);
    if (later === "recovery") {
      await recover(world, "", true, saved);
      expect(listDoubted(world)).toEqual([drilled[0]?.host]);
      drilled[0]?.node.clear("data");
      await keepData(world);
    }
    await world.wait(60_000);
    expect(world.list().map(({ host }) => host)).toEqual([own, own]);
    expect(world.read()).toMatchObject([files, files]);
  },
);
