// Tests containers that join and leave pods with their data. The world's oracle fails a task that starts without it.
import { describe, expect, test } from "vitest";
import { resumeUpdate } from "../../../packages/swarmd/src/core/control/releases.ts";
import { findRollbackObstacle } from "../../../packages/swarmd/src/core/orchestrator/update/rollback-obstacle.ts";
import { VolumeWorld } from "./volume-world.ts";

const on = (host) => ({ deploy: { placement: { constraints: [`node.hostname==${host}`] } } });
const web = { image: "web" };
const db = { image: "box", volumes: ["data:/d"] };
const inside = (main, more = {}) => ({ ...db, network_mode: `service:${main}`, ...more });
const hook = { pre_start: [{ command: ["true"] }] };
const needsDb = { depends_on: { db: { condition: "service_healthy" } } };

function start() {
  const world = new VolumeWorld(1);
  const overlaps = [];
  const listWriters = () =>
    world.hosts.flatMap((host) =>
      host.findUsers("app_data", "write").map((task) => ({ task, host })),
    );
  for (const { agent } of world.hosts) {
    const { enter } = agent;
    agent.enter = (task, state) => {
      const writes = task.spec.container.mounts.some(({ source }) => source === "app_data");
      if (state === "RUNNING" && writes && listWriters().some((it) => it.task.id !== task.id))
        overlaps.push(task.serviceAnnotations.name);
      return enter(task, state);
    };
  }
  const run = async (command, services = {}) => {
    const files = { "compose.yaml": JSON.stringify({ services, volumes: { data: {}, own: {} } }) };
    const result = await world.run({ line: `--timeout 120s stack ${command} app`, files });
    await world.wait(20_000);
    expect(overlaps).toEqual([]);
    const writers = listWriters().map((it) => `${it.task.serviceAnnotations.name} ${it.host.name}`);
    return { ...result, writers };
  };
  const reach = async (writer, command, services?) => {
    const { exitCode, stderr, writers } = await run(command, services);
    expect([exitCode, writers], stderr).toEqual([0, [`app_${writer} h3`]]);
  };
  const service = async (command, refusal = "") => {
    const { exitCode, stderr } = await world.run({ line: `--timeout 120s service ${command}` });
    await world.wait(20_000);
    expect([exitCode, overlaps], stderr).toEqual([refusal === "" ? 0 : 1, []]);
    expect(stderr).toContain(refusal);
  };
  return { world, run, reach, service };
}

const layouts = {
  "a service": ["db", { web, db }],
  "a dependency": ["db", { web: { ...web, ...needsDb }, db }],
  "a hook's dependency": ["db", { web: { ...web, ...needsDb, ...hook }, db }],
  "a sidecar": ["web", { web, db: inside("web") }],
  "a renamed sidecar": ["web", { web, pg: inside("web") }],
  "a sidecar behind a hook": ["web", { web: { ...web, ...hook }, db: inside("web") }],
  "another pod's sidecar": ["api", { web, api: { ...web, ...hook }, db: inside("api") }],
  "a main container": ["db", { db, web: { ...web, network_mode: "service:db" } }],
} as const;

describe.each(Object.keys(layouts))("a database that is %s", (from) => {
  const others = Object.keys(layouts).filter((to) => to !== from);
  test.each(others)("runs once and on its data as %s, and after a rollback", async (to) => {
    const { reach } = start();
    await reach("db", "deploy", { db: { ...db, ...on("h3") } });
    for (const [writer, services] of [layouts[from], layouts[to]])
      await reach(writer, "deploy --prune --lenient", services);
    await reach(layouts[from][0], "rollback");
  });
});

test.each([
  ["", {}, "deploy with --prune"],
  [" --prune", on("h1"), "volume app_data is on h3, where app_web cannot run"],
  [" --prune", { volumes: ["own:/o"] }, "also needs data on h1"],
  [" --prune", { deploy: { replicas: 2 } }, "run one replica"],
])("deploy%s does not fold a database into %j", async (flags, more, reason) => {
  const { reach, run } = start();
  const apart = { web: { ...web, ...on("h1"), volumes: ["own:/o"] }, db: { ...db, ...on("h3") } };
  await reach("db", "deploy", apart);
  const folded = { web: { ...web, ...more }, db: inside("web", { image: "other" }) };
  expect(await run(`deploy${flags}`, folded)).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining(reason),
    writers: ["app_db h3"],
  });
});

test("a sidecar that is removed and added again returns to its data, and can leave without --prune", async () => {
  const { reach, run } = start();
  await reach("web", "deploy", { web: { ...web, ...on("h3") }, db: inside("web") });
  const alone = { web: { ...web, ...on("h1") } };
  expect((await run("deploy --dry-run", alone)).stderr).toContain(
    "no longer see the files in volume app_data",
  );
  expect((await run("deploy", alone)).stdout).toContain("Updating service app_web");
  await reach("web", "deploy", { web, db: inside("web") });
  await reach("db", "deploy --detach", { ...alone, db });
});

test("a start-first pod is warned about its sidecar's volume", async () => {
  const main = { ...web, deploy: { update_config: { order: "start-first" } } };
  const { stderr } = await start().run("deploy", { web: main, db: inside("web") });
  expect(stderr).toContain("db runs twice on volume app_data");
});

