// Random incidents while a failure has paused a safe update. The oracle knows only which images each replica has run.
import { expect, test } from "vitest";
import { isWanted } from "../../../packages/spec/src/index.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { listSeeds } from "../../../packages/swarmd/src/testing/seeds.ts";
import { OutageWorld } from "./outage-world.ts";

const good = "app:good-0";
const nodes = ["node-1", "node-2", "node-3"];

async function startSafe(seed) {
  const world = new OutageWorld(seed, nodes.length);
  const run = async (line) => {
    const { exitCode, stderr } = await world.run({ line, answer: true });
    expect(exitCode, `${line}: ${stderr}`).toBe(0);
  };
  await run("cluster update --defaults safe");
  const listTasks = () => world.view.find("task", { by: "all" });
  const readState = () => world.view.find("service", { by: "all" })[0].updateStatus?.state;
  return { world, run, listTasks, readState };
}

const deploy = (services) => ({
  line: "stack deploy",
  files: { "compose.yaml": `services: {${services}}` },
});
const imageOf = ({ spec }) => spec.container.image;
const replicaOf = ({ nodeId, slot }) => slot || nodeId;

test.each(listSeeds("1+12"))("seed %i: a failed version does not spread", async (seed) => {
  const random = createPrng(seed * 7919);
  const pick = (...choices) => choices[Math.floor(random() * choices.length)];
  const { world, run, listTasks, readState } = await startSafe(seed);
  const [isGlobal, hasData] = [pick(true, false, false), pick(true, false)];
  const flags = [
    isGlobal ? "--mode global" : `--replicas ${pick(1, 3, 3)}`,
    hasData ? "--volume data-{{.Task.Slot}}:/data" : "--update-failure-action pause",
    pick("--publish 8080:80", "--restart-delay 1s"),
  ];
  await run(`service create --name web ${flags.join(" ")} ${good}`);
  const log = [...flags];
  const migrated = new Set();
  const notify = world.onCommit;
  world.onCommit = (commit) => {
    notify(commit);
    for (const task of listTasks())
      if (hasData && imageOf(task) !== good && task.status.state === "RUNNING")
        migrated.add(replicaOf(task));
  };
  for (let attempt = pick(1, 1, 2); attempt > 0; attempt -= 1) {
    log.push(pick(`exit-${attempt}`, `unhealthy-${attempt}`, `missing-${attempt}`));
    await run(`service update -d web --image app:${log.at(-1)}`);
    world.advance(30_000);
    expect(readState(), log.join("\n")).toBe("PAUSED");
  }
  const listProven = () =>
    listTasks().filter(
      (it) => isWanted(it) && imageOf(it) === good && it.status.state === "RUNNING",
    );
  const spared = new Set(listProven().map(replicaOf));
  const known = new Set(listTasks().map(({ id }) => id));
  const violations = new Set();
  world.onSecond = () => {
    for (const task of listTasks().filter(({ id }) => !known.has(id))) {
      const [replica, isGood] = [replicaOf(task), imageOf(task) === good];
      if (!isGood && spared.has(replica)) violations.add(`${replica} gets the failed version`);
      if (isGood && migrated.has(replica)) violations.add(`${replica} returns to migrated data`);
    }
  };
  const interrupt = async (start, end) => {
    await start();
    world.advance(pick(5, 60) * 1000);
    await end();
  };
  const events = {
    kill: () => {
      for (const container of world.listServing("web").slice(0, pick(1, 3))) container.kill();
    },
    power: (node) =>
      interrupt(
        () => world.setPower(node, false),
        () => world.setPower(node, true),
      ),
    drain: (node) =>
      interrupt(
        () => run(`node update ${node} --availability drain`),
        () => run(`node activate ${node}`),
      ),
    leader: () => world.changeLeader(),
  };
  for (let step = 0; step < 5; step += 1) {
    const [event, node] = [pick("kill", ...Object.keys(events)), pick(...nodes)];
    log.push(`${event} ${node}`);
    await events[event](node);
    world.advance(30_000);
  }
  world.advance(90_000);
  expect([...violations], log.join("\n")).toEqual([]);
  expect(new Set(listProven().map(replicaOf)), log.join("\n")).toEqual(spared);
  await run("service update web --image app:good-1");
  expect(new Set(listTasks().filter(isWanted).map(imageOf))).toEqual(new Set(["app:good-1"]));
});

test.each([
  ["--update-failure-action pause", good],
  ["--volume data-{{.Task.Slot}}:/data", "app:exit-1"],
  ["--safe-updates=false", "app:exit-1"],
])("with '%s', a replica that is added during the pause gets %s", async (flags, image) => {
  const { world, run, listTasks } = await startSafe(1);
  await run(`service create --name web ${flags} ${good}`);
  await run("service update -d web --image app:exit-1");
  world.advance(30_000);
  await run("service scale -d web=2");
  world.advance(5000);
  expect(imageOf(listTasks().find(({ slot }) => slot === 2))).toBe(image);
});

