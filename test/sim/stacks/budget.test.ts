// Updates, rollbacks and drains wait for the availability budget, and say what they wait for.
import { afterEach, expect, test } from "vitest";
import { BudgetWorld } from "./budget-world.ts";

const minute = 60_000;
const member = { "swarmkit.ts.cluster": "ring" };
const withData = (name) => ({ volumes: [`${name}:/data`] });
const rabbit = { services: { mq: 3 }, keys: withData };
const ensemble = {
  services: { zoo1: 1, zoo2: 1, zoo3: 1 },
  keys: withData,
  deploy: (name) => ({
    labels: member,
    placement: { constraints: [`node.id == node-${name.at(-1)}`] },
  }),
};
const onePerNode = { placement: { max_replicas_per_node: 1 } };

let world: BudgetWorld;
afterEach(() => expect(world.violations).toEqual([]));

async function start(application, { defaults = "safe", limit = 1, flags = "" } = {}) {
  world = new BudgetWorld(1, 3, application);
  world.limit = limit;
  await ok(world.ctl(`cluster update --defaults ${defaults}`));
  await ok(world.deploy("good-0", flags));
  await world.wait(20_000);
}

async function ok(running) {
  const { exitCode, stderr, stdout } = await running;
  expect(exitCode, stderr).toBe(0);
  return stdout + stderr;
}

async function lose(replica) {
  const nodeId = world.nodeOf(replica);
  world.setPower(nodeId, false);
  await world.wait(minute);
  return nodeId;
}

test("an update waits for a replica on a lost node, says so everywhere, and continues when it is back", async () => {
  await start(rabbit);
  const nodeId = await lose("shop_mq.2");
  const why = `another replica can stop only when shop_mq.2 is available, but it waits for node ${nodeId}, which has its data: it is down`;
  expect(await ok(world.deploy("good-1", "--dry-run"))).toContain(
    `the update of shop_mq would wait: ${why}`,
  );
  const { exitCode, stderr } = await world.deploy("good-1");
  expect(exitCode).toBe(7);
  expect(stderr).toContain("shop_mq: waiting for shop_mq.2, which waits for node");
  expect(stderr).toContain(`with 2 of 3 replicas, and its update is waiting: ${why}`);
  expect(world.listProblems().find(({ code }) => code === "update-waiting").reasons[0].why).toBe(
    why,
  );
  await world.wait(65 * minute);
  expect([world.listTags(), ...world.listStatuses()]).toEqual(["good-0 - good-0", "UPDATING"]);
  world.setPower(nodeId, true);
  while (world.nodeOf("shop_mq.2") === "") await world.wait(1000);
  world.changeLeader();
  await world.wait(minute);
  expect([world.listTags(), ...world.listStatuses("message")]).toEqual([
    "good-1 good-1 good-1",
    "update completed",
  ]);
});

test("the printed command lets an update pass a node that never returns, and keeps the way back", async () => {
  await start(rabbit, { limit: 2 });
  await lose("shop_mq.2");
  const { stderr } = await world.deploy("good-1");
  await ok(world.ctl(/'swarmctl (service update [^']*)'/.exec(stderr)[1]));
  await world.wait(minute);
  expect(world.listTags()).toBe("good-1 - good-1");
  expect(world.view.find("service", { by: "all" })[0].previousSpec.task.container.image).toBe(
    "app:good-0",
  );
});

test.each([
  ["without a label, Docker's defaults do not wait", {}, "good-1 - good-1"],
  [
    "--max-unavailable applies under Docker's defaults",
    { "swarmkit.ts.max-unavailable": "1" },
    "good-0 - good-0",
  ],
])("%s", async (_, labels, tags) => {
  await start(
    { services: { mq: 3 }, deploy: () => ({ ...onePerNode, labels }) },
    { defaults: "docker", limit: tags.startsWith("good-0") ? 1 : 2 },
  );
  await lose("shop_mq.2");
  await ok(world.deploy("good-1", "-d"));
  await world.wait(minute);
  const serving = world.listTags().split(" ").sort();
  expect(serving).toEqual(tags.split(" ").sort());
});

test("a replica that goes down during the pull holds back the stop, for longer than a start may take", async () => {
  await start(rabbit);
  world.pullMs = 2 * minute;
  await ok(world.deploy("good-1", "-d"));
  const nodeId = await lose("shop_mq.2");
  await world.wait(65 * minute);
  expect(world.listTags()).toBe("good-0 - good-0");
  expect(world.listStatuses("message")[0]).toContain("waiting for replica shop_mq.2");
  world.pullMs = 0;
  world.setPower(nodeId, true);
  await world.wait(2 * minute);
  expect([world.listTags(), ...world.listStatuses()]).toEqual([
    "good-1 good-1 good-1",
    "COMPLETED",
  ]);
});

test("broken replicas are replaced together, so that a fix can form its quorum", async () => {
  const labels = { "swarmkit.ts.health-action": "unroute" };
  await start({ ...rabbit, deploy: () => ({ labels }) });
  await ok(world.deploy("sick-100"));
  await world.wait(2 * minute);
  expect(world.listTags()).toBe("- - -");
  const isFixed = ({ spec }) => spec.container.image === "app:good-1";
  for (const agent of world.swarm.agents.values())
    agent.isProving = () => world.listWanted().filter(isFixed).length < 2;
  await ok(world.deploy("good-1", "--timeout 2m"));
});

