// What a swarm knows about its data means the same after a recovery from the kit, on hosts that return with their disks.

import { expect, test } from "vitest";
import {
  currentKey,
  recoveryRecords,
  restoreRecords,
  toCopyKey,
} from "../../../packages/spec/src/backups/index.ts";
import { resumeRecovery } from "../../../packages/swarmd/src/core/backups/restores/recovery.ts";
import {
  holdContested,
  listUnheldPaths,
} from "../../../packages/swarmd/src/core/backups/restores/rival-directories.ts";
import { succeedNodes } from "../../../packages/swarmd/src/core/backups/restores/successors.ts";
import {
  describeReplacement,
  findReplacedDirectory,
  listPendingData,
  listUnknownFiles,
} from "../../../packages/swarmd/src/core/backups/restores/survivor-risks.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { changeRecord, findRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { inspectPaths } from "../../../packages/swarmd/src/shell/manager/local-data/request-reports.ts";
import { keepData, recover } from "../safe-data/recovery.ts";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";

async function start(...lines: readonly string[]): Promise<AnonymousWorld> {
  const world = new AnonymousWorld();
  await world.ctl("cluster update --defaults safe", ...lines);
  world.write("file");
  await world.crash();
  return world;
}

async function finish(world: AnonymousWorld): Promise<void> {
  const { formerNodes = [] } = findRecord(world.view, recoveryRecords, currentKey) ?? {};
  world.swarm.batch((store) => void succeedNodes(store, formerNodes));
  world.swarm.write((tx) =>
    succeed(changeRecord(tx, recoveryRecords, currentKey, { phase: "done" })),
  );
  await world.wait(10_000);
}

test.each(["data", "/s/data"])(
  "the copy of %s that a move has left is no survivor",
  async (name) => {
    const world = await start(
      `service create --name db --backup @daily --backup-method live --volume ${name}:/a box`,
    );
    const left = world.list()[0]?.host;
    const target = world.hosts.find((it) => it.name !== left)?.name;
    const isPath = name.startsWith("/");
    if (isPath) world.hosts.find((it) => it.name === target)?.node.write(name, world.read()[0]);
    await world.ctl(
      `service move db ${target}${isPath ? " --no-copy --accept-risk drop:db:/a" : ""}`,
    );
    await recover(world);
    const hosts = listPendingData(world.view).flatMap(({ nodes }) =>
      nodes.map((it) => it.description?.hostname),
    );
    expect(hosts).toContain(target);
    expect(hosts).not.toContain(left);
  },
);

test.each([
  ["an image's volume", "store-a"],
  ["a volume", "--volume data:/a box"],
  ["a directory", "--volume /s/data:/a box"],
])("%s of a removed service stays an old copy, and stays protected", async (_, rest) => {
  const world = await start(`service create --name db ${rest}`);
  const files = world.read();
  await world.ctl("service rm db");
  await recover(world);
  await finish(world);
  expect(await world.ctl("volume ls --old")).toContain("unmounted");
  const { stderr } = await world.run({ line: "service create --name db --volume /s/new:/a box" });
  expect(stderr).toContain("--accept-risk drop:db:/a");
  await world.ctl(`service create --name db ${rest}`);
  expect(world.read()).toEqual(files);
});

test("a removed service whose volume was lost with its host returns unasked", async () => {
  const world = await start("service create --name db --volume data:/a box");
  const host = world.list()[0]?.host;
  await world.ctl("service rm db");
  await recover(world, host);
  await finish(world);
  expect(await world.ctl("volume ls --old")).not.toContain("unmounted");
  await world.ctl("service create --name db --volume other:/a box");
});

test("a volume that an accepted change has dropped keeps its path", async () => {
  const world = await start("service create --name db --volume one:/a box");
  await world.ctl("service update db --volume two:/a --accept-risk drop:db:/a");
  const before = await world.ctl("volume ls --old -q");
  const listRecords = () =>
    world.view.find("resource", { by: "all" }).filter(({ kind }) => kind.includes("unmounted"));
  const records = listRecords().map(({ annotations }) => annotations);
  await recover(world);
  await finish(world);
  expect(await world.ctl("volume ls --old -q")).toEqual(before);
  expect(listRecords().map(({ annotations }) => annotations)).toEqual(records);
});

