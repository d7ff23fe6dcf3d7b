// Tests that secrets and configs get from the CLI to a container without leaking on the way.
import { randomUUID } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { callEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { findOnDisk, isInMemory } from "../base/find-secret.ts";
import { testEngine } from "../base/test-engine.ts";
import type { TestSwarm } from "./test-swarm.ts";
import { listContainers } from "./workload.ts";

/** Runs one task with a secret and a config on worker-1, and one without them on worker-2. */
export async function testSecrets(swarm: TestSwarm): Promise<void> {
  const secret = `secret-${randomUUID()}`;
  const [before, after] = [`config-${randomUUID()}`, `config-${randomUUID()}`];
  const template = `${after} {{.Node.Hostname}} {{secret "key"}}`;
  const templated = ["config", "create", "site-2", "--template-driver", "golang"];
  await Promise.all([
    createFrom(secret, ["secret", "create", "key"], swarm),
    createFrom(before, ["config", "create", "site-1"], swarm),
    createFrom(template, templated, swarm),
  ]);

  const on = (worker: string) => ["--constraint", `node.hostname==${worker}`];
  const files = ["--secret", "key", "--config", "source=site-1,target=/etc/site"];
  const id = await swarm.create("with-files", 1, ...on("worker-1"), ...files);
  const other = await swarm.create("without", 1, ...on("worker-2"));
  await swarm.untilRunning(other, 1);
  const [first] = await swarm.untilRunning(id, 1);
  expect(await read(swarm, first?.id)).toBe(`${secret}${before}`);

  const worker = swarm.local.nodes.find(({ name }) => name === "worker-1");
  if (worker === undefined) throw new Error("the swarm has no worker-1");
  await swarm.kill(worker);
  worker.start();
  await worker.waitUntilReady();
  expect(await read(swarm, first?.id), "after a restart of swarmd").toBe(`${secret}${before}`);
  const processOf = (name: string) =>
    swarm.local.nodes.find((node) => node.name === name)?.process?.pid ?? 0;
  await swarm.until("worker-1 to have the secret again", async () =>
    isInMemory(secret, processOf("worker-1")) ? true : undefined,
  );
  expect(isInMemory(secret, processOf("worker-2")), "worker-2 knows the secret").toBe(false);

  const change = ["--rm-config", "site-1", "--add-config", "site-2:/etc/site"];
  await swarm.local.mustCtl("service", "update", "--detach", "with-files", ...change);
  const [second] = await swarm.untilRunning(id, 1, (task) => task.id !== first?.id);
  expect(await read(swarm, second?.id)).toBe(`${secret}${after} worker-1 ${secret}`);

  // Also search for the service name, which is on disk, to prove that the search works.
  const values = [secret, before, after];
  const dirs = [swarm.directory, ...(await containerDirs(swarm))];
  expect(await findOnDisk(["with-files", ...values], dirs)).toEqual(new Set(["with-files"]));
  const answers = await engineAnswers(swarm);
  expect(values.filter((value) => answers.includes(value))).toEqual([]);
  const refused = await swarm.ctl("secret", "remove", "key");
  expect(refused.stderr).toContain("secret 'key' is in use by the following service: with-files");
  for (const name of ["with-files", "without"]) {
    await swarm.local.mustCtl("service", "remove", name);
  }
  await swarm.untilEmpty();
  await swarm.local.mustCtl("secret", "remove", "key");
  const left = readdirSync("/dev/shm").filter((name) =>
    swarm.traces.nodeIds.some((nodeId) => name.includes(nodeId)),
  );
  expect(left, "files of tasks that are gone").toEqual([]);
}

/** Creates a secret or config from a file, to keep the value off the command line. */
export async function createFrom(
  value: string,
  words: readonly string[],
  swarm: TestSwarm,
): Promise<void> {
  const dir = mkdtempSync("/dev/shm/swarmkit-test-");
  try {
    writeFileSync(join(dir, "value"), value);
    await swarm.local.mustCtl(...words, "--file", join(dir, "value"));
  } finally {
    rmSync(dir, { recursive: true });
  }
}

/** Reads the secret and the config inside the task's container. */
async function read(swarm: TestSwarm, taskId: string | undefined): Promise<string> {
  const containers = await listContainers(testEngine, swarm.traces.nodeIds);
  const found = containers.find(({ Labels }) => Labels["com.docker.swarm.task.id"] === taskId);
  const post = async (path: string, body: object) =>
    await callEngine(testEngine, { method: "POST", path, body });
  const Cmd = ["cat", "/run/secrets/key", "/etc/site"];
  const created = await post(`/containers/${found?.Id}/exec`, {
    AttachStdout: true,
    Tty: true,
    Cmd,
  });
  return await post(`/exec/${JSON.parse(created).Id}/start`, { Detach: false, Tty: true });
}

/** Returns the inspect output and logs of all the swarm's containers. */
async function engineAnswers(swarm: TestSwarm): Promise<string> {
  const containers = await listContainers(testEngine, swarm.traces.nodeIds);
  const paths = containers.flatMap(({ Id }) => [
    `/containers/${Id}/json`,
    `/containers/${Id}/logs?stdout=1&stderr=1`,
  ]);
  const answers = paths.map((path) => callEngine(testEngine, { method: "GET", path }));
  return (await Promise.all(answers)).join("\n");
}

/** Returns the directories of the containers' writable layers. */
async function containerDirs(swarm: TestSwarm): Promise<readonly string[]> {
  const containers = await listContainers(testEngine, swarm.traces.nodeIds);
  const infos = containers.map(async ({ Id }) =>
    JSON.parse(await callEngine(testEngine, { method: "GET", path: `/containers/${Id}/json` })),
  );
  return (await Promise.all(infos)).flatMap(({ GraphDriver }) => GraphDriver.Data?.UpperDir ?? []);
}
