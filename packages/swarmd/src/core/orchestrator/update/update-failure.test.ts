import type { DeepPartial, ServiceSpec, Task, UpdateConfig } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aService, aVolume } from "../../../testing/builders.ts";
import {
  anOrchestratedWorld,
  aStartedWorld,
  type OrchestrationWorld,
} from "../../../testing/orchestration-world.ts";

const second = 1_000;
const old = "swarmkit-test:latest";

/** Tasks of the image `bad:1` fail. */
function aWorldWith(service: DeepPartial<ServiceSpec>, replicas = 4): OrchestrationWorld {
  const conductOf = (task: Task) => (imageOf(task) === "bad:1" ? "fails" : "runs");
  return aStartedWorld(replicas, { service, conductOf });
}

function withUpdate(update: DeepPartial<UpdateConfig>): OrchestrationWorld {
  return aWorldWith({ update: { parallelism: 1, ...update } });
}

function imageOf(task: Task): string {
  return task.spec.container?.image ?? "";
}

function images(world: OrchestrationWorld): readonly string[] {
  return world.wanted().map(imageOf);
}

/** The first task of this image that failed. */
function failedTask(world: OrchestrationWorld, image = "bad:1"): string | undefined {
  const failed = world.tasks().filter((task) => task.status.state === "FAILED");
  return failed
    .filter((task) => imageOf(task) === image)
    .map((task) => task.id)
    .toSorted()[0];
}

test("a failure pauses the update, and the rest of the slots keep their tasks", () => {
  const world = withUpdate({ failureAction: "PAUSE" });
  world.setImage("bad:1");
  world.harness.advance(60 * second);
  expect(images(world).slice(1)).toEqual([old, old, old]);
  expect(world.service().updateStatus).toMatchObject({
    state: "PAUSED",
    message: `update paused due to failure or early termination of task ${failedTask(world)}`,
  });
});