test("a removed service is protected if only a later replica's volume has survived", async () => {
  const world = await start("service create --name db --replicas 2 store-a");
  const host = world.list()[0]?.host;
  await world.ctl("service rm db");
  await recover(world, host);
  await finish(world);
  const { stderr } = await world.run({ line: "service create --name db --volume /s/new:/a box" });
  expect(stderr).toContain("--accept-risk drop:db:/a");
});

test("every replica of a service that is scaled to zero is checked and restored", async () => {
  const world = await start(
    "service create --name db --backup @daily --backup-method live --replicas 2 --volume d{{.Task.Slot}}:/a box",
  );
  const [files, host] = [world.read(), world.list()[1]?.host];
  await world.ctl("backup run db", "service scale db=0");
  await recover(world, host);
  expect(listPendingData(world.view).map(({ name }) => name)).toEqual(["d1", "d2"]);
  world.swarm.write((tx) => resumeRecovery({}, tx, world.swarm));
  await world.wait(120_000);
  await world.ctl("service scale db=2");
  expect(world.read()).toEqual(files);
});

const backedUp = "service create --name db --backup @daily --backup-method live";

async function resume(world: AnonymousWorld): Promise<void> {
  world.swarm.write((tx) => resumeRecovery({}, tx, world.swarm));
  await world.wait(120_000);
}

test.each([
  { count: 1, rest: "--volume d{{.Task.Slot}}:/a box" },
  { count: 0, rest: "--volume d{{.Task.Slot}}:/a box" },
  { count: 1, rest: "store-a" },
])("an idle replica waits for its lost data: $count replicas, $rest", async ({ count, rest }) => {
  const world = await start(`${backedUp} --replicas 2 ${rest}`);
  const [[first], host] = [world.read(), world.list()[1]?.host];
  await world.ctl("backup run db", "service scale db=1");
  expect(await world.ctl("backup run db")).toContain("omits the data of db.2");
  await world.ctl(`service scale db=${count}`);
  await recover(world, host);
  await resume(world);
  expect(findRecord(world.view, restoreRecords, "db")).toMatchObject({ phase: "done" });
  await world.run({ line: "service scale -d db=2" });
  await world.wait(30_000);
  expect(world.read()).toEqual([first]);
  expect((await world.run({ line: "task why db" })).stdout).toMatch(
    /restore a backup|backup restore/,
  );
});

test.each([
  "store-a",
  "--volume d{{.Task.Slot}}:/a box",
  "--replicas-max-per-node 1 --volume /s/d:/a box",
])("an idle replica returns to data that has survived under a new node ID: %s", async (rest) => {
  const world = await start(`${backedUp} --replicas 2 ${rest}`);
  const files = world.read();
  await world.ctl("service scale db=1", "backup run db");
  const earlierIds = world.hosts.map(({ agent }) => agent.nodeId);
  await recover(world, "", true);
  expect(earlierIds.filter((id) => world.view.get("node", id))).toEqual([]);
  await resume(world);
  await world.ctl("service scale db=2 --accept-risk split:db:/a");
  expect(world.read()).toMatchObject(files);
});

test.each(["store-a", "--volume data:/a box"])(
  "a removed service does not start without the data that only its backup has: %s",
  async (rest) => {
    const world = await start(`${backedUp} ${rest}`);
    const host = world.list()[0]?.host;
    await world.ctl("backup run db", "service rm db");
    await recover(world, host);
    await finish(world);
    const { stderr } = await world.run({ line: `${backedUp} ${rest}` });
    expect(stderr).toContain("--accept-risk drop:db:");
  },
);

const schedule = { "swarmkit.ts.backup": "@daily", "swarmkit.ts.backup-method": "live" };

/** Removes the stack, runs the `lines`, and recovers the swarm without the stack's host. */
async function loseStack(db: object, ...lines: readonly string[]): Promise<AnonymousWorld> {
  const world = await start();
  await world.deploy({ db });
  world.write("file");
  await world.crash();
  const [{ host, node, source }] = world.list();
  await world.ctl(...lines.map((it) => it.replace("HOST", host)));
  // A new host takes the name of a directory's.
  const isPath = source.startsWith("/");
  await recover(world, isPath ? "" : host, true);
  if (isPath) node.remove(source);
  await resume(world);
  return world;
}

const named = { image: "box", volumes: ["data:/a"] };
const saved = { ...named, deploy: { labels: schedule } };