test("a hook runs beside the main container's bind mount, although only a sidecar has a volume", async () => {
  const { reach, world } = start();
  const main = { ...web, volumes: ["/srv:/srv"] };
  await reach("web", "deploy", { web: { ...main, ...on("h3") }, db: inside("web") });
  const deploy = { labels: { "swarmkit.ts.pre-deploy": "true" } };
  await reach("web", "deploy", { web: { ...main, image: "web:2", deploy }, db: inside("web") });
  const jobs = world.view.find("task", { by: "all" }).filter((task) => task.jobIteration);
  expect(jobs.map(({ nodeId }) => world.hostOf(nodeId).name)).toEqual(["h3"]);
});

test.each([
  ["db", { image: "other" }],
  ["pg", { image: "box:2" }],
])("a former sidecar and its successor %s %j never run together", async (name, more) => {
  const { reach, run, service } = start();
  await reach("web", "deploy", { web: { ...web, ...on("h3") }, db: inside("web") });
  await run("deploy", { web });
  await reach(name, "deploy", { web, [name]: { ...db, ...more } });
  for (const command of [
    "rollback app_web",
    "update --rollback app_web",
    "rollback --to 1 app_web",
  ])
    await service(command, `service app_${name} already runs the same program on volume app_data`);
  await service(`scale app_${name}=0`);
  await service("rollback app_web");
  for (const command of [`scale app_${name}=1`, `rollback app_${name}`])
    await service(command, "sidecar db of service app_web already runs");
});

test("an automatic rollback does not bring back a sidecar beside its successor", async () => {
  const { reach, run, world } = start();
  await reach("web", "deploy", { web: { ...web, ...on("h3") }, db: inside("web") });
  await run("deploy", { web });
  await reach("db", "deploy", { web, db });
  const { id, previousSpec } = world.view
    .find("service", { by: "all" })
    .find(({ spec }) => spec.annotations.name === "app_web");
  expect(findRollbackObstacle(world.view, id, previousSpec)).toContain("two writers");
});

test.each([
  { db, other: db },
  { web, db: inside("web"), other: { ...db, image: "other" } },
  { web, db: inside("web"), other: { ...db, command: ["cron"] } },
  { web, db: inside("web"), other: { ...db, volumes: ["data:/d:ro"] } },
])("a volume can be shared by %j", async (services) => {
  const files = { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) };
  const { exitCode, stderr } = await start().world.run({ line: "stack deploy -d app", files });
  expect(exitCode, stderr).toBe(0);
});

const owner = { ...web, volumes: ["own:/o"] };
test.each([
  [
    "db",
    "web",
    { web: { ...owner, ...on("h1") }, db: { ...db, ...on("h3") } },
    { web: owner, db: inside("web") },
  ],
])(
  "%s at 0 replicas hands distant data to %s only after the advised move",
  async (from, to, before, after) => {
    const { reach, run, service } = start();
    await reach(from, "deploy", before);
    for (const name of new Set([from, "web"])) {
      await service(`scale app_${name}=0`);
      const { exitCode, stderr } = await run("deploy --prune", after);
      expect(exitCode).toBe(1);
      expect(stderr).toMatch(
        new RegExp(`is on h3.*scale app_${from}=1.*constraint.*service move`, "s"),
      );
    }
    await service(`scale app_${from}=1`);
    await service(`update app_${from} --constraint-rm node.hostname==h3`);
    await service(`move app_${from} h1`);
    expect(await run("deploy --prune", after)).toMatchObject({
      exitCode: 0,
      writers: [`app_${to} h1`],
    });
  },
);

test.each([
  ["db", 0],
  ["db", 1],
  ["web", 0],
  ["web", 1],
])(
  "a split of a pod takes %s to another node only by a move (%i replicas)",
  async (name, count) => {
    const { reach, run, service } = start();
    await reach("web", "deploy", { web: { ...owner, ...on("h3") }, db: inside("web") });
    if (count === 0) await service("scale app_web=0");
    const free = { web: owner, db };
    const pinned = { ...free, [name]: { ...free[name], ...on("h1") } };
    const { exitCode, stderr } = await run("deploy", pinned);
    expect([exitCode, stderr]).toEqual([1, expect.stringContaining(`deploy app_${name} without`)]);
    await reach("db", "deploy", free);
    await service(`move app_${name} h1`);
    const writers = [`app_db ${name === "db" ? "h1" : "h3"}`];
    expect(await run("deploy", pinned)).toMatchObject({ exitCode: 0, writers });
  },
);

test("a staged sidecar is not released beside the service that it replaces", async () => {
  const { reach, run, service, world } = start();
  await reach("db", "deploy", { web, db: { ...db, ...on("h3") } });
  const stuck = { image: "api", ...hook, ...on("h1") };
  await world.run({ line: "node pause h1" });
  await run("deploy --prune --lenient", { web: { ...web, ...hook }, db: inside("web"), stuck });
  await service("resume app_web", "waits for the rest of its stack");
  const { id: serviceId } = world.view
    .find("service", { by: "all" })
    .find(({ spec }) => spec.annotations.name === "app_web");
  expect(resumeUpdate({ serviceId }, world.view, {}).message).toContain("two writers");
  await service("update app_db --label-add a=b");
});
