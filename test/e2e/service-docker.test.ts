// Tests the service behavior that depends on Docker Engine. service-process.test.ts covers orchestration.
import { mkdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { callEngine, requestEngine } from "../../scripts/lib/engine/engine-api.ts";
import { hasEngineFor, testEngine } from "../lib/base/test-engine.ts";
import { testSecrets } from "../lib/swarm/secret-case.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { dockerWorkload, listContainers } from "../lib/swarm/workload.ts";

describe.runIf(hasEngineFor("services on a Docker engine"))("on a Docker engine", () => {
  let swarm: TestSwarm;
  beforeAll(async () => {
    swarm = await TestSwarm.start(await dockerWorkload(testEngine), 2);
  });
  afterEach(() => swarm.clear());
  afterAll(() => swarm?.destroy());

  test("containers run the service's image, and are removed with the service", async () => {
    const [image, other] = swarm.workload.images;
    const id = await swarm.create("imaged", 2);
    await swarm.untilRunning(id, 2);
    expect(await images()).toEqual([image, image]);
    await swarm.local.mustCtl("service", "update", "--detach", "imaged", "--image", other);
    await swarm.untilRunning(id, 2, ({ spec }) => spec.container?.image === other);
    expect((await images()).filter((name) => name === other)).toHaveLength(2);
    await swarm.local.mustCtl("service", "remove", "imaged");
    await swarm.until("no container to be left", async () =>
      (await images()).length === 0 ? true : undefined,
    );
    await swarm.untilEmpty();
  });

  async function images(): Promise<readonly string[]> {
    const containers = await listContainers(testEngine, swarm.traces.nodeIds);
    return containers.map(({ Image }) => Image);
  }

  test("secrets and configs reach only the containers that use them", () => testSecrets(swarm));

  test("flag values reach the container unchanged, and a named volume outlives its tasks", () =>
    testTypedValues(swarm));

  test("a task whose image cannot be pulled is rejected with the engine's error", async () => {
    const image = "127.0.0.1:1/no-such-image:1";
    const restart = ["--restart-condition", "none"];
    const id = await swarm.create("unknown", 1, "--image", image, ...restart);
    const task = await swarm.untilState("the task to be rejected", ({ tasks }) =>
      tasks.find(({ serviceId, status }) => serviceId === id && status.state === "REJECTED"),
    );
    const reason =
      `No such image: ${image} (it is not on this node, and pulling it failed: ` +
      `${await pullFailure(image)})`;
    expect(task.status.err).toBe(reason);
    const text = await swarm.local.mustCtl("task", "inspect", task.id);
    expect(/^ *Error *: (.*)$/m.exec(text)?.[1]).toBe(reason);
    const table = await swarm.local.mustCtl("task", "ls", "--all");
    expect(table.split("\n").find((line) => line.startsWith(task.id))).toMatch(/ REJECTED /);
  });
});

/** What the engine itself says. */
async function pullFailure(image: string): Promise<string> {
  const path = `/images/create?fromImage=${encodeURIComponent(image)}`;
  const { text } = await requestEngine(testEngine, { method: "POST", path });
  const lines = text.split("\n").filter((line) => line.trim() !== "");
  const messages = lines.map((line): { message?: string; error?: string } => JSON.parse(line));
  return messages.map(({ message, error }) => message ?? error ?? "").join("");
}

async function testTypedValues(swarm: TestSwarm): Promise<void> {
  const host = join(swarm.directory, "typed");
  mkdirSync(host);
  const name = `typed-${basename(swarm.directory).toLowerCase()}`;
  const path = `/volumes/${name}`;
  const script =
    "echo row >> /data/rows; cp /data/rows /host/rows; touch /read/x || echo refused > /host/read; " +
    'echo "$HOSTS, $JSON" > /host/env; trap "exit 0" TERM; sleep 100000 & wait';
  const words = ["service", "create", "--name", "typed", "--image", swarm.workload.images[0]];
  const mounts = ["--volume", `${name}:/data`, "--bind", `${host}:/host:rw,z`];
  const values = ["--env", "HOSTS=a:1,b:2", "--env", 'JSON={"a":1,"b":[2,3]}'];
  const command = ["--command", "sh", "--command", "-c", "--args", script];
  await swarm.local.mustCtl(
    ...words,
    ...mounts,
    "--bind",
    `${host}:/read:ro`,
    ...values,
    ...command,
  );
  const read = (file: string): string => readFileSync(join(host, file), "utf8");
  expect([read("rows"), read("read")]).toEqual(["row\n", "refused\n"]);
  expect(read("env")).toBe('a:1,b:2, {"a":1,"b":[2,3]}\n');
  await swarm.local.mustCtl("service", "update", "typed", "--env-add", "HOSTS=c,d=e");
  expect([read("rows"), read("env")]).toEqual(["row\nrow\n", 'c,d=e, {"a":1,"b":[2,3]}\n']);
  await swarm.local.mustCtl("service", "remove", "typed");
  await swarm.until("no container to be left", async () =>
    (await listContainers(testEngine, swarm.traces.nodeIds)).length === 0 ? true : undefined,
  );
  expect(await callEngine(testEngine, { method: "GET", path })).toContain(name);
  await callEngine(testEngine, { method: "DELETE", path });
}
