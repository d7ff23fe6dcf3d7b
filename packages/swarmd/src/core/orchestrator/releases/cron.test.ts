import { cronRecords, newCron } from "@swarmkit/spec/releases";
import { expect, test } from "vitest";
import { aNode } from "../../../testing/builders.ts";
import { countingIds } from "../../../testing/orchestration-world.ts";
import { ReleaseWorld } from "../../../testing/release-world.ts";
import { removeService } from "../../control/services.ts";
import { findRecord, putRecord } from "../../records/records.ts";
import { skipRunsBeforeRestore } from "./cron.ts";
import { ReleaseManager } from "./release-manager.ts";

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;

function aCronWorld(
  policies: Record<string, string> = {},
  conduct: "completes" | "runs" | "fails" = "completes",
) {
  const world = new ReleaseWorld();
  world.workers.conductOf = () => conduct;
  // Start one second into a day.
  world.harness.advance(24 * hourMs - (world.harness.now % (24 * hourMs)) + 1000);
  world.create(0, { cron: "*/10 * * * *", ...policies });
  return world;
}

const recordOf = (world: ReleaseWorld) =>
  findRecord(world.harness.view, cronRecords, "service-1") ?? newCron;
const timeOf = (timeMs: number) => new Date(timeMs).toISOString().slice(11, 16);
const describeRuns = (world: ReleaseWorld) =>
  world.runs().map((run) => `${timeOf(run.plannedAt || run.startedAt)} ${run.result}`);

/** Runs only the release manager, with a time of day that the test can set. */
function withSettableClock(world: ReleaseWorld) {
  let offsetMs = 0;
  const wallNow = () => world.harness.now + offsetMs;
  world.harness.changeLeader([new ReleaseManager({ ids: countingIds("r"), wallNow })], 0);
  return (jumpMs: number) => {
    offsetMs += jumpMs;
    world.harness.advance(15_000);
  };
}

test("a job runs at its times and not at creation, and its history is bounded", () => {
  const world = aCronWorld();
  expect(world.runs()).toEqual([]);
  world.harness.advance(10 * minuteMs);
  expect(world.runs()[0]?.name).toMatch(/^web-\d{8}-001000$/);
  world.workers.conductOf = () => "fails";
  world.harness.advance(10 * minuteMs);
  world.workers.conductOf = () => "completes";
  world.harness.advance(5 * hourMs);
  expect(describeRuns(world)).toEqual([
    "00:20 failed",
    "05:00 succeeded",
    "05:10 succeeded",
    "05:20 succeeded",
  ]);
  expect([world.harness.view.count("service"), world.harness.view.count("task")]).toEqual([5, 4]);
});

test("a leader change repeats no run, and forbids overlap across it", () => {
  const world = aCronWorld({}, "runs");
  for (let round = 0; round < 3; round += 1) {
    world.harness.advance(10 * minuteMs);
    world.changeLeader();
  }
  expect(describeRuns(world)).toEqual(["00:10 running"]);
  expect([timeOf(recordOf(world).skippedAt), recordOf(world).skipReason]).toEqual([
    "00:30",
    `${world.runs()[0]?.name} had not finished`,
  ]);
  expect(() => world.request("run")).toThrow("is still running as web-");
});

test.each([
  ["lost", 0],
  ["running", 1],
])(
  "a restore repeats no run, and one from the backup is %s with %i tasks left",
  (result, count) => {
    const world = aCronWorld({ "cron-overlap": "allow" }, "runs");
    world.harness.advance(11 * minuteMs);
    const { id, serviceId } = world.runTask();
    world.harness.changeLeader([], 0);
    world.harness.advance(24 * minuteMs);
    world.harness.change((tx) => {
      if (count === 0) tx.remove("task", id);
      skipRunsBeforeRestore(tx, world.harness.now);
    });
    world.changeLeader();
    world.harness.advance(10 * minuteMs);
    expect(describeRuns(world)).toEqual([`00:10 ${result}`, "00:40 running"]);
    expect([world.tasks(serviceId).length, timeOf(recordOf(world).skippedAt)]).toEqual([
      count,
      "00:30",
    ]);
  },
);

test("allowed overlap has a limit", () => {
  const world = aCronWorld({ "cron-overlap": "allow" }, "runs");
  world.harness.advance(5 * hourMs);
  expect([world.runs().length, recordOf(world).skipReason]).toEqual([
    20,
    "20 runs had not finished",
  ]);
});

