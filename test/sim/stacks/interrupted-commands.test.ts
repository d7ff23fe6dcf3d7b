import { expect, test } from "vitest";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { DeployWorld } from "./deploy-world.ts";
import { KillWorld } from "./kill-model.ts";
import { Swarm } from "./user-swarm.ts";

const listImages = (world) =>
  world.view.find("service", { by: "all" }).map(({ spec }) => spec.task.container.image);

test("a stack keeps its history for as long as an interrupted removal leaves a service", async () => {
  for (let count = 1; ; count += 1) {
    const world = new DeployWorld();
    for (const tag of [1, 2]) {
      const files = {
        "compose.yaml": `services: { a: { image: "app:${tag}" }, b: { image: "app:${tag}" } }`,
      };
      await world.run({ line: "stack deploy -c compose.yaml shop", files });
    }
    await world.run({
      line: "stack rm shop",
      lacksTransactions: true,
      isKilled: (writes) => writes.length >= count,
    });
    if (listImages(world).length === 0) return expect(count).toBeGreaterThan(2);
    const { exitCode, stderr } = await world.run({ line: "stack rollback shop --to 1" });
    expect(exitCode, stderr).toBe(0);
    expect(listImages(world)).toEqual(["app:1", "app:1"]);
  }
});

test("an applied update succeeds and warns although every later request fails", async () => {
  const world = new DeployWorld();
  await world.run({ line: "service create --name db --volume data:/data app:1" });
  const observe = () => {
    if (listImages(world).includes("app:2"))
      throw new RpcError("UNAVAILABLE", "the manager is gone");
  };
  const { exitCode, stderr } = await world.run({
    line: "service update db --detach --image app:2 --backup @daily --backup-method live",
    observe,
  });
  expect(exitCode, stderr).toBe(0);
  expect(stderr).toMatch(/db will not be backed up/);
});

/** Returns the distinct states that the command leaves when it is killed before any of its requests. */
async function listKilledStates(setup, command, describe) {
  const states = new Set();
  for (let count = 1; ; count += 1) {
    const world = new Swarm(1, [{ id: "node-1" }, { id: "node-2" }, { id: "node-3" }]);
    for (const line of setup) await world.ctl(line, command.files);
    const { exitCode } = await world.run({
      ...command,
      isKilled: (_, request) => request >= count,
    });
    world.advance(40_000);
    states.add(await describe(world));
    if (exitCode !== undefined) return [...states, exitCode];
  }
}

test("a drain changes all of its nodes or none", async () => {
  const describe = ({ view }) =>
    view
      .find("node", { by: "all" })
      .map(({ spec }) => spec.availability)
      .join();
  expect(await listKilledStates([], { line: "node drain node-1 node-2" }, describe)).toEqual([
    "ACTIVE,ACTIVE,ACTIVE",
    "DRAIN,DRAIN,ACTIVE",
    0,
  ]);
});

test("a new version of a config exists only together with the updates of its services", async () => {
  const setup = [
    "config create site /shop/old",
    ...["a", "b"].map((name) => `service create -d --name ${name} --config site app:1`),
  ];
  const command = { line: "config update -d site /shop/new", files: { old: "1", new: "2" } };
  const describe = (world) =>
    `${world.names("config").length}: ${world.configOf("a")} ${world.configOf("b")}`;
  expect(await listKilledStates(setup, command, describe)).toEqual(["1: 1 1", "2: 2 2", 0]);
});

test("a removal takes all services at once, and is a problem until nothing is left", async () => {
  const files = { "compose.yaml": "services: { a: { image: app }, b: { image: app } }" };
  const describe = async (world) => {
    const { stdout } = await world.run({ line: "status" });
    const networks = world.view.find("network", { by: "name-prefix", prefix: "shop" });
    return [
      world.names("service").length,
      networks.length,
      stdout.includes("stack rm shop"),
    ].join();
  };
  expect(
    await listKilledStates(["stack deploy -d shop"], { line: "stack rm shop", files }, describe),
  ).toEqual(["2,1,false", "2,1,true", "0,1,true", "0,0,false", 0]);
});

