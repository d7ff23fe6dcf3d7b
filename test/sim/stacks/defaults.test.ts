// Switches the defaults of a swarm that has services.
import { expect, test } from "vitest";
import { toSwarmState } from "../../../packages/spec/src/swarm-state.ts";
import { describeSwitch } from "../../../packages/swarmctl/src/format/defaults.ts";
import { readObjects } from "../../../packages/swarmctl/src/hosts/up/swarm-node.ts";
import { DeployWorld } from "./deploy-world.ts";

async function start() {
  const world = new DeployWorld(1);
  const run = async (line: string, expectedCode = 0) => {
    const result = await world.run({ line });
    expect(result.exitCode, result.stderr).toBe(expectedCode);
    world.advance(10_000);
    return result;
  };
  for (const words of [
    "db --volume data:/data",
    "loose --volume other:/data --sticky-volumes=false",
    "cache --volume /cache --mount-role /cache=scratch",
    "app --volume /state",
    "web",
  ])
    await run(`service create -d --name ${words} box`);
  const listTasks = () => world.view.find("task", { by: "all" }).map(({ id }) => id);
  return { listTasks, node: world.view.find("node", { by: "all" }), run };
}

test("a switch names the affected services, and replaces no task", async () => {
  const { listTasks, run } = await start();
  const tasks = listTasks();
  const { stdout: preview } = await run("cluster update --defaults safe --dry-run");
  expect(preview).toContain("A backup saves every writable mount");
  expect(preview).toMatch(/instead of failing over: (app, )?db\n/);
  expect(preview).toContain("anonymous volumes will be kept: app\n");
  expect((await run("cluster inspect default")).stdout).toMatch(/^Defaults *: docker$/m);

  expect((await run("cluster update --defaults safe")).stderr).toBe(preview);
  expect((await run("cluster inspect default")).stdout).toMatch(/^Defaults *: safe$/m);
  const { stderr } = await run("cluster update --defaults docker");
  expect(stderr).toMatch(/without their data: (app, )?db\n/);
  expect(listTasks()).toEqual(tasks);
});

test("the older setting is reported when safe defaults override it", async () => {
  const { run } = await start();
  const warning = "--sticky-volumes=false has no effect";
  expect((await run("cluster update --sticky-volumes=false")).stderr).toBe("");
  expect((await run("cluster update --defaults safe")).stderr).toContain(warning);
  expect((await run("cluster update --sticky-volumes")).stderr).toBe("");
  expect((await run("cluster update --sticky-volumes=false")).stderr).toContain(warning);
  await run("cluster update --autolock --dry-run", 2);
});

test("up can describe a switch from what a host's commands print", async () => {
  const { node, run } = await start();
  const [cluster] = readObjects((await run("cluster ls --format json")).stdout);
  const service = readObjects((await run("service ls --format json")).stdout);
  const { stdout } = await run("cluster update --defaults safe --dry-run");
  const answers = { isComplete: true, volumes: [] };
  expect(describeSwitch(toSwarmState({ node, service }), cluster, "safe", answers)).toBe(stdout);
});
