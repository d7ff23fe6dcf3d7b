import { getCodec } from "@swarmkit/proto";
import { countTasks } from "@swarmkit/spec";
import { stackLabel } from "@swarmkit/spec/stack";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { aNode, aService, aTask, secondsAgo, testNowMs } from "../testing/builders.ts";
import { toListedSwarm } from "../testing/view-builders.ts";
import { ViewMirror } from "./mirror.ts";
import { refreshIntervalMs, ViewStore } from "./store.ts";

const pick = fc.constantFrom;
const nodeIds = ["", "nodeaid", "nodebid"];
const template = pick(1, 2).map((size) => ({
  container: { image: `app:${size}` },
  resources: { reservations: { nanoCpus: size * 1e8 } },
}));

const nodes = fc
  .tuple(pick("a", "b"), pick("READY", "DOWN"), pick("ACTIVE", "DRAIN"))
  .map(([name, state, availability]) => ({
    node: aNode(name, { status: { state }, spec: { availability, membership: "ACCEPTED" } }),
  }));

const services = fc
  .tuple(
    pick("web", "agent"),
    pick("x", "y"),
    template,
    fc.nat(3),
    pick("UNKNOWN", "UPDATING", "PAUSED"),
  )
  .map(([name, stack, task, replicas, state]) => ({
    service: aService(name, {
      updateStatus: { state },
      spec: {
        annotations: { name, labels: { [stackLabel]: stack } },
        task,
        ...(name === "web" ? { replicated: { replicas } } : { global: {} }),
      },
    }),
  }));

const tasks = fc
  .tuple(
    fc.nat(11),
    pick(...nodeIds),
    template,
    pick("PENDING", "RUNNING", "FAILED", "COMPLETE"),
    pick("RUNNING", "RUNNING", "SHUTDOWN", "REMOVE"),
    pick("", "no suitable node"),
  )
  .map(([number, nodeId, spec, state, desiredState, err]) => ({
    task: aTask(number % 4 === 0 ? "agent" : "web", number % 4, {
      id: `task${number}`,
      meta: { createdAt: secondsAgo(number) },
      nodeId,
      spec,
      desiredState,
      status: { state, err, timestamp: secondsAgo(number) },
    }),
  }));

const step = fc.record({
  object: fc.oneof(nodes, services, tasks, tasks, tasks),
  isRemoved: pick(false, false, false, false, true),
  next: fc.oneof(
    { weight: 40, arbitrary: pick("nothing", "flush") },
    { weight: 1, arbitrary: pick("list") },
  ),
});

function read(mirror: ViewMirror): readonly unknown[] {
  return [
    mirror.tasks.rows,
    mirror.nodes.rows,
    mirror.services.rows,
    mirror.stacks.rows,
    nodeIds.map((id) => mirror.tasksOnNode(id)),
    mirror.tasksOfService("servicewebid"),
  ];
}

test("patches sent as JSON lead to the same rows as a fresh list", async () => {
  const property = fc.property(fc.array(step, { maxLength: 80, size: "max" }), (steps) => {
    const [store, mirror] = [new ViewStore(), new ViewMirror()];
    const present = new Map<unknown, (typeof steps)[number]["object"]>();
    const list = () => {
      const all = [...present.values()].reverse();
      return toListedSwarm({
        nodes: all.flatMap((one) => ("node" in one ? one.node : [])),
        services: all.flatMap((one) => ("service" in one ? one.service : [])),
        tasks: all.flatMap((one) => ("task" in one ? one.task : [])),
      });
    };
    const flush = (nowMs: number): void => {
      const patch = store.flush(nowMs);
      if (patch !== undefined) mirror.apply(JSON.parse(JSON.stringify(patch)));
    };
    const fromScratch = (nowMs: number): ViewMirror => {
      const [fresh, copy] = [new ViewStore(), new ViewMirror()];
      fresh.reset(list());
      fresh.flush(nowMs);
      copy.apply(fresh.snapshot());
      return copy;
    };
    store.reset(list());
    for (const { isRemoved, next, object } of steps) {
      const id = Object.values(object)[0]?.id;
      if (isRemoved) present.delete(id);
      else present.set(id, object);
      const action = isRemoved ? "WATCH_ACTION_REMOVE" : "WATCH_ACTION_UPDATE";
      if (next === "list") store.reset(list());
      else store.apply(getCodec("WatchMessage").create({ events: [{ action, object }] }));
      if (next === "flush") flush(testNowMs);
    }
    flush(testNowMs);
    expect(read(mirror)).toEqual(read(fromScratch(testNowMs)));
    const swarm = list();
    for (const [id, { running, wanted }] of countTasks(swarm.services, swarm.tasks, swarm.nodes)) {
      expect(mirror.services.rows.get(id)?.counts).toMatchObject({ running, desired: wanted });
    }
    const laterMs = testNowMs + 20 * refreshIntervalMs;
    flush(laterMs);
    expect(read(mirror)).toEqual(read(fromScratch(laterMs)));
  });
  await fc.assert(property, { seed: 1, numRuns: 300 });
});
