import { expect, test, vi } from "vitest";
import { generateBackupSequence, toBackupSequence } from "./backup-sequences.ts";
import { BackupWorld } from "./backup-world.ts";
import { create, runOrShrink, runSequence } from "./sequences.ts";

/** As `FIRST+COUNT`. */
const { SWARMKIT_TEST_SEEDS: range = "1+4" } = process.env;
const [from = 0, count = 0] = range.split("+").map(Number);

test(`${count} random sequences from seed ${from} save and restore the right data`, async () => {
  const total = { saved: 0, restored: 0 };
  for (let seed = from; seed < from + count; seed += 1) {
    const { counts } = (await runOrShrink(generateBackupSequence(seed))) as BackupWorld;
    total.saved += counts.saved;
    total.restored += counts.restored;
  }
  // A run in which every request is refused finds nothing.
  expect(total.saved).toBeGreaterThan(count);
  expect(total.restored).toBeGreaterThan(count / 2);
});

const saved = (name: string, flags: string) => [
  `${create} ${name} --sticky-volumes --backup-method live ${flags} box`,
  "wait 3",
  `backup run ${name}`,
];
const db = saved("db", "--volume data:/a");
const app = saved("app", "--volume data:/a:ro --volume logs:/b");

async function run(steps: readonly string[], seed = 1): Promise<string> {
  return (await runSequence(toBackupSequence(seed, steps))).log.join("\n");
}

test("a restore does not replace the volume of another replica", async () => {
  const shards = saved("shards", "--replicas-max-per-node 1 --volume shard:/a");
  const steps = [...shards, "service scale shards=2", "backup restore shards --node h2"];
  expect(await run(steps)).toContain("node h2 has the data of shards.2 in volume shard");
});

test("a restore whose service has lost its volume meanwhile stops no reader", async () => {
  const reader = [`${create} app --sticky-volumes --volume data:/a:ro box`, "wait 40"];
  const restore = ["repository slow", "backup restore db -d", "wait 8"];
  const update = ["service update -d db --volume spare:/a", "repository up", "wait 20"];
  const log = await run([
    ...db,
    ...reader,
    ...restore,
    ...update,
    "backup status",
    "task ls --all",
  ]);
  expect(log).toContain("an update has taken volume data from the service");
  expect(log.match(/ app\.1 /g)).toHaveLength(1);
});

test("a restore does not separate volumes that a task uses together", async () => {
  const log = await run([...db, ...app, "backup restore db --node h3"]);
  expect(log).toContain("the data is used with volume logs on h1; omit --node");
});

test.each([
  ["app", "db"],
  ["db", "app"],
])("such volumes meet again if %s is restored before %s", async (first, second) => {
  const restores = [first, second].flatMap((name) => [`backup restore ${name} -d`, "wait 20"]);
  const log = await run([...db, ...app, "leave h1", ...restores, "service ps app"]);
  expect(log).toMatch(/app\.1 +RUNNING +RUNNING .* h2/);
});

test("a host that rejoins right after a restore has the current data", async () => {
  const steps = [...db, "backup restore db --node h2 -d", "await activation", "rejoin h2"];
  const logs = [];
  for (let seed = 1; seed <= 8; seed += 1)
    logs.push(await run([...steps, "wait 20", "service ps db"], seed));
  expect(logs.join()).toMatch(/db\.1 +RUNNING +RUNNING .* h2/);
});

test("a job's restore that a new leader repeats replaces the data that it shares", async () => {
  const job =
    "service create -d --name job --cron @yearly --volume data:/a --backup-method live box";
  const restore = ["backup restore job --node h2 -d", "await unanswered activation", "new-leader"];
  const steps = [...db, job, "backup run job", ...restore, "wait 40", "service ps db"];
  const { log, view } = await runSequence(toBackupSequence(1, steps));
  expect(log.join("\n")).toMatch(/db\.1 +RUNNING +RUNNING .* h2/);
  expect(JSON.stringify(view.find("resource", { by: "all" }))).toContain("data stays on h1");
});

