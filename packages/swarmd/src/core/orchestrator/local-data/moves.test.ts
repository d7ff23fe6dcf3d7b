import { listCopies } from "@swarmkit/spec/data-model";
import { moveRecords, newMove } from "@swarmkit/spec/local-data";
import { describe, expect, test } from "vitest";
import { StatefulWorld, toPolicyLabels } from "../../../testing/stateful-world.ts";
import { removeCopy } from "../../local-data/volume-copies.ts";
import { findRecord, putRecord, removeRecord } from "../../records/records.ts";
import { nodeStatusWaitMs } from "../../scheduler/dependency-gate.ts";

const onSource = ["1 node-1 RUNNING/RUNNING"];
const onTarget = ["1 node-2 RUNNING/RUNNING"];

function aDatabase(): StatefulWorld {
  const world = new StatefulWorld(3);
  world.deploy(1, { hasVolume: true, policies: { "sticky-volumes": "true" } });
  return world;
}

test("a move copies while the task runs, stops it, syncs, and binds the slot to the target", () => {
  const world = aDatabase();
  world.requestMove("node-2");
  expect(world.live()).toEqual([...onSource, "1 node-2 READY/READY"]);
  world.finishCopy();
  expect([world.move()?.phase, world.live()]).toEqual(["syncing", ["1 node-2 READY/READY"]]);
  world.finishCopy();
  expect([world.move()?.phase, world.live()]).toEqual(["done", onTarget]);
  world.force();
  expect(world.live()).toEqual(onTarget);
});

const failures: Record<string, (world: StatefulWorld) => void> = {
  "the copy fails": (world) => world.finishCopy("no space left on device"),
  "the target goes down": (world) => world.setNode("node-2", { state: "DOWN" }),
  "the target is drained": (world) => world.drain("node-2"),
  "the leader changes": (world) => world.changeLeader(),
  "a later release has led it into another phase": (world) => {
    const move = { ...(world.move() ?? newMove), phase: "later" as never };
    world.harness.change((transaction) => putRecord(transaction, moveRecords, "web.1", move));
    expect(world.move()?.phase).toBe("unknown");
    world.changeLeader();
  },
  "the service is updated": (world) => world.force(),
  "its record is removed": ({ harness }) =>
    harness.change((transaction) => removeRecord(transaction, moveRecords, "web.1")),
  "the user cancels": (world) => {
    const move = { ...(world.move() ?? newMove), error: "canceled" };
    world.harness.change((transaction) => putRecord(transaction, moveRecords, "web.1", move));
  },
};

describe.each(["copying", "syncing"])("during %s", (phase) => {
  test.each(Object.keys(failures))("the task stays on the source if %s", (failure) => {
    const world = aDatabase();
    world.requestMove("node-2");
    if (phase === "syncing") world.finishCopy();
    failures[failure]?.(world);
    expect(world.move()?.phase ?? "failed").toBe("failed");
    expect(world.live().filter((line) => !line.includes("SHUTDOWN/"))).toEqual(onSource);
  });
});

test("a task that does not start on the target returns to the source", () => {
  const world = aDatabase();
  world.workers.conductOf = ({ nodeId }) => (nodeId === "node-2" ? "fails" : "runs");
  world.requestMove("node-2");
  world.finishCopy();
  world.finishCopy();
  // It may have written on the target, so its volumes are copied back.
  expect(world.move()).toMatchObject({ sourceId: "node-2", targetId: "node-1" });
  world.finishCopy();
  world.finishCopy();
  expect([world.move()?.phase, world.live()]).toEqual(["failed", onSource]);
});

test.each(["FAILED", "COMPLETE"] as const)(
  "a task that has run and is %s keeps the target's data",
  (state) => {
    const world = aDatabase();
    world.requestMove("node-2");
    world.finishCopy();
    world.workers.conductOf = ({ nodeId }) => (nodeId === "node-2" ? "never-starts" : "runs");
    world.finishCopy();
    world.report(world.move()?.taskId ?? "", state);
    expect([world.move()?.phase, world.wanted().map(({ nodeId }) => nodeId)]).toEqual([
      "done",
      ["node-2"],
    ]);
  },
);

test("a task that crashes during the copy restarts on the source, and the move continues", () => {
  const world = aDatabase();
  world.requestMove("node-2");
  world.report(world.tasks()[0]?.id ?? "", "FAILED");
  world.harness.advance(5000);
  expect(world.live()).toEqual(["1 node-2 READY/READY", ...onSource]);
  world.finishCopy();
  // The restarted task counts against the budget for the monitor period.
  world.harness.advance(5000);
  world.finishCopy();
  expect(world.live()).toEqual(onTarget);
});

