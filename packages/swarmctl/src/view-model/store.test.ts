import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  Service,
  Task,
  WatchMessage,
  WatchMessageEvent,
} from "@swarmkit/proto/types";
import { autoscaleRecords, newAutoscaleRecord } from "@swarmkit/spec/autoscale";
import { gatewayLabels, gatewayName } from "@swarmkit/spec/gateway";
import { type MoveRecord, moveRecords, newMove } from "@swarmkit/spec/local-data";
import { expect, test } from "vitest";
import { aNode, aService, aTask, secondsAgo, testNowMs } from "../testing/builders.ts";
import { aRepository, aStatus } from "../testing/small-backups.ts";
import { problemsOf, toListedSwarm } from "../testing/view-builders.ts";
import { type ListedSwarm, ViewStore } from "./store.ts";

type Tasks = readonly DeepPartial<Task>[];
const web = aService("web");
const [one, two] = [aTask("web", 1), aTask("web", 2)];
const job = {
  spec: { ...web.spec, replicated: undefined, replicatedJob: { totalCompletions: 1 } },
};
const unplaced = aTask("web", 2, {
  nodeId: "",
  status: { state: "PENDING", err: "no suitable node (insufficient resources on 1 node)" },
});

function crashed(slot: number, seconds: number): DeepPartial<Task> {
  return aTask("web", slot, {
    id: `crashed${seconds}`,
    meta: { createdAt: secondsAgo(seconds + 1) },
    desiredState: "SHUTDOWN",
    status: { state: "FAILED", err: "task: non-zero exit (3)", timestamp: secondsAgo(seconds) },
  });
}

/** Receives the problems of its objects before each flush, as if the feed had just polled them. */
class PolledStore extends ViewStore {
  #swarm = toListedSwarm({});

  override reset(swarm: ListedSwarm): void {
    this.#swarm = swarm;
    super.reset(swarm);
  }