test("a new leader does not repeat a restore whose failed leader has removed its staging volumes", async () => {
  const paths = saved("app", "--volume /srv/a:/a --constraint node.hostname==h3");
  const restore = ["lose-response h3", "backup restore app -d", "await unanswered activation"];
  for (let seed = 1; seed <= 6; seed += 1) {
    const log = await run([...paths, ...restore, "wait 1", "new-leader", "wait 20"], seed);
    expect(log.match(/has replaced/g)).toHaveLength(1);
  }
});

const parts = "--volume part-{{.Task.Slot}}:/p";

test.each([`${parts} --volume data:/a`, `--volume data:/a ${parts}`])(
  "replicas on one node get their own and their shared volumes once: %s",
  async (mounts) => {
    const pair = saved("pair", `--replicas 2 --constraint node.hostname==h1 ${mounts}`);
    const log = await run([...pair, "backup restore pair"]);
    expect(log.match(/(?<=has replaced )[\w-]+/g)?.sort()).toEqual(["data", "part-1", "part-2"]);
    expect(log).toContain("pair: 2/2 tasks running");
  },
);

test("replicas that have shared a volume, and have their own now, are both restored", async () => {
  const shards = saved("shards", "--replicas 2 --constraint node.hostname==h1 --volume shard:/a");
  const apart = [
    "service update shards --constraint node.hostname!=h3",
    "service move shards.2 h2 --no-copy",
  ];
  const log = await run([...shards, ...apart, "backup restore shards"]);
  expect(log).toContain("(h1 has replaced shard)\n(h2 has replaced shard)");
});

test.each(["", "--replicas-max-per-node 1"])("restored replicas are spread: %j", async (limit) => {
  const pair = saved("pair", `--replicas 2 ${limit} ${parts}`);
  const log = await run([
    ...pair,
    "backup restore pair --as drill",
    "leave h1",
    "backup restore pair",
  ]);
  expect(log).toMatch(/drill_part-1 is on (h\d).*drill_part-2 is on (?!\1)/s);
  expect(log).toMatch(/volume part-1 is on h3.*volume part-2 is on h2/s);
});

const unanswered = [...db, "backup restore db --node h3 -d", "await unanswered activation"];
const list = "volume ls --local --format '{{.Name}} {{.Node}} {{.State}}'";

test.each(["backup restore db --cancel", "backup restore db"])(
  "a target that went down in mid-restore discards no data when it returns after '%s'",
  async (command) => {
    const steps = ["power-off h3", "wait 40", command, "wait 9", "power-on h3", "wait 20", list];
    for (const seed of [2, 3])
      expect(await run([...unanswered, ...steps], seed)).toMatch(
        /data h1 separate.*data h3 separate/s,
      );
  },
);

test("a service is not removed in the middle of its restore", async () => {
  const log = await run([...unanswered, "service rm db", "wait 20", "service rm db", list]);
  expect(log).toMatch(/only a part of the data of db.*wait for the restore.*exit [1-9].*exit 0/s);
  expect(log).toContain("data h1 discarded");
});

test("a restore gives up the copy that an interrupted one has left", async () => {
  const failure = ["repository down", "new-leader", "wait 20", "repository up"];
  const log = await run([...unanswered, ...failure, "backup restore db --node h2", list]);
  expect(log).toContain("data h1 discarded\ndata h2 current\ndata h3 discarded");
});

test("a volume that was created again does not become the latest backup", async () => {
  const again = ["service rm db", "wait 15", "volume rm data --node h1 --force", "wait 3", ...db];
  const log = await run([...db, ...again, "backup restore db", "wait 3", "backup run db"]);
  expect(log).toMatch(/Saved db.*volume data was created again.*has replaced data.*Saved db/s);
});

test("a new volume under another name does not become the latest backup", async () => {
  const renamed = ["service rm db", "wait 15", ...saved("db", "--volume typo:/a")];
  const log = await run([...db, ...renamed, "backup restore db", "wait 3", "backup run db"]);
  expect(log).toMatch(
    /Saved db.*of volume data, and the service now mounts typo.*nothing was saved.*has replaced typo.*Saved db/s,
  );
});

