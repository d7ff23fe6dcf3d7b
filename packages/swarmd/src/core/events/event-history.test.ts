import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  ListEventsRequest,
  ListEventsResponse,
  SwarmEvent,
} from "@swarmkit/proto/types";
import { autoscaleRecords, newAutoscaleRecord } from "@swarmkit/spec/autoscale";
import {
  type BackupStatus,
  newBackupStatus,
  newRestore,
  type RestoreRecord,
  restoreRecords,
  statusRecords,
} from "@swarmkit/spec/backups";
import { certificateRecords, noCertificate } from "@swarmkit/spec/gateway";
import { serviceMarkers } from "@swarmkit/spec/labels";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aCluster, aNode, aService, aTask, testEpoch } from "../../testing/builders.ts";
import { explainFailure } from "../gateway/explain-failure.ts";
import { putInternalSecret } from "../records/internal-secrets.ts";
import { putRecord, removeRecord } from "../records/records.ts";
import { MemoryStore } from "../store/memory-store.ts";
import type { Proposal, WriteTransaction } from "../store/types.ts";
import { EventHistory, eventAgeMsMax } from "./event-history.ts";
import { parseEventLine, toEventLine } from "./event-line.ts";
import type { Compression } from "./event-log.ts";

const hourMs = 3_600_000;
const uncompressed: Compression = {
  compress: (text) => new TextEncoder().encode(text),
  decompress: (data) => new TextDecoder().decode(data),
};

class World {
  readonly store = new MemoryStore({ encodeAction: getCodec("StoreAction").encode });
  readonly log: Proposal[] = [];
  readonly history: EventHistory;
  now = testEpoch;

  constructor(bytesMax = Infinity) {
    this.history = new EventHistory(uncompressed, {
      objects: bytesMax,
      "task-failures": bytesMax,
      tasks: bytesMax,
    });
  }

  write(change: (tx: WriteTransaction) => unknown): void {
    const done = this.store.transact(
      { index: this.log.length + 1, now: this.now },
      change,
      () => true,
    );
    if (!done.ok || done.proposal === undefined) throw new Error("nothing was written");
    this.log.push(done.proposal);
    this.history.record(this.store.commit(done.proposal), this.store.view(), this.now);
  }

  list(request: DeepPartial<ListEventsRequest> = {}): ListEventsResponse {
    const search = this.history.search(getCodec("ListEventsRequest").create(request), this.now);
    let step = search.next();
    while (!step.done) step = search.next();
    if (!step.value.ok) throw new Error(step.value.message);
    return step.value.value;
  }

  lines(request: DeepPartial<ListEventsRequest> = {}): readonly string[] {
    return this.list(request).events.map(({ action, name, message }) =>
      `${action} ${name} ${message}`.trim(),
    );
  }
}

function createService(tx: WriteTransaction, id: string, name = id): void {
  tx.create("service", aService({ id, spec: { annotations: { name } } }));
}

function failTask(tx: WriteTransaction, id: string, err: string): void {
  const task = tx.get("task", id) ?? aTask();
  tx.update("task", { ...task, status: { ...task.status, state: "FAILED", err } });
}

test("filters find removed services and nodes, and earlier ones of the same name", () => {
  const world = new World();
  world.write((tx) => {
    tx.create("node", aNode({ id: "n", description: { hostname: "node-1" } }));
    createService(tx, "s", "shop");
    createService(tx, "other", "myshop");
    tx.create(
      "task",
      aTask({ id: "t", serviceId: "s", nodeId: "n", serviceAnnotations: { name: "shop" } }),
    );
  });
  world.now += 1000;
  world.write((tx) => [
    tx.remove("service", "s"),
    tx.remove("node", "n"),
    createService(tx, "s2", "shop"),
  ]);
  const ids = (request: DeepPartial<ListEventsRequest>) =>
    world
      .list(request)
      .events.map(({ objectId }) => objectId)
      .join();
  expect(ids({ service: "shop" })).toBe("s,t,s,s2");
  expect(ids({ service: "s2" })).toBe("s2");
  expect(ids({ service: "s2", alias: "shop", kinds: ["service"] })).toBe("s,s,s2");
  expect(ids({ node: "node-1" })).toBe("n,t,n");
  expect(ids({ sinceMs: world.now, actions: ["remove"] })).toBe("s,n");
  expect(ids({ untilMs: world.now - 1 })).toBe("n,s,other,t");
  expect(world.list({ afterVersion: 9 })).toEqual({
    events: [],
    version: 9,
    hasMore: false,
    gaps: [],
  });
});

