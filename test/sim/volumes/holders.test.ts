// Starts every ordered pair of operations on one volume, and on a directory. The first is stalled, and the second must not get past it.
import { describe, expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import {
  moveRecords,
  newMove,
  planCopyRecord,
} from "../../../packages/spec/src/local-data/index.ts";
import {
  copyLeaseRecords,
  localDataRequests,
} from "../../../packages/spec/src/local-data/operations.ts";
import { copyRecords } from "../../../packages/spec/src/records/index.ts";
import {
  createResource,
  updateResource,
} from "../../../packages/swarmd/src/core/control/resources.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { serveLocalData } from "../../../packages/swarmd/src/core/local-data/requests.ts";
import {
  findRecord,
  findResource,
  listRecords,
  putRecord,
} from "../../../packages/swarmd/src/core/records/records.ts";
import { BackupWorld } from "./backup-world.ts";
import { create } from "./sequences.ts";

const commands = {
  move: "service move db.1 h2",
  "move without a copy": "service move db.1 h2 --no-copy",
  drain: "node drain h1 --move-volumes --wait",
  backup: "backup run db",
  restore: "backup restore db",
  import: "volume import data /shop/a.tar --node h1 --replace",
  removal: "volume rm data --node h1 --force",
  choice: "volume choose data --node h3 --force",
};
type Operation = keyof typeof commands;

/** A choice takes one transaction, so nothing can come second to it. */
const holderNames = {
  move: /moved with db.1|db.1: it is already being moved/,
  "move without a copy": /moved with db.1|db.1: it is already being moved/,
  drain: /moved with db.1|db.1: it is already being moved/,
  backup: /backed up for db/,
  restore: /restored for db|db is already being restored/,
  import: /imported on h1/,
  removal: /removed from h1/,
};
const holders = Object.keys(holderNames) as (keyof typeof holderNames)[];
const queued = [
  "backup, backup",
  "backup, restore",
  "restore, backup",
  "import, restore",
  "removal, restore",
];
const compatible = ["backup, move without a copy", "backup, choice", "removal, removal"];

const directory = "/var/lib/app";

/** Service db runs on h1, and has a backup. */
async function createWorld(mounts = "--volume data:/a"): Promise<BackupWorld> {
  const world = new BackupWorld(1);
  await world.do(`${create} db --sticky-volumes --backup-method live ${mounts} box`);
  for (const step of ["wait 3", "backup run db", "wait 10"]) await world.do(step);
  expect(describeData(world).hosts).toEqual(["h1"]);
  // A task can move to another node that has files at the path.
  if (mounts.includes(directory)) world.hosts[1].node.write(directory, { other: "file" });
  return world;
}

async function stall(world: BackupWorld, first: Operation): Promise<void> {
  const line = commands[first];
  if (first === "import" || first === "removal") {
    const request = { leaseId: "first", name: "data", nodeId: "node-1", operation: first };
    expect(call(world, "LeaseCopy", request).ok).toBe(true);
  } else if (first === "backup" || first === "restore") {
    await world.do("repository stalled");
    await world.run({ line, isKilled: (writes) => writes.length > 0 });
    await world.do("wait 2");
  } else {
    for (const host of world.hosts.slice(1)) host.agent.isCutOff = true;
    await world.do(detach(line));
  }
}

function detach(line: string): string {
  return line.endsWith(" --wait") ? line.replace(" --wait", "") : `${line} --detach`;
}

function call(world: BackupWorld, name, request) {
  const outcome = world.swarm.write((tx) =>
    serveLocalData(name)(request, tx, world.swarm.controlContext()),
  );
  world.swarm.settle();
  return outcome;
}

/** What the disks and the repository show, whatever the leader's records say. */
function describeData({ hosts, counts }: BackupWorld) {
  const sources = ["data", directory];
  const filled = hosts.filter((host) => sources.some((it) => host.read(it)));
  return {
    hosts: filled.map(({ name }) => name),
    volumes: filled.map((host) => host.listVolumes()),
    users: hosts.map((host) =>
      sources.flatMap((it) => host.findUsers(it, "any")).map(({ id }) => id),
    ),
    ...counts,
  };
}

/** Writes a record as an older client does. */
function writeRecord(world: BackupWorld, { kind, key, record }) {
  const annotations = kind.write(key, record);
  const old = findResource(world.view, kind, key);
  return world.swarm.write((tx) =>
    old === undefined
      ? createResource({ annotations, kind: kind.kind }, tx, world.swarm.controlContext())
      : updateResource({ annotations, resourceId: old.id, resourceVersion: old.meta.version }, tx),
  );
}

function decideChoice({ view }: BackupWorld) {
  const request = { name: "data", nodeId: "node-3", force: true, contents: "" };
  return localDataRequests.ChooseCopy(request, view, "fresh").writes[0];
}

/** Returns what the second operation has printed. */
async function expectStopped(first: Operation, second: Operation, mounts?: string) {
  const world = await createWorld(mounts);
  await stall(world, first);
  // The stalled target must answer the question that precedes a choice.
  if (second === "choice") world.hosts[2].agent.isCutOff = false;
  const before = describeData(world);
  const result = await world.run({ line: `--timeout 8s ${commands[second]}` });
  expect(describeData(world)).toEqual(before);
  expect(result.exitCode, result.stderr).not.toBe(0);
  return result;
}

/** The operations that name a volume get a service that has one beside its directory. */
function toDirectoryMounts(...operations: readonly Operation[]): string {
  const needsVolume = operations.some((it) => commands[it].startsWith("volume"));
  return `--bind ${directory}:/b ${needsVolume ? "--volume data:/a" : ""}`;
}

describe.each(holders)("with a directory, during a %s", (first) => {
  const copies = (it: Operation) => it === "move" || it === "drain";
  // Of a move and a backup, neither changes the directory.
  const passing = [...compatible, "move without a copy, backup"];
  const excluded = Object.keys(commands).filter((it) => !passing.includes(`${first}, ${it}`));
  if (copies(first))
    test.each(["", "--volume data:/a"])("nothing is held, because it fails: %j", async (volume) => {
      const world = await createWorld(`--bind ${directory}:/b ${volume}`);
      await stall(world, first);
      await world.do("wait 2");
      expect(findRecord(world.view, moveRecords, "db.1")).toMatchObject({
        phase: "failed",
        error: expect.stringContaining("cannot be copied"),
      });
    });
  else
    test.each(excluded as Operation[])("a %s waits or is refused", async (second) => {
      const { exitCode, stderr } = await expectStopped(
        first,
        second,
        toDirectoryMounts(first, second),
      );
      if (queued.includes(`${first}, ${second}`)) expect(exitCode, stderr).toBe(9);
      else if (!copies(second)) expect(stderr).toMatch(holderNames[first]);
    });
});

describe.each(holders)("during a %s", (first) => {
  const excluded = Object.keys(commands).filter((it) => !compatible.includes(`${first}, ${it}`));
  test.each(excluded as Operation[])("a %s waits or is refused", async (second) => {
    const { exitCode, stderr } = await expectStopped(first, second);
    if (second === "drain" || queued.includes(`${first}, ${second}`))
      expect(exitCode, stderr).toBe(9);
    else expect(stderr).toMatch(holderNames[first]);
  });

  test("an older client's choice is judged like a new one", async () => {
    const world = await createWorld();
    const choice = decideChoice(world);
    await stall(world, first);
    expect(writeRecord(world, choice)).toMatchObject(
      first === "backup" ? { ok: true } : { message: expect.stringMatching(holderNames[first]) },
    );
  });

  test("the move of a job's volume does not begin", async () => {
    const world = await createWorld();
    await world.do(`${create} job --mode replicated-job --volume data:/a box`);
    await world.do("wait 5");
    await stall(world, first);
    const [{ id: serviceId }] = world.view.find("service", { by: "name", name: "job" });
    const move = { ...newMove, serviceId, sourceId: "node-1" };
    world.swarm.write((tx) => succeed(putRecord(tx, moveRecords, "job.0", move)));
    world.swarm.settle();
    expect(findRecord(world.view, moveRecords, "job.0")).toMatchObject(
      first === "backup"
        ? { phase: "requested" }
        : { error: expect.stringMatching(holderNames[first]) },
    );
  });
});

test.each([
  ["backup", "move"],
  ["backup", "drain"],
  ["import", "drain"],
] as const)("after a %s, a waiting %s continues", async (first, second) => {
  const world = await createWorld();
  await stall(world, first);
  for (const step of [detach(commands[second]), "wait 5", "repository up", "wait 90"])
    await world.do(step);
  expect(findRecord(world.view, moveRecords, "db.1")).toMatchObject({ phase: "done", error: "" });
});

test.each([commands.choice, commands["move without a copy"]])(
  "'%s' passes a stalled backup",
  async (line) => {
    for (const steps of [[], ["power-off h1", "wait 40"]]) {
      const world = await createWorld();
      await stall(world, "backup");
      for (const step of steps) await world.do(step);
      await world.do(line);
      expect(world.log.at(-1)).toMatch(/exit 0$/);
    }
  },
);

test("a backup holds nothing on a lost node", async () => {
  const world = await createWorld();
  await stall(world, "backup");
  for (const step of ["power-off h1", "wait 40"]) await world.do(step);
  await stall(world, "removal");
});

test("a move that waits for a backup names a command that lets it begin", async () => {
  const world = await createWorld();
  await stall(world, "backup");
  const [, remedy] = /'swarmctl (backup .*?)'/.exec(await world.do(detach(commands.move)));
  for (const step of [remedy, "wait 30"]) await world.do(step);
  expect(findRecord(world.view, moveRecords, "db.1")).toMatchObject({ phase: "done", error: "" });
});

test.each([commands.restore, commands.move])(
  "'%s' survives two removals on another node",
  async (line) => {
    const world = await createWorld();
    const removal = { name: "data", nodeId: "node-3", operation: "removal" };
    for (const leaseId of ["a", "b"])
      expect(call(world, "LeaseCopy", { ...removal, leaseId }).ok).toBe(true);
    await world.do("wait 50");
    expect(await world.run({ line })).toMatchObject({ exitCode: 0 });
  },
);

test("a new task waits for the first import of its volume", async () => {
  const world = new BackupWorld(1);
  const lease = { leaseId: "a", name: "data", nodeId: "node-3", operation: "import" };
  call(world, "LeaseCopy", lease);
  await world.do(`${create} db --volume data:/a box`);
  await world.do("wait 5");
  expect(await world.do("task why db.1")).toContain("a command is importing");
  expect(describeData(world).users.flat()).toEqual([]);
  call(world, "ReleaseCopy", lease);
  await world.do("wait 5");
  expect(describeData(world).users.flat()).toHaveLength(1);
});

test("a lease keeps tasks off the copy while it is renewed, also under a new leader", async () => {
  const world = await createWorld();
  await world.do("service scale db=0");
  await stall(world, "import");
  await world.do("service scale db=1 --detach");
  for (const step of ["wait 50", "new-leader", "wait 50"]) await world.do(step);
  expect(call(world, "RenewCopyLease", { leaseId: "first" }).ok).toBe(true);
  await world.do("wait 50");
  expect(await world.do("task why db.1")).toContain("a command is importing");
  await world.do("wait 15");
  expect(call(world, "RenewCopyLease", { leaseId: "first" }).code).toBe("not-found");
  expect(describeData(world).users[0]).toHaveLength(1);
});

test.each(["import", "backup"] as const)("a %s leaves other nodes' copies free", async (first) => {
  const world = await createWorld();
  await stall(world, first);
  const line = "volume import data /shop/a.tar --node h3";
  expect(await world.run({ line })).toMatchObject({ exitCode: 0 });
});

test("a removal is refused while a container writes through a bind mount", async () => {
  const world = await createWorld();
  for (const step of ["service scale db=0", "wait 15"]) await world.do(step);
  world.hosts[0].node.runContainer("binder", "/docker/volumes/data/_data");
  expect(await world.do(commands.removal)).toContain("container binder uses it");
  expect(describeData(world).hosts).toEqual(["h1"]);
  world.hosts[0].node.removeContainer("binder");
  await world.do(commands.removal);
  expect(describeData(world).hosts).toEqual([]);
});

test.each(["import", "removal"] as const)(
  "a task that waits for a long %s is not a problem",
  async (operation) => {
    const world = await createWorld();
    await world.do("service scale db=0");
    await stall(world, operation);
    await world.do("service scale db=1 --detach");
    for (let renewal = 0; renewal < 13; renewal += 1) {
      await world.do("wait 50");
      call(world, "RenewCopyLease", { leaseId: "first" });
    }
    expect(await world.do("task why db.1")).toContain("a command is");
    const { stdout } = await world.run({ line: "status --format json" });
    expect(stdout).toMatch(/"problems"/i);
    expect(stdout).not.toContain("task-failing");
  },
);

test("a command that fails releases its lease", async () => {
  const world = await createWorld();
  expect(await world.do(commands.import)).toContain("is in use");
  expect(listRecords(world.view, copyLeaseRecords).size).toBe(0);
});

test("an older client cannot repeat a choice after the copies have changed", async () => {
  const world = await createWorld();
  const stale = decideChoice(world);
  await world.do("volume choose data --node h2 --force");
  expect(writeRecord(world, stale).message).toContain("copies have changed");
  expect(writeRecord(world, decideChoice(world)).ok).toBe(true);
});

test.each([commands.choice, commands["move without a copy"], "backup restore db --node h2"])(
  "'%s' reports a container that stays on the old copy, or that it cannot tell",
  async (line) => {
    const world = await createWorld();
    world.hosts[0].node.runContainer("compose", "data");
    expect(await world.do(line)).toContain("container compose");
    const silent = await createWorld();
    for (const step of ["power-off h1", "wait 40"]) await silent.do(step);
    expect(await silent.do(line)).toMatch(/cannot tell whether a container|a container may keep/);
  },
);

test("a move without a copy asks the data's node, even if the task is not assigned to it", async () => {
  const world = await createWorld();
  for (const step of ["node drain h1", "wait 20", "power-off h1", "wait 40"]) await world.do(step);
  expect(await world.do(commands["move without a copy"])).toContain("the node cannot be asked");
});

test("a planned copy record keeps the fields of later releases", () => {
  const place = { name: "data", nodeId: "a", hostname: "a" };
  const annotations = { labels: { ...place, later: "kept", writer: "db.1" } };
  const old = copyRecords.read(getCodec("Resource").create({ annotations }));
  const { labels } = copyRecords.write("", planCopyRecord([old], place, "chosen", {}));
  expect(labels).toMatchObject({ later: "kept", writer: "" });
});
