// Follows a leader with every component, and checks which problems the scan finds from the commits alone.

import {
  currentKey,
  newBackupStatus,
  repositoryRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import { certificateRecords, noCertificate } from "@swarmkit/spec/gateway";
import { reportedLabels } from "@swarmkit/spec/labels";
import { moveRecords, newMove } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { aService, aTask, testEpoch } from "../../testing/builders.ts";
import {
  aCertificate,
  aRoutedSpec,
  createGatewayWorld,
  dayMs,
} from "../../testing/gateway-world.ts";
import { ReleaseWorld, versionOf } from "../../testing/release-world.ts";
import { addCertificate } from "../gateway/requests.ts";
import { ProblemScan } from "../problems/problem-scan.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { findResolution } from "./resolution.ts";

const minuteMs = 60_000;

/** The scan's own time stands still, so that its periodic refresh cannot hide a missed event. */
function follow({ harness }: ReleaseWorld): (spanMs?: number) => readonly string[] {
  const scan = new ProblemScan();
  let seenCount = 0;
  scan.step(harness.view, 0, harness.now);
  return (spanMs = minuteMs) => {
    harness.advance(spanMs);
    for (const event of harness.commits.slice(seenCount).flatMap(({ events }) => events))
      scan.mark(event);
    seenCount = harness.commits.length;
    return [...(scan.step(harness.view, 0, harness.now) ?? [])].flatMap(([key, verdict]) =>
      verdict === "undecided" ? [] : `${key}: ${verdict.title}: ${verdict.reasons[0]?.why}`,
    );
  };
}

test.each([
  ["PAUSE", /^release\/service-1: 1 of 2 replicas .*: its update failed: the new version failed/],
  [
    "ROLLBACK",
    /^release\/service-1: The previous version of web is still serving: .*new version failed/,
  ],
] as const)(
  "a failed update with %s is one problem until a release succeeds",
  (failureAction, problem) => {
    const world = new ReleaseWorld();
    const scan = follow(world);
    world.workers.conductOf = (task) => (versionOf(task) === "2" ? "fails" : "runs");
    world.create(2, {}, { update: { failureAction, parallelism: 1 } });
    expect(scan()).toEqual([]);
    world.setImage("web:2");
    expect(scan()).toEqual([expect.stringMatching(problem)]);
    world.setImage("web:3");
    expect(scan()).toEqual([]);
    world.rollBack();
    world.setImage("web:4");
    world.harness.advance(minuteMs);
    world.rollBack();
    expect(scan()).toEqual([]);
  },
);

test("a failed hook is a problem, and a running hook or waiting canaries are not", () => {
  const world = new ReleaseWorld();
  const scan = follow(world);
  world.create(2, { "pre-deploy": "migrate", "update-canary": "1" });
  expect(scan()).toEqual([]);
  world.report(world.runTask().id, "FAILED");
  expect(scan()).toEqual([expect.stringMatching(/^down\/.*pre-deploy hook failed/)]);
  for (const image of ["web:2", "web:3"]) {
    world.setImage(image);
    world.report(world.runTask().id, "COMPLETE");
    expect(scan()).toEqual([]);
  }
  expect(world.holdReason()).toBe("promotion");
});

test("failed cron runs are one problem until a run succeeds", () => {
  const world = new ReleaseWorld();
  const scan = follow(world);
  world.workers.conductOf = () => "fails";
  world.create(0, { cron: "*/10 * * * *" });
  expect(scan(25 * minuteMs)).toEqual([
    expect.stringMatching(/^cron\/service-1: Run web-\S+ of web has failed/),
  ]);
  world.workers.conductOf = () => "runs";
  expect(scan(10 * minuteMs)).toHaveLength(1);
  world.report(world.runTask().id, "COMPLETE");
  expect(scan()).toEqual([]);
});

test("a cron run that makes later runs skip is a problem until it finishes", () => {
  const world = new ReleaseWorld();
  const scan = follow(world);
  world.create(0, { cron: "* * * * *" });
  expect(scan(5 * minuteMs)).toEqual([]);
  expect(scan(10 * minuteMs)).toEqual([expect.stringContaining("Runs of web are being skipped")]);
  world.report(world.runTask().id, "COMPLETE");
  const { now, view } = world.harness;
  expect(findResolution(view, "cron/service-1", now - 1, now)).toBe("recovered");
  // A success from before the problem proves nothing.
  expect(findResolution(view, "cron/service-1", now + 1, now)).toBe("removed");
  expect(scan()).toEqual([]);
});

test("a stopped engine is one problem of its node", () => {
  const world = new ReleaseWorld();
  const scan = follow(world);
  world.create(6, {});
  world.describe("node-1", { [reportedLabels.engineDown]: "true" });
  expect(scan()).toEqual([expect.stringMatching(/^node\/node-1: .* cannot reach Docker Engine/)]);
  world.describe("node-1", {});
  expect(scan()).toEqual([]);
});

test("a task without its data is a problem until the user keeps the new data", () => {
  const world = new ReleaseWorld();
  const scan = follow(world);
  world.deploy(1, { hasVolume: true, policies: { "sticky-volumes": "false" } });
  const { nodeId } = world.taskOf(1);
  world.setNode(nodeId, { state: "DOWN" });
  world.harness.advance(minuteMs);
  world.harness.remove("node", nodeId);
  const problems = [
    expect.stringMatching(/^data\/service-1: Task web.1 is running without its data/),
  ];
  expect(scan()).toEqual(problems);
  world.force();
  expect(scan()).toEqual(problems);
  world.requestMove(world.taskOf(1).nodeId, { skipsCopy: true });
  expect(scan()).toEqual([]);
});

test.each([
  ["ANY", 8, 0, [/keeps failing: .* exit code 0/]],
  ["ANY", 8, 2, [/has exited: it exited with code 0/]],
  ["ANY", 60, 0, []],
  ["ON_FAILURE", 8, 0, []],
] as const)(
  "exit code 0 with the restart policy %s, %is, %i attempts",
  (condition, seconds, maxAttempts, problems) => {
    const world = new ReleaseWorld();
    const scan = follow(world);
    world.workers.conductOf = () => "completes";
    world.create(1, {}, { task: { restart: { condition, delay: { seconds }, maxAttempts } } });
    expect(scan(3 * minuteMs)).toEqual(problems.map((text) => expect.stringMatching(text)));
  },
);

test("a drain's failed move is a problem of the node until the drain is canceled", () => {
  const world = new ReleaseWorld();
  const scan = follow(world);
  world.deploy(1, { hasVolume: true, policies: { "sticky-volumes": "false" } });
  const { nodeId } = world.taskOf(1);
  world.label(nodeId, { "swarmkit.ts.drain-move-volumes": "true" });
  world.setNode(nodeId, { availability: "DRAIN" });
  expect(scan()).toEqual([]);
  world.harness.change((tx) => {
    const move = findRecord(tx, moveRecords, "web.1") ?? newMove;
    putRecord(tx, moveRecords, "web.1", { ...move, error: "disk full" });
  });
  expect(scan()).toEqual([expect.stringMatching(/cannot finish its drain: .*web.1.*disk full/)]);
  world.setNode(nodeId, { availability: "ACTIVE" });
  expect(scan()).toEqual([]);
});

test("a task that no node can take is a problem", () => {
  const world = new ReleaseWorld();
  const scan = follow(world);
  world.create(1, {}, { task: { placement: { constraints: ["node.labels.gpu==yes"] } } });
  expect(scan()).toEqual([
    expect.stringMatching(/^down\/service-1: web is down: task web.1 is waiting for a node/),
  ]);
  world.label("node-1", { gpu: "yes" });
  expect(scan()).toEqual([]);
});

test("a failed backup stays the same problem when it becomes overdue", () => {
  const world = new ReleaseWorld();
  const scan = follow(world);
  const put = (error: string, isOverdue: boolean): void =>
    world.harness.change((tx) => {
      putRecord(tx, repositoryRecords, currentKey, {
        id: "r",
        location: "/r",
        epoch: 0,
        prunedAt: 0,
        resumeAt: 0,
      });
      putRecord(tx, statusRecords, "db", {
        ...newBackupStatus,
        schedule: "@daily",
        error,
        isOverdue,
      });
    });
  put("no space", false);
  expect(scan()).toEqual(["backup-failed/db: The backup of db has failed: no space"]);
  put("no space", true);
  expect(scan()).toEqual(["backup-failed/db: The backup of db is overdue: no space"]);
  put("", false);
  expect(scan()).toEqual([]);
});

test("a failed order is a problem, and an uploaded certificate becomes one without an event", () => {
  const api = createGatewayWorld();
  api.resultOf("CreateService", { spec: aRoutedSpec("web", "a.example.com:80,b.example.com:80") });
  api.change((tx) => addCertificate(tx, "own", aCertificate("a.example.com")));
  const failed = {
    ...noCertificate,
    name: "b.example.com",
    problem: "no DNS record",
    acmeRevision: 1,
  };
  api.change((tx) => putRecord(tx, certificateRecords, "acme/b.example.com", failed));
  const scan = new ProblemScan();
  const findAt = (now: number): readonly string[] =>
    [...(scan.step(api.store.view(), now, now)?.keys() ?? [])].filter((key) =>
      key.startsWith("certificate/"),
    );
  expect(findAt(testEpoch)).toEqual(["certificate/acme/b.example.com"]);
  expect(findAt(testEpoch + 80 * dayMs)).toContain("certificate/uploaded/own");
});

test("a round pauses in a large swarm, and later rounds read only the services that have changed", () => {
  const { harness } = new ReleaseWorld();
  harness.changeLeader([], 0);
  for (let index = 0; index < 30; index += 1) {
    const serviceId = `s${index}`;
    harness.create(
      "service",
      aService({ id: serviceId, spec: { annotations: { name: serviceId } } }),
    );
    harness.create(
      "task",
      ...Array.from({ length: 100 }, (_, slot) =>
        aTask({
          id: `${serviceId}-${slot}`,
          serviceId,
          slot,
          nodeId: "node-1",
          status: { state: "RUNNING" },
        }),
      ),
    );
  }
  const scan = new ProblemScan();
  const isComplete = (now: number): boolean =>
    scan.step(harness.view, now, harness.now) !== undefined;
  expect([isComplete(0), isComplete(0)]).toEqual([false, true]);
  scan.mark({ table: "task", kind: "create", object: harness.get("task", "s1-1") });
  expect(isComplete(minuteMs)).toBe(true);
});
