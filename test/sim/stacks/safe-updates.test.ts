// Releases random versions of random services with safe defaults. The oracle knows only what the file says and what the
// containers do, and checks after every commit which tasks the swarm stops and which get traffic.
import { expect, test } from "vitest";
import type { Task } from "../../../packages/proto/gen/types.ts";
import { isWanted } from "../../../packages/spec/src/index.ts";
import { provedMessage, readProof } from "../../../packages/spec/src/releases/proof.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { listSeeds } from "../../../packages/swarmd/src/testing/seeds.ts";
import { AnonymousWorld } from "../volumes/anonymous-world.ts";
import { Swarm } from "./user-swarm.ts";

const engineLabels = { "swarmkit.ts.feature.pods": "true" };
const nodes = [1, 2, 3].map((it) => ({ id: `node-${it}`, engineLabels }));

function draw(seed: number) {
  const prng = createPrng(seed);
  const pick = <const T>(...values: T[]): T => values[Math.floor(prng() * values.length)] as T;
  return {
    replicas: pick(1, 3, 3, "global"),
    added: pick(0, 0, 1),
    port: pick("ingress", "ingress", "ingress", "host", undefined),
    hasData: pick(false, false, false, true),
    isPod: pick(false, false, true),
    hasCanary: pick(false, false, false, true),
    order: pick(undefined, undefined, undefined, "stop-first", "start-first"),
    action: pick(undefined, undefined, undefined, "pause", "rollback"),
    monitor: pick(undefined, undefined, 9),
    /** The seconds after which each task of the new version exits. */
    life: pick(1, 2, 3, Infinity),
    areNodesOld: pick(false, false, true),
    leaderChangesAt: pick(undefined, 1, 2, 4, 7),
  };
}

type Case = ReturnType<typeof draw>;

function toFiles(it: Case, version: number): Record<string, string> {
  const update = {
    order: it.order,
    failure_action: it.action,
    monitor: it.monitor && `${it.monitor}s`,
  };
  const canary = { "swarmkit.ts.update-canary": "1", "swarmkit.ts.update-promote-after": "2s" };
  const web = {
    image: `web:${version}`,
    ports: it.port && [{ target: 80, published: 8000, mode: it.port }],
    volumes: it.hasData ? [it.replicas === "global" ? "all:/data" : "own:/data"] : undefined,
    deploy: {
      ...(it.replicas === "global"
        ? { mode: "global" }
        : { replicas: it.replicas + (version - 1) * added(it) }),
      update_config: Object.values(update).some(Boolean) ? update : undefined,
      labels: it.hasCanary ? canary : undefined,
    },
  };
  const side = it.isPod ? { image: "side", network_mode: "service:web" } : undefined;
  const volumes = { all: {}, own: { name: "own-{{.Task.Slot}}" } };
  return { "compose.yaml": JSON.stringify({ services: { web, side }, volumes }) };
}

function added({ added, hasCanary, hasData, order, port }: Case): number {
  return port === "ingress" && !hasData && !hasCanary && order !== "stop-first" ? added : 0;
}

const isNew = ({ spec }: Task): boolean => spec.container?.image === "web:2";

/** Makes the containers behave as the case says. Returns the longest time for which a new one has been up, in seconds. */
function runContainers(swarm: Swarm, it: Case): () => number {
  const startedAt = new Map<string, number>();
  const ageOf = ({ id }: Task): number =>
    swarm.swarm.now - startedAt.getOrInsert(id, swarm.swarm.now);
  let [step, longestMs] = [0, 0];
  for (const agent of swarm.swarm.agents.values()) {
    const proofOf = (task: Task) => (it.areNodesOld ? undefined : readProof(task));
    agent.isProving = (task) => ageOf(task) < (proofOf(task)?.periodMs ?? 0);
    agent.describeStart = (task) => (proofOf(task) ? provedMessage : "");
  }
  const listLive = () =>
    [...swarm.swarm.agents.values()].flatMap((agent) =>
      [...agent.tasks.values()]
        .filter(
          ({ state, task }) =>
            isNew(task) && startedAt.has(task.id) && /STARTING|RUNNING/.test(state),
        )
        .map(({ task }) => ({ agent, task })),
    );
  swarm.onStep = () => {
    for (const { agent, task } of listLive())
      if (ageOf(task) >= it.life * 1000) agent.exit(task.id, "FAILED");
    swarm.swarm.settle();
    if (++step === it.leaderChangesAt) swarm.swarm.changeLeader();
  };
  return () => {
    longestMs = Math.max(longestMs, ...listLive().map(({ task }) => ageOf(task)));
    return longestMs / 1000;
  };
}

async function startSafe(seed = 1): Promise<Swarm> {
  const swarm = new Swarm(seed, nodes);
  await swarm.ctl("cluster update --defaults safe");
  return swarm;
}