test("a replacing run waits until the old one has stopped", () => {
  const world = aCronWorld({ "cron-overlap": "replace" });
  world.workers.conductOf = () => "never-stops";
  world.harness.advance(21 * minuteMs);
  expect(describeRuns(world)).toEqual(["00:10 replaced"]);
  world.report(world.runTask().id, "SHUTDOWN");
  expect(describeRuns(world)).toEqual(["00:10 replaced", "00:20 running"]);
});

test("a run that exceeds its timeout is stopped, and reports what it waited for", () => {
  const world = aCronWorld({ "cron-timeout": "1m" }, "runs");
  for (const id of ["node-1", "node-2", "node-3"]) world.setNode(id, { availability: "PAUSE" });
  world.harness.advance(12 * minuteMs);
  expect(world.runs()).toMatchObject([
    { result: "timed-out", error: expect.stringContaining("no suitable node") },
  ]);
  expect(world.runTask().desiredState).toBe("SHUTDOWN");
});

test.each(["timed out", "was removed"])(
  "a manual run does not overlap one that %s and is stopping",
  (cause) => {
    const world = aCronWorld({ "cron-timeout": "1m" });
    world.workers.conductOf = () => "never-stops";
    world.request("run");
    world.harness.advance(10_000);
    const { id, serviceId } = world.runTask();
    if (cause === "was removed") world.call((tx) => removeService({ serviceId }, tx));
    world.harness.advance(minuteMs);
    expect(() => world.request("run")).toThrow("try again when its tasks have stopped");
    world.report(id, "SHUTDOWN");
    world.request("run");
    expect(world.runs().at(-1)).toMatchObject({ result: "running" });
  },
);

test("a failed run is retried only on request", () => {
  const world = aCronWorld({}, "fails");
  world.harness.advance(11 * minuteMs);
  expect(world.tasks(world.runTask().serviceId)).toHaveLength(1);
  world.updateSpec(({ task }) => ({
    task: { ...task, restart: { condition: "ON_FAILURE", maxAttempts: 2 } },
  }));
  world.harness.advance(10 * minuteMs);
  expect(world.tasks(world.runTask().serviceId)).toHaveLength(3);
  expect(describeRuns(world)).toEqual(["00:10 failed", "00:20 failed"]);
});

test("a finished global run does not start on a node that joins later", () => {
  const world = aCronWorld({ "cron-tasks": "global" });
  world.harness.advance(11 * minuteMs);
  world.harness.create("node", aNode({ id: "node-4" }));
  expect([describeRuns(world), world.tasks(world.runTask().serviceId).length]).toEqual([
    ["00:10 succeeded"],
    3,
  ]);
});

test("after a jump forward, only the latest missed time runs, and only within the window", () => {
  const world = aCronWorld({ cron: "0 */6 * * *", "cron-overlap": "allow" });
  const jump = withSettableClock(world);
  jump(18.5 * hourMs);
  expect([describeRuns(world), timeOf(recordOf(world).skippedAt)]).toEqual([
    ["18:00 running"],
    "06:00",
  ]);
  jump(7 * hourMs);
  expect(world.runs()).toHaveLength(1);
  expect(recordOf(world).skipReason).toBe("it could not start within its window");
});

test("a clock that goes back repeats nothing, unless it was wrong by more than a day", () => {
  const world = aCronWorld({ "cron-overlap": "allow" });
  const jump = withSettableClock(world);
  world.harness.advance(20 * minuteMs);
  jump(-15 * minuteMs);
  world.harness.advance(20 * minuteMs);
  expect(describeRuns(world)).toEqual(["00:10 running", "00:20 running"]);
  jump(365 * 24 * hourMs);
  jump(-365 * 24 * hourMs);
  world.harness.advance(10 * minuteMs);
  expect(describeRuns(world).at(-1)).toBe("00:30 running");
});

test("a job that was created while the clock was ahead runs at the corrected times", () => {
  const world = aCronWorld({ cron: "0 12 * * *" });
  const jump = withSettableClock(world);
  jump(2 * hourMs);
  world.setPolicies({ cron: "*/10 * * * *" });
  jump(-2 * hourMs);
  world.harness.advance(10 * minuteMs);
  expect(describeRuns(world)).toEqual(["00:10 running"]);
});

