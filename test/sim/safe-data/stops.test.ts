// A command that stops a task waits for it, and reports a Redis that keeps running because it cannot save its keys.
import { expect, test } from "vitest";
import { wireTexts } from "../../../packages/spec/src/text/wire-texts.ts";
import { Scenario } from "./scenario.ts";

const refusal = wireTexts.keysUnsaved.format("BGSAVE has failed");

function toFiles(replicas: number, mount: string): Record<string, string> {
  const keys = { image: "redis:7", volumes: [mount], deploy: { replicas } };
  const volumes = mount.startsWith("keys:") ? { keys: {} } : {};
  return { "compose.yaml": JSON.stringify({ services: { keys }, volumes }) };
}

/** Deploys a Redis. The later commands have a file with no replicas. */
async function start(mount = "keys:/c", isProtected = true) {
  const scenario = new Scenario(1);
  const { world } = scenario;
  if (isProtected) await scenario.do("safe");
  const run = (line: string, replicas = 0) => world.run({ line, files: toFiles(replicas, mount) });
  expect(await run(deploy, 1)).toMatchObject({ exitCode: 0 });
  const listRunning = () => world.hosts.flatMap((it) => it.listRunning().map(({ id }) => id));
  const host = world.hosts.find((it) => it.listRunning().length > 0);
  host.node.write("shop_keys", { "dump.rdb": "keys" });
  await world.wait(3000);
  return { world, run, listRunning, host, id: listRunning()[0] };
}

const deploy = "stack deploy -c compose.yaml shop";
const removals = ["service scale shop_keys=0", deploy, "service rm shop_keys", "stack rm -y shop"];

test.each(removals)("%s returns when the task has stopped", async (line) => {
  const { host, listRunning, run, world } = await start();
  const savedAt = world.swarm.now + 20_000;
  host.agent.refuseStop = () => (world.swarm.now < savedAt ? "saving" : undefined);
  expect(await run(line)).toMatchObject({ exitCode: 0 });
  expect(listRunning()).toEqual([]);
});

test.each(removals.slice(0, 3))("with Docker's defaults, %s does not wait", async (line) => {
  const { host, id, listRunning, run } = await start("keys:/c", false);
  host.agent.refuseStop = () => "has a long grace period";
  expect(await run(`${line} --timeout 60s`)).toMatchObject({ exitCode: 0 });
  expect(listRunning()).toEqual([id]);
});

test.each(removals)("%s names a task whose node goes down", async (line) => {
  const { host, run, world } = await start();
  await world.do(`power-off ${host.name}`);
  const stderr = expect.stringContaining(`shop_keys.1 may still be running on ${host.name}`);
  expect(await run(line)).toMatchObject({ exitCode: 0, stderr });
});

test.each([...removals, "service update shop_keys --force"])(
  "%s reports a refused stop, which ends when the server can save",
  async (line) => {
    const { host, id, listRunning, run, world } = await start();
    host.agent.refuseStop = () => refusal;
    const { exitCode, stderr } = await run(line);
    expect(exitCode, stderr).toBe(7);
    expect(stderr).toContain(refusal);
    expect(stderr).toContain(`'swarmctl task rm ${id}'`);
    await world.wait(120_000);
    expect(listRunning()).toEqual([id]);
    expect((await run(`task why ${id}`)).stdout).toContain(refusal);
    expect((await run("status")).stdout).toContain(`'swarmctl task rm ${id}'`);
    host.agent.refuseStop = () => undefined;
    await world.wait(20_000);
    expect((await run("status")).stdout).not.toContain(id);
    expect(listRunning()).not.toContain(id);
    expect(listRunning()).toHaveLength(line.includes("--force") ? 1 : 0);
  },
);

test.each(["service scale shop_keys=0", "stack rm -y shop"])(
  "%s fails again until the keys are given up",
  async (line) => {
    const { host, id, listRunning, run, world } = await start();
    host.agent.refuseStop = () => refusal;
    expect(await run(line)).toMatchObject({ exitCode: 7 });
    expect(await run(line)).toMatchObject({ exitCode: 7 });
    const stderr = expect.stringContaining("stops even if Redis cannot save");
    expect(await run(`task rm ${id}`)).toMatchObject({ exitCode: 0, stderr });
    await world.wait(1000);
    expect(listRunning()).toEqual([]);
    expect(await run(line)).toMatchObject({ exitCode: 0 });
  },
);

test.each(removals.slice(1))(
  "after %s, a new task waits for the one that is held",
  async (line) => {
    const { host, id, listRunning, run, world } = await start();
    host.agent.refuseStop = () => refusal;
    await run(line);
    await run(`${deploy} --detach`, 1);
    await world.wait(300_000);
    expect(listRunning()).toEqual([id]);
    host.agent.refuseStop = () => undefined;
    await world.wait(20_000);
    expect(listRunning()).toHaveLength(1);
    expect(listRunning()).not.toContain(id);
  },
);

test.each(["node drain HOST --wait --timeout 60s", "service move shop_keys.1 OTHER"])(
  "%s reports a refused stop",
  async (line) => {
    const { host, id, listRunning, run, world } = await start();
    host.agent.refuseStop = () => refusal;
    const other = world.hosts.find((it) => it !== host);
    const { exitCode, stderr } = await run(
      line.replace("HOST", host.name).replace("OTHER", other.name),
    );
    expect(exitCode).not.toBe(0);
    expect(stderr).toContain(refusal);
    expect(listRunning()).toEqual([id]);
  },
);

test.each(["keys:/c", "/c"])("an export of %s warns of its running writer", async (mount) => {
  const { host, run } = await start(mount);
  const volume = host.listVolumes().find((it) => it.includes("anon") === (mount === "/c"));
  const { stderr } = await run(`volume export ${volume} --output b.tar`);
  expect(stderr).toContain("lacks any data that is only in memory");
});

test("a move without a copy fails if the task's node goes down first, and can be repeated", async () => {
  const { host, run, world } = await start();
  const target = world.hosts.find((it) => it !== host);
  const line = `service move shop_keys.1 ${target.name} --no-copy --accept-risk drop:shop_keys:/c`;
  await world.do(`power-off ${host.name}`);
  const stderr = expect.stringContaining("went down before the task had stopped");
  expect(await run(line)).toMatchObject({ exitCode: 1, stderr });
  expect(await run(line)).toMatchObject({ exitCode: 0 });
  expect(target.listRunning()).toHaveLength(1);
});

test("a refusal to stop does not outlast the task's node", async () => {
  const { host, run, world } = await start();
  const target = world.hosts.find((it) => it !== host);
  host.agent.refuseStop = () => refusal;
  await run("service update shop_keys --force");
  await world.do(`power-off ${host.name}`);
  await world.wait(120_000);
  const { exitCode, stderr } = await run(
    `service move shop_keys.1 ${target.name} --no-copy --accept-risk drop:shop_keys:/c`,
  );
  expect(exitCode, stderr).toBe(0);
  expect(target.listRunning()).toHaveLength(1);
});