test("a service that was scaled down is still backed up", async () => {
  const pair = saved("pair", `--replicas 2 ${parts}`);
  const log = await run([...pair, "service scale pair=1", "wait 9", "backup run pair"]);
  expect(log.match(/Saved pair/g)).toHaveLength(2);
});

test("a drill replaces the volumes of an earlier drill, but not those of a removed service", async () => {
  const removed = [`${create} other --volume shop_data:/a box`, "wait 3", "service rm other"];
  const drill = (name) => [`backup restore db --as ${name}`, `service rm ${name}`, "wait 15"];
  const log = await run([...db, ...removed, ...["drill", "drill", "shop"].flatMap(drill)]);
  expect(log.match(/(?<=has replaced )\w+/g)).toEqual(["drill_data", "drill_data"]);
  expect(log).toContain("volume shop_data, which has other data or users");
});

test.each(["h1", "h2", "h3"])(
  "a replica that has failed over from %s is restored there",
  async (host) => {
    const shards = saved("shards", "--replicas 3 --volume shard:/a --sticky-volumes=false");
    const restore = ["wait 40", "backup restore shards"];
    const log = await run([
      ...shards,
      `power-off ${host}`,
      ...restore,
      `power-on ${host}`,
      ...restore,
      "backup run shards",
    ]);
    expect(log).toMatch(RegExp(`no node can take the data of .*node ${host} is DOWN`));
    expect(log.match(/h\d(?= has replaced)/g)?.sort()).toEqual(["h1", "h2", "h3"]);
    expect(log.match(/Saved shards/g)).toHaveLength(2);
  },
);

test.each([
  [["service rollback db"], 1],
  [["service update db --label-rm swarmkit.ts.backup"], 1],
  [["service rm db", "wait 15", ...db], 0],
])(
  "a schedule that is lost by %j is reported until the user confirms that",
  async (steps, warnings) => {
    const status = ["wait 9", "backup status --format '{{.Service}} is {{.State}}'"];
    const schedule = (value) => [`service update db --backup ${value}`, ...status];
    const log = await run([...db, ...schedule("@daily"), ...steps, ...status, ...schedule("none")]);
    expect(log.match(/(?<=^db is ).*/gm), log).toEqual(["ok", "schedule removed", "not scheduled"]);
    expect(log.match(/db will no longer be backed up/g) ?? []).toHaveLength(warnings);
  },
);

test.each([
  ["db", "copy"],
  ["copy", "db"],
])(
  "a recovery that restores %s before %s leaves the newer backup in their volume",
  async (first, second) => {
    const newer = saved("copy", "--volume data:/a");
    const log = await run([...db, ...newer, `recover ${first}`, `recover ${second}`]);
    expect(log.match(/(?<=data has the backup of )\w+/g)?.at(-1)).toBe("copy");
  },
);

test.each([
  ["db", "0/1"],
  ["db,app", "1/1"],
])(
  "after a recovery of %s, a service with a volume that its own backup lacks has %s tasks",
  async (names, tasks) => {
    const added = "service update db --mount-add source=logs,target=/b";
    const count = ["wait 9", "service ls --format '{{.Name}} has {{.Replicas}}'"];
    const log = await run([
      ...db,
      ...app,
      added,
      `recover ${names}`,
      // Repeating the restore does not end the hold.
      "backup restore db",
      ...count,
      "backup restore db --cancel",
      ...count,
    ]);
    expect(log.match(/(?<=^db has ).*/gm)).toEqual([tasks, "1/1"]);
  },
);

const both = saved("db", "--volume data:/a --volume logs:/b");
const parted = [...both, "service update db --mount-rm /b"];

test("after a volume has changed its service, each service saves and restores its own", async () => {
  const log = await run([
    ...parted,
    ...saved("app", "--volume logs:/b"),
    "backup restore db --as drill",
    "backup run db",
    "backup restore app --from db",
  ]);
  expect(log.match(/Saved db/g), log).toHaveLength(2);
  expect(log.match(/(?<=has replaced )\w+/g)).toEqual(["drill_data", "logs"]);
  expect(log).toMatch(/drill: volume logs was skipped.*app: volume data was skipped/s);
});