test.each([
  { db: named, lines: [], advice: "add the host" },
  { db: { image: "box", volumes: ["/a"] }, lines: [], advice: "add the host" },
  { db: { image: "store-a" }, lines: [], advice: "add the host" },
  { db: saved, lines: ["backup run shop_db"], advice: "backup restore shop_db" },
])("a removed stack returns empty on new hosts only with consent: %j", async (row) => {
  const world = await loseStack(row.db, ...row.lines, "stack rm shop");
  const { stderr } = await world.attempt({ db: row.db });
  expect(stderr).toContain(row.advice);
  const [consent] = /--accept-risk drop:shop_db:\S+/.exec(stderr) ?? [];
  const files = {
    "compose.yaml": JSON.stringify({ services: { db: row.db }, volumes: { data: {} } }),
  };
  const line = `stack deploy --resolve-image never shop ${consent}`;
  expect((await world.run({ line, files })).exitCode).toBe(0);
  expect(world.list()).toHaveLength(1);
});

test("a volume that was removed before the recovery is created again unasked", async () => {
  const world = await loseStack(named, "stack rm shop", "volume rm shop_data --node HOST --force");
  await world.deploy({ db: named });
});

test.each([
  { when: "removed after a move", isMoved: true },
  { when: "removed after the recovery", isLate: true },
  { when: "never written to", isEmpty: true },
])("a volume that was $when is created again unasked", async (row) => {
  const world = await start();
  await world.deploy({ db: named });
  if (!row.isEmpty) world.write("file");
  await world.crash();
  const other = world.hosts.find((it) => it.name !== world.list()[0]?.host)?.name;
  if (row.isMoved) await world.ctl(`service move shop_db ${other}`);
  const [{ host }] = world.list();
  const remove = `volume rm shop_data --node ${host} --force`;
  await world.ctl("stack rm shop", ...(row.isMoved ? [remove] : []));
  await recover(world, row.isLate ? "" : host, true);
  await resume(world);
  if (row.isLate) await world.ctl(remove);
  const { exitCode, stderr } = await world.attempt({ db: named });
  // The copy that the move has left makes the task wait, as it does without a recovery.
  expect(exitCode, stderr).toBe(row.isMoved ? 7 : 0);
});

test.each(["./data:/a", "/s/data:/a"])("a removed stack waits for its lost %s", async (mount) => {
  const db = { ...saved, volumes: [mount] };
  const world = await loseStack(db, "backup run shop_db", "stack rm shop");
  const files = { "compose.yaml": JSON.stringify({ services: { db } }) };
  await world.run({ line: "stack deploy -d --resolve-image never shop", files });
  await world.wait(60_000);
  expect(world.read()).toEqual([]);
  expect(await world.ctl("task why shop_db")).toContain("bind source path does not exist");
});

test("a copy that was given up while its host was down is no survivor", async () => {
  const world = await start(`${backedUp} --volume data:/a box`);
  const stale = world.list()[0]?.host;
  await world.ctl("backup run db");
  await world.do(`power-off ${stale}`);
  await world.wait(60_000);
  await world.ctl("backup restore db");
  const files = world.write("later");
  await world.ctl("backup run db");
  await recover(world, world.list().find((it) => it.host !== stale)?.host, true);
  const nodes = listPendingData(world.view).flatMap((it) => it.nodes);
  expect(nodes.map((it) => it.description?.hostname)).not.toContain(stale);
  await resume(world);
  expect(world.read()).toMatchObject(files.slice(-1));
});

test("an earlier directory at the path is no survivor, unlike a later copy", async () => {
  const world = await start(
    "service create --name db --backup @daily --backup-method live --volume /s/data:/a box",
  );
  const [{ host }] = world.list();
  await recover(world, "", true);
  const [data] = listPendingData(world.view);
  const node = data.nodes.find((it) => it.description?.hostname === host);
  const record = findReplacedDirectory(world.view, data, node, `local:${host}:1:1`);
  expect(record?.path).toBe("/s/data");
  for (const identity of [record?.identity, `local:${host}:1:${world.swarm.now}`])
    expect(findReplacedDirectory(world.view, data, node, identity)).toBeUndefined();
  const advise = (identity) => {
    const unknown = listUnknownFiles(world.view, data, new Map([[node, identity]]));
    const survivors = { having: [node], silent: [], replaced: [], unknown };
    return describeReplacement(data, survivors, { timeMs: 0 }, 0)[0]?.reason;
  };
  expect(advise(record?.identity)).not.toContain("new clone");
  expect(advise(`local:${host}:1:${world.swarm.now}`)).toContain("new clone");
});