test.each(listSeeds("0+40"))("a release follows the rules, seed %i", async (seed) => {
  const it = draw(seed);
  const swarm = await startSafe(seed);
  await swarm.ctl("stack deploy", toFiles(it, 1));
  const old = swarm.tasksOf("shop_web");
  const isBad = it.life < Infinity;
  const mayOverlap = it.port !== "host" && !it.hasData;
  const startsFirst = mayOverlap && (it.order ? it.order === "start-first" : it.port !== undefined);
  const provedFor = runContainers(swarm, it);
  const violations = new Set<string>();
  const readState = () => swarm.view.find("service", { by: "all" })[0]?.updateStatus?.state;
  swarm.onCommit = () => {
    const serving = swarm.tasksOf("shop_web").filter(({ status }) => status.state === "RUNNING");
    const stopped = old.filter(
      ({ id }) => !isWanted(swarm.view.get("task", id) ?? ({ desiredState: "REMOVE" } as Task)),
    );
    if (startsFirst && serving.length < old.length) violations.add("a replica does not serve");
    if (it.order === "stop-first" && serving.length > old.length)
      violations.add("a replica runs twice");
    if (provedFor() >= (it.monitor ?? 5)) return;
    if (stopped.length > (startsFirst ? 0 : 1)) violations.add("an unproved version has spread");
    if (startsFirst && !it.areNodesOld && serving.some(isNew))
      violations.add("an unproved version has traffic");
  };
  await swarm.ctl("stack deploy --detach", toFiles(it, 2));
  swarm.advance(90_000);
  const rollsBack = it.action ? it.action === "rollback" : !it.hasData;
  const failed = rollsBack ? "ROLLBACK_COMPLETED" : "PAUSED";
  const context = JSON.stringify(it);
  expect([[...violations], readState()], context).toEqual([[], isBad ? failed : "COMPLETED"]);
  if (isBad && !rollsBack) return;
  const count = old.length + (isBad || it.replicas === "global" ? 0 : added(it));
  const ended = swarm.tasksOf("shop_web").map((task) => [isNew(task), task.status.state]);
  expect(ended, context).toEqual(Array(count).fill([!isBad, "RUNNING"]));
});

const stack = (update: string, command = "serve") => ({
  "compose.yaml": `services:
  web: {image: web, command: '${command}', ports: ['80:80'], deploy: {update_config: {${update}}}}
  client: {image: client, healthcheck: {test: check}, depends_on: {web: {condition: service_started, restart: true}}}`,
});

test("a stack from before the switch gets safe updates at its next deployment, and restarts nothing", async () => {
  const swarm = new Swarm(1, nodes);
  expect(await swarm.ctl("stack deploy", stack("delay: 1s"))).not.toContain("healthcheck");
  expect(await swarm.ctl("service inspect shop_web --format json")).not.toContain("unstated");
  const listTasks = () => swarm.view.find("task", { by: "all" }).map(({ id }) => id);
  const tasks = listTasks();
  await swarm.ctl("cluster update --defaults safe");
  await swarm.ctl("stack deploy", stack("delay: 1s"));
  expect(
    (await swarm.run({ line: "stack deploy", files: stack("delay: 1s") })).writes,
  ).not.toContain("UpdateService");
  expect(listTasks()).toEqual(tasks);
  await swarm.ctl("service update shop_web --args false", {}, 8);
  await swarm.ctl("stack deploy", stack("delay: 1s, failure_action: pause"));
  await swarm.ctl("service update shop_web --args false", {}, 7);
});

test("the plan names the services without a health check", async () => {
  const swarm = await startSafe();
  expect(await swarm.ctl("stack deploy", stack(""))).toContain(
    "no healthcheck in the files for web. Unless the image has one",
  );
  expect(await swarm.ctl("stack deploy", stack(""))).not.toContain("healthcheck");
});

test.each([
  ["", 8],
  ["--update-delay 1s", 8],
  ["--update-failure-action pause", 7],
  ["--update-on-failure pause", 7],
  ["--safe-updates=false", 7],
])("after the flags '%s', a failed update exits with %i", async (flags, exitCode) => {
  const swarm = await startSafe();
  await swarm.ctl(`service create --name web ${flags} web`.replace("  ", " "));
  await swarm.ctl("service update web --update-parallelism 2");
  await swarm.ctl("service update web --args false", {}, exitCode);
});

test.each([
  ["--reserve-cpu 0.9", "web:2"],
  ["--reserve-cpu 2", "web:1"],
])("on a full node, the old task yields only if that makes room: %s", async (flags, image) => {
  const swarm = new Swarm(1, nodes.slice(0, 1));
  await swarm.ctl("service create --name web --safe-updates -p 80:80 --reserve-cpu 0.6 web:1");
  await swarm.ctl(`service update -d web --image web:2 ${flags}`);
  swarm.advance(30_000);
  const running = swarm.tasksOf("web").filter(({ status }) => status.state === "RUNNING");
  expect(running.map(({ spec }) => spec.container?.image)).toEqual([image]);
});

test.each(["store-a", "box"])(
  "an image's VOLUME counts as data in an update from %s",
  async (image) => {
    const world = new AnonymousWorld();
    await world.ctl("cluster update --defaults safe", `service create --name db -p 80:80 ${image}`);
    const { exitCode, stderr } = await world.run({
      line: "service update db --image store-a --args false",
    });
    expect(exitCode, stderr).toBe(7);
  },
);
