// Sequences that once lost data. The oracle judges each of them, and the test adds where the tasks must end up.
import { expect, test } from "vitest";
import { create, runSequence } from "./sequences.ts";
import { VolumeWorld } from "./volume-world.ts";

const sticky = (name, volume, more = "") =>
  `${create} ${name} --sticky-volumes --volume ${volume}:/d ${more} box`;
const db = [sticky("db", "data"), "wait 5"];
const backup =
  "service create -d --name backup --cron @yearly --volume data:/d:ro --volume logs:/l box";

async function run(...steps) {
  const world = await runSequence({ seed: 1, steps: steps.flat() });
  const tasks = world.view
    .find("task", { by: "all" })
    .filter((it) => it.desiredState === "RUNNING");
  const places = tasks.map(
    ({ serviceAnnotations, slot, nodeId, status }) =>
      `${serviceAnnotations.name}.${slot} ${status.err || world.hostOf(nodeId)?.name}`,
  );
  return { world, places: places.sort(), output: world.log.join("\n") };
}

test.each([
  ["the source reconnects first", ["power-off h2", "restore", "wait 60"]],
  ["the original was removed", ["volume rm --node h1 data", "restore", "wait 60"]],
  ["every host rejoins", ["restore", "leave h2", "rejoin h1", "wait 30", "rejoin h2"]],
])("restoring a backup from before a move uses the current copy if %s", async (_, steps) => {
  const { places } = await run(db, "save", "service move db.1 h2", "wait 5", steps);
  expect(places).toEqual(["db.1 h2"]);
});

test.each([
  [
    "a renamed service",
    [db, "service move db.1 h2", "service rm db", sticky("pg", "data")],
    ["pg.1 h2"],
  ],
  ["a service on imported data", ["volume import data /shop/a.tar --node h3", db], ["db.1 h3"]],
  ["a second service", [db, sticky("web", "data")], ["db.1 h1", "web.1 h1"]],
  ["a cron job", [db, backup, "service move db.1 h3", "job run backup"], ["db.1 h3"]],
  ["a hook", [db, "service move db.1 h3", "service update db --pre-deploy x --force"], ["db.1 h3"]],
  ["a service after a rejoin", [db, "service rm db", "rejoin h1", "wait 1", db], ["db.1 h1"]],
])("%s finds the volume", async (_, steps, expected) => {
  expect((await run(...steps)).places).toEqual(expected);
});

test("a move does not replace the data of a replica that is scaled down", async () => {
  const shards = sticky("shards", "shard", "--replicas 2 --replicas-max-per-node 1");
  const steps = ["service scale shards=1", "service move shards.1 h2", "service scale -d shards=2"];
  const { places, output } = await run(shards, "wait 5", steps, "wait 5");
  expect(output).toContain("volume shard on h2 has the only copy of other data, from shards.2");
  expect(places).toEqual(["shards.1 h1", "shards.2 h2"]);
});

test.each([
  ["service move db.1 h2", []],
  ["service move db.1 h2", ["service scale worker=0"]],
  ["node drain h1 --move-volumes --wait", []],
])("%s also moves the volume's other users after %j", async (command, before) => {
  const worker = sticky("worker", "data", "--volume part-1:/q");
  const steps = [
    backup,
    "job run backup",
    ...before,
    command,
    "service scale worker=1",
    "job run backup",
  ];
  const { places, world } = await run(db, worker, "wait 5", steps);
  expect(places).toEqual(["db.1 h2", "worker.1 h2"]);
  expect(world.log.filter((line) => /exit [^0]$/.test(line))).toEqual([]);
});

test("a drain moves a volume that only a cron job uses", async () => {
  const job = "service create -d --name dump --cron @yearly --sticky-volumes --volume logs:/l box";
  const { output } = await run(
    job,
    "job run dump",
    "node drain h1 --move-volumes --wait",
    "job run dump",
  );
  expect(output).toMatch(/the data of dump moved to h2\n.*h1 is drained/s);
  expect(output).not.toMatch(/exit [^0]/);
});

