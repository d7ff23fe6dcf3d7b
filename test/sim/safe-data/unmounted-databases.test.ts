// What users see of a server whose node reports a database in no mount.
import { expect, test } from "vitest";
import { wireTexts } from "../../../packages/spec/src/text/wire-texts.ts";
import { EmulatedTerminal } from "../../../packages/swarmctl/src/testing/emulated-terminal.ts";
import { Scenario } from "./scenario.ts";

const notice = wireTexts.databaseUnmounted.format("/pgdata");
const refusal = wireTexts.databaseHeld.format("/pgdata");

async function start({ isEveryTask = false } = {}) {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  const run = (line: string, changes = {}, options = {}) => {
    const db = { image: "postgres:17", environment: { PGDATA: "/pgdata" }, volumes: ["db:/db"] };
    const file = { services: { db: { ...db, ...changes } }, volumes: { db: {} } };
    return world.run({ line, files: { "compose.yaml": JSON.stringify(file) }, ...options });
  };
  let id = "";
  for (const { agent } of world.hosts) {
    const { enter } = agent;
    agent.enter = (task, state) => {
      if (state === "RUNNING") id ||= task.id;
      if (task.id === id || (state === "RUNNING" && isEveryTask)) agent.setError(task.id, notice);
      return enter(task, state);
    };
    agent.refuseStop = (task) => (task.id === id ? refusal : undefined);
  }
  const first = await run(deploy);
  const listRunning = () => world.hosts.flatMap((it) => it.listRunning().map((task) => task.id));
  return { first, id, listRunning, run, world };
}

const deploy = "stack deploy -c compose.yaml shop";

test("the deployment, the status and the task's explanation name the directory", async () => {
  const { first, id, listRunning, run } = await start();
  expect(first).toMatchObject({ exitCode: 7, stderr: expect.stringContaining(notice) });
  expect(await run(deploy)).toMatchObject({ exitCode: 7 });
  for (const line of ["status", "task why shop_db"])
    expect((await run(line)).stdout).toContain(notice);
  expect(listRunning()).toEqual([id]);
});

test("a corrected service starts once the database is given up", async () => {
  const { id, listRunning, run, world } = await start();
  const corrected = { volumes: ["db:/db", "/pgdata"] };
  const stderr = expect.stringContaining(refusal);
  expect(await run(deploy, corrected)).toMatchObject({ exitCode: 7, stderr });
  await world.wait(120_000);
  expect(listRunning()).toEqual([id]);
  expect((await run(`task rm ${id}`)).stderr).toContain("loses its database in /pgdata");
  expect(await run(deploy, corrected)).toMatchObject({ exitCode: 0 });
  expect(listRunning()).not.toContain(id);
});

test("a start after a refused stop counts the old task, and gives the way out", async () => {
  const { id, listRunning, run } = await start();
  expect(await run("stop -p shop")).toMatchObject({ exitCode: 7 });
  const terminal = new EmulatedTerminal();
  const { exitCode } = await run("start -p shop", {}, { world: terminal.toWorld() });
  expect(exitCode).toBe(7);
  expect(terminal.text).toContain("0/1 tasks running (and an old task that cannot stop)");
  const { stderr } = await run("start -p shop");
  expect(stderr).toContain("the stop cannot be canceled");
  expect(stderr).toContain(`swarmctl task rm ${id}`);
  await run(`task rm ${id}`);
  expect(await run("start -p shop")).toMatchObject({ exitCode: 0 });
  expect(listRunning()).toHaveLength(1);
});

test.each([
  ["a running task", []],
  ["a held update", ["service update --env-add REV=2 shop_db"]],
])("after a power loss with %s, the status points to the old copy", async (_, lines) => {
  const { id, run, world } = await start({ isEveryTask: true });
  expect((await run("status")).stdout).toContain("shop_db.1 can lose its database");
  for (const line of lines) expect(await run(line)).toMatchObject({ exitCode: 7 });
  const { agent } = world.hostOf(world.view.get("task", id).nodeId);
  // An exit replaces the notice.
  agent.setError(id, "");
  agent.loseAll();
  await world.wait(120_000);
  const { stdout } = await run("status");
  expect(stdout).toContain("shop_db.1 has started without its previous database");
  expect(stdout).toContain(`task ${id}`);
  expect(stdout).toContain("old copy of shop_db:/pgdata");
});

test("a directory that is no mount can be marked as scratch", async () => {
  const { run } = await start();
  const labels = { "swarmkit.ts.mounts": "/pgdata=scratch" };
  expect(await run(deploy, { deploy: { labels } })).toMatchObject({ exitCode: 0 });
});