  override apply(message: WatchMessage): void {
    super.apply(message);
    for (const [table, object] of Object.entries(message.events[0]?.object ?? {})) {
      const listed = this.#swarm[`${table}s` as keyof ListedSwarm] ?? [];
      const old = listed.find(({ id }) => id === object?.id);
      if (!object || object.meta.version.index < (old?.meta.version.index ?? 0)) continue;
      this.#swarm = {
        ...this.#swarm,
        [`${table}s`]: [...listed.filter((it) => it !== old), object],
      };
    }
  }

  override flush(nowMs: number) {
    this.setProblems(problemsOf(this.#swarm, nowMs));
    return super.flush(nowMs);
  }
}

function load(tasks: Tasks, service: DeepPartial<Service> = {}): ViewStore {
  const store = new PolledStore();
  store.reset(toListedSwarm({ nodes: [aNode("a")], services: [{ ...web, ...service }], tasks }));
  store.flush(testNowMs);
  return store;
}

function send(store: ViewStore, object: DeepPartial<WatchMessageEvent>["object"]) {
  store.apply(
    getCodec("WatchMessage").create({ events: [{ action: "WATCH_ACTION_UPDATE", object }] }),
  );
  return store.flush(testNowMs);
}

test.each<[string, Tasks, DeepPartial<Service>, string, string | undefined]>([
  ["all tasks run", [one, two], {}, "healthy", undefined],
  ["a task is missing", [one], {}, "starting", undefined],
  ["a task has crashed once", [one, two, crashed(1, 310)], {}, "healthy", undefined],
  [
    "a task starts after its slot has recovered",
    [
      crashed(1, 120),
      { ...crashed(1, 110), status: { state: "SHUTDOWN" } },
      {
        ...one,
        meta: { createdAt: secondsAgo(1) },
        status: { state: "STARTING", timestamp: secondsAgo(1) },
      },
    ],
    {},
    "starting",
    undefined,
  ],
  [
    "a task lacks its data",
    [{ ...one, annotations: { labels: { "swarmkit.ts.data-left-on": "lost" } } }, two],
    {},
    "healthy",
    "Task web.1 is running without its data",
  ],
  ["a surplus slot is dead", [one, two, crashed(3, 9)], {}, "healthy", undefined],
  [
    "a task has no node",
    [one, unplaced],
    {},
    "degraded",
    "1 of 2 replicas of web is serving: task web.2 is waiting for a node",
  ],
  [
    "no task runs",
    [crashed(1, 9)],
    {},
    "failing",
    "web is down: task web.1 has terminated: FAILED",
  ],
  ["an update runs", [one], { updateStatus: { state: "UPDATING" } }, "updating", undefined],
  [
    "an update is paused",
    [one],
    { updateStatus: { state: "PAUSED" } },
    "paused",
    "1 of 2 replicas of web is serving: its update failed",
  ],
  [
    "an update has left no task",
    [],
    { updateStatus: { state: "PAUSED" } },
    "failing",
    "web is down: its update failed",
  ],
  [
    "an update has no task yet",
    [],
    { updateStatus: { state: "UPDATING" }, meta: { updatedAt: secondsAgo(1) } },
    "starting",
    undefined,
  ],
  ["it is scaled to 0", [], { spec: { replicated: { replicas: 0 } } }, "stopped", undefined],
  [
    "a job succeeds on another node",
    [{ ...crashed(0, 400), nodeId: "other" }, aTask("web", 0, { status: { state: "COMPLETE" } })],
    job,
    "completed",
    undefined,
  ],
])("a service's health and problem when %s", (_, tasks, service, health, title) => {
  const { problems, services } = load(tasks, service).snapshot();
  expect(services?.set[0]?.health).toBe(health);
  expect(problems?.set[0]?.title).toBe(title);
});

test("a crash loop stays a problem while its task runs, and clears with time alone", () => {
  const started = aTask("web", 1, {
    meta: { createdAt: secondsAgo(2) },
    status: { state: "RUNNING", timestamp: secondsAgo(1) },
  });
  const store = load([crashed(1, 20), crashed(1, 10), started, two]);
  const why = "it has failed at least 2 times in 20 seconds, most recently with exit code 3";
  const remedy = "run 'swarmctl task logs crashed10' to see the logs";
  expect(store.snapshot().problems?.set).toMatchObject([
    {
      severity: "error",
      title: "1 of 2 replicas of web is serving: task web.1 keeps failing",
      reasons: [{ why, remedy }],
    },
  ]);
  expect(store.flush(testNowMs + 60_000)?.problems?.set).toMatchObject([{ severity: "warning" }]);
  expect(store.flush(testNowMs + 600_000)?.problems?.removed).toEqual([web.id]);
});

test("a node that is down is a problem, and its tasks do not count as running", () => {
  const patch = send(load([one, two]), { node: aNode("a", { status: { state: "DOWN" } }) });
  expect(patch?.problems?.set.map(({ name }) => name)).toEqual(["a", "web"]);
  expect(patch?.services?.set[0]?.counts).toMatchObject({ running: 0, failing: 2 });
});

test("an autoscaler without metrics is a problem", () => {
  const labels = { "swarmkit.ts.autoscale": "min=2,max=4,cpu=70" };
  const store = load([one, two], { spec: { ...web.spec, annotations: { name: "web", labels } } });
  const annotations = autoscaleRecords.write("servicewebid", {
    ...newAutoscaleRecord,
    state: "no-metrics",
    message: "no usage",
  });
  const patch = send(store, { resource: { kind: autoscaleRecords.kind, annotations } });
  expect(patch?.problems?.set[0]?.reasons).toMatchObject([{ why: "no usage" }]);
  expect(store.snapshot().services?.set[0]?.actions).toEqual(["restart"]);
});

test("outdated events, invisible changes and an identical list change no rows", () => {
  const store = load([one, two]);
  expect(send(store, { task: { ...unplaced, meta: { version: { index: 1 } } } })).toBeUndefined();
  expect(send(store, { node: aNode("a", { meta: { version: { index: 99 } } }) })).toBeUndefined();
  store.reset(toListedSwarm({ nodes: [aNode("a")], services: [web], tasks: [one, two] }));
  expect(store.flush(testNowMs)).toEqual({
    kind: "patch",
    connection: { state: "live", message: "" },
  });
});

test("the task of a crash loop is failing until it has settled", () => {
  const next = (state: "STARTING" | "RUNNING") =>
    aTask("web", 1, {
      meta: { createdAt: secondsAgo(0) },
      status: { state, timestamp: secondsAgo(0) },
    });
  const store = load([crashed(1, 20), crashed(1, 10), next("STARTING")]);
  expect(store.snapshot().tasks?.set.at(-1)?.phase).toBe("failing");
  expect(send(store, { task: next("RUNNING") })?.tasks?.set).toMatchObject([{ phase: "failing" }]);
  expect(store.flush(testNowMs + 60_000)?.tasks?.set).toMatchObject([{ phase: "running" }]);
  expect(load([crashed(1, 0), next("STARTING")]).snapshot().problems?.set).toMatchObject([
    {
      reasons: expect.arrayContaining([
        expect.objectContaining({ why: "the previous task failed just now with exit code 3" }),
      ]),
    },
  ]);
});

test.each([
  [{ name: "web" }, "warning", "Service web is not running on any node"],
  [
    { name: gatewayName, labels: gatewayLabels },
    "error",
    "The gateway is not running on any node, so no route is served",
  ],
])(
  "the global service %j is a problem until a node is eligible",
  (annotations, severity, title) => {
    const task = { placement: { constraints: ["node.hostname==b"] } };
    const store = load([], { spec: { annotations, task, global: {} } });
    const reasons = [{ why: "no node meets its constraints (node.hostname==b)" }];
    expect(store.snapshot().problems?.set).toMatchObject([{ severity, title, reasons }]);
    expect(send(store, { node: aNode("b") })?.problems?.removed).toEqual([web.id]);
  },
);

test("backup problems follow their records and the clock, and include the swarm's", () => {
  const store = load([one, two]);
  const titles = () => store.snapshot().problems?.set.map(({ title }) => title) ?? [];
  send(store, { resource: aRepository });
  send(store, { resource: aStatus("@swarm", { error: "disk full" }) });
  send(store, { resource: aStatus("web", { nextAt: testNowMs }) });
  expect(titles()).toEqual(["The backup of the swarm has failed"]);
  expect(
    send(store, { resource: aStatus("@swarm", { error: "disk full", isRunning: true }) }),
  ).toBeUndefined();
  send(store, { resource: aStatus("@swarm") });
  expect(titles()).toEqual([]);
  store.flush(testNowMs + 3_600_000);
  expect(titles()).toEqual(["The backup of web is overdue"]);
  store.reset(toListedSwarm({}));
  store.flush(testNowMs + 3_600_000);
  expect(titles()).toEqual([]);
});

test("a drain shows its move, whose failure is a problem of the node and of a waiting task", () => {
  const store = load([one, unplaced]);
  const labels = { "swarmkit.ts.drain-move-volumes": "true" };
  const node = aNode("a");
  const drained = send(store, {
    node: { ...node, spec: { ...node.spec, availability: "DRAIN", annotations: { labels } } },
  });
  expect(drained?.nodes?.set[0]?.labels).toEqual({});
  const move = {
    ...newMove,
    serviceId: "servicewebid",
    slot: 2,
    sourceId: "nodeaid",
    isDrain: true,
  };
  const put = (parts: Partial<MoveRecord>) =>
    send(store, {
      resource: {
        id: "r",
        kind: moveRecords.kind,
        annotations: moveRecords.write("web.2", { ...move, ...parts }),
      },
    });
  expect(put({ phase: "copying" })?.nodes?.set[0]?.moves).toEqual([
    expect.stringContaining("web.2 is moving"),
  ]);
  const failed = put({ phase: "failed", error: "disk full" });
  expect(failed?.nodes?.set).toMatchObject([{ moves: [], hasFailedMoves: true }]);
  const remedy = expect.stringContaining("'swarmctl node drain --move-volumes a'");
  expect(failed?.problems?.set.map(({ reasons }) => reasons.at(-1))).toEqual([
    { why: "its last move failed: disk full", remedy },
    { why: "the volumes of web.2 were not moved: disk full", remedy },
  ]);
  expect(put({})?.problems?.removed).toEqual(["nodeaid"]);
});