test("a manager that applies the log later derives the same events, including the times of removals", () => {
  const [leader, follower] = [new World(), new World()];
  leader.write((tx) => createService(tx, "s"));
  leader.now += hourMs;
  leader.write((tx) => tx.remove("service", "s"));
  for (const entry of leader.log)
    follower.history.record(
      follower.store.apply(entry),
      follower.store.view(),
      testEpoch + 9 * hourMs,
    );
  expect(follower.list()).toEqual(leader.list());
  expect(follower.list().events.map(({ timeMs }) => timeMs)).toEqual([testEpoch, leader.now]);
});

test("pages and the newest events are in commit order across categories and segments", async () => {
  const sizes = fc.array(fc.integer({ min: 1, max: 150 }), { minLength: 25, maxLength: 40 });
  const property = fc.property(sizes, fc.integer({ min: 1, max: 1000 }), (counts, newest) => {
    const world = new World();
    const expected: string[] = [];
    for (const count of counts) {
      world.now += count * 10_000;
      world.write((tx) => {
        for (let position = 0; position < count; position += 1) {
          const id = `id${expected.length}`;
          expected.push(id);
          if (position % 7 === 3) createService(tx, id);
          else tx.create("task", aTask({ id }));
        }
      });
    }
    const all: SwarmEvent[] = [];
    for (let page = world.list(); ; page = world.list({ afterVersion: page.version })) {
      expect(page.events.length).toBeLessThan(1150);
      all.push(...page.events);
      if (!page.hasMore) break;
    }
    expect(all.map(({ objectId }) => objectId)).toEqual(expected);
    expect(world.list({ newest }).events).toEqual(all.slice(-newest));
  });
  await fc.assert(property, { numRuns: 4, seed: 1 });
});

test("a flood of task events displaces neither service events nor failures", () => {
  const world = new World(150_000);
  world.write((tx) => [createService(tx, "s"), tx.create("task", aTask({ id: "t" }))]);
  world.write((tx) => failTask(tx, "t", "out of memory"));
  for (let batch = 0; batch < 25; batch += 1) {
    world.write((tx) =>
      Array.from({ length: 200 }, (_, slot) =>
        tx.create("task", aTask({ id: `${batch}.${slot}` })),
      ),
    );
  }
  expect(world.lines().slice(0, 2)).toEqual([
    expect.stringContaining("create s"),
    expect.stringContaining("out of memory"),
  ]);
  expect(world.list().gaps).toMatchObject([{ category: "tasks", timeMs: testEpoch }]);
  expect(world.list({ kinds: ["service"] }).gaps).toEqual([]);
  expect(getCodec("StoredEventHistory").encode(world.history.save(world.now)).length).toBeLessThan(
    300_000,
  );
});

test("old events expire, and a restored history still reports the gap", () => {
  const [world, restored] = [new World(), new World()];
  world.write((tx) => createService(tx, "old"));
  world.now += 2 * hourMs;
  world.write((tx) => createService(tx, "new"));
  restored.history.restore(world.history.save(testEpoch + eventAgeMsMax + 1), 2);
  expect(restored.list()).toMatchObject({
    events: [{ name: "new" }],
    gaps: [{ timeMs: testEpoch }],
    version: 2,
  });
  expect(restored.list({ sinceMs: testEpoch + 1 }).gaps).toEqual([]);
});

