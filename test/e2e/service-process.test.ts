// Tests orchestration on a manager and two workers that run tasks as processes.

import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { json } from "node:stream/consumers";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import type { Task } from "../../packages/proto/gen/types.ts";
import { ControlCaller } from "../../scripts/lib/swarm/control-caller.ts";
import { TestSwarm } from "../lib/swarm/test-swarm.ts";
import { lasting, processWorkload } from "../lib/swarm/workload.ts";

const restartDelayMs = 1500;

/** The runtime for tasks of kind `wasm`. It prints its input. */
const runtime = `#!/bin/sh
echo "$SWARMKIT_PAYLOAD_TYPE $(cat "$SWARMKIT_PAYLOAD") $(cat "$SWARMKIT_FILES/run/secrets"/*)"
exec sleep 1000
`;

let swarm: TestSwarm;
let dir: string;
beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), "runtimes-"));
  const program = join(dir, "swarmkit-runtime-wasm");
  writeFileSync(program, runtime);
  chmodSync(program, 0o755);
  process.env["PATH"] += `${delimiter}${dir}`;
  swarm = await TestSwarm.start(processWorkload, 2);
});
afterEach(() => swarm.clear());
afterAll(async () => {
  await swarm?.destroy();
  rmSync(dir, { recursive: true });
});

test("a service scales up and down, and spreads over all nodes", async () => {
  const id = await swarm.create("scaled", 5);
  const five = await swarm.untilRunning(id, 5);
  expect(five.map(({ slot }) => slot)).toEqual([1, 2, 3, 4, 5]);
  expect(new Set(five.map(({ nodeId }) => nodeId)).size).toBe(3);
  const before = await swarm.observe();
  expect(
    await swarm.local.mustCtl("service", "update", "--detach", "scaled", "--replicas", "12"),
  ).toBe(`${id}\n`);
  await swarm.untilRunning(id, 12);
  const after = await swarm.observe();
  expect(after, "the first five go on").toEqual(expect.arrayContaining([...before]));
  expect(
    await swarm.local.mustCtl("service", "update", "--detach", "scaled", "--replicas", "2"),
  ).toBe(`${id}\n`);
  const two = await swarm.untilRunning(id, 2);
  expect(await rowsOf("scaled", two.length)).toEqual([id]);
  expect(await swarm.local.mustCtl("service", "remove", "scaled")).toBe("scaled\n");
  await swarm.untilEmpty();
});

/** Returns the IDs of the services that `service ls` shows with this name and `count/count` replicas. */
async function rowsOf(name: string, count: number): Promise<readonly string[]> {
  const table = await swarm.local.mustCtl("service", "ls");
  const rows = table.split("\n").map((line) => line.trim().split(/\s+/));
  const wanted = rows.filter(
    ([, cell, , replicas]) => cell === name && replicas === `${count}/${count}`,
  );
  return wanted.map(([id = ""]) => id);
}

test("a rolling update replaces one task at a time, and pauses on failure", async () => {
  const [, image] = swarm.workload.images;
  const id = await swarm.create("rolled", 4, "--update-parallelism", "1");
  const before = await swarm.untilRunning(id, 4);
  await swarm.local.mustCtl("service", "update", "--detach", "rolled", "--image", image);
  const counts: number[] = [];
  const rolled = await swarm.untilState("all tasks to have the new image", ({ tasks }) => {
    const running = tasks.filter(({ status }) => status.state === "RUNNING");
    counts.push(running.length);
    const isDone = running.length === 4 && running.every((task) => hasImage(task, image));
    return isDone ? running : undefined;
  });
  expect(Math.min(...counts), `RUNNING at each look: ${counts}`).toBeGreaterThanOrEqual(3);
  const old = ids(before);
  expect(ids(rolled).filter((taskId) => old.includes(taskId))).toEqual([]);
  await swarm.untilRunning(id, 4, (task) => hasImage(task, image));
  const failed = await swarm.ctl("service", "update", "rolled", "--command", "false");
  expect(failed, "an update that fails ends the waiting").toMatchObject({ status: 7 });
  expect(failed.stderr).toMatch(
    /^Error: service rolled is .*, and its update is paused: task \w+ failed/m,
  );
});