test("a moved volume is found after a restore even if its original was removed at once", async () => {
  const { world } = await run("save", db, backup, "job run backup");
  // The target's own report of the move is late.
  world.hosts[2].node.tick = () => undefined;
  for (const step of [
    "service move db.1 h3",
    "volume rm --node h1 data logs",
    "restore",
    "wait 60",
  ])
    await world.do(step);
  expect(await world.do("volume ls --local")).toMatch(/logs +h3 .* current/);
});

test("a drain gives up on a slot whose volumes are on two nodes", async () => {
  const { world } = await run(
    sticky("web", "logs"),
    "service rm web",
    "node drain h1 --move-volumes",
    `${create} db --volume part-1:/d box`,
    "wait 20",
    sticky("web", "logs", "--volume part-1:/e"),
    "service move db.1 h2 -d",
  );
  expect(world.hosts[0].listVolumes()).toContain("logs");
});

test.each(["import data /shop/a.tar --replace", "rm --node h2 data --force"])(
  "volume %s is refused during a move",
  async (command) => {
    const { output } = await run(db, "service move db.1 h2 -d", `volume ${command}`);
    expect(output).toMatch(/cannot \w+ volume data.*: it is being moved/);
  },
);

test("sticky replicas missing from a restored backup find their copies", async () => {
  const shards = sticky("shards", "shard", "--replicas 2 --replicas-max-per-node 1");
  const { places } = await run("save", db, shards, "wait 5", "restore", shards);
  expect(places).toEqual(["shards.1 h2", "shards.2 h3"]);
});

test("the first replica does not take another's copy while its own host is missing", async () => {
  const shards = sticky("shards", "shard", "--replicas 2 --replicas-max-per-node 1");
  const lost = ["wait 5", "rejoin h2", "restore", "wait 60"];
  const { places } = await run(db, "save", shards, lost, shards);
  expect(places).toContain("shards.2 h3");
});

test("a task that never started on its node follows data that is imported elsewhere", async () => {
  const assigned = ["power-off h1", "wait 5", sticky("db", "data")];
  const drained = [...assigned, "node drain h1", "wait 20"];
  const { places } = await run(drained, "volume import data /shop/a.tar --node h3");
  expect(places).toEqual(["db.1 h3"]);
});

test("a move during a failed hook takes the volumes of the version that runs", async () => {
  const held = "service update db --volume logs:/d --pre-deploy migrate";
  const { places } = await run(
    db,
    "break h2",
    "break h3",
    "node pause h1",
    held,
    "node activate h1",
    "repair h3",
    "service move db.1 h3",
  );
  expect(places).toEqual(["db.1 h3"]);
});

const removedShards = [
  sticky("shards", "shard", "--replicas-max-per-node 1"),
  ...["wait 5", "service scale shards=3", "service rm shards", "wait 5"],
];

test("a service that replaces several replicas gets the first replica's copy", async () => {
  expect((await run(removedShards, sticky("pg", "shard"))).places).toEqual(["pg.1 h1"]);
});

test("the user can choose among the copies of a removed service's replicas", async () => {
  const { world } = await run(removedShards, "volume choose shard --node h3");
  expect(await world.do("volume ls --local --format '{{.State}}'")).toBe(
    "discarded\ndiscarded\nper-node\n",
  );
});

test("a reader that has started first follows the writer", async () => {
  const { places } = await run(
    `${create} web --volume data:/d:ro --constraint node.hostname==h2 box`,
    "service update web --constraint-rm node.hostname==h2",
    sticky("db", "data", "--constraint node.hostname==h3"),
  );
  expect(places).toEqual(["db.1 h3", "web.1 h3"]);
});

test("a reader on a lost node does not follow the writer without its own volume", async () => {
  const reader = sticky("db", "logs", "--volume data:/r:ro");
  const { output } = await run(
    // The task starts before the leader notices that the host is unreachable.
    ["power-off h1", reader, "wait 20", sticky("web", "data"), "wait 5", "service ps db"],
  );
  expect(output).toMatch(/db\.1 +RUNNING +ASSIGNED .* h1/);
});