const release = (line, services) => ({
  line: `stack ${line} shop`,
  files: { "compose.yaml": JSON.stringify({ services, volumes: { data: {} } }) },
});
const afterCache = {
  cache: { image: "cache" },
  web: { image: "web:2", depends_on: { cache: { condition: "service_healthy" } } },
};

async function startWithWeb(web = {}) {
  const world = new KillWorld(1, [{ id: "node-1" }]);
  await world.run(release("deploy", { web: { image: "web:1", ...web } }));
  return [world, world.swarm.agents.get("node-1").conduct];
}

test("a revert that changes nothing stops the release, and is in the history", async () => {
  const [world] = await startWithWeb();
  const revert = { ...release("deploy", { web: { image: "web:1" } }), startsAfterMs: 2000 };
  const results = await world.runTogether([release("deploy", afterCache), revert]);
  expect(results).toMatchObject([{ exitCode: 5 }, { exitCode: 0 }]);
  expect([world.images("shop_web"), ...world.outcomes]).toEqual([
    "web:1",
    "deployed",
    "superseded",
    "deployed",
  ]);
});

test("a waiting client keeps its lease, and gives it up as soon as it stops", async () => {
  const [world, conduct] = await startWithWeb();
  conduct.ailing = new Set(["shop_cache"]);
  world.onStep = () => expect(world.problem).toBeUndefined();
  const { exitCode, stderr } = await world.run(release("deploy --timeout 2m", afterCache));
  expect([exitCode, stderr]).toEqual([9, expect.stringContaining("remaining: shop_web")]);
  expect(world.problem.why).toBe("on the new version: shop_cache; on the old version: shop_web");
  expect(await world.ctl("stack history shop")).toContain("interrupted");
});

test.each([
  ["deployed", {}],
  ["failed", { command: ["false"] }],
  [
    "rolled back",
    { command: ["false"], deploy: { update_config: { failure_action: "rollback" } } },
  ],
  [
    "deployed",
    {
      deploy: {
        replicas: 2,
        labels: { "swarmkit.ts.update-canary": "1", "swarmkit.ts.update-promote-after": "20s" },
      },
    },
  ],
])("the leader records a detached deployment as %s", async (outcome, web) => {
  const [world] = await startWithWeb();
  await world.run(release("deploy -d", { web: { image: "web:2", ...web } }));
  world.advance(90_000);
  expect([...world.outcomes, world.problem]).toEqual(["deployed", outcome, undefined]);
});

test("repeating a rollback that only the leader has seen succeed does not undo it", async () => {
  const [world] = await startWithWeb();
  await world.run(release("deploy", { web: { image: "web:2" } }));
  await world.run({
    line: "stack rollback shop",
    isKilled: (writes) => writes.includes("RestoreService"),
  });
  world.advance(60_000);
  expect(world.outcomes.at(-1)).toBe("deployed");
  await world.ctl("stack rollback shop");
  expect(world.images("shop_web")).toBe("web:1");
});

test.each([
  ["waits", { volumes: ["/srv/data:/data"] }],
  ["waits", { network_mode: "host" }],
  ["starts", { ports: ["80:80"] }],
])("a successor %s while the removed task stops, with %j", async (expected, shared) => {
  const [world, conduct] = await startWithWeb(shared);
  conduct.isStubborn = true;
  await world.run(release("deploy -d --prune", { front: { image: "web:1", ...shared } }));
  world.swarm.changeLeader();
  world.advance(20_000);
  const stateOf = () => world.tasksOf("shop_front")[0].status.state;
  expect(stateOf()).toBe(expected === "waits" ? "PENDING" : "RUNNING");
  conduct.isStubborn = false;
  world.advance(1000);
  expect(stateOf()).toBe("RUNNING");
});

