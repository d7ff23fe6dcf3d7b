import type { DeepPartial, TaskStatus } from "@swarmkit/proto/types";
import { currentKey, firstLineage, lineageRecords } from "@swarmkit/spec/backups";
import { noDeployment } from "@swarmkit/spec/deployments";
import { reportedLabels } from "@swarmkit/spec/labels";
import { deploymentRecords } from "@swarmkit/spec/records";
import { stackRecords } from "@swarmkit/spec/releases";
import { stackLabel } from "@swarmkit/spec/stack";
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { NotifierWorld } from "../../testing/notifier-world.ts";
import { countingIds } from "../../testing/orchestration-world.ts";
import { listSeeds } from "../../testing/seeds.ts";
import { createPrng } from "../lib/prng.ts";
import { toTimestamp } from "../lib/time.ts";
import { ProblemScan } from "../problems/problem-scan.ts";
import { findRecord, putRecord } from "../records/records.ts";
import { queuedMessagesMax } from "./announcer.ts";
import { type Delivery, messageAgeMsMax } from "./courier.ts";
import { recordAcceptedSample, removeReceiver } from "./receivers.ts";
import { receiverRecords } from "./records.ts";
import { announceRestore } from "./restore.ts";

const minuteMs = 60_000;

describe("with random faults and leader changes", () => {
  test.each(listSeeds("0+5"))("seed %i: every problem opens once and closes once", (seed) => {
    const random = createPrng(seed);
    const below = (count: number): number => Math.floor(random() * count);
    const world = new NotifierWorld(4, "json", "alertmanager");
    const { harness } = world;
    let changeCount = 0;
    for (let step = 0; step < 1500; step += 1) {
      const [dice, job] = [random(), world.running[below(2)]];
      if (dice < 0.03)
        world.setNode(below(4), (["READY", "DOWN", "UNKNOWN"] as const)[below(3)] ?? "READY");
      else if (dice < (harness.inFlightCount > 0 ? 0.2 : 0.035)) {
        // A request may arrive although its leader never learns the result.
        world.received.push(...world.running.filter(() => random() < 0.5));
        world.changeLeader(below(harness.inFlightCount + 1));
        changeCount += 1;
      } else if (dice < 0.45) harness.commitNext();
      else if (dice < 0.6 && job) world.finish(job, ["down", "rejected"][below(5)]);
      else world.tick(below(8000));
    }
    world.setNode(0, "DOWN");
    world.run(15 * minuteMs);
    expect(
      world
        .summary()
        .join(" ")
        .match(/[+-]n0/g)
        ?.at(-1),
    ).toBe("+n0");
    for (let index = 0; index < 4; index += 1) world.setNode(index, "READY");
    world.run(90 * minuteMs, undefined, 30_000);
    for (const format of ["json", "alertmanager"]) {
      const all = world.messages(format);
      const unique = [...new Map(all.map((it) => [it.messageId, it])).values()];
      expect(all.length - unique.length).toBeLessThanOrEqual(changeCount);
      const open = new Map<string, string>();
      for (const { closedAt, id, name } of unique.flatMap(({ notices }) => notices)) {
        expect(open.get(name)).toBe(closedAt === 0 ? undefined : id);
        if (closedAt === 0) open.set(name, id);
        else open.delete(name);
      }
      expect(open.size).toBe(0);
      expect(world.status(format)).toMatchObject({
        state: "ok",
        openProblems: 0,
        queuedMessages: 0,
      });
    }
  });
});

test("a short problem is not reported, and problems that begin together share a message", () => {
  const world = new NotifierWorld(3, "json");
  world.setNode(0, "DOWN");
  world.run(20_000);
  world.setNode(0, "READY");
  world.run(minuteMs);
  world.setNode(1, "DOWN");
  world.run(5000);
  world.setNode(2, "DOWN");
  world.run(minuteMs);
  expect(world.summary()).toEqual(["+n1 +n2"]);
});

test("a node that flaps for a day causes few messages", () => {
  const world = new NotifierWorld(1, "json");
  for (let round = 0; round < 144; round += 1) {
    world.setNode(0, round % 2 === 0 ? "DOWN" : "READY");
    world.run(10 * minuteMs, undefined, 30_000);
  }
  expect(world.summary()).toEqual(["+n0", "-n0", "+n0", "-n0", "+n0"]);
});