test("such a reader does not start without the writer's data when its node returns", async () => {
  const { places } = await run(
    [sticky("db", "logs", "--volume data:/r:ro"), "shut-down h1", "service update -d db --force"],
    ["wait 20", "service create -d --name fill --cron @yearly --volume data:/d box"],
    "job run -d fill",
  );
  expect(places).toEqual([expect.stringMatching(/^db\.1 .*other data is on/)]);
});

test("such a reader keeps what it has written unseen if its node registers before it reports", async () => {
  const world = new VolumeWorld(1);
  const { agent, node } = world.hosts[0];
  const reader = sticky("db", "logs", "--volume data:/r:ro");
  for (const step of ["power-off h1", reader, "wait 20", sticky("web", "data"), "wait 5"])
    await world.do(step);
  agent.beforeSession = () => undefined;
  for (const step of ["power-on h1", "wait 15"]) await world.do(step);
  await node.connect();
  for (const step of ["wait 5", "service ps db --no-trunc"]) await world.do(step);
  expect(world.log.join("\n")).toContain("waits for volume logs: it is on h1");
});

test("a rollback returns to the node of the earlier volume", async () => {
  const update = "service update db --volume logs:/d";
  const { places } = await run(db, update, "service move db.1 h2", "service rollback db");
  expect(places).toEqual(["db.1 h1"]);
});

test("a rejoined host's data is protected, and its task returns", async () => {
  const { places, output } = await run(
    db,
    "rejoin h1",
    "wait 1",
    "service scale db=0",
    "volume rm --node h1 data",
    "service scale db=1",
  );
  expect(output).toContain("it holds the current data of db.1");
  expect(places).toEqual(["db.1 h1"]);
});

test.each([
  ["h1", "db.1 h1"],
  ["h2", "db.1 h2"],
])("data that a task has left is reported until the user chooses %s", async (host, place) => {
  const left = [
    `${create} db --volume data:/d box`,
    "wait 5",
    "node drain h1 --wait",
    "node activate h1",
  ];
  const { world } = await run(left, "service update db --force", "service update db --force");
  expect(await world.do("task why db.1")).toContain(
    "without the current data in volume data, which is on h1",
  );
  expect(await world.do("volume export data")).toContain("it has diverged on h1, h2");
  expect(await world.do("volume rm --node h1 data")).toContain("use --force");
  await world.do(`volume choose data --node ${host}`);
  await world.do("wait 20");
  expect(await world.do("task why db.1")).toMatch(
    new RegExp(`is running on ${place.slice(5)}(?!.*without)`, "s"),
  );
  expect(await world.do("volume ls --local")).toMatch(
    new RegExp(`data +${host} .* current .* by db.1`),
  );
});

test("a sticky reader waits for the user's choice after the writer has left the data", async () => {
  const { world, places } = await run(
    `${create} web --volume data:/d box`,
    `${create} app --sticky-volumes --volume data:/d:ro box`,
    "wait 5",
    "node drain h1 --wait",
  );
  expect(places[0]).toMatch(/^app.1 .*it has different data on h2, h1/);
  await world.do("volume choose data --node h1");
  await world.do("wait 20");
  expect(await world.do("task why app.1")).toContain("is running on h1");
});

test("a new sticky writer waits for the user's choice between diverged copies", async () => {
  const web = [`${create} web --volume data:/d box`, "wait 5"];
  const { places } = await run(web, "node drain h1 --wait", db);
  expect(places[0]).toMatch(/^db.1 .*it has different data on h2, h1/);
});

test("a service that changes its volume goes to the copy in use, not to its old node", async () => {
  const app = [`${create} app --volume logs:/d box`, "wait 5"];
  const other = "volume import data /shop/a.tar --node h2";
  const { places } = await run(db, app, other, "service update app --volume data:/d");
  expect(places).toEqual(["app.1 h1", "db.1 h1"]);
});

test("a move warns of data that other tasks leave, and a move back does not", async () => {
  const worker = sticky("worker", "data", "--volume /scratch");
  const { output } = await run(
    db,
    worker,
    "wait 5",
    "service move db.1 h2",
    "service move db.1 h1",
  );
  expect(output).toContain("worker.1 moves without the data in the anonymous volume at /scratch");
  expect(output).not.toContain("not listed");
});