test("a corrected clock runs the times that it had jumped over, and no time twice", () => {
  const world = aCronWorld({ "cron-overlap": "allow" });
  const jump = withSettableClock(world);
  const times = () => world.runs().map(({ plannedAt }) => timeOf(plannedAt));
  world.harness.advance(10 * minuteMs);
  jump(30 * minuteMs);
  world.harness.advance(10 * minuteMs);
  expect(times()).toEqual(["00:10", "00:40", "00:50"]);
  jump(-45 * minuteMs);
  world.harness.advance(15 * minuteMs);
  expect(times().sort()).toEqual(["00:10", "00:20", "00:40", "00:50"]);
  jump(-15 * minuteMs);
  world.harness.advance(55 * minuteMs);
  expect(times().sort()).toEqual(["00:10", "00:20", "00:30", "00:40", "00:50", "01:00"]);
});

test("a changed schedule counts from the change, and other changes keep the next time", () => {
  const world = aCronWorld({ cron: "0 12 * * *" });
  world.harness.advance(90 * minuteMs);
  world.setPolicies({ cron: "0 1,3 * * *" });
  world.setImage("web:2");
  expect([world.runs(), timeOf(recordOf(world).nextAt)]).toEqual([[], "03:00"]);
  world.setPolicies({ cron: "none" });
  world.harness.advance(24 * hourMs);
  expect([world.runs(), recordOf(world)]).toEqual([[], newCron]);
});

test.each([
  ["too early", 1],
  ["too late", 48],
])("a next time that an earlier release computed %s is corrected", (_, hours) => {
  const world = aCronWorld({ cron: "0 12 * * *" });
  const record = { ...recordOf(world), rules: 0, nextAt: world.harness.now + hours * hourMs };
  world.harness.change((tx) => putRecord(tx, cronRecords, "service-1", record));
  world.changeLeader();
  world.harness.advance(13 * hourMs);
  expect(describeRuns(world)).toEqual(["12:00 succeeded"]);
});

test("the record of a step without a range has the form that an earlier release can evaluate", () => {
  const world = aCronWorld({ cron: "0/15 * * * *" });
  world.harness.advance(30 * minuteMs);
  expect(describeRuns(world)).toEqual(["00:15 succeeded", "00:30 succeeded"]);
  expect(recordOf(world).expression).toBe("*/15 * * * *");
});

test("a run cannot be updated, and removing the job removes its runs and records", () => {
  const world = aCronWorld();
  world.request("run");
  expect(() => world.setImage("web:2", world.runTask().serviceId)).toThrow(
    "is one run of a cron job",
  );
  world.setImage("web:2");
  world.call((tx) => removeService({ serviceId: "service-1" }, tx));
  world.harness.advance(minuteMs);
  const { view } = world.harness;
  expect([view.count("service"), view.count("task"), view.count("resource")]).toEqual([0, 0, 0]);
});

test("a job can be removed even if its runs together exceed a Raft entry", () => {
  const world = new ReleaseWorld();
  const container = {
    image: "web:1",
    env: ["A", "B", "C"].map((name) => `${name}=${"x".repeat(100_000)}`),
  };
  world.create(0, { cron: "@daily", "cron-overlap": "allow" }, { task: { container } });
  for (let count = 0; count < 6; count += 1) world.request("run");
  expect(world.runs()).toHaveLength(6);
  world.call((tx) => removeService({ serviceId: "service-1" }, tx));
  const { view } = world.harness;
  expect([view.count("service"), view.count("resource")]).toEqual([0, 0]);
});

test.each([
  [1, { cron: "@daily" }, 'must have 0 replicas: use --replicas 0, or "replicas: 0"'],
  [0, { cron: "0 0 30 2 *" }, "that date never occurs"],
  [0, { cron: "@daily", "cron-zone": "Mars/Olympus" }, "it is not a known time zone"],
  [0, { cron: "@daily", "cron-zone": "BST" }, "it is an ambiguous abbreviation"],
  [0, { cron: "0 */24 * 3 0L", "cron-zone": "Asia/Beirut" }, "never matches in its time zone"],
  [0, { "cron-zone": "Europe/Berlin" }, "has no effect without a schedule"],
  [0, { cron: "@daily", "pre-deploy": "migrate" }, "does not apply to a cron job"],
  [1, { "pre-deploy": "a && b" }, "no shell interprets the &&"],
])("%d replicas with %o are refused", (replicas, policies, message) => {
  expect(() => new ReleaseWorld().create(replicas, policies)).toThrow(message);
});