test("a start-first update does not wait, unless it has to make room", async () => {
  const deploy = (name) => ({
    update_config: { order: "start-first" },
    placement: { max_replicas_per_node: name === "api" ? 1 : 2 },
  });
  await start({ services: { api: 3 }, deploy });
  const nodeId = await lose("shop_api.2");
  await ok(world.deploy("good-1", "-d"));
  await world.wait(15 * minute);
  expect([world.listTags(), ...world.listStatuses()]).toEqual(["good-0 - good-0", "UPDATING"]);
  expect(world.listStatuses("message")[0]).toContain("waiting for replica shop_api.2");
  world.setPower(nodeId, true);
  await world.wait(2 * minute);
  expect(world.listTags()).toBe("good-1 good-1 good-1");
  const labels = { "swarmkit.ts.replace-after": "never" };
  await start({ services: { web: 3 }, deploy: () => ({ ...deploy("web"), labels }) });
  await lose("shop_web.2");
  await ok(world.deploy("good-1", "-d"));
  await world.wait(2 * minute);
  expect(world.listTags()).toMatch(/^good-1 \S+ good-1$/);
});

test("a replica for which there has never been room does not count, whichever slot it is in", async () => {
  await start({ services: { web: 4 }, deploy: () => onePerNode }, { flags: "-d", limit: 2 });
  for (let version = 1; version <= 7; version += 1) {
    await ok(world.deploy(`good-${version}`, "-d"));
    for (let second = 0; second < 60; second += 1) {
      await world.wait(1000);
      expect(world.listServing("shop_web").length).toBeGreaterThan(1);
    }
    expect(world.listTags().match(/good-\d/g)).toEqual(Array(3).fill(`good-${version}`));
  }
});

test("a canary that waits is still a canary", async () => {
  await start({ ...rabbit, deploy: () => ({ labels: { "swarmkit.ts.update-canary": "1" } }) });
  const nodeId = await lose("shop_mq.2");
  await ok(world.deploy("good-1", "-d"));
  await world.wait(minute);
  expect(world.listStatuses("message")[0]).toMatch(
    /^canary update in progress, waiting for replica shop_mq.2/,
  );
  world.setPower(nodeId, true);
  await world.wait(minute);
  await ok(world.ctl("stack promote shop"));
  expect(world.listTags()).toBe("good-1 good-1 good-1");
});

test.each(["safe", "docker"])(
  "with %s defaults, the services of a cluster take turns",
  async (defaults) => {
    await start(ensemble, { defaults });
    const output = await ok(world.deploy("slow-10"));
    expect(output).toContain("shop_zoo3: waiting for shop_zoo2.1, which is starting");
    expect(world.listTags()).toBe("slow-10 slow-10 slow-10");
  },
);

test.each([
  ["safe", "exit-3"],
  ["safe", "missing-1"],
  ["docker", "exit-3"],
  ["docker", "unhealthy-1"],
])("with %s defaults, %s fails on one member only, and a fix follows", async (defaults, tag) => {
  await start(ensemble, { defaults });
  const deployed = await world.deploy(tag);
  expect(deployed.exitCode).not.toBe(0);
  expect(deployed.stderr).toContain("Error: service shop_zoo1 ");
  world.changeLeader();
  await world.wait(minute);
  world.listServing("shop_zoo2")[0].kill();
  await world.wait(minute);
  expect(world.listTags()).toMatch(/ good-0 good-0$/);
  expect(world.listStatuses()).toEqual(["PAUSED", "ROLLBACK_COMPLETED", "ROLLBACK_COMPLETED"]);
  await ok(world.deploy("good-1"));
  expect(world.listTags()).toBe("good-1 good-1 good-1");
});

test("a member on a lost node fails neither its own update nor those of its peers", async () => {
  await start(ensemble);
  await lose("shop_zoo2.1");
  const { exitCode } = await world.deploy("good-1");
  expect(exitCode).toBe(7);
  expect((await world.ctl("service update --force shop_zoo3")).stderr).toContain(
    "its update is waiting",
  );
  await world.wait(15 * minute);
  expect(world.listStatuses()).toEqual(["UPDATING", "UPDATING", "UPDATING"]);
  world.setPower("node-2", true);
  await world.wait(2 * minute);
  expect(world.listTags()).toBe("good-1 good-1 good-1");
});

test("a broken member is fixed before the member that it depends on", async () => {
  await start({ ...ensemble, keys: (name) => (name === "zoo2" ? { depends_on: ["zoo1"] } : {}) });
  await ok(
    world.ctl(
      "service update -d --update-failure-action continue --image app:unhealthy-1 shop_zoo2",
    ),
  );
  await world.wait(minute);
  await ok(world.deploy("good-1", "--timeout 2m"));
});

test("a drain waits for another service of the cluster, beyond the default deadline", async () => {
  await start({ ...ensemble, deploy: () => ({ labels: member }) });
  const nodeId = await lose("shop_zoo2.1");
  const { stderr } = await world.ctl(
    `node drain --wait --timeout 11m ${world.nodeOf("shop_zoo1.1")}`,
  );
  expect(stderr).toContain("waits because of --max-unavailable: shop_zoo2.1 is on node-");
  expect(world.listTags()).toBe("good-0 - good-0");
  world.setPower(nodeId, true);
  await world.wait(minute);
  expect(world.listTags()).toBe("- good-0 good-0");
});

test("a member that turns unhealthy during an update gets a minute to regain its quorum", async () => {
  await start({ ...rabbit, deploy: () => ({ labels: member }) });
  await ok(world.deploy("slow-90", "--detach"));
  await world.wait(5000);
  const survivor = world.listWanted().find(({ spec }) => spec.container.image === "app:good-0");
  world.makeSick(survivor);
  await world.wait(50_000);
  expect(world.view.get("task", survivor.id).desiredState).toBe("RUNNING");
  await world.wait(20_000);
  expect(world.view.get("task", survivor.id).desiredState).toBe("SHUTDOWN");
});