test("a lost node is announced together with the services that it takes down", () => {
  const world = new NotifierWorld(1, "json");
  const createdAt = world.harness.now;
  const ids = Array.from({ length: 50 }, (_, index) => `s${index}`);
  for (const id of ids) {
    world.harness.create("service", aService({ id, spec: { annotations: { name: id } } }));
    world.harness.create(
      "task",
      aTask({
        id: `${id}-old`,
        serviceId: id,
        nodeId: "n0",
        desiredState: "SHUTDOWN",
        status: { state: "RUNNING" },
      }),
    );
    world.harness.advance(1);
    world.harness.create(
      "task",
      aTask({
        id: `${id}-new`,
        serviceId: id,
        status: { state: "PENDING", err: "no suitable node" },
      }),
    );
  }
  world.setNode(0, "DOWN");
  world.run(5 * minuteMs);
  expect(world.summary().map((line) => line.split(" ").length)).toEqual([50, 1]);
  const [node, ...services] = world.messages().flatMap(({ notices }) => notices);
  expect(node?.name).toBe("n0");
  expect(node?.openedAt).toBeLessThanOrEqual(createdAt + minuteMs);
  for (const { name, title } of services) expect(title).toContain(`${name} is down`);
  world.harness.remove("node", "n0");
  world.run(5 * minuteMs);
  expect(world.summary().slice(2)).toEqual(["-n0"]);
});

describe("a service with one task", () => {
  const engineError = {
    state: "RUNNING",
    err: "the Docker Engine at /s cannot be reached: ENOENT",
  } as const;
  const unplaced = { state: "PENDING", err: "no suitable node" } as const;

  function start() {
    const world = new NotifierWorld(1, "json");
    const { harness } = world;
    const spec = { annotations: { name: "db" }, replicated: { replicas: 1 } };
    harness.create("service", aService({ id: "s", spec }));
    harness.create("task", aTask({ id: "t", serviceId: "s", nodeId: "n0" }));
    const report = (status: DeepPartial<TaskStatus>, spanMs = 3 * minuteMs): readonly string[] => {
      const timestamp = toTimestamp(harness.now);
      harness.patch("task", "t", { status: aTask({ status: { ...status, timestamp } }).status });
      world.run(spanMs);
      return world.summary();
    };
    const last = () => world.messages().at(-1)?.notices[0];
    return { world, harness, report, last };
  }

  test("has not recovered while it starts, or while its engine is down", () => {
    const { last, report } = start();
    for (const status of [unplaced, { state: "PREPARING" }, engineError] as const)
      expect(report(status)).toEqual(["+db"]);
    expect(report({ state: "RUNNING" })).toEqual(["+db", "-db"]);
    expect(last()?.resolution).toBe("recovered");
  });

  test("is down with a stopped engine, which its node reports later", () => {
    const { harness, report } = start();
    report(engineError, 50_000);
    const engine = { labels: { [reportedLabels.engineDown]: "true" } };
    const { description } = aNode({ description: { hostname: "n0", engine } });
    harness.patch("node", "n0", { description });
    expect(report(engineError)).toEqual(["+db", "+n0"]);
  });

  test.each([
    [engineError, "is waiting for Docker Engine on n0", 1],
    // These begin as a wait, and are announced again when waiting no longer helps.
    [{ state: "PREPARING" }, "has not started on n0", 2],
    [{ state: "SHUTDOWN" }, "is not running on any node", 2],
  ] as const)("becomes a problem if it stays at %j", (status, title, count) => {
    const { last, report } = start();
    expect(report(status, 12 * minuteMs)).toEqual(Array(count).fill("+db"));
    expect(last()?.title).toContain(title);
  });

  test("is not called running on a drained node that is down", () => {
    const { harness, last, report, world } = start();
    harness.patch("node", "n0", { spec: aNode({ spec: { availability: "DRAIN" } }).spec });
    world.setNode(0, "DOWN");
    report({ state: "RUNNING" });
    expect(last()?.title).toContain("is on n0, which is down");
  });

  test.each(["removed", "stopped"])("has not recovered if it is %s", (resolution) => {
    const { harness, last, report, world } = start();
    report(unplaced);
    harness.remove("task", "t");
    const spec = { ...harness.get("service", "s").spec, replicated: { replicas: 0 } };
    if (resolution === "removed") harness.remove("service", "s");
    else harness.patch("service", "s", { spec });
    world.run(3 * minuteMs);
    expect(last()).toMatchObject({ resolution });
  });
});