test("resubmitting the same spec resumes a paused update", () => {
  const world = withUpdate({ failureAction: "PAUSE" });
  world.setImage("bad:1");
  world.workers.conductOf = () => "runs";
  world.setImage("bad:1");
  world.harness.advance(60 * second);
  expect(images(world)).toEqual(["bad:1", "bad:1", "bad:1", "bad:1"]);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("with CONTINUE, failures are ignored", () => {
  const world = withUpdate({ failureAction: "CONTINUE", parallelism: 0 });
  world.setImage("bad:1");
  world.harness.advance(60 * second);
  expect(images(world)).toEqual(["bad:1", "bad:1", "bad:1", "bad:1"]);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("failures up to the ratio are tolerated", () => {
  const world = withUpdate({ maxFailureRatio: 0.25, parallelism: 4 });
  world.workers.conductOf = (task) =>
    imageOf(task) === "new:1" && task.slot === 1 ? "fails" : "runs";
  world.setImage("new:1");
  expect(world.service().updateStatus?.state).toBe("UPDATING");
  world.workers.conductOf = (task) =>
    imageOf(task) === "new:1" && task.slot < 3 ? "fails" : "runs";
  world.report(world.wanted().find((task) => task.slot === 2)?.id ?? "", "FAILED");
  expect(world.service().updateStatus?.state).toBe("PAUSED");
});

test("a task that exits within the monitor period fails the update", () => {
  const world = withUpdate({ parallelism: 0, monitor: { seconds: 30 } });
  world.setImage("new:1");
  world.harness.advance(29 * second);
  const [first] = world.wanted();
  world.report(first?.id ?? "", "COMPLETE");
  expect(world.service().updateStatus).toMatchObject({
    state: "PAUSED",
    message: `update paused due to failure or early termination of task ${first?.id}`,
  });
});

test("a task that exits after the monitor period is only restarted", () => {
  const world = withUpdate({ delay: { seconds: 20 }, monitor: { seconds: 30 } });
  world.setImage("new:1");
  world.harness.advance(31 * second);
  world.report(world.wanted()[0]?.id ?? "", "FAILED");
  world.harness.advance(300 * second);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("a task that is stopped because of its node does not fail the update", () => {
  const world = withUpdate({ parallelism: 0, monitor: { seconds: 30 } });
  world.setImage("new:1");
  world.setNode("node-1", { availability: "DRAIN" });
  world.harness.advance(60 * second);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("a failure rolls the service back to its previous spec", () => {
  const world = withUpdate({ failureAction: "ROLLBACK" });
  world.setImage("good:1");
  world.harness.advance(60 * second);
  const { specVersion } = world.service();
  world.setImage("bad:1");
  expect(world.service().updateStatus).toMatchObject({
    state: "ROLLBACK_STARTED",
    message: `update rolled back due to failure or early termination of task ${failedTask(world)}`,
  });
  expect(world.service()).toMatchObject({ specVersion, previousSpec: undefined });
  world.harness.advance(60 * second);
  expect(images(world)).toEqual(["good:1", "good:1", "good:1", "good:1"]);
  expect(world.service().updateStatus).toMatchObject({
    state: "ROLLBACK_COMPLETED",
    message: "rollback completed",
  });
});

test("a rollback uses the rollback's configuration", () => {
  const world = aWorldWith({
    update: { failureAction: "ROLLBACK", parallelism: 0 },
    rollback: { parallelism: 1, delay: { seconds: 10 } },
  });
  world.workers.conductOf = ({ id }) => (id === "t00005" ? "fails" : "runs");
  world.setImage("bad:1");
  const rolledBack = () => images(world).filter((image) => image === old).length;
  world.harness.advance(5 * second);
  const before = rolledBack();
  world.harness.advance(10 * second);
  expect(rolledBack()).toBe(before + 1);
  world.harness.advance(60 * second);
  expect(images(world)).toEqual([old, old, old, old]);
});

test.each(["PAUSE", "ROLLBACK"] as const)("a rollback that fails pauses (%s)", (failureAction) => {
  const world = aWorldWith({
    update: { failureAction: "ROLLBACK", parallelism: 0 },
    rollback: { failureAction, parallelism: 0 },
  });
  world.workers.conductOf = (task) => (Number(task.id.slice(1)) > 4 ? "fails" : "runs");
  world.setImage("bad:1");
  world.harness.advance(10 * second);
  expect(world.service().updateStatus).toMatchObject({
    state: "ROLLBACK_PAUSED",
    message: `rollback paused due to failure or early termination of task ${failedTask(world, old)}`,
  });
});

test("a user may roll back an update that has paused", () => {
  const world = withUpdate({ failureAction: "PAUSE" });
  world.setImage("bad:1");
  world.rollBack();
  world.harness.advance(60 * second);
  expect(images(world)).toEqual([old, old, old, old]);
  expect(world.service().updateStatus?.state).toBe("ROLLBACK_COMPLETED");
});

test("a start-first rollback keeps the tasks that never stopped", () => {
  const world = withUpdate({ failureAction: "ROLLBACK", order: "START_FIRST", parallelism: 0 });
  const before = world.wanted().map((task) => task.id);
  world.setImage("bad:1");
  world.harness.advance(60 * second);
  expect(world.wanted().map((task) => task.id)).toEqual(before);
});

test("a paused start-first update keeps only the new task once it runs", () => {
  const world = withUpdate({ failureAction: "PAUSE", order: "START_FIRST" });
  world.setImage("bad:1");
  expect(world.service().updateStatus?.state).toBe("PAUSED");
  world.workers.conductOf = () => "runs";
  world.harness.advance(60 * second);
  expect(images(world)).toEqual(["bad:1", old, old, old]);
});

test("a paused start-first update keeps the old task if the new one runs only briefly", () => {
  const world = withUpdate({ failureAction: "PAUSE", order: "START_FIRST" });
  world.setImage("bad:1");
  world.workers.conductOf = () => "runs";
  world.harness.advance(7 * second);
  const [kept, added] = world.wanted();
  expect([kept, added]).toMatchObject([{ slot: 1 }, { slot: 1, status: { state: "RUNNING" } }]);
  world.report(added?.id ?? "", "FAILED");
  world.workers.conductOf = (task) => (imageOf(task) === "bad:1" ? "fails" : "runs");
  world.harness.advance(60 * second);
  expect(world.wanted()).toContainEqual(kept);
});

test("a new leader finishes start-first replacements of a paused update", () => {
  const world = withUpdate({ failureAction: "PAUSE", order: "START_FIRST" });
  world.setImage("bad:1");
  world.workers.conductOf = () => "runs";
  world.harness.advance(7 * second);
  const leader = anOrchestratedWorld({ idPrefix: "u" });
  leader.harness.create("service", world.service());
  leader.harness.create("task", ...world.tasks());
  leader.harness.start();
  expect(images(leader)).toHaveLength(5);
  leader.harness.advance(60 * second);
  expect(images(leader)).toEqual(["bad:1", old, old, old]);
});

test("scaling keeps an update paused, and removes the tasks that are not running", () => {
  const world = withUpdate({ failureAction: "PAUSE" });
  world.setImage("bad:1");
  const { updateStatus } = world.service();
  world.scale(3);
  world.harness.advance(60 * second);
  expect(images(world)).toEqual([old, old, old]);
  expect(world.service().updateStatus).toEqual(updateStatus);
  world.setImage("new:1");
  world.harness.advance(60 * second);
  expect(images(world)).toEqual(["new:1", "new:1", "new:1"]);
});

test("a service that is scaled to one task after start-first has failed keeps one that runs", () => {
  for (const runsFor of [1, 4_000]) {
    const world = aWorldWith({ update: { order: "START_FIRST" } }, 2);
    world.setImage("bad:1");
    world.harness.advance(5 * second);
    world.workers.conductOf = () => "runs";
    world.harness.advance(runsFor);
    world.scale(1);
    world.workers.conductOf = (task) => (imageOf(task) === "bad:1" ? "fails" : "runs");
    for (const task of world.wanted())
      if (imageOf(task) === "bad:1") world.report(task.id, "FAILED");
    world.harness.advance(60 * second);
    expect(world.wanted().filter(({ status }) => status.state === "RUNNING")).toHaveLength(1);
  }
});

test("a rollback skips versions whose updates have failed", () => {
  for (const failureAction of ["PAUSE", "ROLLBACK"] as const) {
    const world = withUpdate({ failureAction: "PAUSE" });
    world.workers.conductOf = (task) => (imageOf(task).startsWith("bad") ? "fails" : "runs");
    world.setImage("good:1");
    world.harness.advance(60 * second);
    world.setImage("bad:1");
    world.harness.advance(60 * second);
    world.scale(5);
    world.updateSpec(({ task }) => ({
      task: { ...task, container: { image: "bad:2" } },
      update: { failureAction },
    }));
    world.harness.advance(60 * second);
    if (failureAction === "PAUSE") world.rollBack();
    world.harness.advance(60 * second);
    expect(images(world)).toEqual(["good:1", "good:1", "good:1", "good:1"]);
    expect(world.service().updateStatus?.state).toBe("ROLLBACK_COMPLETED");
  }
});

test("without a previous spec the update pauses instead of rolling back", () => {
  const world = withUpdate({ failureAction: "ROLLBACK" });
  world.workers.conductOf = () => "never-starts";
  world.setImage("bad:1");
  world.harness.patch("service", "service-1", { previousSpec: undefined });
  world.report(world.wanted()[0]?.id ?? "", "FAILED");
  expect(world.service().updateStatus?.state).toBe("PAUSED");
});

test.each([
  [
    "secret token",
    { container: { image: old, secrets: [{ secretId: "s", secretName: "token" }] } },
  ],
  ["config site", { container: { image: old, configs: [{ configId: "c", configName: "site" }] } }],
  ["network back", { networks: [{ target: "back" }] }],
  ["node host-9", { placement: { constraints: ["node.hostname==host-9"] } }],
  ["node abc", { placement: { constraints: ["node.role!=manager", "Node.ID == abc"] } }],
])("an update is not rolled back to a spec whose %s is gone", (what, needs) => {
  const world = withUpdate({ failureAction: "ROLLBACK" });
  const { spec } = world.service();
  const task = { ...spec.task, ...needs };
  const previousSpec = aService({ spec: { ...spec, task } }).spec;
  world.workers.conductOf = () => "never-starts";
  world.setImage("bad:1");
  world.harness.patch("service", "service-1", { previousSpec });
  world.report(world.wanted()[0]?.id ?? "", "FAILED");
  expect(world.service().updateStatus).toMatchObject({
    state: "PAUSED",
    message: expect.stringContaining(`: cannot roll back because ${what} has been removed`),
  });
});

test.each([
  ["data", undefined, "volume data has been removed"],
  ["data", { pendingDelete: true }, "volume data has been removed"],
  ["data", { spec: { annotations: { name: "other" } } }, "volume data has been removed"],
  ["group:fast", { spec: { group: "slow" } }, "every volume in group:fast has been removed"],
  ["data", {}, undefined],
  ["data", { spec: { availability: "DRAIN" } }, undefined],
  ["group:fast", { spec: { group: "fast" } }, undefined],
] as const)(
  "a rollback to cluster volume %s, given %j, is stopped by: %s",
  (source, volume, why) => {
    const world = withUpdate({ failureAction: "ROLLBACK" });
    const { spec } = world.service();
    const mounts = [
      { type: "VOLUME", source: "local", target: "/local" },
      { type: "CLUSTER", source, target: "/data" },
    ] as const;
    const task = { container: { image: old, mounts } };
    const previousSpec = aService({ spec: { ...spec, task } }).spec;
    if (volume !== undefined) world.harness.create("volume", aVolume(volume));
    world.workers.conductOf = () => "never-starts";
    world.setImage("bad:1");
    world.harness.patch("service", "service-1", { previousSpec });
    world.report(world.wanted()[0]?.id ?? "", "FAILED");
    expect(world.service().updateStatus).toMatchObject(
      why === undefined
        ? { state: "ROLLBACK_STARTED" }
        : { state: "PAUSED", message: expect.stringContaining(`roll back because ${why}`) },
    );
    expect(world.service().spec.task.container?.image).toBe(why === undefined ? old : "bad:1");
  },
);

test("a rollback to a spec that is pinned to an existing node starts", () => {
  const world = withUpdate({ failureAction: "ROLLBACK" });
  const { spec } = world.service();
  const constraints = [`node.id==${world.wanted()[0]?.nodeId}`, "node.hostname!=removed"];
  const task = { ...spec.task, placement: { constraints } };
  const previousSpec = aService({ spec: { ...spec, task } }).spec;
  world.workers.conductOf = () => "never-starts";
  world.setImage("bad:1");
  world.harness.patch("service", "service-1", { previousSpec });
  world.report(world.wanted()[0]?.id ?? "", "FAILED");
  expect(world.service().updateStatus?.state).toBe("ROLLBACK_STARTED");
});

test.each([
  ["INGRESS", "the ingress network has been removed"],
  ["HOST", "port 8080 is in use by service other"],
] as const)("an update is not rolled back to a port in %s mode when %s", (publishMode, why) => {
  const world = withUpdate({ failureAction: "ROLLBACK" });
  const port = { targetPort: 80, publishedPort: 8080 };
  const endpoint = { ports: [{ ...port, publishMode }] };
  const previousSpec = aService({ spec: { ...world.service().spec, endpoint } }).spec;
  world.workers.conductOf = () => "never-starts";
  world.setImage("bad:1");
  world.harness.patch("service", "service-1", { previousSpec });
  const spec = { annotations: { name: "other" }, replicated: { replicas: 0 } };
  world.harness.create("service", aService({ id: "other", spec, endpoint: { ports: [port] } }));
  world.report(world.wanted()[0]?.id ?? "", "FAILED");
  expect(world.service().updateStatus).toMatchObject({
    state: "PAUSED",
    message: expect.stringContaining(`: cannot roll back because ${why}`),
  });
});

test("a manual rollback that fails pauses and is not rolled forward", () => {
  const world = aWorldWith({ rollback: { failureAction: "ROLLBACK", parallelism: 0 } });
  world.setImage("new:1");
  world.workers.conductOf = (task) => (imageOf(task) === old ? "fails" : "runs");
  world.rollBack();
  expect(world.service().updateStatus?.state).toBe("ROLLBACK_PAUSED");
  expect(world.service().spec.task.container?.image).toBe(old);
});

test("a failure that is reported after the spec has changed does not stop the new update", () => {
  const world = withUpdate({});
  world.workers.conductOf = () => "never-starts";
  world.setImage("bad:1");
  world.workers.conductOf = () => "runs";
  const [failing] = world.wanted();
  world.reportUnheard(failing?.id ?? "", "FAILED");
  world.setImage("new:1");
  world.harness.advance(60 * second);
  expect(images(world)).toEqual(["new:1", "new:1", "new:1", "new:1"]);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("resubmitting the same spec turns a rollback into an update", () => {
  const rollback = { parallelism: 1, delay: { seconds: 1_000 } };
  const world = aWorldWith({ update: { parallelism: 0 }, rollback });
  world.setImage("new:1");
  world.rollBack();
  expect(images(world)).toEqual([old, "new:1", "new:1", "new:1"]);
  world.updateSpec(() => ({}));
  expect(images(world)).toEqual([old, old, old, old]);
});

test("a rollback refills slots that had terminated permanently", () => {
  const world = aWorldWith({ task: { restart: { condition: "NONE" } } }, 2);
  world.workers.conductOf = () => "never-starts";
  world.setImage("new:1");
  const other = world.wanted().find((task) => task.slot === 2);
  world.report(other?.id ?? "", "COMPLETE");
  expect(world.wanted().map((task) => task.slot)).toEqual([1]);
  world.workers.conductOf = () => "runs";
  world.rollBack();
  expect(images(world)).toEqual([old, old]);
});

const minute = 60 * second;

/** New tasks of the image `bad:1` find no node. */
function anUnplaceable(update: DeepPartial<UpdateConfig>, rest: DeepPartial<ServiceSpec> = {}) {
  const world = aWorldWith({ update: { parallelism: 1, ...update }, ...rest }, 2);
  world.updateSpec((spec) => ({
    task: {
      ...spec.task,
      container: { image: "bad:1" },
      placement: { constraints: ["node.id==x"] },
    },
  }));
  return world;
}

test("an unschedulable task stalls its update for ten minutes, and the status reports it", () => {
  const world = anUnplaceable({ order: "START_FIRST" });
  world.harness.advance(10 * minute - 1);
  expect(world.service().updateStatus?.message).toBe("update in progress");
  world.harness.advance(1);
  const task = world.wanted().find((candidate) => imageOf(candidate) === "bad:1");
  expect(world.service().updateStatus).toMatchObject({
    state: "PAUSED",
    message:
      `update paused due to failure or early termination of task ${task?.id}: ` +
      "no suitable node was found within 10 minutes (created)",
  });
  expect(images(world).filter((image) => image === old)).toHaveLength(2);
});

test("a new task may take an hour to start, to allow for slow pulls", () => {
  const world = withUpdate({ order: "START_FIRST" });
  world.workers.conductOf = () => "never-starts";
  world.setImage("slow:1");
  world.harness.advance(60 * minute - 1);
  expect(world.service().updateStatus?.state).toBe("UPDATING");
  world.harness.advance(1);
  expect(world.service().updateStatus?.message).toMatch(
    /: the task did not start within 60 minutes \(.*\)$/,
  );
});

test("an update that tolerates failures continues past a stalled task, and reports it", () => {
  const world = anUnplaceable({ failureAction: "CONTINUE", order: "START_FIRST" });
  world.harness.advance(10 * minute);
  expect(world.service().updateStatus?.message).toMatch(
    /^update continues without task t\d+: no suitable node was found within 10 minutes/,
  );
  world.harness.advance(11 * minute);
  expect(world.service().updateStatus?.state).toBe("COMPLETED");
});

test("a stalled task triggers a rollback like a failed one", () => {
  const world = anUnplaceable({ failureAction: "ROLLBACK" });
  world.harness.advance(11 * minute);
  expect(world.service().updateStatus?.state).toBe("ROLLBACK_COMPLETED");
  expect(images(world)).toEqual([old, old]);
});

test("resubmitting the same update resets the progress deadline", () => {
  const world = anUnplaceable({ order: "START_FIRST" });
  world.harness.advance(30 * minute);
  world.updateSpec(() => ({}));
  world.harness.advance(10 * minute - 1);
  expect(world.service().updateStatus?.state).toBe("UPDATING");
  world.harness.advance(1);
  expect(world.service().updateStatus?.state).toBe("PAUSED");
});

test("a new leader does not reset the progress deadline", () => {
  const world = anUnplaceable({ order: "START_FIRST" });
  const leader = anOrchestratedWorld({ idPrefix: "u" });
  leader.harness.create("service", world.service());
  leader.harness.create("task", ...world.tasks());
  leader.harness.advance(9 * minute);
  leader.harness.start();
  leader.harness.advance(1 * minute);
  expect(leader.service().updateStatus?.state).toBe("PAUSED");
});

test("an update that pauses while it resumes its slots starts no further slot", () => {
  const world = withUpdate({ order: "START_FIRST", parallelism: 2 });
  world.workers.conductOf = () => "never-starts";
  world.setImage("slow:1");
  const leader = anOrchestratedWorld({ idPrefix: "u" });
  leader.harness.create("service", world.service());
  leader.harness.create("task", ...world.tasks());
  // While nobody leads, one of the two new tasks comes to run, and the other one's time runs out.
  const isNew = (task: Task) => imageOf(task) === "slow:1";
  leader.report(leader.tasks().findLast(isNew)?.id ?? "", "RUNNING");
  leader.harness.advance(60 * minute);
  const before = leader.tasks();
  leader.harness.start();
  expect(leader.service().updateStatus?.state).toBe("PAUSED");
  expect(leader.tasks().map(({ id }) => id)).toEqual(before.map(({ id }) => id));
});
