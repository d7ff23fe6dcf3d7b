// Tests how `up` changes a node's executor.
import { getCodec } from "@swarmkit/proto";
import type { TaskState } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aTask } from "../testing/builders.ts";
import { FakeSwarmHosts } from "../testing/fake-swarm-hosts.ts";
import { runSwarmctl } from "../testing/run-swarmctl.ts";

async function up(flags: string, executor: string, state: TaskState = "RUNNING") {
  const swarm = new FakeSwarmHosts(1, 1);
  swarm.member("w1").facts = { "up-executor": executor };
  const task = aTask("db", 1, { nodeId: "w1", spec: { container: {} }, status: { state } });
  swarm.tasks = [getCodec("Task").create(task)];
  const result = await runSwarmctl(`up m1 w1 ${flags}`, { hosts: swarm.access });
  return { ...result, restarts: swarm.restarts };
}

test.each([
  ["docker", "--setting executor=process"],
  ["docker", "--setting executor=process --dry-run"],
  ["process asked", "--setting executor=docker"],
])("a node that runs tasks with %s refuses %s", async (executor, flags) => {
  const stderr = expect.stringMatching(/w1: the executor cannot change.*swarmctl node drain w1/s);
  expect(await up(flags, executor)).toMatchObject({ exitCode: 1, restarts: [], stderr });
  expect(await up(flags, executor, "SHUTDOWN")).toMatchObject({ exitCode: 0 });
});

test.each([
  ["process asked", "--setting-rm executor", true],
  ["process asked", "--setting executor=auto", true],
  ["process asked", "--setting executor=process", false],
  ["process asked", "--setting log-level=debug", false],
  ["docker asked", "--setting-rm executor", false],
])("with %s, %s warns that the executor stays: %s", async (executor, flags, warns) => {
  const { exitCode, stderr } = await up(flags, executor);
  expect([exitCode, stderr.includes("w1: swarmd keeps the")]).toEqual([0, warns]);
});

test("a node whose swarmd is stopped must be started with its old executor before a drain", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  swarm.member("w1").facts = { "up-executor": "docker" };
  swarm.member("w1").pid = 0;
  const task = aTask("db", 1, { nodeId: "w1", spec: { container: {} } });
  swarm.tasks = [getCodec("Task").create(task)];
  const { stderr } = await runSwarmctl("up m1 w1 --setting executor=process", {
    hosts: swarm.access,
  });
  expect(stderr).toMatch(/swarmctl up w1 --setting executor=docker.*node drain w1/s);
});

test("an executor that swarmd has not read yet gets a warning that asks for a drain", async () => {
  const swarm = new FakeSwarmHosts(1, 1);
  await runSwarmctl("up m1 w1 --setting executor=process", { hosts: swarm.access });
  swarm.member("w1").facts = { "up-executor": "docker", "up-edited": "yes" };
  const { stderr } = await runSwarmctl("up m1 w1", { hosts: swarm.access });
  expect(stderr).toMatch(/w1: swarmd has not been restarted.*once its node is drained/);
});
