import type { DeepPartial, Node, Service, Task } from "@swarmkit/proto/types";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { dependenciesLabel, formatAwaited } from "@swarmkit/spec/stack";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { DependencyGraph } from "../model/dependency-graph.ts";
import { judgeStart } from "./start-conditions.ts";

interface Scene {
  readonly needs: string;
  /** The service `db`. */
  readonly db?: DeepPartial<Service>;
  readonly tasks?: readonly DeepPartial<Task>[];
  readonly node?: DeepPartial<Node>;
  /** State of a task of the service that asks. */
  readonly own?: Task["status"]["state"];
}

/** What the service `web` waits for; empty when it may start. */
function judge({ needs, db, tasks = [], node, own }: Scene): string {
  const harness = new ComponentHarness([]);
  const labels = { [dependenciesLabel]: needs };
  harness.create("node", aNode(node));
  harness.create(
    "service",
    aService({ id: "web", spec: { annotations: { name: "web", labels } } }),
  );
  if (db !== undefined) {
    const spec = { ...db.spec, annotations: { name: "db" } };
    harness.create("service", aService({ ...db, id: "db", spec }));
  }
  const all = tasks.map((task, position) =>
    aTask({ id: `db-${position}`, serviceId: "db", nodeId: "node-1", slot: position + 1, ...task }),
  );
  harness.create("task", ...all);
  if (own !== undefined) {
    const status = { state: own };
    harness.create("task", aTask({ id: "own", serviceId: "web", nodeId: "node-1", status }));
  }
  const { view, now } = harness;
  const isHeardOf = ({ nodeId }: Task): boolean =>
    view.get("node", nodeId)?.status.state === "READY";
  const countsFrom = (task: Task): number => (isHeardOf(task) ? 0 : Number.POSITIVE_INFINITY);
  const { awaited, opensAt } = judgeStart(harness.get("service", "web"), {
    view,
    graph: new DependencyGraph(view),
    countsFrom,
    now,
  });
  return opensAt <= now ? "" : formatAwaited(awaited);
}

const at = (state: Task["status"]["state"], parts: DeepPartial<Task> = {}): DeepPartial<Task> => ({
  ...parts,
  status: { state },
});
const ended = { desiredState: "SHUTDOWN" } as const;
const job = { replicatedJob: { maxConcurrent: 1, totalCompletions: 2 } };
const thisRun = { desiredState: "COMPLETE", jobIteration: { index: 0 } } as const;
const lastRun = { desiredState: "COMPLETE", jobIteration: { index: 7 } } as const;

test.each<[string, Scene]>([
  ["needs nothing", { needs: "" }],
  ["the other is not there", { needs: "db=healthy" }],
  ["has no replicas", { needs: "db=healthy", db: { spec: { replicated: { replicas: 0 } } } }],
  [
    "has no node that it may be on",
    {
      needs: "db=healthy",
      db: { spec: { global: {}, task: { placement: { constraints: ["node.id==other"] } } } },
    },
  ],
  ["has begun to start", { needs: "db=started", db: {}, tasks: [at("STARTING")] }],
  ["is healthy", { needs: "db=healthy", db: {}, tasks: [at("RUNNING")] }],
  ["has started and ended for good", { needs: "db=started", db: {}, tasks: [at("FAILED", ended)] }],
  ["has done its part", { needs: "db=healthy", db: {}, tasks: [at("COMPLETE", ended)] }],
  [
    "is no job and has completed",
    { needs: "db=completed", db: {}, tasks: [at("COMPLETE", ended)] },
  ],
  [
    "is a job of which something is done",
    { needs: "db=healthy", db: { spec: job }, tasks: [at("COMPLETE", thisRun)] },
  ],
  [
    "is a job that is done",
    {
      needs: "db=completed",
      db: { spec: job },
      tasks: [at("COMPLETE", thisRun), at("COMPLETE", thisRun)],
    },
  ],
  [
    "is a job that is done wherever there is a node",
    {
      needs: "db=completed",
      db: { spec: { globalJob: {} } },
      tasks: [at("COMPLETE", thisRun), at("RUNNING", { ...thisRun, ...ended, nodeId: "lost" })],
    },
  ],
  ["the service runs itself", { needs: "db=healthy", db: {}, own: "RUNNING" }],
])("a service may start when its dependency: %s", (_, scene) => {
  expect(judge(scene)).toBe("");
});

const toBeHealthy = "waits for db to be healthy:";

test.each<[string, string, Scene]>([
  ["has no task", `${toBeHealthy} 0 of 1 tasks are running`, { needs: "db=healthy", db: {} }],
  [
    "has yet to start",
    "waits for db to start: 0 of 1 tasks have started",
    { needs: "db=started", db: {}, tasks: [at("READY")] },
  ],
  [
    "is not healthy yet",
    `${toBeHealthy} none of its tasks are running`,
    { needs: "db=healthy", db: { spec: { global: {} } }, tasks: [at("STARTING")] },
  ],
  [
    "is about to stop",
    `${toBeHealthy} 0 of 1 tasks are running`,
    { needs: "db=healthy", db: {}, tasks: [at("RUNNING", ended)] },
  ],
  [
    "is on a node that is not heard of",
    `${toBeHealthy} its node has not yet confirmed that it is running`,
    {
      needs: "db=healthy",
      db: {},
      tasks: [at("RUNNING")],
      node: { status: { state: "UNKNOWN" } },
      own: "RUNNING",
    },
  ],
  [
    "has failed for good",
    `${toBeHealthy} 0 of 1 tasks are running`,
    { needs: "db=healthy", db: {}, tasks: [at("FAILED", ended)] },
  ],
  [
    "is a job that is half done",
    "waits for db to complete: not all of its 2 tasks have completed",
    {
      needs: "db=completed",
      db: { spec: job },
      tasks: [at("COMPLETE", thisRun), at("COMPLETE", lastRun)],
    },
  ],
  [
    "is a job that has failed on a node",
    "waits for db to complete: not all of its tasks have completed",
    {
      needs: "db=completed",
      db: { spec: { globalJob: {} } },
      tasks: [at("FAILED", { ...thisRun, ...ended })],
    },
  ],
])("a service waits while its dependency: %s", (_, expected, scene) => {
  expect(judge(scene)).toBe(expected);
});

test("a service with init containers has started only when its task is running", () => {
  const { spec } = aTask();
  const task = joinMembers([
    { ...mainRole, name: "db", spec },
    { ...mainRole, name: "init", kind: "PRE_START", parent: "db", spec },
  ]);
  const mayStart = (one) =>
    judge({ needs: "db=started", db: { spec: { task } }, tasks: [one] }) === "";
  expect([at("STARTING"), at("FAILED", ended), at("RUNNING")].map(mayStart)).toEqual([
    false,
    false,
    true,
  ]);
});
