// An administrator can write any label into any record. An exception would stop each leader in turn, so this test damages
// a release's sample, which has every kind, and runs the leader's loops on it.
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { Autoscaler } from "../../packages/swarmd/src/core/autoscale/autoscaler.ts";
import { RepositoryPlanner } from "../../packages/swarmd/src/core/backups/repository-planner.ts";
import { SnapshotSchedule } from "../../packages/swarmd/src/core/backups/snapshot-schedule.ts";
import { CertificateOrders } from "../../packages/swarmd/src/core/gateway/certificate-orders.ts";
import { createComponents } from "../../packages/swarmd/src/core/leader/components.ts";
import { NodeGroupPlanner } from "../../packages/swarmd/src/core/node-groups/node-group-planner.ts";
import { Notifier } from "../../packages/swarmd/src/core/notify/notifier.ts";
import { restoreRecordsAfter } from "../../packages/swarmd/src/core/restore/record-fates.ts";
import { tableNames } from "../../packages/swarmd/src/core/store/schema.ts";
import { makeTempDir } from "../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { ComponentHarness } from "../../packages/swarmd/src/testing/component-harness.ts";
import { countingIds } from "../../packages/swarmd/src/testing/orchestration-world.ts";
import { listSeeds } from "../../packages/swarmd/src/testing/seeds.ts";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { openStore } from "../lib/swarm/stored-store.ts";
import { Random } from "../sim/engine/random.ts";
import { sampleFiles, samplesDirectory } from "./sample.ts";

const values = [
  "",
  "{",
  "null",
  "[null]",
  '[{"title":""}]',
  '{"a":{"toString":0}}',
  "constructor",
  "-1",
  "0.5",
  "1e300",
  "true",
  ",/,",
];
/** The sample's operations have finished. These values make the leader work on them again. */
const phases = {
  "swarmkit.ts.recovery": { phase: ["placing", "images", "data"] },
  "swarmkit.ts.restore": { phase: ["waiting", "loading", "replacing"] },
  "swarmkit.ts.move": {
    phase: ["requested", "placing", "copying", "stopping", "synced", "starting"],
  },
  "swarmkit.ts.node-group": { state: ["active", "removing"] },
  "swarmkit.ts.rebalance": { state: ["running"] },
  "swarmkit.ts.run": { result: ["running"] },
};
const ticksMax = 10_000;

test("no label of a record makes the leader throw or spin", async () => {
  const { path: directory, remove } = makeTempDir();
  onTestFinished(remove);
  await runOrThrow("tar", ["-xzf", join(samplesDirectory, "c1344784.tar.gz"), "-C", directory]);
  const view = await openStore({ stateDirectory: join(directory, sampleFiles.state) });
  const failures = new Map();
  for (const seed of listSeeds("1+40")) {
    try {
      lead(view, new Random(seed, "damage"));
    } catch (error) {
      failures.set(error.stack.split("\n", 5).join("\n"), seed);
    }
  }
  expect([...failures]).toEqual([]);
}, 120_000);

function damage(resource, random, view) {
  const labels = { ...resource.annotations.labels };
  if (labels.serviceId === "test-service")
    Object.assign(labels, {
      serviceId: random.pick(view.find("service", { by: "all" })).id,
      slot: "1",
    });
  for (const [name, all] of Object.entries(phases[resource.kind] ?? {}))
    labels[name] = random.pick(all);
  for (const name of Object.keys(labels))
    if (random.chance(0.2)) labels[name] = random.pick(values);
  const payload =
    resource.payload && random.chance(0.2)
      ? { ...resource.payload, value: Uint8Array.of(10, 99) }
      : resource.payload;
  return { ...resource, annotations: { ...resource.annotations, labels }, payload };
}

function lead(view, random) {
  const [cluster] = view.find("cluster", { by: "all" });
  const loops = [];
  const harness = new ComponentHarness(loops, cluster.meta.updatedAt.seconds * 1000);
  const options = {
    ids: countingIds("new-"),
    wallNow: () => harness.now,
    randomBytes: (length) => new Uint8Array(length),
    readRoot: () => undefined,
    findCertificateExpiry: () => undefined,
    managers: () => [],
    createKey: () => "key",
    hash: String,
  };
  const planners = [
    Autoscaler,
    SnapshotSchedule,
    CertificateOrders,
    NodeGroupPlanner,
    Notifier,
    RepositoryPlanner,
  ];
  loops.push(
    ...createComponents(options),
    ...planners.map((Planner) => toLoop(new Planner(options), harness)),
  );
  for (const table of tableNames.filter((name) => name !== "resource"))
    harness.create(table, ...view.find(table, { by: "all" }));
  harness.create(
    "resource",
    ...view.find("resource", { by: "all" }).map((it) => damage(it, random, view)),
  );
  harness.start();
  harness.advance(70_000);
  const context = { ids: options.ids, now: harness.now };
  harness.change((tx) =>
    restoreRecordsAfter(random.pick(["snapshot", "kit", "quorum"]), tx, context),
  );
}

/** The planner's jobs never finish. */
function toLoop(planner, harness) {
  const world = (store, now) => ({ committed: harness.view, store, now });
  let ticks = 0;
  return {
    start: (store, now) => planner.start(world(store, now)),
    handle: (commit, store, now) =>
      commit.events.some((event) => planner.concerns(event)) &&
      planner.handle(commit, world(store, now)),
    tick: (store, now) => {
      if (++ticks > ticksMax) throw new Error("a deadline never passes");
      if (planner.nextDeadline() <= now) planner.tick(world(store, now));
    },
    nextDeadline: () => planner.nextDeadline(),
  };
}
