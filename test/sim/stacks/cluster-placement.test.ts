// The members of a cluster stay on different hosts. The oracles look only at the containers that run on each host.
import { expect, test } from "vitest";
import { findProblems, toSwarmFacts } from "../../../packages/spec/src/problems/index.ts";
import { formatAction } from "../../../packages/spec/src/text/index.ts";
import { Random } from "../engine/random.ts";
import { VolumeWorld } from "../volumes/volume-world.ts";
import { DeployWorld } from "./deploy-world.ts";

const seeds = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
const engineLabels = { "swarmkit.ts.features": "clusters" };

function createWorld(seed: number, zones: readonly string[]): DeployWorld {
  const nodes = zones.map((zone, at) => ({ id: `h${at + 1}`, labels: { zone }, engineLabels }));
  return new DeployWorld(seed, nodes);
}

async function ctl(world: DeployWorld, line: string, exitCode = 0): Promise<string> {
  const result = await world.run({ line });
  const output = result.stdout + result.stderr;
  expect(result.exitCode, `${line}: ${output}`).toBe(exitCode);
  await world.wait(6000);
  return output.replaceAll(/\s+/g, " ");
}

/** The host of each running member, by `SERVICE.SLOT`. */
function locate({ swarm, view }: DeployWorld): ReadonlyMap<string, string> {
  return new Map(
    [...swarm.agents.values()].flatMap(({ nodeId, tasks }) =>
      [...tasks.values()]
        .filter(({ state, task }) => state === "RUNNING" && /^m/.test(task.serviceAnnotations.name))
        .map(({ task }) => [
          `${task.serviceAnnotations.name}.${task.slot}`,
          view.get("node", nodeId)?.description?.hostname ?? "",
        ]),
    ),
  );
}

function countOn(world: DeployWorld, hosts: readonly string[]): number[] {
  const places = [...locate(world).values()];
  return hosts.map((host) => places.filter((it) => it === host).length);
}

const gapOf = (counts: readonly number[]) => Math.max(...counts) - Math.min(...counts);

function listProblems({ swarm, view }: DeployWorld) {
  const nodes = view.find("node", { by: "all" });
  return findProblems(toSwarmFacts({ state: view, nodes, nowMs: swarm.now }));
}

const findCrowding = (world: DeployWorld) =>
  listProblems(world).find(({ code }) => code === "cluster-on-one-host");

/** Divides the members among services at random, and returns their names. */
async function createCluster(world: DeployWorld, random: Random, size: number, flags = "") {
  const lines: string[] = [];
  for (let left = size; left > 0;) {
    const [name, replicas] = [`m${lines.length}`, random.pick([1, 1, Math.ceil(left / 2), left])];
    const own = flags.replaceAll("NAME", name);
    lines.push(`service create -d --name ${name} --cluster c --replicas ${replicas} ${own} box`);
    left -= replicas;
  }
  if (random.chance(0.5)) for (const line of lines) await ctl(world, line);
  else await world.runTogether(lines.map((line) => ({ line })));
  await world.wait(6000);
  expect(locate(world).size).toBe(size);
  return lines.map((_, at) => `m${at}`);
}

/** A world with three hosts that keep data, or with several hosts for members that have none. */
async function chooseWorld(seed: number, random: Random) {
  const hasData = seed % 2 === 0;
  const hosts = seeds(hasData ? 3 : random.pick([2, 3, 4, 5])).map((it) => `h${it}`);
  const world = hasData ? new VolumeWorld(seed) : createWorld(seed, hosts);
  if (hasData) await ctl(world, "cluster update --defaults safe");
  const order = random.pick(["stop-first", "start-first"]);
  const flags = hasData ? "--volume NAME-{{.Task.Slot}}:/data" : `--update-order ${order}`;
  return { flags, hasData, hosts, world };
}

test.each(seeds(12))("members spread whatever the load and strategy, seed %i", async (seed) => {
  const random = new Random(seed, "spread");
  const hosts = seeds(random.pick([1, 3, 4, 5])).map((it) => `h${it}`);
  const world = createWorld(seed, hosts);
  const strategy = random.pick(["spread", "binpack", "random"]);
  if (strategy !== "spread") await ctl(world, `cluster update --strategy ${strategy}`);
  const load = `--replicas 9 --constraint node.id==${random.pick(hosts)}`;
  await ctl(world, `service create -d --name load ${load} box`);
  const order = random.pick(["stop-first", "start-first"]);
  const flags = `--reserve-cpu 0.01 --update-order ${order}`;
  const names = await createCluster(world, random, random.pick([3, 4, 5, 6]), flags);
  world.onStep = () => expect(findCrowding(world)).toBeUndefined();
  for (let step = 0; step < 3; step += 1) {
    expect(gapOf(countOn(world, hosts))).toBeLessThanOrEqual(1);
    await ctl(world, `service update --force ${random.pick(names)}`);
  }
  expect(await ctl(world, `service rebalance ${names.join(" ")}`)).not.toContain("moved");
});

