// A rollback does not change the password in a database, so the earlier one may lock its clients out.
import { expect, test } from "vitest";
import { OutageWorld } from "../stacks/outage-world.ts";

const consent = "--accept-risk revert:shop_db:POSTGRES_PASSWORD";
const reason = "shop_db returns to an earlier POSTGRES_PASSWORD";

async function start(defaults = "safe", more = {}) {
  const world = new OutageWorld(1, 1);
  const run = async (line: string, exitCode = 0, options = {}) => {
    const result = await world.run({ line, ...options });
    expect(result.exitCode, result.stdout + result.stderr).toBe(exitCode);
    world.advance(120_000);
    return result;
  };
  const deploy = (changes: object, exitCode = 0) => {
    const environment = { POSTGRES_PASSWORD: "one", LEVEL: "info" };
    const db = { image: "db:good-1", volumes: ["data:/data"], environment, ...more, ...changes };
    const file = { services: { db }, volumes: { data: {} } };
    return run("stack deploy shop", exitCode, { files: { "compose.yaml": JSON.stringify(file) } });
  };
  const readEnv = () => world.view.find("service", { by: "all" })[0].spec.task.container.env;
  await run(`cluster update --defaults ${defaults}`, 0, { answer: true });
  await deploy({});
  return { deploy, readEnv, run };
}

const rotated = { environment: { POSTGRES_PASSWORD: "two", LEVEL: "info" } };

test.each([
  "rollback -p shop",
  "rollback -p shop db",
  "stack rollback shop",
  "service rollback shop_db",
  "service rollback --to 1 shop_db",
])("%s needs consent to return to an earlier password", async (line) => {
  const { deploy, readEnv, run } = await start();
  await deploy(rotated);
  const { stderr } = await run(line, 1);
  expect(stderr).toContain(reason);
  expect(stderr).toContain(consent);
  expect(readEnv()).toContain("POSTGRES_PASSWORD=two");
  await run(`${line} ${consent}`);
  expect(readEnv()).toContain("POSTGRES_PASSWORD=one");
});

test("with Docker's defaults, the rollback only warns", async () => {
  const { deploy, run } = await start("docker");
  await deploy(rotated);
  expect((await run("stack rollback shop")).stderr).toContain(`Warning: ${reason}`);
});

test("a rollback of another variable asks nothing", async () => {
  const { deploy, run } = await start();
  await deploy({ environment: { POSTGRES_PASSWORD: "one", LEVEL: "debug" } });
  expect((await run("stack rollback shop")).stderr).not.toContain("Warning");
});

test("a failed update is rolled back automatically", async () => {
  const policy = { deploy: { update_config: { failure_action: "rollback" } } };
  const { deploy, readEnv } = await start("safe", policy);
  await deploy({ ...rotated, image: "db:exit-1" }, 8);
  expect(readEnv()).toContain("POSTGRES_PASSWORD=one");
});