test("a task that fails on the target returns with what it wrote there", async () => {
  const { places, output } = await run(db, "break h2", "service move db.1 h2");
  expect(output).toContain("the task is back on its node, with everything that it wrote on h2");
  expect(places).toEqual(["db.1 h1"]);
});

test("a sticky task waits for a volume that was deleted on its node", async () => {
  const { world } = await run(db, "service scale db=0");
  world.hosts[0].remove("data");
  await world.do("service scale -d db=1");
  await world.do("wait 20");
  expect(await world.do("task why db.1")).toContain("it has been removed from h1");
  expect(await world.do("volume export data")).toContain("its data has been removed from h1");
  await world.do("volume choose data --node h3 --force");
  await world.do("wait 20");
  expect(await world.do("task why db.1")).toContain("is running on h3");
});

test.each([
  ["", "db.1 waits for node h1, which has its data: it is drained"],
  ["--sticky-volumes=false", "db.1 h2"],
])("with the swarm's default, a service with '%s' that is drained: %s", async (flag, place) => {
  const { world } = await run(
    `${create} db ${flag} --volume data:/d box`,
    "cluster update --sticky-volumes",
  );
  await world.do("node drain h1 --wait");
  const task = world.view.find("task", { by: "all" }).find((it) => it.desiredState === "RUNNING");
  expect(`db.1 ${task.status.err || world.hostOf(task.nodeId).name}`).toBe(place);
});

test("an import over a discarded copy on an older node is separate data", async () => {
  const steps = [
    "service move db.1 h3 --no-copy",
    "volume import data /shop/a.tar --node h1 --replace",
  ];
  const { log } = await runSequence({
    seed: 1,
    steps: [...db, ...steps],
    olderHosts: ["h1", "h3"],
  });
  expect(log.at(-1).match(/^data separate$/gm)).toHaveLength(2);
});

test("a move onto the task's own drained node fails, and does not follow the drain's move", async () => {
  const pinned = sticky("db", "data", "--restart-condition none");
  const { world } = await run(pinned, "wait 5");
  await world.do("node drain h1 --move-volumes");
  await world.do("wait 5");
  expect(await world.do("service move db.1 h1 --no-copy")).toContain("the drain has taken over");
});

test("a drain does not move a task that has just left for the node of its other volume", async () => {
  const { places } = await run(
    `${create} web --volume logs:/a --volume data:/b box`,
    sticky("db", "part-1"),
    "service update -d web --volume part-1:/a",
    "node drain h1 --move-volumes",
  );
  expect(places).toEqual(["db.1 h2", "web.1 h2"]);
});

test.each([
  ["its node was removed", ["service move db.1 h2", "volume choose data --node h2", "leave h2"]],
  ["a restore", ["save", "service move db.1 h2", "wait 5", "leave h2", "restore", "leave h2"]],
])(
  "data that a task lacks after %s is reported on its rejoined host until the user chooses",
  async (_, steps) => {
    const plain = [`${create} db --volume data:/d box`, "wait 5"];
    const { places, world } = await run(plain, steps, "wait 120", "rejoin h2", "wait 30");
    expect(await world.do("task why db.1")).toContain("in volume data, which is on h2");
    await world.do(`service move ${places[0]} --no-copy`);
    await world.do("wait 20");
    expect(await world.do("task why db.1")).not.toContain("without");
  },
);

// No task starts on the target of a job's move, so its marker stays `incoming` until its next report.
test.each([
  ["the original is replaced", ["volume import logs /shop/a.tar --node h1 --replace"]],
  ["the original is removed", ["volume rm --node h1 logs"]],
  ["the source leaves", ["service rm job", "leave h1"]],
  ["the copy is imported into", ["volume import logs /shop/a.tar --node h2 --replace"]],
  [
    "the original is replaced and the target rejoins",
    ["leave h2", "volume import logs /shop/a.tar --node h1 --replace", "rejoin h2"],
  ],
])("a moved copy that no task has used stays current if %s", async (_, steps) => {
  for (const seed of [1, 2, 3, 4]) {
    const world = new VolumeWorld(seed);
    const move = [
      "service create -d --name job --cron @yearly --volume logs:/l box",
      "job run job",
      "node drain h1 --move-volumes",
      "wait 40",
    ];
    for (const step of [...move, ...steps, "wait 40"]) await world.do(step);
    const listed = await world.do("volume ls --local --format '{{.Name}} {{.Node}} {{.State}}'");
    const state = steps.join().includes("h1 --replace") ? "separate" : "current";
    expect(listed, world.log.join("\n")).toContain(`logs h2 ${state}`);
  }
});