test("a task that is waiting for its restart is not restarted after the move", () => {
  const world = aDatabase();
  world.requestMove("node-2");
  world.report(world.tasks()[0]?.id ?? "", "FAILED");
  const waiting = world.wanted().find(({ nodeId }) => nodeId === "node-1");
  world.report(waiting?.id ?? "", "REJECTED");
  world.finishCopy();
  world.finishCopy();
  world.harness.advance(60_000);
  expect(world.live()).toEqual(onTarget);
});

test("a move fails if the slot's first task is rejected and its replacement runs elsewhere", () => {
  const world = new StatefulWorld(3);
  world.workers.conductOf = ({ nodeId }) => (nodeId === "node-1" ? "never-prepares" : "runs");
  world.deploy(1, { hasVolume: true, policies: { "sticky-volumes": "true" } });
  world.requestMove("node-2");
  world.setNode("node-1", { availability: "PAUSE" });
  world.report(world.tasks()[0]?.id ?? "", "REJECTED");
  world.harness.advance(60_000);
  expect([world.move()?.error, world.live()]).toEqual([
    "the task was restarted on another node",
    ["1 node-3 RUNNING/RUNNING"],
  ]);
});

test("only --no-copy moves a slot away from a node that is down", () => {
  const world = aDatabase();
  world.setNode("node-1", { state: "DOWN" });
  world.requestMove("node-2");
  expect(world.move()?.error).toContain("node-1, which has its volumes, was down");
  world.requestMove("node-2", { skipsCopy: true });
  world.force();
  expect(world.live()).toEqual(["1 node-1 SHUTDOWN/RUNNING", ...onTarget]);
});

test("a target that cannot run the task fails the move with the scheduler's reason", () => {
  const world = new StatefulWorld(2);
  world.deploy(1, { task: { placement: { constraints: ["node.id==node-1"] } } });
  world.requestMove("node-2");
  expect(world.move()?.error).toContain("constraints not satisfied");
  expect(world.wanted()).toHaveLength(1);
});

test("without volumes, a start-first task is never down", () => {
  const world = new StatefulWorld(2);
  world.deploy(1, { update: { order: "START_FIRST" } });
  world.workers.conductOf = () => "never-starts";
  world.requestMove("node-2");
  expect(world.live()).toEqual([...onSource, "1 node-2 RUNNING/READY"]);
  world.report(world.move()?.taskId ?? "", "RUNNING");
  expect([world.move()?.phase, world.live()]).toEqual(["done", onTarget]);
});

test("a volume that another task writes to is not moved", () => {
  const world = new StatefulWorld(2);
  const mounts = [{ type: "VOLUME", source: "shared", target: "/data" }] as const;
  world.deploy(2, { task: { container: { mounts } } });
  world.requestMove("node-2");
  expect(world.move()?.error).toContain("web.2 also writes to volume shared on node-2");
});

test("a drain moves volumes, also for a task that an earlier drain has stopped", () => {
  const world = aDatabase();
  world.drain("node-1");
  expect(world.live()).toEqual(["1 - RUNNING/PENDING"]);
  world.drain("node-1", { "drain-move-volumes": "true" });
  world.changeLeader();
  world.finishCopy();
  world.finishCopy();
  expect(world.live().filter((line) => !line.includes("SHUTDOWN/"))).toEqual(onTarget);
});

test("after a failed move, a drain neither repeats it nor stops the task", () => {
  const world = aDatabase();
  world.drain("node-1", { "drain-move-volumes": "true" });
  world.finishCopy("no space left on device");
  world.harness.advance(2 * 3_600_000);
  expect([world.move()?.phase, world.live()]).toEqual(["failed", onSource]);
});

