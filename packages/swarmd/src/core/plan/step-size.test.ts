// A plan pauses only between steps, and the leader runs the same components, so the size of a step bounds the delay of both.
import type { DeepPartial, PlannedChange, ServiceSpec } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { testEpoch } from "../../testing/builders.ts";
import { buildSwarm, planOn } from "../../testing/large-swarm.ts";
import { batchChangesMax, changesPerTransactionMax } from "../store/limits.ts";

const nodeCount = 10;
const replicas = 2.5 * batchChangesMax;
/** A step that finds room in its batch can add another batch of delayed starts. */
const stepEntriesMax = (2 * batchChangesMax) / changesPerTransactionMax + 1;

function aSpec(init: DeepPartial<ServiceSpec>): DeepPartial<ServiceSpec> {
  const task = { container: { image: "new" }, ...init.task };
  return { annotations: { name: "s0" }, replicated: { replicas }, ...init, task };
}

/** `existing` is the spec of a running service. Returns the plan and the service's wanted tasks after it. */
function planInSteps(existing: DeepPartial<ServiceSpec>[], change: DeepPartial<PlannedChange>) {
  const fork = buildSwarm(nodeCount, existing).fork();
  let [inFlightCount, entriesMax] = [0, 0];
  const { plan, planner } = planOn(fork, [change], testEpoch, () => {
    entriesMax = Math.max(entriesMax, fork.store.inFlightCount - inFlightCount);
    inFlightCount = fork.store.inFlightCount;
  });
  expect(entriesMax).toBeLessThanOrEqual(stepEntriesMax);
  const tasks = planner.view.find("task", { by: "all" });
  return { plan, tasks: tasks.filter(({ desiredState }) => desiredState === "RUNNING") };
}

test("a large service is placed in steps, evenly, and only its first slots are listed", () => {
  const { plan, tasks } = planInSteps([], { createService: { spec: aSpec({}) } });
  const listed = Array.from({ length: 1000 }, (_, at) => ({ slot: at + 1 }));
  expect(plan).toMatchObject({ value: { counts: { START: replicas }, tasks: listed } });
  const shares = [...Map.groupBy(tasks, ({ nodeId }) => nodeId).values()].map((it) => it.length);
  expect(shares).toEqual(Array(nodeCount).fill(replicas / nodeCount));
});

test("every task that finds no node gets the reason, in steps", () => {
  const task = { placement: { constraints: ["node.hostname==node-0"], maxReplicas: 1 } };
  const { plan, tasks } = planInSteps([], { createService: { spec: aSpec({ task }) } });
  expect(plan).toMatchObject({ value: { counts: { START: 1, WAIT: replicas - 1 } } });
  expect(tasks.filter(({ status }) => status.err === "")).toHaveLength(1);
});

test.each(["STOP_FIRST", "START_FIRST"] as const)(
  "a %s update of all replicas at once proceeds in steps",
  (order) => {
    const spec = aSpec({ update: { parallelism: 0, order } });
    const change = { updateService: { serviceId: "service-0", spec } };
    const { tasks } = planInSteps([{ replicated: { replicas } }], change);
    const states = new Set(
      tasks.map(({ spec, status }) => `${spec.container?.image} ${status.state}`),
    );
    expect([tasks.length, ...states]).toEqual([replicas, "new RUNNING"]);
  },
);