test("a finished run does not draw its job to other data on its node", async () => {
  const { world } = await run(
    "service create -d --name job --cron @yearly --volume logs:/l box",
    ["job run job", "node drain h1 --move-volumes", "wait 40", "node activate h1"],
    ["volume import logs /shop/a.tar --node h1 --replace", "job run job"],
  );
  const runs = world.view.find("task", { by: "task-state", state: "COMPLETE" });
  expect(runs.map(({ nodeId }) => world.hostOf(nodeId).name).sort()).toEqual(["h1", "h2"]);
});

test.each([
  ["rejoins", ["wait 20", "rejoin h2"]],
  ["returns", ["wait 20", "power-on h2"]],
  ["returns at once", ["power-on h2"]],
])("a new replica leaves a removed service's data to its heir if the host %s", async (_, steps) => {
  const shards = sticky("shards", "shard", "--replicas 2 --replicas-max-per-node 1");
  const { places } = await run(
    ["power-off h1", "power-off h3", "wait 20", shards, "wait 5"],
    ["power-off h2", "service rm shards", shards, ...steps],
  );
  expect(places).toEqual(["shards.1 h2", expect.stringMatching(/^shards.2 h[13]$/)]);
});

test.each([
  ["a new replica", "service scale -d parts=3"],
  ["a drain", "node drain h1 --move-volumes"],
])("%s does not take the only place of a replica that restarts", async (_, step) => {
  const parts = sticky("parts", "part-{{.Task.Slot}}", "--replicas 2 --replicas-max-per-node 1");
  const { places } = await run(
    ["power-off h3", "wait 20", parts, "wait 5", step, "wait 5"],
    ["power-off h2", "power-on h2", "wait 30"],
  );
  expect(places.filter((it) => !/ h\d$/.test(it))).toEqual([]);
});

test("a new replica starts while another one waits for its node", async () => {
  const parts = sticky("parts", "part-{{.Task.Slot}}", "--replicas-max-per-node 1");
  const { output } = await run(
    [parts, "wait 5", "power-off h1", "wait 30", "service scale -d parts=2", "wait 5"],
    "service ps parts",
  );
  expect(output).toMatch(/parts\.2 +RUNNING +RUNNING/);
});

test("new replicas use the other nodes while one waits for a removed service's task", async () => {
  const shards = (count) => sticky("s", "shard", `--replicas ${count} --replicas-max-per-node 1`);
  const { output } = await run(
    [shards(1), "wait 5", "power-off h1", "service rm s", shards(3), "wait 5"],
    "service ps s",
  );
  expect(output.match(/s\.[23] +RUNNING +RUNNING/g)).toHaveLength(2);
});

test("the drains of two nodes that each have a part of a task's data both fail", async () => {
  const { output } = await run(
    [sticky("web", "data", "--volume logs:/l"), "wait 5"],
    ["volume import data /shop/a.tar --node h2 --replace", "volume choose data --node h2 --force"],
    ["h2", "h1"].map((host) => `node drain ${host} --move-volumes --wait`),
  );
  expect(output.match(/the drain is incomplete.*several nodes/g), output).toHaveLength(2);
});

test.each([
  ["keeps running", []],
  ["is created again", ["service rm s", "create"]],
])(
  "a replica of a lost node leaves another one's node to it if the service %s",
  async (_, more) => {
    const line = `${create} s --volume shard:/d --replicas 2 --replicas-max-per-node 1 box`;
    const steps = [
      ["power-off h3", "wait 20", "create", "wait 5", "power-off h1", "wait 200"],
      ["power-off h2", ...more, "power-on h2", "wait 30"],
    ];
    const { places } = await run(steps.flat().map((step) => (step === "create" ? line : step)));
    expect(places).toContain("s.2 h2");
  },
);