test("a snapshot without a history leaves a gap that ends at the next event", () => {
  const world = new World();
  world.write((tx) => createService(tx, "before"));
  world.history.skipTo(1, testEpoch + 9 * hourMs);
  world.now += hourMs;
  world.write((tx) => createService(tx, "after"));
  expect(world.list({ kinds: ["service"] })).toMatchObject({
    events: { length: 2 },
    gaps: [{ version: 1, timeMs: world.now }],
  });
});

test("the history holds no environment values, secrets or tokens", () => {
  const world = new World();
  const task = { container: { env: ['KEY=hunter2"x', "DEBUG=1"], args: ["hunter2"] } };
  world.write((tx) => {
    tx.create("cluster", aCluster({ rootCa: { joinTokens: { worker: "hunter2" } } }));
    tx.create(
      "secret",
      getCodec("Secret").create({
        id: "k",
        spec: { annotations: { name: "key" }, data: uncompressed.compress("hunter2") },
      }),
    );
    putInternalSecret(tx, "acme/hunter2", "hunter2");
    tx.create("service", aService({ spec: { task } }));
    tx.create("task", aTask({ id: "t", spec: task }));
  });
  world.write((tx) => failTask(tx, "t", 'exit 1: hunter2"x in "KEY=hunter2\\"x"'));
  const stored = uncompressed.decompress(
    getCodec("StoredEventHistory").encode(world.history.save(world.now)),
  );
  expect(stored).toContain("exit 1: *** in");
  expect(stored).not.toContain("hunter2");
});

test("autoscaler decisions are events of their service", () => {
  const world = new World();
  const record = { ...newAutoscaleRecord, serviceName: "web" };
  world.write((tx) => putRecord(tx, autoscaleRecords, "s", record));
  world.write((tx) =>
    putRecord(tx, autoscaleRecords, "s", {
      ...record,
      scaledAt: 1,
      from: 2,
      to: 4,
      reason: "CPU at 90%",
    }),
  );
  world.write((tx) => removeRecord(tx, autoscaleRecords, "s"));
  expect(world.lines({ service: "s" })).toEqual(["update web scaled up from 2 to 4: CPU at 90%"]);
});

test.each([{ newest: 1001 }, { kinds: ["tasks"] }, { actions: ["die"] }, { sinceMs: Number.NaN }])(
  "%j is rejected",
  (request) => {
    expect(() => new World().list(request)).toThrow(/must be/);
  },
);

test("any text survives in a single line", async () => {
  const property = fc.property(fc.string({ unit: "binary-ascii" }), (text) => {
    const event = getCodec("SwarmEvent").create({
      name: text,
      message: `\n${text}`,
      changes: { "image.new": text },
    });
    expect(toEventLine(event).split("\n").map(parseEventLine)).toEqual([event]);
  });
  await fc.assert(property, { seed: 1 });
});

test("a malformed segment becomes a gap", async () => {
  const property = fc.property(fc.oneof(fc.json(), fc.string()), (text) => {
    const world = new World();
    const segment = {
      firstVersion: 1,
      lastVersion: 2,
      earliestMs: testEpoch,
      latestMs: testEpoch,
      data: uncompressed.compress(text),
    };
    world.history.restore(
      { logs: [{ category: "tasks", segments: [segment], gap: undefined }] },
      2,
    );
    expect(world.list()).toMatchObject({ events: [], gaps: [{ version: 2 }] });
  });
  await fc.assert(property, { seed: 1 });
});

test("an update names what it changed, and a write that changes nothing is no event", () => {
  const world = new World();
  const spec = {
    annotations: { name: "web" },
    replicated: { replicas: 2 },
    task: { container: { image: "web:1" } },
  };
  world.write((tx) => [
    tx.create("service", aService({ id: "s", spec })),
    tx.create("node", aNode({ id: "n" })),
    tx.create("task", aTask({ id: "t" })),
  ]);
  expect(world.lines()[0]).toBe("create web 2 replicas, image web:1");
  world.write((tx) => [
    tx.update("node", tx.get("node", "n") ?? aNode()),
    tx.update("task", tx.get("task", "t") ?? aTask()),
  ]);
  world.write((tx) => {
    const node = tx.get("node", "n") ?? aNode();
    tx.update("node", { ...node, attachments: [getCodec("NetworkAttachment").create({})] });
    const annotations = { name: "web", labels: { "swarmkit.ts.autoscale": "off", a: "1", b: "2" } };
    const task = { container: { image: "web:2", env: ["KEY=hunter2"] } };
    const changed = aService({ spec: { ...spec, annotations, task } });
    tx.update("service", { ...(tx.get("service", "s") ?? changed), spec: changed.spec });
  });
  expect(world.lines({ afterVersion: 1 })).toEqual([
    expect.stringMatching(/ACTIVE, changed: network attachments$/),
    "update web 2 replicas, image web:2, changed: labels, autoscale, env",
  ]);
});

