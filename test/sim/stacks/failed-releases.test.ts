// What a failed release is called, and whether its one action ends it.
import { describe, expect, test } from "vitest";
import { listStackRevisions } from "../../../packages/spec/src/deployments/index.ts";
import { chooseWayBack } from "../../../packages/spec/src/problems/index.ts";
import { formatAction } from "../../../packages/spec/src/text/action.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import {
  openProblemRecords,
  receiverRecords,
} from "../../../packages/swarmd/src/core/notify/records.ts";
import { listRecords, putRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { OutageWorld } from "./outage-world.ts";
import { Swarm } from "./user-swarm.ts";

const minuteMs = 60_000;

async function start({ replicas = 1, update = "{}", volumes = "[]" } = {}) {
  const world = new OutageWorld(1, 1);
  const run = async (line, tag) => {
    const web = `{image: "app:${tag}", volumes: ${volumes}, deploy: {replicas: ${replicas}, update_config: ${update}}}`;
    const files = { "compose.yaml": `services: {web: ${web}}\nvolumes: {files: {}}` };
    const result = await world.run({ line, files, answer: true });
    world.advance(2 * minuteMs);
    return result;
  };
  const deploy = (tag) => run("stack deploy -c compose.yaml shop", tag);
  expect(await deploy("good-1")).toMatchObject({ exitCode: 0 });
  const list = () => world.listProblems().filter(({ name }) => name === "shop_web");
  const told = () =>
    world.notices
      .filter(({ name }) => name === "shop_web")
      .map(({ resolution = "open", title }) => `${resolution}: ${title}`);
  const act = async () => {
    const line = formatAction(list()[0].reasons[0].action).replace("swarmctl ", "");
    expect(await run(line)).toMatchObject({ exitCode: 0 });
    expect(list()).toEqual([]);
    return line;
  };
  return { act, deploy, list, run, told, world };
}

test("an outage after a harmless failed release is announced, and so is its end", async () => {
  const { act, deploy, list, told, world } = await start({ update: "{order: start-first}" });
  await deploy("unhealthy-0");
  const harmless = "The previous version of shop_web is still serving: its update failed";
  expect(list()).toMatchObject([{ code: "update-failed", kind: "release", title: harmless }]);
  world.listServing("shop_web")[0].kill();
  world.advance(2 * minuteMs);
  const title = "shop_web is down: its update failed";
  const codes = ["update-failed", "service-down", "task-failing"];
  expect(list()).toMatchObject([{ code: codes[0], codes, title, reasons: [{}] }]);
  expect(world.view.get("task", list()[0].taskId).status.err).toBe("unhealthy container");
  expect(await act()).toBe("stack rollback shop");
  expect(told()).toEqual([
    `open: ${harmless}`,
    `open: ${title}`,
    ...[harmless, title].map(() => expect.stringMatching(/^recovered: /)),
  ]);
});

test.each([
  [1, "{}", "exit-1", "shop_web is down: its update failed"],
  [3, "{}", "unhealthy-0", "2 of 3 replicas of shop_web are serving: its update failed"],
])("%i replicas with %s and %s are one problem", async (replicas, update, tag, title) => {
  const { act, deploy, list, told } = await start({ replicas, update });
  await deploy(tag);
  expect(list()).toMatchObject([{ code: "update-failed", title, reasons: [{}] }]);
  expect(await act()).toBe("stack rollback shop");
  expect(told()).toEqual([`open: ${title}`, `recovered: ${title}`]);
});

test("the action follows the stack's history", async () => {
  const { act, deploy, run, world } = await start();
  await run("service update -d shop_web --image app:exit-1");
  expect(await act()).toBe("service rollback shop_web");
  await deploy("exit-3");
  await deploy("exit-1");
  expect(await act()).toBe("stack rollback shop");
  await deploy("missing-0");
  const failed = listStackRevisions(world.view, "shop").at(-1);
  await deploy("good-2");
  await run(`stack rollback shop --to ${failed.number}`);
  expect(await act()).toMatch(/^stack rollback shop --to \d$/);
  expect(world.listServing("shop_web")).toMatchObject([{ isSound: true }]);
});

test("a service with data needs a decision, unless the new version has never started", async () => {
  const { act, deploy, list } = await start({ volumes: '["files:/data"]' });
  await deploy("missing-0");
  expect(await act()).toBe("stack rollback shop");
  await deploy("exit-1");
  const [{ reasons }] = list();
  const remedy = expect.stringMatching(/^decide .* shop_files, .*'swarmctl stack rollback shop'/);
  expect(reasons).toEqual([{ why: "the new version failed with exit code 1", remedy }]);
});

test("the action does not undo the update of another service's data", async () => {
  const { act, world } = await start();
  for (const [db, web] of [
    ["good-1", "good-1"],
    ["good-2", "exit-1"],
  ]) {
    const services = `{db: {image: "app:${db}", volumes: ["files:/data"]}, web: {image: "app:${web}"}}`;
    const files = { "compose.yaml": `services: ${services}\nvolumes: {files: {}}` };
    await world.run({ line: "stack deploy -c compose.yaml shop", files, answer: true });
    world.advance(2 * minuteMs);
  }
  expect(await act()).toBe("service rollback shop_web");
});

test("an update that fails for lack of a node is one problem", async () => {
  const { act, list, run, world } = await start({ replicas: 2 });
  await run("service update -d shop_web --reserve-cpu 64");
  world.advance(10 * minuteMs);
  const why = expect.stringContaining("no suitable node");
  expect(list()).toMatchObject([{ code: "update-failed", reasons: [{ why }] }]);
  await act();
});

test("a version that crashes after its update has succeeded is offered a rollback", async () => {
  const { act, deploy, list } = await start();
  expect(await deploy("exit-45")).toMatchObject({ exitCode: 0 });
  expect(list()[0].title).toBe("shop_web is down: task shop_web.1 keeps failing");
  expect(await act()).toBe("service rollback shop_web");
});

test("two crash loops in one slot are one steady outage", async () => {
  const { deploy, list, world } = await start({ update: "{order: start-first}" });
  await deploy("unhealthy-0");
  world.listServing("shop_web")[0].kill();
  world.advance(minuteMs);
  const seen = new Set();
  world.onSecond = () => seen.add(`${list().map(({ codes, title }) => [codes, title])}`);
  world.advance(minuteMs);
  expect(seen.size).toBe(1);
});

test("a crash loop that ends by itself is announced once", async () => {
  const { list, told, world } = await start();
  for (let second = 0; second < 120; second += 1) {
    world.listServing("shop_web")[0]?.kill();
    world.advance(1000);
  }
  expect(list()).toMatchObject([{ code: "task-failing", codes: ["task-failing", "service-down"] }]);
  world.advance(15 * minuteMs);
  const title = "shop_web is down: task shop_web.1 keeps failing";
  expect(told()).toEqual([`open: ${title}`, `recovered: ${title}`]);
});

test("a short start is no problem, and a long one is an outage", async () => {
  const { list, told, world } = await start();
  await world.run({ line: "service update -d shop_web --image app:slow-90" });
  world.advance(20_000);
  expect(list()).toEqual([]);
  world.advance(25_000);
  expect(list()).toMatchObject([{ code: "service-down" }]);
  expect(told()).toEqual([
    expect.stringMatching(/^open: shop_web is down: .* during the update to app:slow-90$/),
  ]);
});

test("a service stays down while the tasks of its fix start", async () => {
  const { deploy, list, world } = await start();
  await deploy("exit-1");
  await world.run({ line: "service update -d shop_web --image app:slow-20" });
  world.advance(10_000);
  expect(list()).toMatchObject([{ code: "service-down" }]);
});

test("the problems that release 0.5.0 has left open close only when the service is back", async () => {
  const { act, deploy, list, world } = await start();
  await deploy("exit-1");
  const [{ id: receiverId }] = listRecords(world.view, receiverRecords).values();
  for (const kind of ["service", "release"]) {
    const notices = [{ ...world.notices[0], id: kind, kind }];
    const key = `${receiverId}/${kind}/${list()[0].objectId}`;
    world.swarm.write((tx) =>
      succeed(putRecord(tx, openProblemRecords, key, { notices, quietMs: minuteMs })),
    );
  }
  world.changeLeader();
  world.advance(5 * minuteMs);
  const closed = () => world.notices.filter(({ resolution }) => resolution === "recovered");
  expect(closed()).toEqual([]);
  await act();
  expect(closed()).toHaveLength(3);
});

describe("no report offers a rollback of the stack that would give migrated data to an earlier version", () => {
  const toFiles = (db: string, web: string) => ({
    "compose.yaml": `
services:
  db: {volumes: ['data:/data'], ${db}}
  web: {depends_on: [db], ${web}}
volumes: {data: {}}`,
  });
  const [good, crashing] = ["image: 'web:1'", "image: 'web:2', command: 'false'"];
  const advice = "run 'swarmctl stack rollback shop' to return";

  async function deployFirst(): Promise<Swarm> {
    const swarm = new Swarm();
    await swarm.ctl("stack deploy", toFiles("image: 'db:1'", good));
    return swarm;
  }

  function offersStackRollback({ view }: Swarm): boolean {
    const [web] = view.find("service", { by: "name", name: "shop_web" });
    return chooseWayBack(view, { service: web, stack: "shop" }).action?.kind === "rollback-stack";
  }

  test.each([
    ["pause", "db:1", 7, true],
    ["pause", "db:2", 7, false],
    ["rollback", "db:1", 8, true],
    ["rollback", "db:2", 8, false],
    ["continue", "db:1", 7, true],
    ["continue", "db:2", 7, false],
  ])("another service fails with the action %s beside %s", async (action, db, exitCode, isSafe) => {
    const swarm = await deployFirst();
    const web = `${crashing}, deploy: {update_config: {failure_action: ${action}}}`;
    const output = await swarm.ctl("stack deploy", toFiles(`image: '${db}'`, web), exitCode);
    expect(output.includes(advice), output).toBe(isSafe);
    if (action === "pause") expect(offersStackRollback(swarm)).toBe(isSafe);
  });

  test.each([
    "update_config: {failure_action: pause}",
    "update_config: {failure_action: continue}",
    "mode: global, labels: {swarmkit.ts.update-canary: '1'}",
  ])("the database itself fails, with %s", async (deploy) => {
    const swarm = new Swarm();
    await swarm.ctl("stack deploy", toFiles(`image: 'db:1', deploy: {${deploy}}`, good));
    const files = toFiles(`image: 'db:2', command: 'false', deploy: {${deploy}}`, good);
    const output = await swarm.ctl("stack deploy", files, 7);
    expect(output).not.toContain(advice);
  });

  test.each([crashing, `${good}, command: 'false'`])(
    "the database got its image before a deployment of %s",
    async (web) => {
      const swarm = await deployFirst();
      await swarm.ctl("service update shop_db --image db:2");
      await swarm.ctl("service update shop_web --args false", {}, 7);
      swarm.advance(60_000);
      const output = await swarm.ctl("stack deploy", toFiles("image: 'db:2'", web), 7);
      expect(offersStackRollback(swarm)).toBe(false);
      expect(output).not.toContain(advice);
    },
  );
});

const output = "unhealthy container: HTTP 500";

async function startSafe({ service = "", logLines = false } = {}) {
  const world = new OutageWorld(1, 1, logLines);
  const run = (line, tag = "") => {
    const web = `{image: "app:${tag}", restart: always, ${service}}`;
    const files = { "compose.yaml": `services: {web: ${web}}\nvolumes: {files: {}}` };
    return world.run({ line, files, answer: true });
  };
  await run("cluster update --defaults safe");
  const deploy = (tag) => run("stack deploy -c compose.yaml shop", tag);
  const list = () => world.listProblems().filter(({ name }) => name === "shop_web");
  const notices = () => world.notices.filter(({ name }) => name === "shop_web");
  const told = () =>
    notices().map(({ resolution, severity, title }) => `${resolution ?? severity}: ${title}`);
  const states = (tag) =>
    world.view
      .find("task", { by: "all" })
      .filter(({ spec }) => spec.container.image.includes(tag))
      .map(({ status }) => status.state);
  return { deploy, list, notices, run, states, told, world };
}

test("a first start is no outage until it is late, and then ends the command but not the task", async () => {
  const { deploy, list, notices, states, told, world } = await startSafe();
  const { exitCode, stderr } = await deploy("slow-400");
  expect(exitCode).toBe(7);
  expect(stderr).toContain(`(${output}); the task goes on starting`);
  expect(stderr).not.toContain("start_period");
  const title = "shop_web is down: task shop_web.1 has not passed its health check on node-1";
  expect(list()).toMatchObject([{ title, reasons: [{ why: expect.stringContaining(output) }] }]);
  world.advance(6 * minuteMs);
  expect(states("slow")).toEqual(["RUNNING"]);
  expect(told()).toEqual([
    "warning: shop_web has not started serving yet",
    `error: ${title}`,
    `recovered: ${title}`,
  ]);
  expect(new Set(notices().map(({ id }) => id)).size).toBe(1);
  expect(JSON.stringify(notices())).not.toContain("HTTP 500");
});

test.each([
  ["service create --name shop_web app:slow-900", 7],
  ["service update shop_web --image app:slow-900", 8],
])("%s ends at the report", async (line, exitCode) => {
  const { deploy, run, world } = await startSafe();
  if (line.includes("update")) await deploy("good-1");
  const beganAt = world.swarm.now;
  expect(await run(line)).toMatchObject({ exitCode, stderr: expect.stringContaining(output) });
  expect(world.swarm.now - beganAt).toBeLessThan(4 * minuteMs);
});

test("with data, the update pauses, the receiver is told again, and a late pass can be resumed", async () => {
  const { deploy, list, notices, run, states, told, world } = await startSafe({
    service: "volumes: [files:/data]",
    logLines: true,
  });
  await deploy("good-1");
  const { exitCode, stderr } = await deploy("slow-400");
  expect(exitCode).toBe(7);
  expect(stderr).toMatch(/is paused: .*HTTP 500\); the task goes on starting/);
  world.advance(minuteMs);
  expect(told()).toEqual([
    "error: shop_web is down: task shop_web.1 has not started on node-1, during the update to app:slow-400",
    "error: shop_web is down: its update failed",
  ]);
  expect(notices()[1].reasons).toEqual([
    {
      why: expect.stringMatching(
        /^the new version \(app:slow-400\) .* goes on starting .*HTTP 500$/,
      ),
      remedy: expect.stringMatching(/^decide .* deploy a fix$/),
    },
  ]);
  const { stdout } = await run("task why shop_web");
  expect(stdout.match(/^What to do/gm)).toHaveLength(1);
  world.advance(4 * minuteMs);
  expect(states("slow")).toEqual(["RUNNING"]);
  const line = formatAction(list()[0].reasons[0].action);
  expect(line).toBe("swarmctl service resume shop_web");
  expect(await run(line.replace("swarmctl ", ""))).toMatchObject({ exitCode: 0 });
  expect(list()).toEqual([]);
});