test("the client waits for the removed task if an older manager could become the leader", async () => {
  const shared = { volumes: ["/srv/data:/data"] };
  const [world, conduct] = await startWithWeb(shared);
  world.swarm.write((tx) =>
    succeed(tx.update("node", { ...tx.get("node", "node-1"), role: "MANAGER" })),
  );
  const stopsAt = world.swarm.now + 10_000;
  conduct.isStubborn = true;
  world.onStep = () => {
    expect(world.names("service")).toEqual([]);
    conduct.isStubborn = world.swarm.now < stopsAt;
  };
  const { elapsedMs } = await world.run(
    release("deploy -d --prune", { front: { image: "web:1", ...shared } }),
  );
  expect([elapsedMs >= 10_000, world.names("service")]).toEqual([true, ["shop_front"]]);
});

test("a service that only read a volume waits for its removed writer", async () => {
  const [world, conduct] = await startWithWeb();
  const using = (mode) => ({
    image: "db",
    volumes: [`/srv/data:/data:${mode}`],
    deploy: { update_config: { order: "start-first" } },
  });
  await world.run(release("deploy", { db: using("rw"), standby: using("ro") }));
  conduct.isStubborn = true;
  await world.run(release("deploy -d --prune", { standby: using("rw") }));
  world.advance(20_000);
  expect(
    world
      .tasksOf("shop_standby")
      .map(({ status }) => status.state)
      .sort(),
  ).toEqual(["PENDING", "RUNNING"]);
});

test("a removal wins, wherever an earlier deployment is", async () => {
  for (let point = 1; ; point += 1) {
    const [world] = await startWithWeb();
    let isRemoved = false;
    const meanwhile = async (request) => {
      if (request !== point) return;
      world.advance(1000);
      await world.ctl("stack rm shop");
      isRemoved = true;
    };
    await world.run({ ...release("deploy", afterCache), meanwhile });
    if (!isRemoved) return expect(point).toBeGreaterThan(10);
    expect(world.names("service"), `at request ${point}`).toEqual([]);
  }
});

test("the problem ends when another client has changed the remaining services, but not with a restart", async () => {
  const [world] = await startWithWeb();
  await world.run({
    ...release("deploy", afterCache),
    isKilled: (writes) => writes.includes("CreateService"),
  });
  world.advance(40_000);
  await world.ctl("service update shop_web --force --replicas 2");
  expect(world.problem).toBeDefined();
  await world.ctl("service update shop_web --image web:2");
  expect(world.problem).toBeUndefined();
});

test("a new service in a crash loop fails a detached deployment, until it has settled", async () => {
  const [world] = await startWithWeb();
  await world.run(release("deploy -d", { worker: { image: "worker" } }));
  for (const runsMs of [1000, 20_000, 20_000, 20_000]) {
    world.advance(runsMs);
    expect(world.outcomes[1]).not.toBe("deployed");
    world.swarm.agents.get("node-1").exit(world.tasksOf("shop_worker")[0].id, "FAILED");
  }
  expect(world.outcomes[1]).toBe("failed");
  world.advance(120_000);
  expect(world.outcomes[1]).toBe("deployed");
});

test("a revert by Docker's client, which writes the same spec again, stops the release", async () => {
  const [world] = await startWithWeb();
  // A stack that Docker has deployed has no history.
  for (const { id: resourceId } of world.view.find("resource", {
    by: "name-prefix",
    prefix: "swarmkit.ts.stack-revision",
  }))
    await world.connect().call("RemoveResource", { resourceId });
  world.onStep = () => {
    const [{ id: serviceId, meta, spec }] = world.view.find("service", {
      by: "name",
      name: "shop_web",
    });
    void world.connect().call("UpdateService", { serviceId, serviceVersion: meta.version, spec });
    world.onStep = () => undefined;
  };
  const { exitCode } = await world.run(release("deploy", afterCache));
  expect([exitCode, world.images("shop_web")]).toEqual([5, "web:1"]);
});