test("a replica does not return to migrated data once its history has lost the migration", async () => {
  const { world, run, listTasks } = await startSafe(1);
  await run(`service create --name web --mode global --volume data:/data ${good}`);
  await run("service update -d web --image app:exit-1");
  world.advance(30_000);
  await run("service update -d web --image app:missing-2");
  world.advance(400_000);
  const { nodeId } = listTasks().find((it) => imageOf(it) !== good);
  await run(`node update ${nodeId} --availability drain`);
  world.advance(60_000);
  await run(`node activate ${nodeId}`);
  world.advance(10_000);
  const tasks = listTasks().filter((it) => it.nodeId === nodeId);
  expect(new Set(tasks.map(imageOf))).toEqual(new Set(["app:missing-2"]));
});

test.each([
  ["delay: 4s", 8],
  ["delay: 4s, monitor: 5s", 7],
])(
  "with '%s', a release that crashes after the monitor period exits with %i",
  async (update, code) => {
    const { world } = await startSafe(1);
    const settings = `ports: ['80:80'], deploy: {replicas: 3, update_config: {${update}}}`;
    await world.run(deploy(`web: {image: '${good}', ${settings}}`));
    const { exitCode, stderr } = await world.run(
      deploy(`web: {image: 'app:exit-12', ${settings}}`),
    );
    expect(exitCode, stderr).toBe(code);
  },
);

test.each([
  ["[api]", 1],
  ["[]", 0],
])(
  "if a proxy depends on %s, %i tasks of the API serve throughout a bad release",
  async (needs, count) => {
    const { world } = await startSafe(1);
    const proxy = `proxy: {image: '${good}', depends_on: ${needs}}`;
    await world.run(deploy(`api: {image: '${good}'}, ${proxy}`));
    const counts = [];
    world.onSecond = () =>
      counts.push(world.listServing("shop_api").filter((it) => it.isSound).length);
    const { exitCode, stderr } = await world.run(deploy(`api: {image: 'app:exit-3'}, ${proxy}`));
    expect(exitCode).toBe(8);
    expect(stderr.includes("it ran beside the previous version")).toBe(count > 0);
    for (const report of [stderr, world.listProblems()[0].title])
      expect(report).toMatch(count > 0 ? /still serving/ : /serving.* again/);
    expect(Math.min(...counts)).toBe(count);
  },
);

test.each([
  ["stack deploy", "[db]"],
  ["stack deploy --detach", "{db: {condition: service_healthy}}"],
  [
    "stack rollback shop --accept-risk downgrade:shop_db:/data",
    "{db: {condition: service_healthy}}",
  ],
])("'%s' replaces no client while its database is down: %s", async (line, needs) => {
  const { world, listTasks } = await startSafe(1);
  const toCommand = (version) =>
    deploy(`db: {image: 'db:slow-${20 + version}', volumes: [/data], healthcheck: {test: check}},
      api: {image: 'app:good-${version}', depends_on: ${needs}}`);
  for (const version of [1, 2]) expect((await world.run(toCommand(version))).exitCode).toBe(0);
  const known = new Set(listTasks().map(({ id }) => id));
  const listNew = () => listTasks().filter((it) => !known.has(it.id) && /^app/.test(imageOf(it)));
  const seen = new Set();
  world.onSecond = () => {
    const [api] = world.view.find("service", { by: "name", name: "shop_api" });
    if (world.listServing("shop_db").length === 0)
      seen.add(`${listNew().length} new tasks: ${api.updateStatus?.message}`);
  };
  const { exitCode, stderr } = await world.run({ ...toCommand(3), line });
  expect(exitCode, stderr).toBe(0);
  world.advance(10_000);
  world.changeLeader();
  world.advance(60_000);
  expect([...seen]).toEqual(["0 new tasks: update waits for the update of shop_db"]);
  expect(listNew().map(({ status }) => status.state)).toEqual(["RUNNING"]);
});

test("an update does not wait for a dependency's outdated task on a paused node", async () => {
  const { run } = await startSafe(1);
  await run(`service create --name agent --mode global ${good}`);
  await run(`service create --name web -l swarmkit.ts.depends-on=agent=started ${good}`);
  await run("node update node-3 --availability pause");
  await run("service update -d agent --image app:good-1");
  await run("service update web --image app:good-1 --timeout 2m");
  // This clears the status of the finished update.
  await run("service update -d agent --label-add team=ops");
  await run("service update web --image app:good-2 --timeout 2m");
});