test("a restore is announced, and the problems that still exist open again", () => {
  const world = new NotifierWorld(2, "json", "heartbeat");
  for (const index of [0, 1]) world.setNode(index, "DOWN");
  world.run(minuteMs);
  world.harness.change((tx) => announceRestore(tx, countingIds("r"), world.harness.now));
  world.changeLeader(0);
  world.setNode(1, "READY");
  world.run(3 * minuteMs);
  world.harness.remove("node", "n0");
  world.run(3 * minuteMs);
  expect(world.summary().slice(1)).toEqual(["+@swarm -n0 -n1", "+n0", "-n0"]);
  const notices = world.messages().flatMap((message) => message.notices);
  expect(notices.flatMap(({ resolution }) => resolution ?? [])).toEqual([
    "restored",
    "restored",
    "removed",
  ]);
  expect(world.messages("heartbeat")).toEqual([]);
});

test("a dead receiver has a bounded backlog and bounded retries, and delays no other", () => {
  const count = queuedMessagesMax + 5;
  const world = new NotifierWorld(count, "json", "slack", "ntfy");
  let attemptCount = 0;
  const answer = ({ receiver: { format } }: Delivery): string | undefined => {
    attemptCount += Number(format === "slack");
    return { json: "", slack: "down" }[format as string];
  };
  for (let index = 0; index < count; index += 1) {
    world.setNode(index, "DOWN");
    world.run(minuteMs, answer, 10_000);
  }
  expect(world.summary().join().match(/\+n\d/g)).toHaveLength(count);
  expect(attemptCount).toBeLessThan(25);
  expect(world.status("slack")).toMatchObject({
    state: "failing",
    error: "down",
    queuedMessages: queuedMessagesMax,
  });
  world.tick(messageAgeMsMax);
  world.run(20 * minuteMs, answer, 20_000);
  expect(world.status("slack")).toMatchObject({ droppedMessages: queuedMessagesMax });
});

const rejectN0 = ({ notices, receiver }: Delivery): string =>
  receiver.format !== "slack" && notices.some(({ name }) => name === "n0") ? "rejected" : "";
const heardBySlack = (world: NotifierWorld): readonly string[] =>
  world
    .messages("slack")
    .flatMap(({ notices }) => notices.filter(({ kind }) => kind === "receiver"))
    .map(({ name, resolution = "open" }) => `${name} ${resolution}`);

describe("a rejected message", () => {
  test("is a problem for the other receivers until it arrives, and holds up only its own object", () => {
    const world = new NotifierWorld(2, "json", "slack");
    world.setNode(0, "DOWN");
    world.run(2 * minuteMs, rejectN0);
    world.setNode(1, "DOWN");
    world.run(6 * minuteMs, rejectN0);
    world.changeLeader(0);
    world.setNode(0, "READY");
    world.run(10 * minuteMs, (job) => (job.notices[0]?.closedAt ? "" : rejectN0(job)));
    expect([world.summary(), heardBySlack(world)]).toEqual([["+n1"], ["json open"]]);
    world.run(10 * minuteMs);
    expect(world.summary()).toEqual(["+n1", "+n0", "-n0"]);
    expect(heardBySlack(world)).toEqual(["json open", "json recovered"]);
    expect(world.status("json")).toMatchObject({ state: "ok", droppedMessages: 0 });
  });

  test.each(["json", "alertmanager"])("does not delay other alerts (%s)", (format) => {
    const measureDelay = (answer: (job: Delivery) => string, minutes: number): number => {
      const world = new NotifierWorld(2, format);
      world.setNode(0, "DOWN");
      world.run(minutes * minuteMs, answer);
      world.setNode(1, "DOWN");
      let seconds = 0;
      for (; !world.summary().includes("+n1") && seconds < 600; seconds += 5)
        world.run(5000, answer);
      return seconds;
    };
    for (const minutes of [11, 14])
      expect(measureDelay(rejectN0, minutes)).toBe(measureDelay(() => "", minutes));
  });

  test.each([
    [1, /is DOWN/],
    [2, /rejected this message/],
  ])("loses its reasons only if that is necessary (%i rejections)", (count, why) => {
    const world = new NotifierWorld(1, "json");
    let left = count;
    world.setNode(0, "DOWN");
    world.run(2 * minuteMs, () => (left-- > 0 ? "rejected" : ""));
    expect(world.messages()).toMatchObject([
      { notices: [{ name: "n0", reasons: [{ why: expect.stringMatching(why) }] }] },
    ]);
  });

  test("does not let Alertmanager resolve the other alerts", () => {
    const world = new NotifierWorld(2, "alertmanager");
    let repeatCount = 0;
    world.setNode(0, "DOWN");
    world.run(30 * minuteMs, ({ messageId }) => {
      repeatCount += Number(messageId === "");
      return "rejected";
    });
    expect(repeatCount).toBeGreaterThan(5);
  });
});