test.each(seeds(6))("zones come before hosts, across services, seed %i", async (seed) => {
  const random = new Random(seed, "zones");
  const world = createWorld(seed, ["a", "b", "b", "b"]);
  const size = random.pick([3, 5]);
  const replicas = random.pick([1, size]);
  const flags = `--cluster c --replicas ${replicas} --placement-pref spread=node.labels.zone`;
  for (const at of seeds(size / replicas))
    await ctl(world, `service create --name m${at} ${flags} box`);
  const [inA = 0, ...inB] = countOn(world, ["h1", "h2", "h3", "h4"]);
  expect([inA, Math.max(...inB)]).toEqual([(size - 1) / 2, 1]);
});

test.each(seeds(6))("a rebalance spreads members as its dry run says, seed %i", async (seed) => {
  const random = new Random(seed, "rebalance");
  const hosts = seeds(random.pick([3, 4])).map((it) => `h${it}`);
  const world = createWorld(seed, hosts);
  await ctl(world, `node pause ${hosts.slice(1).join(" ")}`);
  await createCluster(world, random, random.pick([3, 5, 6]));
  await ctl(world, `node activate ${hosts.slice(1).join(" ")}`);
  await ctl(world, "service create -d --name load --replicas 9 --constraint node.id==h2 box");
  const plan = await ctl(world, "service rebalance --all --dry-run");
  await ctl(world, "service rebalance --all");
  expect(gapOf(countOn(world, hosts))).toBeLessThanOrEqual(1);
  for (const [key, host] of locate(world))
    if (host !== "h1") expect(plan).toMatch(new RegExp(`${key} \\D*h1\\D*${host}`));
});

test("a member that is down keeps its place on the host with its data", async () => {
  const world = new VolumeWorld(1);
  await ctl(world, "cluster update --defaults safe");
  await ctl(world, "service create -d --name load --replicas 5 --constraint node.hostname!=h1 box");
  await ctl(world, "service create -d --name m0 --cluster c --volume m0:/data box");
  await ctl(
    world,
    "service update -d m0 --constraint-add node.labels.absent==1 --accept-risk drop:m0:/data",
  );
  expect(locate(world).size).toBe(0);
  await ctl(world, "service create -d --name m1 --cluster c --replicas 2 box");
  expect(countOn(world, ["h1", "h2", "h3"])).toEqual([0, 1, 1]);
});

test.each(seeds(12))("no drain puts two members on one host, seed %i", async (seed) => {
  const random = new Random(seed, "drains");
  const { flags, hasData, hosts, world } = await chooseWorld(seed, random);
  const size = random.pick([2, hosts.length - 1, hosts.length, 2 * hosts.length]);
  const names = await createCluster(world, random, size, flags);
  const limits = countOn(world, hosts).map((it) => Math.max(1, it));
  const { onStep } = world;
  world.onStep = () => {
    onStep();
    for (const [at, count] of countOn(world, hosts).entries())
      expect(count, hosts[at]).toBeLessThanOrEqual(limits[at] ?? 0);
  };
  for (let round = 0; round < 2; round += 1) {
    const drained = [...new Set([random.pick(hosts), random.pick(hosts)])];
    const movesVolumes = random.chance(0.7);
    const free = countOn(world, hosts).filter((it, at) => !it && !drained.includes(`h${at + 1}`));
    const leaving = [...locate(world).values()].filter((it) => drained.includes(it)).length;
    const moved = hasData && !movesVolumes ? 0 : Math.min(leaving, free.length);
    const move = hasData && movesVolumes ? "--move-volumes" : "";
    await ctl(world, `node drain ${drained.join(" ")} --deadline 40s ${move}`);
    if (random.chance(0.5)) world.swarm.changeLeader();
    await world.wait(45_000);
    expect(locate(world).size).toBe(size - leaving + moved);
    if (random.chance(0.5)) await ctl(world, `service update -d --force ${random.pick(names)}`);
    await ctl(world, `node activate ${drained.join(" ")}`);
    await world.wait(45_000);
    expect(locate(world).size).toBe(size);
  }
});

const withData = "--volume NAME-{{.Task.Slot}}:/data";

test.each([
  ["", "", 0],
  ["--update-order start-first", "", 0],
  [withData, "", 0],
  [withData, "--move-volumes", 1],
])("a member with '%s' says how to end its wait after a drain %s", async (flags, move, code) => {
  for (const way of ["activate", "add", "move"]) {
    const world = new VolumeWorld(1);
    await ctl(world, "cluster update --defaults safe");
    await ctl(world, "node pause h3");
    await createCluster(world, new Random(1, "ways"), 2, flags);
    const [key = ""] = [...locate(world)].find(([, host]) => host === "h1") ?? [];
    const drain = await ctl(world, `--timeout 60s node drain h1 --wait ${move}`, code);
    expect(drain).toContain(`${key} stops and waits for h1`);
    expect(countOn(world, ["h1", "h2"])).toEqual([0, 1]);
    const status = JSON.stringify(listProblems(world));
    for (const text of [drain, await ctl(world, `task why ${key.split(".")[0]}`), status]) {
      expect(text).toContain("member of its cluster");
      expect(text).toContain("'swarmctl node activate h1'");
      expect(text).toContain(`'swarmctl service move ${key} NODE'`);
      expect(text.includes("do not remove h1")).toBe(flags === withData);
    }
    if (way === "move") await ctl(world, `service move ${key} h2`);
    else await ctl(world, `node activate ${way === "add" ? "h3" : "h1"}`);
    if (way === "add" && flags === withData)
      await ctl(world, "node drain h1 --move-volumes --wait");
    expect(locate(world).get(key)).toBe({ activate: "h1", add: "h3", move: "h2" }[way]);
  }
});