test.each([
  ["exit-3", "ROLLBACK_COMPLETED", "good-1"],
  ["good-2", "COMPLETED", "good-2"],
])("if clients crash while their update to %s waits, it ends as %s", async (tag, state, final) => {
  const { world, listTasks } = await startSafe(1);
  const toCommand = (version, image) =>
    deploy(`db: {image: 'db:slow-${20 + version}', volumes: [/data], healthcheck: {test: check}},
      api: {image: 'app:${image}', deploy: {replicas: 2}, depends_on: {db: {condition: service_healthy}}}`);
  await world.run(toCommand(1, "good-1"));
  await world.run({ ...toCommand(2, tag), line: "stack deploy --detach" });
  world.advance(5000);
  for (const container of world.listServing("shop_api")) container.kill();
  world.advance(120_000);
  const [api] = world.view.find("service", { by: "name", name: "shop_api" });
  const tasks = listTasks().filter((it) => isWanted(it) && it.serviceId === api.id);
  expect([api.updateStatus.state, ...tasks.map(imageOf)]).toEqual([
    state,
    `app:${final}`,
    `app:${final}`,
  ]);
});

test.each([
  ["a host port", "ports: [{target: 80, published: 80, mode: host}],", ""],
  ["reserved CPUs", "", "resources: {reservations: {cpus: '0.8'}},"],
])("a dependency can take over %s from its client", async (_, ports, resources) => {
  const { world } = await startSafe(1);
  const toService = (isHolder) =>
    `image: '${good}', ${isHolder ? ports : ""}
      deploy: {${isHolder ? resources : ""} placement: {constraints: [node.id==node-1]}}`;
  const toCommand = (isMoved) =>
    deploy(`api: {${toService(isMoved)}}, web: {depends_on: [api], ${toService(!isMoved)}}`);
  for (const isMoved of [false, true]) {
    const { exitCode, stderr } = await world.run(toCommand(isMoved));
    expect(exitCode, stderr).toBe(0);
  }
});

test("services that depend on each other are updated together", async () => {
  const { world, run, readState } = await startSafe(1);
  await run(`service create --name one -l swarmkit.ts.depends-on=two=started ${good}`);
  await run(`service create --name two -l swarmkit.ts.depends-on=one=started ${good}`);
  await world.runTogether(["one", "two"].map((it) => ({ line: `service update --force ${it}` })));
  expect(readState()).toBe("COMPLETED");
});

test.each([
  ["an image that cannot be pulled", "--volume data:/data", "--image app:missing-1"],
  [
    "a lack of nodes",
    "--publish 80:80 --update-failure-action pause",
    "--constraint-add node.labels.ssd==yes",
  ],
])("an update that %s has paused stays paused when the fault passes", async (_, flags, change) => {
  const { world, run, listTasks, readState } = await startSafe(1);
  await run(`service create --name web ${flags} ${good}`);
  const listWanted = () =>
    listTasks()
      .filter(isWanted)
      .map(({ id }) => id);
  const before = listWanted();
  await run(`service update -d web ${change}`);
  world.advance(11 * 60_000);
  for (const agent of world.swarm.agents.values()) agent.enter = () => undefined;
  await run("node update node-3 --label-add ssd=yes");
  world.advance(60_000);
  expect([readState(), listWanted()]).toEqual(["PAUSED", before]);
});

test.each([
  ["", "", "ROLLBACK_COMPLETED"],
  ["deploy: {update_config: {order: stop-first}}", "", "ROLLBACK_COMPLETED"],
  ["volumes: [/data]", "", "ROLLBACK_COMPLETED"],
  ["", "volumes: [/data]", "ROLLBACK_COMPLETED"],
  ["", "deploy: {update_config: {failure_action: pause}}", "PAUSED"],
])(
  "if an API with '%s' fails, its proxy with '%s' never gets the version that needs it",
  async (own, other, state) => {
    const { world, listTasks } = await startSafe(1);
    const toCommand = (api, proxy) =>
      deploy(
        `api: {image: '${api}', ${own}}, proxy: {image: '${proxy}', depends_on: [api], ${other}}`,
      );
    await world.run(toCommand(good, "proxy:good-0"));
    const seen = new Set();
    let kills = 1;
    world.onSecond = () => {
      for (const task of listTasks()) seen.add(imageOf(task));
      if (
        own !== "deploy: {update_config: {order: stop-first}}" &&
        seen.has("app:exit-4") &&
        kills-- > 0
      )
        world.listServing("shop_proxy")[0].kill();
    };
    const { exitCode, stderr } = await world.run(toCommand("app:exit-4", "proxy:good-1"));
    expect(exitCode, stderr).not.toBe(0);
    if (state !== "PAUSED") expect(stderr).toContain("Error: service shop_api");
    world.advance(60_000);
    const [proxy] = world.view.find("service", { by: "name", name: "shop_proxy" });
    expect([proxy.updateStatus.state, seen.has("proxy:good-1")]).toEqual([state, false]);
    expect(world.listServing("shop_proxy")).toHaveLength(1);
    expect((await world.run(toCommand("app:good-2", "proxy:good-1"))).exitCode).toBe(0);
    expect(seen).toContain("proxy:good-1");
  },
);
