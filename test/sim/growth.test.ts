// Each operation runs at three swarm sizes. An operation on one task, node or service must take constant time, and an
// operation on all of them linear time.

import { describe, expect, test } from "vitest";
import type { Service, Task } from "../../packages/proto/gen/types.ts";
import { getCodec } from "../../packages/proto/src/index.ts";
import { listServiceStatuses } from "../../packages/swarmd/src/core/control/service-statuses.ts";
import { listServices } from "../../packages/swarmd/src/core/control/services.ts";
import { TaskCounter } from "../../packages/swarmd/src/core/control/task-counter.ts";
import { listTasksInOrder } from "../../packages/swarmd/src/core/control/task-lists.ts";
import { listTasks } from "../../packages/swarmd/src/core/control/tasks.ts";
import { createComponents } from "../../packages/swarmd/src/core/leader/components.ts";
import { compileFilter } from "../../packages/swarmd/src/core/watch/event-filter.ts";
import { WatchQueue } from "../../packages/swarmd/src/core/watch/watch-queue.ts";
import { aCluster, aNode, aService, aTask } from "../../packages/swarmd/src/testing/builders.ts";
import { ComponentHarness } from "../../packages/swarmd/src/testing/component-harness.ts";
import { countSteps } from "../../packages/swarmd/src/testing/count-steps.ts";
import { DispatcherWorld } from "../../packages/swarmd/src/testing/dispatcher-world.ts";
import { countingIds } from "../../packages/swarmd/src/testing/orchestration-world.ts";

const sizes = [40, 400, 4000] as const;
const tasksPerService = 10;
const tasksPerNode = 5;
const minute = 60_000;

/** Tenfold, and the depth of a tree. */
const linearMax = 13;
const constantMax = 1.5;

type Work = (size: number) => () => void;

/** The steps at each size. */
function measure(work: Work): readonly [number, number, number] {
  // The first time some things are made for good.
  work(sizes[0])();
  const [small, large, largest] = sizes.map((size) => countSteps(work(size)));
  return [small ?? 0, large ?? 0, largest ?? 0];
}

/** Fills a swarm in which `size` tasks run. */
function fill(harness: ComponentHarness, size: number): void {
  const numbers = (count: number) => Array.from({ length: count }, (_, index) => index);
  harness.create("cluster", aCluster());
  const nodes = numbers(size / tasksPerNode).map((number) => aNode({ id: `node-${number}` }));
  harness.create("node", ...nodes);
  harness.create("service", ...numbers(size / tasksPerService).map(serviceOf));
  harness.create("task", ...numbers(size).map(taskOf));
}

function serviceOf(number: number): Service {
  const [id, replicas] = [`service-${number}`, tasksPerService];
  return aService({ id, spec: { annotations: { name: id }, replicated: { replicas } } });
}

function taskOf(number: number): Task {
  return aTask({
    id: `task-${number}`,
    serviceId: `service-${Math.floor(number / tasksPerService)}`,
    slot: 1 + (number % tasksPerService),
    nodeId: `node-${Math.floor(number / tasksPerNode)}`,
    status: { state: "RUNNING" },
  });
}

function componentsOf() {
  const randomBytes = (length: number) => new Uint8Array(length).fill(7);
  return createComponents({
    ids: countingIds("new-"),
    randomBytes,
    readRoot: () => undefined,
    findCertificateExpiry: () => undefined,
  });
}

/** A swarm whose leader has begun. */
function aSwarm(size: number): ComponentHarness {
  const harness = new ComponentHarness(componentsOf());
  fill(harness, size);
  harness.start();
  harness.advance(minute);
  return harness;
}

function onSwarm(work: (harness: ComponentHarness, size: number) => void): Work {
  return (size) => {
    const harness = aSwarm(size);
    return () => work(harness, size);
  };
}

function report(harness: ComponentHarness, state: Task["status"]["state"]): void {
  const { status } = harness.get("task", "task-7");
  harness.patch("task", "task-7", { status: { ...status, state, message: "told" } });
  harness.advance(minute);
}

const perTask: Readonly<Record<string, Work>> = {
  ...Object.fromEntries(
    componentsOf().map(({ name }, position): [string, Work] => [
      `the start of the ${name}`,
      (size) => {
        const harness = new ComponentHarness([]);
        fill(harness, size);
        const component = componentsOf()[position];
        return () => harness.batch((store) => component?.start(store, harness.now));
      },
    ]),
  ),
  "creating a service with as many tasks": onSwarm((harness, size) => {
    harness.create("service", aService({ id: "new", spec: { replicated: { replicas: size } } }));
    harness.advance(minute);
    expect(harness.view.find("task", { by: "task-state", state: "ASSIGNED" })).toHaveLength(size);
  }),
  "scheduling the replacement of a failed task": onSwarm((harness) => report(harness, "FAILED")),
  "counts of all services": onSwarm(({ view }) => new TaskCounter().count(view)),
  "a list of all tasks": onSwarm(({ view }, size) =>
    expect([...listTasksInOrder(view, true)].flat()).toHaveLength(size),
  ),
  "a list of all services": onSwarm(({ view }) => listServices({ filters: undefined }, view)),
};

const alike: Readonly<Record<string, Work>> = {
  "a task's status report": onSwarm((harness) => report(harness, "RUNNING")),
  "a service that is removed": onSwarm((harness) => {
    harness.remove("service", "service-2");
    harness.advance(minute);
  }),
  "a list of one service's tasks": onSwarm(({ view }) => {
    const filters = { serviceIds: ["service-2"] };
    const listed = listTasks(getCodec("ListTasksRequest").create({ filters }), view);
    expect(listed).toMatchObject({ ok: true, value: { tasks: { length: tasksPerService } } });
  }),
  "counts of one service": onSwarm(({ view }) =>
    listServiceStatuses({ services: ["service-2"] }, view),
  ),
  "a task event for a watch": onSwarm((harness) => {
    const filter = compileFilter([{ kind: "task", action: 7, filters: [] }]);
    if (!filter.ok) throw new Error(filter.message);
    const watch = new WatchQueue({ filter: filter.value, includeOldObject: true });
    const heard = harness.commits.length;
    report(harness, "RUNNING");
    for (const commit of harness.commits.slice(heard)) watch.add(commit);
    expect(watch.take()?.events).toHaveLength(1);
  }),
  "the assignments of a node that reconnects": (size) => {
    const world = new DispatcherWorld();
    fill(world.harness, size);
    world.harness.start();
    for (const { id } of world.harness.view.find("node", { by: "all" })) world.register(id);
    world.harness.advance(1000);
    world.take();
    return () => {
      world.openAssignments("node-2", world.register("node-2"));
      world.harness.advance(100);
      expect(world.take()).toHaveLength(1);
    };
  },
};

describe("takes linear time", () => {
  test.each(Object.entries(perTask))("%s", (_, work) => {
    const [small, large, largest] = measure(work);
    expect(largest - large).toBeLessThanOrEqual(linearMax * Math.max(large - small, 100));
  });
});

describe("takes constant time", () => {
  test.each(Object.entries(alike))("%s", (_, work) => {
    const [small, , largest] = measure(work);
    expect(largest / small).toBeLessThanOrEqual(constantMax);
  });
});
