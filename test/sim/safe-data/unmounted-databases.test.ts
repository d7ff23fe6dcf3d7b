// What users see of a server whose node reports a database in no mount.
import { expect, test } from "vitest";
import { wireTexts } from "../../../packages/spec/src/text/wire-texts.ts";
import { Scenario } from "./scenario.ts";

const notice = wireTexts.databaseUnmounted.format("/pgdata");
const refusal = wireTexts.databaseHeld.format("/pgdata");

async function start() {
  const scenario = new Scenario(1);
  const { world } = scenario;
  await scenario.do("safe");
  const run = (line: string, changes = {}) => {
    const db = { image: "postgres:17", environment: { PGDATA: "/pgdata" }, volumes: ["db:/db"] };
    const file = { services: { db: { ...db, ...changes } }, volumes: { db: {} } };
    return world.run({ line, files: { "compose.yaml": JSON.stringify(file) } });
  };
  let id = "";
  for (const { agent } of world.hosts) {
    const { enter } = agent;
    agent.enter = (task, state) => {
      if (state === "RUNNING") id ||= task.id;
      if (task.id === id) agent.setError(id, notice);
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

test("a directory that is no mount can be marked as scratch", async () => {
  const { run } = await start();
  const labels = { "swarmkit.ts.mounts": "/pgdata=scratch" };
  expect(await run(deploy, { deploy: { labels } })).toMatchObject({ exitCode: 0 });
});
