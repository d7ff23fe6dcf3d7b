// Random operations and faults under an availability budget. No voluntary stop may exceed it, and everything must finish
// once the swarm is healthy again.
import { expect, test } from "vitest";
import { listSeeds } from "../../../packages/swarmd/src/testing/seeds.ts";
import { Random } from "../engine/random.ts";
import { BudgetWorld } from "./budget-world.ts";

const layouts = [
  { db: 3 },
  { db: 4 },
  { zoo1: 1, zoo2: 1, zoo3: 1 },
  { east: 2, west: 2, witness: 1 },
];

function chooseScenario(random) {
  const services = random.pick(layouts);
  const names = Object.keys(services);
  const total = Object.values(services).reduce((sum, count) => sum + count);
  const isCluster = names.length > 1 || random.chance(0.3);
  const isSafe = random.chance(0.7);
  const stated = random.pick(isSafe || isCluster ? ["", "", "1", "2", "50%"] : ["1", "2", "50%"]);
  const parallelism = random.pick([1, 1, 2, 0]);
  const auto = isCluster ? 1 : parallelism || Infinity;
  return {
    services,
    isCluster,
    isSafe,
    stated,
    parallelism,
    limit: { "": auto, 1: 1, 2: 2, "50%": Math.floor(total / 2) }[stated],
    nodeCount: Math.min(total, 4) + random.pick([0, 0, 1]),
    hasData: isSafe && random.chance(0.4),
    order: random.pick([undefined, undefined, "stop-first", "start-first"]),
    failureAction: random.pick([undefined, undefined, "rollback", "continue"]),
    perNode: random.pick([undefined, 1]),
    unroutes: random.chance(0.5),
    isChained: random.chance(0.2),
  };
}

function toApplication(scenario) {
  const { failureAction, hasData, isChained, order, parallelism, perNode, services } = scenario;
  const names = Object.keys(services);
  return {
    services,
    keys: (name) => ({
      ...(hasData && { volumes: [`${name}:/data`] }),
      ...(isChained && { depends_on: names.slice(0, names.indexOf(name)).slice(-1) }),
    }),
    deploy: (name) => ({
      labels: {
        ...(scenario.isCluster && { "swarmkit.ts.cluster": "ring" }),
        ...(scenario.stated &&
          name === names.at(-1) && { "swarmkit.ts.max-unavailable": scenario.stated }),
        ...(scenario.unroutes && { "swarmkit.ts.health-action": "unroute" }),
      },
      update_config: { parallelism, order, failure_action: failureAction },
      placement: { max_replicas_per_node: perNode },
    }),
  };
}

function listSteps(world, random, scenario, nodes) {
  const service = () => `shop_${random.pick(Object.keys(scenario.services))}`;
  // A command may be refused, as a rollback without an earlier version is.
  const report = (what, { exitCode, stderr }) => {
    expect(stderr).not.toMatch(/--help|this is a bug/);
    return `${what}: exit code ${exitCode}`;
  };
  const ctl = async (line) => report(line, await world.ctl(line));
  const deploy = async (tag, environment) =>
    report(`deploy ${tag}`, await world.deploy(tag, "-d", environment));
  const power = (isOn) => {
    const node = random.pick(nodes);
    world.setPower(node, isOn);
    return `power ${node} ${isOn}`;
  };
  const number = () => random.pick([1, 2, 3, 8, 20]);
  // A deadline is an order to exceed the budget.
  const deadline = scenario.isCluster ? "" : " --deadline 100h";
  return [
    () => deploy(`good-${number()}`),
    () => deploy(`slow-${number()}`),
    () => deploy("good-0", { A: String(number()) }),
    () => deploy(`${random.pick(["exit", "sick", "unhealthy", "missing"])}-${number()}`),
    () => ctl(`service update -d --force ${service()}`),
    () => ctl(`service rollback -d ${service()}`),
    () => ctl(`service rebalance -d ${service()}`),
    // This world copies no volumes.
    () =>
      scenario.hasData ? "no move" : ctl(`service move -d ${service()}.1 ${random.pick(nodes)}`),
    () => ctl(`node drain ${random.pick(nodes)}${deadline}`),
    () => ctl(`node activate ${random.pick(nodes)}`),
    () => power(false),
    () => power(true),
    () => {
      const name = service();
      const containers = world.listServing(name);
      if (containers.length > 0) random.pick(containers).kill();
      return `crash ${name}`;
    },
    () => {
      world.changeLeader();
      return "leader change";
    },
  ];
}

test.each(listSeeds("1+5"))("seed %i: voluntary stops stay within the budget", async (seed) => {
  const random = new Random(seed, "budget");
  const scenario = chooseScenario(random);
  const nodes = Array.from({ length: scenario.nodeCount }, (_, index) => `node-${index + 1}`);
  const world = new BudgetWorld(seed, nodes.length, toApplication(scenario));
  world.limit = scenario.limit;
  world.drainsWholeNodes = scenario.isCluster && !scenario.stated;
  const log = [JSON.stringify(scenario)];
  if (scenario.isSafe) await world.ctl("cluster update --defaults safe");
  // The leader knows only from a slot's history that a replica without data has had a node.
  if (!scenario.isCluster) await world.ctl("cluster update --task-history-limit 50");
  const first = await world.deploy("good-0");
  expect(first.exitCode, first.stderr).toBe(0);
  world.pullMs = random.pick([0, 3000, 25_000]);
  const steps = listSteps(world, random, scenario, nodes);
  for (let count = 0; count < 14; count += 1) {
    const step = await random.pick(steps)();
    const pauseMs = random.pick([0, 1000, 4000, 20_000, 40_000]);
    await world.wait(pauseMs);
    log.push(`${step}; after ${pauseMs} ms: ${world.listTags()}; ${world.listStatuses()}`);
    expect(world.violations, log.join("\n")).toEqual([]);
  }
  world.pullMs = 0;
  for (const node of nodes) world.setPower(node, true);
  // A node that reconnects during the command would make it fail with a conflict.
  await world.wait(10_000);
  for (const node of nodes.filter((id) => world.view.get("node", id).spec.availability === "DRAIN"))
    expect(await world.ctl(`node activate ${node}`)).toMatchObject({ exitCode: 0 });
  // Late failures of the last bad version must not be taken for those of the fix.
  await world.wait(90_000);
  const last = await world.deploy("good-99", "--timeout 10m");
  const report = [...log, last.stderr, ...world.listStatuses("message")].join("\n");
  expect(world.violations, report).toEqual([]);
  expect(last.exitCode, report).toBe(0);
  expect(world.listTags(), report).toMatch(/^(good-99 ?)+$/);
});
