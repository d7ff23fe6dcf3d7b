// How the members of a cluster are restored, and under which identities.
import { expect, test } from "vitest";
import { restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { listRecords } from "../../../packages/spec/src/swarm-state.ts";
import { expandTemplate } from "../../../packages/spec/src/template/index.ts";
import { dnsNamesOf } from "../../../packages/swarmd/src/core/model/networks/task-dns-names.ts";
import { taskScope } from "../../../packages/swarmd/src/core/model/task-scope.ts";
import { backup, member, nameOf, node, safeWorld } from "./cluster-world.ts";

test("a restore from another service's backup names the hostname that it was made under", async () => {
  const world = await safeWorld();
  const db = { ...member(), deploy: { labels: backup } };
  for (const stack of ["old", "new"]) await world.deploy({ db }, stack);
  world.work(true);
  await world.ctl("backup run old_db");
  expect(await world.ctl("backup restore old_db")).not.toContain("hostname");
  expect(await world.ctl("backup restore new_db --from old_db")).toContain("hostname old-db-1");
});

test("a cluster that has lost one host is told to replace that member, and keeps its later writes", async () => {
  const world = await safeWorld();
  await world.deploy({ mq: member(3, backup) });
  world.work(true);
  await world.ctl("backup run shop_mq");
  const { slot } = world.running().find(({ nodeId }) => world.hostOf(nodeId).name === "h3");
  const first = world.identities();
  await world.do("power-off h3");
  await world.wait(60_000);
  const survivors = world.running().map(({ id }) => id);
  const move = `service move shop_mq.${slot} NODE --no-copy`;
  const texts = [
    await world.ctl("status", {}, 1),
    await world.ctl("backup restore shop_mq --node h2", {}, 1),
  ];
  for (const text of texts) expect(text).toMatch(new RegExp(`^(?!.*then restore).*${move}`, "s"));
  expect(await world.ctl("service update --force shop_mq", {}, 7)).toMatch(
    /^(?!.*--max-unavailable).*cost the cluster its majority/s,
  );
  expect(world.running().map(({ id }) => id)).toEqual(survivors);
  await world.ctl(`--accept-risk drop:shop_mq:/a ${move.replace("NODE", "h2")}`);
  await world.wait(120_000);
  expect(world.identities()).toEqual(first);
});

test("a loader sees its replica's hostname and templates, but has none of its DNS names", async () => {
  const world = await safeWorld();
  const labels = {
    "swarmkit.ts.backup": "@daily",
    "swarmkit.ts.backup-command": "dump",
    "swarmkit.ts.restore-command": "load",
  };
  await world.deploy({ mq: member(2, labels) });
  world.work(true);
  await world.ctl("backup run shop_mq");
  const seen = new Set<string>();
  const { onStep } = world;
  world.onStep = () => {
    onStep();
    for (const task of world.running().filter((it) => it.jobIteration)) {
      const template = `{{.Service.Name}}.{{.Task.Slot}} {{index .Service.Labels "swarmkit.ts.cluster"}}`;
      const { value } = expandTemplate(template, taskScope(task, node));
      seen.add(`${task.spec.container.hostname} ${value}`);
      expect(dnsNamesOf(task, node).filter((it) => it.startsWith("mq-"))).toEqual([]);
    }
  };
  await world.ctl("backup restore shop_mq");
  expect([...seen].sort()).toEqual(["mq-1 shop_mq.1 ring", "mq-2 shop_mq.2 ring"]);
});

test("a restored copy has the hostnames under which the originals have filed their data", async () => {
  const world = await safeWorld();
  await world.deploy({ mq: member(2, backup) });
  world.work(true);
  await world.ctl("backup run shop_mq");
  await world.ctl("backup restore shop_mq --as copy");
  const hostnames = world.running().map(({ spec }) => spec.container.hostname);
  expect(hostnames).toEqual(["mq-1", "mq-2", "mq-1", "mq-2"]);
});

test("no restored member runs beside a peer that still has its present data", async () => {
  const world = await safeWorld();
  const names = ["zoo1", "zoo2", "zoo3"];
  await world.deploy(Object.fromEntries(names.map((name) => [name, member(1, backup)])));
  world.work(true);
  for (const name of names) await world.ctl(`backup run shop_${name}`);
  await world.wait(5000);
  expect(await world.ctl("backup restore shop_zoo1", {}, 1)).toContain("--stack shop --at TIME");
  const before = new Set(world.running().map(({ id }) => id));
  const { onStep } = world;
  world.onStep = () => {
    onStep();
    expect(new Set(world.running().map(({ id }) => before.has(id))).size).toBeLessThan(2);
  };
  world.repository.isStalled = true;
  for (const name of names) await world.ctl(`backup restore -d shop_${name}`);
  world.repository.isStalled = false;
  // Each later member loads for longer than a restore watches its service.
  for (let round = 0; round < 20; round += 1) {
    world.repository.isSlow = true;
    await world.wait(40_000);
    world.repository.isSlow = false;
    await world.wait(3000);
  }
  for (const { notes, phase } of listRecords(world.view, restoreRecords).values())
    expect([phase, notes]).toEqual(["done", expect.not.stringMatching(/keep their|has not run/)]);
  expect(world.running().filter(({ id }) => !before.has(id))).toHaveLength(3);
});

test.each([
  { services: { mq: member(5, backup) }, saved: ["mq"], late: ["shop_mq.1", "shop_mq.2"] },
  {
    services: { a: member(1, backup), b: member(1, backup), c: member(1, backup) },
    saved: ["b", "c", "a"],
    late: ["shop_b.1"],
  },
])("after a restore, $late start only once the majority with newer data is up", async (it) => {
  const world = await safeWorld();
  await world.deploy(it.services);
  world.work(true);
  await world.wait(60_000);
  for (const name of it.saved) {
    await world.wait(5000);
    await world.ctl(`backup run shop_${name}`);
  }
  const before = new Set(world.running().map(({ id }) => id));
  const startedAt = new Map<string, number>();
  const { onStep } = world;
  world.onStep = () => {
    onStep();
    for (const task of world.running().filter(({ id }) => !before.has(id)))
      startedAt.getOrInsert(nameOf(task), world.swarm.now);
  };
  world.repository.isStalled = true;
  for (const name of it.saved) await world.ctl(`backup restore -d shop_${name}`);
  world.repository.isStalled = false;
  await world.wait(120_000);
  for (const { phase } of listRecords(world.view, restoreRecords).values())
    expect(phase).toBe("done");
  expect(startedAt.size).toBe(before.size);
  const firstAt = Math.min(...startedAt.values());
  const late = [...startedAt].filter(([, at]) => at >= firstAt + 10_000).map(([name]) => name);
  expect(late).toEqual(it.late);
  expect(Math.max(...startedAt.values())).toBeLessThan(firstAt + 20_000);
});

test("a restore succeeds although its members exit until all of their peers run", async () => {
  const world = await safeWorld();
  const names = ["a", "b", "c"];
  await world.deploy(Object.fromEntries(names.map((name) => [name, member(1, backup)])));
  world.work(true);
  for (const name of names) await world.ctl(`backup run shop_${name}`);
  const before = new Set(world.running().map(({ id }) => id));
  const started = new Set<string>();
  const { onStep } = world;
  world.onStep = () => {
    onStep();
    const restored = world.running().filter(({ id }) => !before.has(id));
    for (const task of restored) started.add(nameOf(task));
    for (const { id, nodeId } of started.size < names.length ? restored : [])
      world.hostOf(nodeId).agent.exit(id, "FAILED");
  };
  world.repository.isStalled = true;
  for (const name of names) await world.ctl(`backup restore -d shop_${name}`);
  world.repository.isStalled = false;
  await world.wait(240_000);
  const phases = [...listRecords(world.view, restoreRecords).values()].map(({ phase }) => phase);
  expect(phases).toEqual(["done", "done", "done"]);
});

test("a member is not restored by stack if its peers have no backups", async () => {
  const world = await safeWorld();
  await world.deploy({ a: member(1, backup), b: member(2) });
  world.work(true);
  await world.ctl("backup run shop_a");
  expect(await world.ctl("backup restore shop_a", {}, 1)).toMatch(/^(?!.*--stack).*no backups/s);
  await world.ctl("service scale shop_b=0");
  await world.ctl("backup restore shop_a");
});

test("a cluster's restore puts only the members of a lost host on the chosen node", async () => {
  const world = await safeWorld();
  await world.deploy({ mq: member(3, backup) });
  world.work(true);
  await world.ctl("backup run shop_mq");
  const listHosts = () => world.running().map(({ nodeId }) => world.hostOf(nodeId).name);
  const before = listHosts();
  expect(await world.ctl("backup restore shop_mq --node h2", {}, 1)).toContain("down or drained");
  await world.do("power-off h3");
  await world.wait(60_000);
  await world.ctl("--accept-risk replace:shop_mq:cluster backup restore shop_mq --node h2");
  expect(listHosts()).toEqual(before.map((it) => (it === "h3" ? "h2" : it)));
});