test("a member without data fails over from a lost node to the host of another", async () => {
  const world = createWorld(1, ["", "", ""]);
  await createCluster(world, new Random(1, "loss"), 3);
  const agent = world.swarm.agents.get("h1");
  if (agent) agent.isCutOff = true;
  agent?.loseAll();
  await world.wait(90_000);
  expect(countOn(world, ["h2", "h3"]).sort()).toEqual([1, 2]);
  expect(findCrowding(world)).toBeUndefined();
});

test.each(seeds(12))("the offered moves protect the majority, seed %i", async (seed) => {
  const random = new Random(seed, "majority");
  const { flags, hasData, hosts, world } = await chooseWorld(seed, random);
  const size = random.pick([2, 3, 3, 3, 4, 5, 6]);
  const names = await createCluster(world, random, size, flags);
  const survives = (counts: readonly number[]) => counts.every((it) => size - it > size / 2);
  const isAvoidable = survives([Math.ceil(size / hosts.length)]);
  for (const [key, host] of [...locate(world)].slice(0, 3)) {
    if (host === "h1") continue;
    const output = await ctl(world, `service move ${key} h1`);
    const isCritical = size >= 3 && !survives(countOn(world, ["h1"]));
    expect(output.includes("loses its majority"), output).toBe(isCritical);
  }
  if (hasData) {
    expect(await ctl(world, "service rebalance m0", 1)).toContain("swarmctl service move m0.SLOT");
    const { onStep } = world;
    const before = findCrowding(world)?.title;
    world.onStep = () => {
      onStep();
      expect(findCrowding(world)?.title).toBe(before);
    };
    await ctl(world, `service update --force ${random.pick(names)}`);
    world.onStep = onStep;
  }
  for (let moves = 0; ; moves += 1) {
    const problem = findCrowding(world);
    expect(problem !== undefined).toBe(isAvoidable && !survives(countOn(world, hosts)));
    if (problem === undefined) break;
    expect(moves).toBeLessThan(size - 1);
    const action = problem.reasons[0]?.action;
    await ctl(world, action ? formatAction(action).replace("swarmctl ", "") : "no action");
  }
  expect(locate(world).size).toBe(size);
});

test.each([
  ["--constraint node.id!=h3", ""],
  ["--reserve-cpu 0.4", "--reserve-cpu 0.7"],
  ["--affinity service!=other", ""],
  ["--affinity node.id!=h3", ""],
  ["", "--affinity service!=m*"],
  ["--placement-pref spread=node.labels.zone --zone-max 2", ""],
])("a move is offered only to a host that takes a member with '%s'", async (flags, other) => {
  const world = createWorld(1, ["a", "b", flags.includes("zone") ? "" : "b", "b"]);
  await ctl(world, `service create -d --name other --constraint node.id==h3 ${other} box`);
  await ctl(world, "node pause h3 h4");
  await ctl(world, `service create --name m --cluster c --replicas 3 ${flags} box`);
  await ctl(world, "node activate h3");
  expect(findCrowding(world)).toBeUndefined();
  await ctl(world, "node activate h4");
  const [, move = ""] =
    /'swarmctl (service move m\.\d h4)'/.exec(findCrowding(world)?.reasons[0]?.remedy ?? "") ?? [];
  await ctl(world, move);
  expect(countOn(world, ["h1", "h2", "h4"])).toEqual([1, 1, 1]);
});

test("one deployment spreads a service for each member, as its dry run says", async () => {
  const hosts = ["h1", "h2", "h3"];
  const world = createWorld(1, hosts);
  await ctl(world, "service create -d --name load --replicas 9 --constraint node.id==h2 box");
  const member = { image: "box", deploy: { labels: { "swarmkit.ts.cluster": "zoo" } } };
  const files = {
    "compose.yaml": JSON.stringify({ services: { a: member, b: member, c: member } }),
  };
  const plan = await world.run({ line: "stack deploy --dry-run m", files });
  await world.run({ line: "stack deploy m", files });
  expect(countOn(world, hosts)).toEqual([1, 1, 1]);
  for (const [key, host] of locate(world))
    expect(plan.stdout).toMatch(new RegExp(`${key}.*${host}`));
});

test("a member that the budget holds back is not said to wait for its volumes", async () => {
  const world = new VolumeWorld(1);
  await ctl(world, "cluster update --defaults safe");
  await ctl(world, `service create --name m --cluster c --replicas 6 ${withData} box`);
  const output = await ctl(world, "node drain h1 --move-volumes --deadline 30s --wait", 1);
  expect(output).not.toContain("volumes to be moved");
  expect(countOn(world, ["h1", "h2", "h3"])).toEqual([0, 2, 2]);
});