test("a volume that no service has taken over counts as lost", async () => {
  const log = await run([...parted, "backup run db", "backup restore db"]);
  expect(log).toMatch(/volume logs was created again, unmounted.*has replaced data/s);
});

test("a volume that may have been renamed is skipped only with --force", async () => {
  const added = "service update db --mount-add source=typo,target=/c";
  const log = await run([...parted, added, "backup restore db", "backup restore db --force"]);
  expect(log).toMatch(/lacks typo; add --force.*has replaced data/s);
});

test.each(["service move db.1 h1", "volume choose data --node h1"])(
  "a choice that separates a task's volumes says so, and '%s' completes it",
  async (step) => {
    const split = ["backup restore db --node h2", "wait 9", "volume choose logs --node h1"];
    const log = await run([...both, ...split, "wait 9", step, "wait 20", "service ps db"]);
    expect(log.match(/Warning: db.1 cannot start.*/g), log).toEqual([
      expect.stringMatching(/needs volume data.*service move db.1 h1/),
    ]);
    expect(log).toMatch(/db\.1 +RUNNING +RUNNING .* h1/);
  },
);

test.each([
  ["none", "1,2,3"],
  ["@daily", "2,3,4"],
])(
  "a restore, but no drill, is followed by backups of its volumes that displace none: %j",
  async (schedule, expected) => {
    const list = ["wait 20", "backup ls --format 'has {{.Service}}'"];
    const log = await run([
      ...saved("db", "--volume data:/a --backup-keep 1"),
      // The first scheduled backup could otherwise coincide with the requested one.
      `service update db --detach --backup ${schedule}`,
      ...saved("sharer", "--volume data:/a"),
      ...app,
      ...["restore db --as drill", "restore db", "run db"].flatMap((it) => [
        `backup ${it}`,
        ...list,
      ]),
    ]);
    const lists = log.split("has {{.Service}}").slice(1);
    const counts = (name: string) => lists.map((it) => it.split(`has ${name}`).length - 1).join();
    expect(["db", "sharer", "app"].map(counts), log).toEqual([expected, "1,2,2", "1,1,1"]);
  },
);

test("the advice on restoring one volume creates the volume to export, and replaces no data", async () => {
  const world = await runSequence(toBackupSequence(1, both));
  const advice = await world.do("backup restore db --volume logs");
  const [restore = "", , save = ""] = advice.match(/(?<='swarmctl )[^']+/g) ?? [];
  await world.do(restore);
  const replaced = world.log.join("\n").match(/(?<=has replaced )[\w-]+/g);
  expect(replaced).toEqual([expect.stringMatching(/^copy-.*_data$/), save.split(" ")[2]]);
});

test("a waiting replica does not take the place of one that is being restored", async () => {
  const service = saved("parts", `${parts} --replicas 2 --replicas-max-per-node 1`);
  const restore = ["service scale -d parts=3", "wait 5", "backup restore parts", "wait 30"];
  const log = await run(["power-off h3", "wait 20", ...service, ...restore, "service ps parts"]);
  expect(log.match(/parts\.[12] +RUNNING +RUNNING/g)).toHaveLength(2);
});

test("a second restore leaves another service's separate volume of the same name", async () => {
  const world = new BackupWorld(1);
  // The oracle assumes that all users of a name share their data.
  vi.spyOn(world.oracle, "open").mockReturnValue(undefined);
  world.restores.separateHosts.add("h3");
  const on = (host) => `--constraint node.hostname==${host} --backup-method live`;
  const steps = [
    [`service create -d --name job --cron @yearly ${on("h1")} --volume data:/a box`, "job run job"],
    ["backup run job", "backup restore job --as two"],
    ["service update -d --backup-method live two", "backup run two"],
    [`${create} db --sticky-volumes ${on("h3")} --volume two_data:/a box`, "wait 20"],
    ["service update -d --constraint-rm node.hostname==h3 db", "wait 10"],
    ["backup restore two", "wait 20", "service ps db"],
  ];
  for (const step of steps.flat()) await world.do(step);
  expect(world.log.join("\n")).toMatch(/db\.1 +RUNNING +RUNNING .* h3/);
});