describe("a message that is always rejected", () => {
  test("expires, and then its problem opens again if it still exists", () => {
    const world = new NotifierWorld(1, "json");
    world.setNode(0, "DOWN");
    world.run(minuteMs, rejectN0);
    world.tick(messageAgeMsMax);
    world.run(minuteMs, rejectN0);
    expect(world.status("json")).toMatchObject({ droppedMessages: 1 });
    world.run(5 * minuteMs);
    expect(world.summary()).toEqual(["+n0"]);
  });

  test("is not cleared by a sample until it has expired", () => {
    const world = new NotifierWorld(1, "json");
    const stateAfterSample = (): unknown => {
      const { id } = findRecord(world.harness.view, receiverRecords, "json");
      world.harness.change((tx) => recordAcceptedSample({ id, name: "json" }, tx, 0));
      return world.status("json").state;
    };
    world.setNode(0, "DOWN");
    world.run(minuteMs, rejectN0);
    world.setNode(0, "READY");
    world.run(5 * minuteMs, rejectN0);
    expect(stateAfterSample()).toBe("failing");
    world.tick(messageAgeMsMax);
    world.run(minuteMs, rejectN0);
    expect(world.status("json")).toMatchObject({ state: "failing", queuedMessages: 0 });
    expect(stateAfterSample()).toBe("ok");
  });

  test("causes no loop between two receivers that reject everything", () => {
    const world = new NotifierWorld(1, "json", "slack");
    world.setNode(0, "DOWN");
    world.run(60 * minuteMs, () => "rejected", 20_000);
    for (const name of ["json", "slack"])
      expect(world.status(name)).toMatchObject({ openProblems: 2, queuedMessages: 2 });
    world.harness.change((tx) => removeReceiver({ name: "json" }, tx));
    world.run(10 * minuteMs);
    expect(heardBySlack(world)).toEqual(["json open", "json removed"]);
  });
});

test("Alertmanager's alerts and the heartbeat repeat every minute, without writes", () => {
  const world = new NotifierWorld(1, "alertmanager", "heartbeat");
  world.setNode(0, "DOWN");
  world.run(2 * minuteMs);
  const [before, commitCount] = [world.received.length, world.harness.commits.length];
  world.run(10 * minuteMs);
  const sent = world.received
    .slice(before)
    .map(({ notices, receiver }) => `${receiver.format} ${notices.length}`);
  expect(sent.sort()).toEqual([
    ...Array(10).fill("alertmanager 1"),
    ...Array(10).fill("heartbeat 0"),
  ]);
  expect(world.harness.commits).toHaveLength(commitCount);
});

test("after the last receiver is removed, no record, secret or deadline remains", () => {
  const world = new NotifierWorld(1, "json");
  world.setNode(0, "DOWN");
  world.run(minuteMs, () => "down");
  expect(world.status("json")).toMatchObject({ openProblems: 1, queuedMessages: 1 });
  world.harness.change((tx) => removeReceiver({ name: "JSON" }, tx));
  const { view } = world.harness;
  expect([view.count("resource"), view.count("secret"), world.notifier.nextDeadline()]).toEqual([
    0,
    0,
    undefined,
  ]);
  expect(world.notifier.concerns({ table: "task", kind: "create", object: aTask() })).toBe(false);
});