test("a file in an earlier directory is no survivor", async () => {
  const world = new AnonymousWorld();
  for (const { node } of world.hosts) node.write("/under/db", { "": "older" });
  await world.wait(1000);
  const [{ name: host, node: disk }] = world.hosts;
  disk.write("/s/db", { "": "" });
  await world.ctl(
    "cluster update --defaults safe",
    "service create --name db --backup @daily --backup-method live --volume /s/db:/a box",
  );
  disk.write("/s/db", { "": "rows" });
  await world.wait(4000);
  await world.ctl("backup run db");
  await recover(world, "", true);
  disk.remove("/s");
  disk.rename("/under", "/s");
  const [data] = listPendingData(world.view);
  const node = data.nodes.find((it) => it.description?.hostname === host);
  const link = { callNode: (_, call) => disk.call(call), clock: disk.clock };
  const [{ identity }] = await inspectPaths(link, [{ path: "/s/db", nodes: [node] }]);
  expect(findReplacedDirectory(world.view, data, node, identity)?.path).toBe("/s/db");
});

test("a canceled restore frees a replica whose node was removed before the recovery", async () => {
  const world = await start("service create --name db --volume data:/a box");
  const [{ host }] = world.list();
  await world.do(`power-off ${host}`);
  await world.wait(120_000);
  await world.ctl(`node rm -f ${host}`);
  await recover(world, host, true);
  await keepData(world);
  await world.ctl("backup restore db --cancel");
  await world.wait(120_000);
  expect(world.list()).toHaveLength(1);
});

const reader = "service create --name web --volume /s/data:/r:ro box";

/** Does what `backup recover --keep-data` does, for any files. */
async function keepFiles(world: AnonymousWorld): Promise<void> {
  const listHaving = ({ name, nodes }) =>
    nodes.filter(({ id }) => Object.keys(world.hostOf(id)?.node.read(name) ?? {}).length > 0);
  const keptCopies = listPendingData(world.view).flatMap((it) =>
    listHaving(it).map(({ id }) => toCopyKey(it.name, id)),
  );
  const unheld = listUnheldPaths(world.view);
  world.swarm.write((tx) => {
    const outcome = resumeRecovery({ keptCopies }, tx, world.swarm);
    for (const path of unheld) {
      const answers = new Map(listHaving(path).map(({ id }) => [id, { hasFiles: true }]));
      holdContested(tx, path, answers, world.swarm.controlContext().ids);
    }
    return outcome;
  });
  await world.wait(60_000);
}

/** Recovers a swarm that does not know that the directory has been copied to `later`, and changed there. */
async function recoverAfterCopy(...lines: readonly string[]) {
  const world = await start(...lines.slice(0, 1));
  await world.ctl(...lines.slice(1));
  if (lines.length === 0) {
    await world.deploy({ db: { ...saved, volumes: ["./data:/a"] } });
    world.write("file");
    await world.crash();
  }
  const [{ host, source, task }] = world.list().filter((it) => it.source !== "");
  const { labels, name } = task.serviceAnnotations;
  if (labels["swarmkit.ts.backup"]) await world.ctl(`backup run ${name}`);
  const later = world.hosts.find((it) => it.name !== host);
  later.node.write(source, { moved: "later" });
  await recover(world, "", true);
  return { world, host, later: later.name, source };
}

test.each([
  { create: backedUp, isLater: true },
  { create: backedUp, isLater: false },
  { create: "service create --name db", isLater: true },
])("a directory that has survived on two hosts waits for a choice: %j", async (row) => {
  const create = `${row.create} --volume /s/data:/a box`;
  const { world, host, later } = await recoverAfterCopy(create, reader);
  await keepFiles(world);
  expect(world.taskIds).toEqual([]);
  const { error } = findRecord(world.view, restoreRecords, "db");
  expect(error).toContain(`/s/data has files on ${[host, later].sort().join(", ")}`);
  expect(error).toContain("swarmctl volume choose /s/data --node");
  await keepFiles(world);
  expect(world.taskIds).toEqual([]);
  const [chosen, other] = row.isLater ? [later, host] : [host, later];
  await world.ctl(`volume choose /s/data --node ${chosen}`);
  await world.wait(60_000);
  expect(world.list().map((it) => it.host)).toEqual([chosen, chosen]);
  expect(world.list()[0].node.read("/s/data")).toHaveProperty(row.isLater ? "moved" : "file");
  expect(await world.ctl("volume ls --old")).toMatch(new RegExp(`/s/data .*${other}`));
});