test.each(["", "deploy: {replicas: 2, labels: {swarmkit.ts.update-canary: '1'}}"])(
  "without data, the update rolls back, and its cause outlasts the task (%s)",
  async (service) => {
    const { deploy, list, states } = await startSafe({ service });
    await deploy("good-1");
    const { exitCode, stderr } = await deploy("slow-900");
    expect(exitCode).toBe(8);
    expect(stderr).not.toContain("goes on starting");
    expect(stderr).toMatch(/fix the cause[^;]*;\s+if the program only needs longer.*start_period/);
    expect(states("slow")).toEqual(["FAILED"]);
    const reason = { why: expect.stringContaining(output), action: { kind: "task-logs" } };
    expect(list()).toMatchObject([{ reasons: [reason] }]);
  },
);

test("an update that continues after failures passes a late task if its budget allows", async () => {
  const labels = "labels: {swarmkit.ts.max-unavailable: '2'}";
  const service = `deploy: {replicas: 2, ${labels}, update_config: {failure_action: continue}}`;
  const { deploy, states, world } = await startSafe({ service });
  await deploy("good-1");
  expect(await deploy("slow-900")).toMatchObject({ exitCode: 7 });
  expect(states("slow")).toEqual(["STARTING", "STARTING"]);
  world.advance(20 * minuteMs);
  expect(world.listServing("shop_web")).toHaveLength(2);
});

test("a version that ran without listening is not called rejected", async () => {
  const { deploy, list, world } = await startSafe();
  await deploy("good-1");
  const err = "the task did not accept connections on port 80, unlike the previous version";
  for (const agent of world.swarm.agents.values())
    agent.enter = ({ spec }, state) =>
      state === "RUNNING" && spec.container.image.includes("good-2") ? err : undefined;
  expect(await deploy("good-2")).toMatchObject({ exitCode: 8 });
  const remedy = expect.stringMatching(/^run 'swarmctl task logs \w+' to see whether it listens/);
  expect(list()).toMatchObject([{ reasons: [{ remedy, action: { kind: "task-logs" } }] }]);
});

test("a late task that a paused update withdraws is not said to go on starting", async () => {
  const service = "deploy: {update_config: {order: start-first, failure_action: pause}}";
  const { deploy, states, world } = await startSafe({ service });
  await deploy("good-1");
  const { stderr } = await deploy("slow-900");
  world.advance(minuteMs);
  expect(states("slow")).toEqual(["FAILED"]);
  expect(stderr).not.toContain("goes on starting");
  expect(stderr).toContain("start_period");
});