function putRevision(
  { harness }: NotifierWorld,
  number: number,
  outcome: string,
  changes = "",
): void {
  const record = { number, outcome, changes, cause: "deploy", author: "ci", message: "" };
  harness.change((tx) => putRecord(tx, stackRecords, `Shop/${number}`, record));
}

test("a receiver that opts in hears each later outcome once, also if the leader changes first", () => {
  const world = new NotifierWorld(1, "slack");
  putRevision(world, 1, "deployed");
  world.run(minuteMs);
  world.add("json", true);
  for (const [number, outcome] of [
    [2, "deployed"],
    [3, "failed"],
  ]) {
    putRevision(world, number, "in progress");
    world.run(minuteMs);
    putRevision(world, number, outcome);
    if (number === 3) world.changeLeader(1);
    world.run(minuteMs);
    putRevision(world, number, outcome, "rewritten");
    world.run(minuteMs);
    world.changeLeader(0);
  }
  world.run(minuteMs);
  expect(world.messages().map(({ notices }) => notices[0]?.title)).toEqual([
    "Stack Shop, revision 2: deployed (deploy by ci)",
    "Stack Shop, revision 3: failed (deploy by ci)",
  ]);
  expect(world.messages("slack")).toEqual([]);
});

test.each([false, true])(
  "deployments wait for room in the queue (leader change: %s)",
  (changes) => {
    const world = new NotifierWorld(1);
    world.add("json", true);
    const numbers = Array.from({ length: queuedMessagesMax }, (_, index) => index + 1);
    for (const number of numbers) putRevision(world, number, "deployed");
    world.run(minuteMs, () => "down");
    expect(world.status("json")).toMatchObject({ queuedMessages: queuedMessagesMax / 2 });
    if (changes) world.changeLeader(0);
    world.run(10 * minuteMs);
    expect(world.messages().map(({ notices }) => notices[0]?.deployment?.number)).toEqual(numbers);
  },
);

test("a deployment that a new leader repeats has the same ID", () => {
  const world = new NotifierWorld(1);
  world.add("json", true);
  putRevision(world, 1, "rolled back");
  world.run(minuteMs);
  putRevision(world, 1, "rolled back", "rewritten");
  world.changeLeader(0);
  world.run(minuteMs);
  expect(new Set(world.messages().map(({ messageId }) => messageId)).size).toBe(1);
});

test.each(["recovered", "superseded", "removed"])(
  "an interrupted deployment reaches those who may see it, and closes as %s",
  (resolution) => {
    const world = new NotifierWorld(1, "json");
    const { harness } = world;
    const setState = (state: string): void => {
      const record = { ...noDeployment, state, cause: "deploy", pending: ["Shop_web"] };
      harness.change((tx) => putRecord(tx, deploymentRecords, "Shop", record));
      world.run(5 * minuteMs);
    };
    const annotations = { name: "Shop_web", labels: { [stackLabel]: "Shop" } };
    harness.create(
      "service",
      aService({ id: "web", spec: { annotations, replicated: { replicas: 0 } } }),
    );
    setState("interrupted");
    const scan = new ProblemScan();
    scan.step(harness.view, 0, 0);
    const isShown = (role: string, ...stacks: string[]): boolean => {
      const user = { kind: "user", role, stacks, ports: [], routes: [] };
      return scan
        .forUser({ user, view: harness.view })
        .step(harness.view, 0, 0)
        .has("deployment-interrupted/shop");
    };
    expect([isShown("viewer"), isShown("deployer", "Shop"), isShown("deployer", "bank")]).toEqual([
      true,
      true,
      false,
    ]);
    setState("running");
    expect(world.summary()).toEqual(["+Shop"]);
    if (resolution === "removed") harness.change((tx) => tx.remove("service", "web"));
    putRevision(world, 1, resolution === "recovered" ? "deployed" : "failed");
    setState("ended");
    expect(world.messages()[1]?.notices).toMatchObject([{ resolution }]);
  },
);

test("a drill sends neither messages nor heartbeats", () => {
  const world = new NotifierWorld(2, "json", "heartbeat");
  world.harness.change((tx) =>
    putRecord(tx, lineageRecords, currentKey, { ...firstLineage, isDrill: true }),
  );
  world.changeLeader(0);
  world.setNode(0, "DOWN");
  world.run(30 * minuteMs);
  expect(world.received).toEqual([]);
});