describe("the users of one volume", () => {
  const site = { type: "VOLUME", source: "site", target: "/site" } as const;

  function aSite(policies = {}): StatefulWorld {
    const world = new StatefulWorld(3);
    for (const id of ["node-2", "node-3"]) world.setNode(id, { availability: "PAUSE" });
    world.deploy(1, { task: { container: { mounts: [site] } } });
    const container = { image: "proxy:1", mounts: [{ ...site, readonly: true }] };
    const annotations = { name: "proxy", labels: toPolicyLabels(policies) };
    const spec = { annotations, replicated: { replicas: 1 }, task: { container } };
    world.createService({ id: "service-2", spec });
    for (const id of ["node-2", "node-3"]) world.setNode(id, { availability: "ACTIVE" });
    world.drain("node-1", { "drain-move-volumes": "true" });
    return world;
  }
  const nodesOfReader = ({ harness }: StatefulWorld) =>
    harness.view
      .find("task", { by: "service", serviceId: "service-2" })
      .filter(({ desiredState }) => desiredState === "RUNNING")
      .map(({ nodeId }) => nodeId);

  test.each([{}, { "sticky-volumes": "true" }])(
    "a drain moves a reader with %o after its writer",
    (policies) => {
      const world = aSite(policies);
      world.harness.advance(3_600_000);
      expect(nodesOfReader(world)).toEqual(["node-1"]);
      world.finishCopy();
      world.finishCopy();
      expect(nodesOfReader(world)).toEqual([world.move()?.targetId]);
    },
  );

  test("a reader stays with a writer that could not be moved", () => {
    const world = aSite();
    world.finishCopy("no space left on device");
    world.harness.advance(3_600_000);
    expect(nodesOfReader(world)).toEqual(["node-1"]);
  });

  test("a replica that is scaled up again follows the volume that has moved", () => {
    const world = new StatefulWorld(3);
    for (const id of ["node-2", "node-3"]) world.setNode(id, { availability: "PAUSE" });
    world.deploy(2, {
      policies: { "sticky-volumes": "true" },
      task: { container: { mounts: [site] } },
    });
    for (const id of ["node-2", "node-3"]) world.setNode(id, { availability: "ACTIVE" });
    world.updateSpec(() => ({ replicated: { replicas: 1 } }));
    world.requestMove("node-2");
    world.finishCopy();
    world.finishCopy();
    world.updateSpec(() => ({ replicated: { replicas: 2 } }));
    expect(world.live()).toEqual([...onTarget, "2 node-2 RUNNING/RUNNING"]);
  });
});

test("a slot stays with its data if the target goes down after the handover", () => {
  const world = aDatabase();
  world.requestMove("node-2");
  world.finishCopy();
  world.workers.conductOf = ({ nodeId }) => (nodeId === "node-2" ? "never-starts" : "runs");
  world.finishCopy();
  world.setNode("node-2", { state: "DOWN" });
  world.harness.advance(60_000);
  expect(world.move()).toMatchObject({
    phase: "done",
    error: expect.stringContaining("before the task was running there"),
  });
  expect(world.live().filter((line) => line.includes("node-1"))).toEqual([]);
});

test.each([
  ["its copy fails", "no space", "failed too: no space"],
  ["the task fails on the source too", undefined, "the task did not start on the target"],
])("a move turns back only once, even if %s", (_, copyError, error) => {
  const world = aDatabase();
  world.workers.conductOf = () => "fails";
  world.requestMove("node-2");
  for (let copies = 0; copies < 3; copies += 1) world.finishCopy();
  world.finishCopy(copyError);
  expect(world.move()).toMatchObject({ phase: "failed", error: expect.stringContaining(error) });
});

describe("a job that writes to a volume", () => {
  const container = { mounts: [{ type: "VOLUME", source: "data-1", target: "/data" }] } as const;
  const job = { replicatedJob: { maxConcurrent: 1, totalCompletions: 1 }, task: { container } };

  test("finishes before the volume's last copy begins", () => {
    const world = aDatabase();
    world.createService({ id: "job", spec: { annotations: { name: "job" }, ...job } });
    world.requestMove("node-2");
    world.finishCopy();
    world.harness.advance(60_000);
    expect([world.move()?.phase, world.live()[0]]).toEqual(["copied", ...onSource]);
    world.report(world.tasks("job")[0]?.id ?? "", "COMPLETE");
    expect(world.move()?.phase).toBe("syncing");
  });

  test("fails a drain's move if no other node can run it", () => {
    const world = new StatefulWorld(1);
    world.workers.conductOf = () => "completes";
    world.createService({ spec: job });
    world.drain("node-1", { "drain-move-volumes": "true" });
    expect(findRecord(world.harness.view, moveRecords, "web.0")).toMatchObject({
      phase: "failed",
      error: "no other node can run the job",
    });
  });
});

test("a move waits for a dependency whose status a new leader does not trust yet", () => {
  const world = new StatefulWorld(2);
  world.createService({ id: "db", spec: { annotations: { name: "db" } } });
  world.deploy(1, { policies: { "depends-on": "db=started" } });
  world.harness.advance(60_000);
  world.changeLeader();
  world.requestMove("node-1");
  expect(world.move()).toMatchObject({ phase: "placing" });
  world.harness.advance(nodeStatusWaitMs);
  expect([world.move()?.phase, world.live()]).toEqual(["done", ["1 node-1 RUNNING/RUNNING"]]);
});

test("a move of a volume that the index lacks binds the slot to the target", () => {
  const world = aDatabase();
  world.requestMove("node-2");
  world.finishCopy();
  world.harness.change((tx) => removeCopy(tx, listCopies(tx)[0]));
  world.finishCopy();
  world.force();
  expect([world.move()?.phase, world.live()]).toEqual(["done", onTarget]);
});
