// Advice never starts with the step that loses data, and a slot's name means the task that fills it.
import type { DeepPartial, Mount, Node, Service, Task } from "@swarmkit/proto/types";
import type { TaskExplanation } from "@swarmkit/spec/problems";
import { expect, test } from "vitest";
import { aNode, aService, aTask, secondsAgo } from "../../testing/builders.ts";
import { fakeCluster, type Objects } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const volume = { type: "VOLUME", source: "pgdata", target: "/data" } as const;
const unmet = "scheduling constraints not satisfied on 2 nodes";
const unavailable = `${unmet}; 1 node not available for new tasks`;

async function why(wanted: string, objects: Objects): Promise<TaskExplanation> {
  const handlers = fakeCluster(objects);
  return JSON.parse((await runSwarmctl(`task why ${wanted} --format json`, { handlers })).stdout);
}

/** A database that has run on node a and now waits for a node. */
async function adviseOnDatabase(
  home: DeepPartial<Node>,
  reasons: string,
  { constraint = "node.hostname==a", mount = volume as DeepPartial<Mount> } = {},
): Promise<readonly string[]> {
  const spec = { container: { mounts: [mount] }, placement: { constraints: [constraint] } };
  const status = { state: "PENDING", err: `no suitable node (${reasons})` } as const;
  const meta = { createdAt: secondsAgo(9000) };
  const stopped = { state: "SHUTDOWN", container: { containerId: "c0ffee" } } as const;
  const tasks = [
    aTask("db", 1, { id: "old", spec, meta, desiredState: "SHUTDOWN", status: stopped }),
    aTask("db", 1, { id: "new", spec, status, nodeId: "" }),
  ];
  const nodes = [aNode("a", home), aNode("b"), aNode("c")];
  const explanation = await why("db", { nodes, services: [aService("db")], tasks });
  return explanation.reasons.map(({ remedy }) => remedy);
}

test.each<readonly [string, DeepPartial<Node>, string, RegExp]>([
  ["down", { status: { state: "DOWN" } }, unavailable, /^wait for a to come back/],
  ["drained", { spec: { availability: "DRAIN" } }, unavailable, /^run 'swarmctl node activate a'/],
  [
    "full",
    {},
    `${unmet}; insufficient resources on 1 node`,
    /^lower the reservations.*does not move with it/,
  ],
])("a pinned database whose node is %s keeps its constraint", async (_, home, reasons, first) => {
  expect(await adviseOnDatabase(home, reasons)).toEqual([
    expect.stringMatching(first),
    expect.stringMatching(
      /^keep the constraints: .* data \(volume pgdata\) is stored on a and does not move with it to another node;/,
    ),
  ]);
});

test("the advice restores a lost label on the node that has the data", async () => {
  const [first] = await adviseOnDatabase({}, unmet, { constraint: "node.labels.db==yes" });
  expect(first).toMatch(/^label the node .*'swarmctl node update a --label-add db=yes'/);
});

test.each<readonly [DeepPartial<Mount>, boolean]>([
  [{ type: "BIND", source: "/srv/db" }, true],
  [{ ...volume, volumeOptions: { driverConfig: { options: { type: "none" } } } }, true],
  [{ ...volume, volumeOptions: { driverConfig: { options: { type: "nfs4" } } } }, false],
  [{ type: "BIND", source: "/etc/localtime", readonly: true }, false],
  [{ type: "CLUSTER", source: "data" }, false],
])("the mount %j ties a task to its node: %s", async (mount, isTied) => {
  const [first, second] = await adviseOnDatabase({ status: { state: "DOWN" } }, unavailable, {
    mount,
  });
  expect(first).toMatch(/^wait for a/);
  expect(second).toMatch(isTied ? /^keep the constraints/ : /^change the constraints/);
});

test.each([
  ["failed to register layer: write /usr/bin/x: no space left on device", /disk is full/],
  ["failed to mount local volume: no such file or directory", /check the volume's options/],
  ["assigned node no longer meets constraints", /^make that node meet .* does not move with it/],
])("advice for %j", async (err, remedy) => {
  const spec = { container: { mounts: [volume] } };
  const tasks = [aTask("db", 1, { spec, status: { state: "REJECTED", err } })];
  const { reasons } = await why("db.1", { nodes: [aNode("a")], services: [aService("db")], tasks });
  expect(reasons[0]?.remedy).toMatch(remedy);
});

/** A start-first update of web.2, which has left the older task running. */
function updating(newer: DeepPartial<Task>, service: DeepPartial<Service> = {}): Objects {
  const spec = { container: { image: "web:2" } };
  return {
    nodes: [aNode("a")],
    services: [aService("web", service)],
    tasks: [
      aTask("web", 1),
      aTask("web", 2, { id: "older", meta: { createdAt: secondsAgo(9000) } }),
      aTask("web", 2, { id: "newer", meta: { createdAt: secondsAgo(60) }, spec, ...newer }),
    ],
  };
}

async function inspectSlot(objects: Objects): Promise<string> {
  const handlers = fakeCluster(objects);
  return (await runSwarmctl("task inspect web.2 --format {{.ID}}", { handlers })).stdout.trim();
}

test("after a rollback, a slot means its running task, and why reports the failure", async () => {
  const [timestamp, startedAt, completedAt] = [51, 50, 40].map(secondsAgo);
  const status = { state: "FAILED", err: "task: non-zero exit (3)", timestamp } as const;
  const updateStatus = { state: "ROLLBACK_COMPLETED", startedAt, completedAt } as const;
  const objects = updating({ desiredState: "SHUTDOWN", status }, { updateStatus });
  expect(await inspectSlot(objects)).toBe("older");
  expect((await why("web.2", objects)).taskId).toBe("older");
  for (const wanted of ["web", "web.1", "web.2"]) {
    const { reasons, summary } = await why(wanted, objects);
    expect(summary).toMatch(/^is running on a/);
    expect(reasons).toEqual([
      {
        why: "the last update of web was rolled back 40 seconds ago: the new version failed with exit code 3",
        remedy: "run 'swarmctl task logs newer' to see the logs",
        action: { kind: "task-logs", name: "newer" },
      },
    ]);
  }
});

test("during an update, a slot means its running task; why explains the pending one", async () => {
  const objects = updating({ status: { state: "PENDING" } });
  expect(await inspectSlot(objects)).toBe("older");
  expect((await why("web.2", objects)).taskId).toBe("newer");
});