test("a replica that no node has taken does not block the backup of the others", async () => {
  const service = saved("parts", `${parts} --replicas 4 --replicas-max-per-node 1`);
  const log = await run([...service, "backup restore parts"]);
  expect(log).toContain("the backup omits parts.4, for which there is no node and no data yet");
  expect(log.match(/has replaced part-\d/g)).toHaveLength(3);
});

test("a restore strands another user of the volume only if its node is lost, and says so", async () => {
  const web = `${create} web --sticky-volumes --constraint node.hostname==h1 --volume data:/a box`;
  const restore = "backup restore db --node h2";
  const text = "web needs volume data too, and cannot run on h2 until you change its constraints";
  const refused = await run([...db, web, "wait 5", restore]);
  expect(refused).toContain(text);
  expect(refused).not.toContain("has replaced");
  const paused = await run([...db, web, "wait 5", "node pause h1", "backup restore db"]);
  expect(paused).toContain("restore on h1, or change them first");
  const advice = "service update -d --constraint-rm node.hostname==h1 web";
  const lost = await run([...db, web, "wait 5", "power-off h1", "wait 60", restore, advice]);
  expect(lost).toContain(text);
  expect(lost).toContain("volume data is on h2");
});

test.each(["node.hostname!=h3", "node.hostname!=h2"])(
  "a restore with the constraint %s leaves the user of a separate volume running",
  async (rule) => {
    const world = new BackupWorld(1);
    vi.spyOn(world.oracle, "open").mockReturnValue(undefined);
    world.restores.separateHosts.add("h3");
    const steps = [
      ...saved("db", "--constraint node.hostname==h1 --volume data:/a"),
      `${create} other --sticky-volumes --constraint node.hostname==h3 --volume data:/a box`,
      "wait 10",
      `service update -d --constraint-rm node.hostname==h1 --constraint-add ${rule} db`,
      ...["wait 10", "backup restore db", "wait 10", "service ps other"],
    ];
    for (const step of steps) await world.do(step);
    const log = world.log.join("\n");
    expect(log).toContain("volume data is on h1");
    expect(log).toMatch(/other\.1 +RUNNING +RUNNING .* h3/);
    expect(log).not.toMatch(/other\.1 +SHUTDOWN|other also uses volume/);
  },
);

test("a restore stops the user of a volume that belongs to a replica which is scaled away", async () => {
  const world = new BackupWorld(1);
  vi.spyOn(world.oracle, "open").mockReturnValue(undefined);
  const steps = [
    saved("db", `${parts} --replicas 2 --replicas-max-per-node 1`),
    `${create} other --sticky-volumes --constraint node.hostname==h2 --volume part-2:/a box`,
    ["wait 10", "service scale db=0", "service update -d --constraint-add node.hostname!=h2 db"],
    ["wait 20"],
  ];
  for (const step of steps.flat()) await world.do(step);
  expect(await world.do("backup restore db")).toContain("other needs volume part-2 too");
  await world.do("service update -d --constraint-rm node.hostname==h2 other");
  await world.do("wait 10");
  expect(await world.do("backup restore db")).toContain("other also uses volume part-2");
});

test("an earlier rollback does not fail a restore", async () => {
  const rolledBack = ["service update db --env A=1", "service rollback db", "wait 20"];
  const log = await run([...db, ...rolledBack, "backup restore db"]);
  expect(log.slice(log.indexOf("$ backup restore"))).toMatch(/1\/1 tasks running\n[^$]*exit 0/);
});

test("a host that returns before a restored task has started does not get it back", async () => {
  // The new node rejects the task, because it lacks the directory that the backup omits.
  const deploy = "deploy shop h3 live pair /var/lib/shard:/a ./shard:/b";
  const lost = [deploy, "wait 20", "backup run shop_db", "power-off h1", "wait 20"];
  const restore = ["backup restore shop_db -d", "wait 40", "power-on h1", "wait 20"];
  const log = await run([
    ...lost,
    ...restore,
    "provide h3 /var/lib/shard",
    "wait 60",
    "service ps shop_db",
  ]);
  expect(log).toMatch(/shop_db\.1 +RUNNING +RUNNING .* h3/);
});
