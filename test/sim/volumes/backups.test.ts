import { expect, test } from "vitest";
import { generateBackupSequence, toBackupSequence } from "./backup-sequences.ts";
import type { BackupWorld } from "./backup-world.ts";
import { create, runOrShrink, runSequence } from "./sequences.ts";

/** As `FIRST+COUNT`. */
const { SWARMKIT_TEST_SEEDS: range = "1+12" } = process.env;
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

// With seed 3, the leader does not learn the result of the activation.
const activated = [...db, "backup restore db --node h3 -d", "await activation"];
const list = "volume ls --local --format '{{.Name}} {{.Node}} {{.State}}'";

test.each(["backup restore db --cancel", "backup restore db"])(
  "a target that went down in mid-restore discards no data when it returns after '%s'",
  async (command) => {
    const steps = ["power-off h3", "wait 40", command, "wait 9", "power-on h3", "wait 20", list];
    expect(await run([...activated, ...steps], 3)).toMatch(/data h1 separate.*data h3 separate/s);
  },
);

test("a restore gives up the copy that an interrupted one has left", async () => {
  const failure = ["repository down", "new-leader", "wait 20", "repository up"];
  const log = await run([...activated, ...failure, "backup restore db --node h2", list], 3);
  expect(log).toContain("data h1 discarded\ndata h2 current\ndata h3 discarded");
});

test("a volume that was created again does not become the latest backup", async () => {
  const again = ["service rm db", "wait 15", "volume rm data --node h1 --force", "wait 3", ...db];
  const log = await run([...db, ...again, "backup restore db", "wait 3", "backup run db"]);
  expect(log).toMatch(/Saved db.*volume data was created again.*has replaced data.*Saved db/s);
});
