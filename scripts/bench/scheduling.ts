// Measures the scheduler in isolation, with pending tasks, available nodes and an in-memory store. The baseline makes
// the same number of writes without the scheduler, so the difference is the cost of node selection. A third case has an
// affinity rule, zones and a zone limit.

import type { DeepPartial, ServiceSpec } from "../../packages/proto/src/index.ts";
import { Scheduler } from "../../packages/swarmd/src/core/scheduler/scheduler.ts";
import { aNode, aService, aTask } from "../../packages/swarmd/src/testing/builders.ts";
import { ComponentHarness } from "../../packages/swarmd/src/testing/component-harness.ts";
import { toPolicyLabels } from "../../packages/swarmd/src/testing/stateful-world.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const nodeCount = 1000;
const taskCount = 50_000;
const withRules: DeepPartial<ServiceSpec> = {
  annotations: {
    labels: toPolicyLabels({
      affinity: "service!=/^db-/,node.labels.zone==~zone-*",
      "zone-max": "40%",
    }),
  },
  replicated: { replicas: taskCount },
  task: { placement: { preferences: [{ spread: { spreadDescriptor: "node.labels.zone" } }] } },
};

export async function measureScheduling(
  { signal }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  const scheduled: number[] = [];
  const written: number[] = [];
  const steered: number[] = [];
  // The first round warms up the JIT compiler.
  for (let round = 0; round <= rounds; round += 1) {
    signal.throwIfAborted();
    const rates = [
      measureRate(schedule),
      measureRate(write),
      measureRate(schedule, withRules),
    ] as const;
    if (round === 0) continue;
    scheduled.push(rates[0]);
    written.push(rates[1]);
    steered.push(rates[2]);
  }
  return [
    {
      name: `tasks scheduled on ${nodeCount} nodes`,
      unit: "1/s",
      summary: summarize(scheduled),
    },
    { name: "tasks written, unscheduled", unit: "1/s", summary: summarize(written) },
    { name: "written / scheduled", unit: "×", summary: summarize(ratios(written, scheduled)) },
    {
      name: "with affinity and zones / without",
      unit: "×",
      summary: summarize(ratios(steered, scheduled)),
    },
  ];
}

/** Returns tasks per second of this process's CPU time, so other processes do not affect the result. */
function measureRate(
  run: (world: ComponentHarness) => void,
  spec: DeepPartial<ServiceSpec> = {},
): number {
  const world = new ComponentHarness([new Scheduler()]);
  fill(world, spec);
  const before = process.cpuUsage();
  run(world);
  const { user, system } = process.cpuUsage(before);
  return taskCount / ((user + system) / 1e6);
}

function fill(world: ComponentHarness, spec: DeepPartial<ServiceSpec>): void {
  const numbers = (count: number): readonly number[] => Array.from({ length: count }, (_, n) => n);
  const service = aService({ spec });
  world.create("service", service);
  const toNode = (n: number) =>
    aNode({ id: `node-${n}`, spec: { annotations: { labels: { zone: `zone-${n % 3}` } } } });
  world.create("node", ...numbers(nodeCount).map(toNode));
  // The tasks of a service share its spec.
  const task = aTask({
    spec: service.spec.task,
    status: { state: "PENDING" },
    specVersion: { index: 1 },
  });
  const tasks = numbers(taskCount).map((n) => ({ ...task, id: `task-${n}`, slot: n + 1 }));
  world.create("task", ...tasks);
}

function schedule(world: ComponentHarness): void {
  world.start();
  const [waiting] = world.view.find("task", { by: "task-state", state: "PENDING" });
  if (waiting !== undefined) throw new Error(`${waiting.id} was not scheduled`);
}

function write(world: ComponentHarness): void {
  world.batch((store) => {
    for (const task of store.find("task", { by: "all" })) {
      const status = { ...task.status, state: "ASSIGNED" } as const;
      store.update((transaction) => {
        transaction.update("task", { ...task, status, nodeId: "node-1" });
      });
    }
  });
  world.settle();
}