test("a service's events include its runs and their tasks on request, even after their removal", () => {
  const world = new World();
  const annotations = { name: "dump-1", labels: { [serviceMarkers.runOf]: "job" } };
  world.write((tx) => {
    createService(tx, "job");
    createService(tx, "other");
    tx.create("service", aService({ id: "run", spec: { annotations } }));
    tx.create("task", aTask({ id: "t", serviceId: "run", serviceAnnotations: annotations }));
  });
  world.write((tx) => failTask(tx, "t", "exit 1"));
  world.write((tx) => tx.remove("service", "run"));
  const ids = (service: string, includeRuns: boolean) =>
    world.list({ service, includeRuns }).events.map(({ objectId }) => objectId);
  expect(ids("job", true)).toEqual(["job", "run", "t", "t", "run"]);
  expect(ids("run", true)).toEqual(["run", "t", "t", "run"]);
  expect(ids("job", false)).toEqual(["job"]);
});

test("a certificate's events keep the CA's whole message, and its suggestion", () => {
  const world = new World();
  const name = "a".repeat(253);
  const problem = explainFailure(name, { type: "rateLimited", detail: "/unpause?".repeat(999) });
  const record = { ...noCertificate, name, fingerprint: "ab" };
  for (const change of [{ problem }, { renewAt: hourMs, explanationUrl: "https://ca.test" }]) {
    world.write((tx) => putRecord(tx, certificateRecords, name, { ...record, ...change }));
  }
  expect(world.list().events.map(({ message }) => message.replace(/^.*?, /, ""))).toEqual([
    `order failed: ${problem}`,
    "the CA suggests renewal at 1970-01-01T01:00:00Z, see https://ca.test",
  ]);
});

test("backups report their outcomes, but neither progress nor repeated failures", () => {
  const world = new World();
  let status = newBackupStatus;
  for (const change of [
    { serviceId: "id", schedule: "@hourly" },
    { isRunning: true },
    { isRunning: false, error: "disk full", failures: 1 },
    { failures: 2 },
    { isOverdue: true },
    { failures: 3 },
    { backupId: "b1", bytes: 5, error: "", isOverdue: false },
    { requested: 1 },
  ] satisfies Partial<BackupStatus>[]) {
    status = { ...status, ...change };
    world.write((tx) => putRecord(tx, statusRecords, "db", status));
  }
  expect(world.lines({ kinds: ["backup"], service: "id" })).toEqual([
    "update db failed: disk full",
    "update db overdue",
    "update db saved b1 (5 bytes)",
  ]);
});

test("restores report their start and their end", () => {
  const world = new World();
  let restore = newRestore;
  for (const change of [
    { id: "1", backupId: "b1" },
    { phase: "loading", loadedBytes: 5 },
    { phase: "failed", error: "disk full", loaderId: "loader" },
    { loaderId: "" },
    { phase: "waiting" },
    { phase: "canceled" },
    { id: "2", phase: "waiting" },
    { phase: "replacing" },
    { phase: "done" },
  ] satisfies Partial<RestoreRecord>[]) {
    restore = { ...restore, ...change };
    world.write((tx) => putRecord(tx, restoreRecords, "db", restore));
  }
  expect(world.list().events.map(({ message }) => message)).toEqual(
    ["started", "failed: disk full", "started", "canceled", "started", "done"].map(
      (end) => `restore of b1 ${end}`,
    ),
  );
});