test.each([backedUp, "service create --name db"])(
  "a survivor that its host knows to have been left needs consent: %s",
  async (create) => {
    const world = await start(`${create} --volume /s/data:/a box`);
    if (create === backedUp) await world.ctl("backup run db");
    const [{ host }] = world.list();
    const later = world.hosts.find((it) => it.name !== host);
    const snapshot = world.swarm.save();
    later.node.write("/s/data", world.read()[0]);
    await world.ctl(`service move db.1 ${later.name} --no-copy --accept-risk drop:db:/a`);
    await world.wait(5000);
    await recover(world, later.name, true, snapshot);
    await keepFiles(world);
    await world.wait(120_000);
    expect(world.taskIds).toEqual([]);
    await world.ctl(`volume choose /s/data --node ${host} --force`);
    await world.wait(60_000);
    expect(world.list().map((it) => it.host)).toEqual([host]);
  },
);

test("a canceled restore says which of two surviving directories it uses", async () => {
  const { world, host, later } = await recoverAfterCopy(`${backedUp} --volume /s/data:/a box`);
  await keepFiles(world);
  const { stderr } = await world.run({ line: "backup restore db --cancel" });
  expect(stderr).toContain(`db uses /s/data on ${host}, not the files on ${later}`);
  await world.wait(60_000);
  expect(world.list().map((it) => it.host)).toEqual([host]);
});

test("a relative mount that has survived on two hosts follows the choice only with its home", async () => {
  const { world, later, source } = await recoverAfterCopy();
  await keepFiles(world);
  expect(world.taskIds).toEqual([]);
  const line = `volume choose ${source} --node ${later}`;
  expect((await world.run({ line })).stderr).toContain("stack deploy --home");
  const files = {
    "compose.yaml": JSON.stringify({ services: { db: { ...saved, volumes: ["./data:/a"] } } }),
  };
  const home = `--home ${later}:${source.replace(/\/data$/, "")}`;
  const deployed = await world.run({
    line: `stack deploy -d --resolve-image never shop ${home} --accept-risk drop:shop_db:/a`,
    files,
  });
  expect(deployed.exitCode, deployed.stderr).toBe(0);
  await world.ctl(line);
  await world.wait(60_000);
  expect(world.read()).toMatchObject([{ moved: "later" }]);
});

test("a directory that a recovery neither keeps nor replaces becomes an old copy", async () => {
  const { world, host, later } = await recoverAfterCopy(`${backedUp} --volume /s/data:/a box`);
  await resume(world);
  expect(world.list().map((it) => it.host)).toEqual([host]);
  expect(await world.ctl("volume ls --old")).toMatch(new RegExp(`/s/data .*${later}`));
});

test("the directories of other replicas and services need no choice", async () => {
  const world = await start(
    `${backedUp} --replicas 2 --replicas-max-per-node 1 --volume /s/data:/a box`,
  );
  const free = world.hosts.find(({ name }) => world.list().every((it) => it.host !== name));
  await world.ctl(
    `service create --name own --constraint node.hostname==${free.name} --volume /s/data/own:/a --accept-risk share:own:/a --accept-risk drop:own:/a box other`,
    "backup run db",
  );
  world.write("file");
  await world.crash();
  await recover(world, "", true);
  await keepFiles(world);
  expect(world.list()).toHaveLength(3);
});

test.each([true, false])("a recovered reader avoids an old copy; had followed: %s", async (has) => {
  const world = await start(`${backedUp} --volume /s/data:/a box`);
  await world.ctl(reader);
  const [{ host }] = world.list();
  const target = world.hosts.find((it) => it.name !== host);
  await world.ctl("backup run db", `backup restore db --node ${target.name}`);
  if (has) await world.ctl("service update web --force");
  await world.ctl("backup run db");
  await recover(world, "", true);
  target.node.remove("/s/data");
  await world.wait(20_000);
  await keepFiles(world);
  expect(world.list().map((it) => it.host)).toEqual([target.name, target.name]);
});