test("only a receiver that has asked for them gets the masked log lines of a crash", async () => {
  const texts: Record<string, string> = {};
  const server = createServer(async (request, response) => {
    texts[request.url ?? ""] ??= ((await json(request)) as { text: string }).text;
    response.end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const mustCtl = (...words: readonly string[]) => swarm.local.mustCtl(...words);
  for (const [name = "", ...flags] of [["plain"], ["quoting", "--log-lines"]]) {
    const file = join(dir, name);
    writeFileSync(file, `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}`);
    await mustCtl("notify", "add", "--delay", "2s", "--url-file", file, ...flags, name);
    onTestFinished(async () => void (await mustCtl("notify", "rm", name)));
  }
  const command = ["sh", "-c", "echo FATAL: bad token $TOKEN; exit 1"];
  const flags = ["--detach", "--name", "crash", "--env", "TOKEN=hush-hush-hush"];
  await mustCtl("service", "create", ...flags, "none", ...command);
  await expect
    .poll(() => texts, { timeout: 60_000 })
    .toEqual({
      "/plain": expect.stringMatching(/^crash is down.*\nWhy: .*\nWhat to do: /),
      "/quoting": expect.stringMatching(
        /^crash is down.*\nWhy: .*\nLog: FATAL: bad token \*{3}\nWhat to do: /,
      ),
    });
});

test("a killed task is replaced after the restart delay", async () => {
  const delay = ["--restart-delay", `${restartDelayMs}ms`];
  const id = await swarm.create("killed", 3, ...delay);
  const before = await swarm.untilRunning(id, 3);
  const victim = before[1] as Task;
  await swarm.workload.kill(swarm.traces, victim.id);
  const after = await swarm.untilState("a replacement to run", ({ tasks }) => {
    return tasks.find(
      (task) => task.slot === victim.slot && task.id !== victim.id && isRunning(task),
    );
  });
  const ended = (await swarm.tasks(id)).find((task) => task.id === victim.id);
  expect(ended?.status.state).toBe("FAILED");
  expect(ended?.status.err).toBe("task: non-zero exit (137)");
  const waitedMs = toMs(after) - toMs(ended as Task);
  expect(waitedMs).toBeGreaterThanOrEqual(restartDelayMs);
  expect(waitedMs).toBeLessThan(restartDelayMs + 10_000);
  const now = await swarm.untilRunning(id, 3);
  const others = before.filter((task) => task !== victim);
  expect(ids(now)).toEqual(expect.arrayContaining(ids(others)));
});

test("an unsatisfiable constraint leaves tasks PENDING, with the reason", async () => {
  const id = await swarm.create("nowhere", 2, "--constraint", "node.hostname==elsewhere");
  const reason = "no suitable node (scheduling constraints not satisfied on 3 nodes)";
  const [task] = await swarm.untilState("two tasks to have a reason", ({ tasks }) => {
    return tasks.length === 2 && tasks.every(({ status }) => status.err === reason)
      ? tasks
      : undefined;
  });
  expect(task?.status.state).toBe("PENDING");
  expect(await inspected(task?.id ?? "")).toMatchObject({
    "Last State": "PENDING",
    Error: reason,
  });
  expect(await swarm.observe()).toEqual([]);
  await swarm.local.mustCtl(
    "service",
    "update",
    "--detach",
    "nowhere",
    "--constraint",
    "node.hostname==worker-2",
  );
  const tasks = await swarm.untilRunning(id, 2);
  const nodes = await swarm.untilNodesReady();
  expect(tasks.map(({ nodeId }) => nodeId)).toEqual(Array(2).fill(nodes.get("worker-2")?.id));
});

/** Parses the output of `task inspect` into fields. */
async function inspected(taskId: string): Promise<Record<string, string>> {
  const text = await swarm.local.mustCtl("task", "inspect", taskId);
  const lines = text.split("\n").map((line) => /^\s*([^:]+?)\s*:\s*(.*?)\s*$/.exec(line));
  return Object.fromEntries(
    lines.flatMap((match) => (match === null ? [] : [[match[1], match[2]]])),
  );
}

test("draining a node moves its tasks, and activating it makes it schedulable again", async () => {
  const id = await swarm.create("moved", 6);
  const before = await swarm.untilRunning(id, 6);
  const drained = (await swarm.untilNodesReady()).get("worker-1")?.id ?? "";
  expect(before.filter(({ nodeId }) => nodeId === drained)).toHaveLength(2);
  await swarm.local.mustCtl("node", "drain", "worker-1");
  const moved = await swarm.untilRunning(id, 6, ({ nodeId }) => nodeId !== drained);
  const stayed = before.filter(({ nodeId }) => nodeId !== drained);
  expect(ids(moved)).toEqual(expect.arrayContaining(ids(stayed)));
  await swarm.local.mustCtl("node", "activate", "worker-1");
  await swarm.local.mustCtl("service", "update", "--detach", "moved", "--replicas", "9");
  const spread = await swarm.untilRunning(id, 9);
  expect(spread.filter(({ nodeId }) => nodeId === drained)).toHaveLength(3);
});

test("a global service runs on every node, and a job runs to completion", async () => {
  const [image] = swarm.workload.images;
  const create = async (name: string, ...words: readonly string[]): Promise<string> => {
    const flags = ["--name", name, "--image", image, ...words];
    return (await swarm.local.mustCtl("service", "create", ...flags)).trim();
  };
  const id = await create("everywhere", "--detach", "--mode", "global", ...lasting);
  const size = ["--replicas", "4", "--max-concurrent", "2"];
  await create("batch", "--mode", "replicated-job", ...size, "--command", "true");
  const everywhere = await swarm.untilRunning(id, 3);
  expect(new Set(everywhere.map(({ nodeId }) => nodeId)).size).toBe(3);
  // `service create` waits for a job to complete.
  expect(await swarm.local.mustCtl("service", "ls")).toContain("0/2 (4/4 completed)");
  await swarm.local.mustCtl("node", "drain", "worker-1");
  const others = await swarm.untilRunning(id, 2);
  expect(ids(everywhere)).toEqual(expect.arrayContaining(ids(others)));
  await swarm.local.mustCtl("node", "activate", "worker-1");
  await swarm.untilRunning(id, 3);
});

function hasImage(task: Task, image: string): boolean {
  return task.spec.container?.image === image;
}

function isRunning({ status, desiredState }: Task): boolean {
  return status.state === "RUNNING" && desiredState === "RUNNING";
}

function ids(tasks: readonly Task[]): string[] {
  return tasks.map(({ id }) => id).sort();
}

function toMs({ status }: Task): number {
  const { seconds = 0, nanos = 0 } = status.timestamp ?? {};
  return seconds * 1000 + nanos / 1e6;
}

test("a generic task is run by the node's runtime for its kind", async () => {
  const { controlSocket } = swarm.local.manager;
  const secret = await swarm.local.mustCtl("secret", "create", "key", "--file", "/etc/hostname");
  const caller = new ControlCaller({ socketPath: controlSocket, timeoutMs: 10_000 });
  const payload = { typeUrl: "example.com/module", value: Buffer.from("add 1 2") };
  const created = await caller.call("CreateService", {
    spec: {
      annotations: { name: "module" },
      replicated: { replicas: 1 },
      task: {
        generic: { kind: "wasm", payload },
        resourceReferences: [{ resourceId: secret.trim(), resourceType: "SECRET" }],
      },
    },
  });
  caller.close();
  expect(created.kind, JSON.stringify(created)).toBe("ok");
  const said = await swarm.until("the task to say what it was given", async () => {
    const logs = await swarm.local.mustCtl("service", "logs", "module");
    return logs === "" ? undefined : logs;
  });
  expect(said).toMatch(/ \| example.com\/module add 1 2 \S+\n$/);
});
