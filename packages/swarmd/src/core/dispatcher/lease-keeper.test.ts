// The simulator checks leases under faults. These tests cover the exact times, and the changes that it does not make.

import type { DeepPartial, ServiceSpec } from "@swarmkit/proto/types";
import { sharedSite } from "@swarmkit/spec/data-model";
import { localIdentityPrefix } from "@swarmkit/spec/directories";
import { reportedLabels } from "@swarmkit/spec/labels";
import { joinService, mainRole } from "@swarmkit/spec/pods";
import { checkServicePolicies, featureLabel, withTaskPolicies } from "@swarmkit/spec/policies";
import { explainTask, findProblems, toSwarmFacts } from "@swarmkit/spec/problems";
import { stackLabel } from "@swarmkit/spec/stack";
import { describe, expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { StatefulWorld, toPolicyLabels } from "../../testing/stateful-world.ts";
import { succeed } from "../lib/outcome.ts";
import { changeDirectories } from "../local-data/directories.ts";
import { distrustLeases, planLease } from "../local-data/slot-leases.ts";
import { LeaseKeeper } from "./lease-keeper.ts";

/** 20 s and the default grace period, with the margins. */
const waitMs = 38_000;
const fenced = { "stop-after": "20s" };

function toSpec(
  policies: Record<string, string>,
  parts: DeepPartial<ServiceSpec> = {},
): ServiceSpec {
  const labels = { ...toPolicyLabels(policies), [stackLabel]: "shop" };
  const annotations = { name: parts.annotations?.name ?? "web", labels };
  const task = { ...parts.task, container: { image: "web:1", ...parts.task?.container } };
  const spec = { replicated: { replicas: 1 }, ...parts, annotations, task };
  return withTaskPolicies(aService({ spec }).spec);
}

class Leader {
  isCommitting = true;
  readonly #harness: ComponentHarness;
  readonly #keeper: LeaseKeeper;
  #seenCount = 0;

  constructor(harness: ComponentHarness) {
    this.#harness = harness;
    this.#keeper = new LeaseKeeper(
      {
        view: () => harness.view,
        readFresh: (done) => done(succeed(harness.view)),
        batch: (run, done) => {
          harness.batch(run);
          if (this.isCommitting) harness.settle();
          for (const commit of harness.commits.slice(this.#seenCount)) this.#keeper.handle(commit);
          this.#seenCount = harness.commits.length;
          done?.();
          return true;
        },
      },
      () => harness.now,
    );
    this.#keeper.start();
  }

  grants(id: string, nodeId = this.#harness.get("task", id).nodeId): boolean {
    let isGranted = false;
    this.#keeper.renew({ taskIds: [id], releasedTaskIds: [] }, nodeId, (outcome) => {
      isGranted = outcome.ok && outcome.value.granted.length > 0;
    });
    return isGranted;
  }

  release(id: string, nodeId: string): void {
    this.#keeper.renew({ taskIds: [], releasedTaskIds: [id] }, nodeId, () => undefined);
  }

  advance(spanMs: number): void {
    this.#harness.advance(spanMs);
    this.#keeper.tick();
  }
}

/** Task a holds slot 1 of web, and task b is in the given slot. No orchestrator runs. */
function withRival(
  name = "web",
  slot = 1,
  policies = {},
): { harness: ComponentHarness; leader: Leader } {
  const harness = new ComponentHarness([]);
  const add = (id: string, serviceId: string, slot: number): void => {
    const spec = toSpec({ ...fenced, ...policies }, { annotations: { name: serviceId } });
    if (!harness.view.get("service", serviceId))
      harness.create("service", aService({ id: serviceId, spec }));
    const task = aTask({ id, serviceId, slot, nodeId: `node-${id}`, desiredState: "RUNNING" });
    harness.create("task", { ...task, spec: spec.task, serviceAnnotations: spec.annotations });
  };
  add("a", "web", 1);
  add("b", name, slot);
  const leader = new Leader(harness);
  expect(leader.grants("a")).toBe(true);
  return { harness, leader };
}

test.each<[string, string, number, (harness: ComponentHarness) => void]>([
  ["a deleted task", "web", 1, (harness) => harness.remove("task", "a")],
  [
    "a slot that was scaled away",
    "web",
    2,
    (it) => it.patch("task", "a", { desiredState: "REMOVE" }),
  ],
  ["a renamed service", "site", 1, (harness) => harness.remove("service", "web")],
  ["a holder that a restore has forgotten", "site", 1, (harness) => harness.change(distrustLeases)],
])("a task waits for the lease of %s", (_, name, slot, change) => {
  const { harness, leader } = withRival(name, slot);
  change(harness);
  expect(leader.grants("b")).toBe(false);
  leader.advance(waitMs - 1);
  expect(leader.grants("b")).toBe(false);
  leader.advance(1);
  expect(leader.grants("b")).toBe(true);
});

test("other slots and services do not wait", () => {
  expect(withRival("web", 2).leader.grants("b")).toBe(true);
  expect(withRival("site", 1).leader.grants("b")).toBe(true);
});

test("only a task's own node acquires, renews and releases its lease", () => {
  const { leader } = withRival();
  leader.release("a", "node-b");
  expect([leader.grants("a", "node-b"), leader.grants("b")]).toEqual([false, false]);
  leader.release("a", "node-a");
  expect([leader.grants("a", "node-b"), leader.grants("b")]).toEqual([false, true]);
});

test("a restored lease is not renewed", () => {
  const { harness, leader } = withRival();
  harness.change(distrustLeases);
  expect(leader.grants("a")).toBe(false);
});

test.each([
  ["returns", 2 * waitMs],
  ["stays away", 665_000],
])("after a restore, a node that %s may have a longer lease", (fate, totalMs) => {
  const { harness, leader } = withRival("site");
  const ready = aNode({ status: { state: "READY" } }).status;
  harness.create("node", aNode({ id: "node-a", status: { state: "DOWN" } }));
  harness.change(distrustLeases);
  expect(leader.grants("b")).toBe(false);
  leader.advance(waitMs);
  if (fate === "returns") harness.patch("node", "node-a", { status: ready });
  expect(leader.grants("b")).toBe(false);
  leader.advance(totalMs - waitMs - 1);
  expect(leader.grants("b")).toBe(false);
  leader.advance(1);
  expect(leader.grants("b")).toBe(true);
});

test("a lease is not granted while its expiry is pending, even if it is acquired again", () => {
  const { leader } = withRival("web", 1, { "replace-after": "never" });
  leader.isCommitting = false;
  leader.advance(waitMs);
  expect(leader.grants("a")).toBe(false);
  leader.isCommitting = true;
  expect(leader.grants("a")).toBe(true);
});

/** The fake workers start any task that is meant to run, so these tests see the orchestrator's part alone. */
function deploy(spec: ServiceSpec): { world: StatefulWorld; leader: Leader; id: string } {
  const world = new StatefulWorld();
  for (const id of [1, 2, 3]) world.describe(`node-${id}`, { [featureLabel("fencing")]: "true" });
  world.createService({ spec });
  world.harness.advance(60_000);
  const leader = new Leader(world.harness);
  const id = world.tasks()[0]?.id ?? "";
  leader.grants(id);
  return { world, leader, id };
}

function listStarted(world: StatefulWorld): readonly string[] {
  world.harness.advance(100);
  return world
    .tasks()
    .flatMap((it) =>
      it.desiredState === "RUNNING" && it.status.state === "RUNNING" ? it.nodeId : [],
    );
}

const nfs = { driverConfig: { name: "local", options: { type: "nfs" } } };

test.each<[string, DeepPartial<ServiceSpec["task"]>, Record<string, string>?]>([
  ["no restarts", { restart: { condition: "NONE" } }],
  ["a bind mount", { container: { mounts: [{ type: "BIND", source: "/mnt/nas", target: "/d" }] } }],
  [
    "an NFS volume",
    { container: { mounts: [{ type: "VOLUME", source: "d", target: "/d", volumeOptions: nfs }] } },
  ],
  [
    "a protected NFS volume",
    { container: { mounts: [{ type: "VOLUME", source: "d", target: "/d", volumeOptions: nfs }] } },
    { "protect-data": "true" },
  ],
])("a task with %s fails over when its lease expires", (_, task, policies = {}) => {
  const { world, leader, id } = deploy(toSpec({ ...fenced, ...policies }, { task }));
  world.setNode("node-1", { state: "DOWN" });
  leader.advance(waitMs - 1000);
  expect(listStarted(world)).toEqual([]);
  const tasks = world.tasks();
  const nodes = world.harness.view.find("node", { by: "all" });
  const facts = {
    service: world.service(),
    nodes,
    tasks,
    siblings: tasks,
    nowMs: world.harness.now,
  };
  expect(JSON.stringify(world.wanted().map((it) => explainTask(it, facts)))).toContain(
    `task ${id} may still be running`,
  );
  leader.advance(1000);
  expect(listStarted(world)).toEqual(["node-2"]);
});

test.each([[[]], [[{ type: "BIND", source: "/mnt/nas", target: "/d" } as const]]])(
  "a task with the mounts %j leaves a silent node that is still READY",
  (mounts) => {
    const { world, leader } = deploy(toSpec(fenced, { task: { container: { mounts } } }));
    for (let count = 0; count < 5; count += 1) {
      world.harness.change((tx) =>
        changeDirectories(
          tx,
          { kind: "path", name: "/mnt/nas", site: sharedSite },
          { identity: "shared" },
        ),
      );
      const before = listStarted(world);
      leader.advance(waitMs);
      expect(listStarted(world)).not.toEqual(before);
      expect(leader.grants(world.wanted()[0]?.id ?? "")).toBe(true);
    }
  },
);

describe.each([
  ["/mnt/nas", "shared", true],
  ["/srv/ledger", `${localIdentityPrefix}1`, false],
  ["/srv/unreported", "", false],
])("a task in %s", (source, identity, isShared) => {
  function start(): ReturnType<typeof deploy> {
    const mounts = [{ type: "BIND", source, target: "/d" } as const];
    const deployed = deploy(toSpec(fenced, { task: { container: { mounts } } }));
    deployed.world.harness.change((tx) =>
      changeDirectories(tx, { kind: "path", name: source, site: sharedSite }, { identity }),
    );
    return deployed;
  }

  test("leaves a healthy node after an expiry only if the path is shared", () => {
    const { world, leader } = start();
    leader.advance(waitMs);
    expect(listStarted(world)).toEqual([isShared ? "node-2" : "node-1"]);
  });

  test.each([true, false])(
    "awaits a reboot unless the path is shared (released: %s)",
    (isReleased) => {
      const { world, leader, id } = start();
      world.describe("node-1", {
        [featureLabel("fencing")]: "true",
        [reportedLabels.shutDown]: "true",
      });
      world.setNode("node-1", { state: "DOWN" });
      if (isReleased) {
        world.report(id, "FAILED");
        leader.release(id, "node-1");
      }
      leader.advance(isReleased ? 10_000 : waitMs);
      const kept = isReleased ? [] : ["node-1"];
      expect(listStarted(world)).toEqual(isShared ? ["node-2"] : kept);
    },
  );
});

test("expired leases use neither restart attempts nor the delay, under any leader", () => {
  const restart = { condition: "ANY", maxAttempts: 1, delay: { seconds: 600 } } as const;
  const { world, leader } = deploy(toSpec(fenced, { task: { restart } }));
  for (let count = 0; count < 3; count += 1) {
    leader.advance(waitMs);
    expect(listStarted(world)).toHaveLength(1);
    expect(leader.grants(world.wanted()[0]?.id ?? "")).toBe(true);
  }
  world.changeLeader();
  world.report(world.wanted()[0]?.id ?? "", "FAILED");
  expect(world.wanted()).toHaveLength(1);
});

test.each([{ "sticky-volumes": "true" }, { "replace-after": "1h" }])(
  "a slot with %o waits for its node",
  (policies) => {
    const { world, leader, id } = deploy(toSpec({ ...fenced, ...policies }));
    leader.advance(waitMs);
    expect(world.wanted()).toMatchObject([{ id }]);
  },
);

test.each(["READY", "DOWN"] as const)(
  "removing the policy waits for the holder on a %s node",
  (state) => {
    const { world, leader } = deploy(toSpec(fenced));
    world.setNode("node-1", { state });
    world.updateSpec(() => toSpec({}, { update: { order: "START_FIRST" } }));
    leader.advance(waitMs - 1000);
    expect(listStarted(world)).toEqual([]);
    leader.advance(1000);
    expect(listStarted(world)).toHaveLength(1);
  },
);

test("setting the policy reports an unfenced task on a lost node until it has stopped", () => {
  const { world, id } = deploy(toSpec({}));
  const listCodes = (): readonly string[] => {
    const { now: nowMs, view: state } = world.harness;
    const nodes = state.find("node", { by: "all" });
    return findProblems(toSwarmFacts({ state, nowMs, nodes })).map(({ code }) => code);
  };
  world.setNode("node-1", { state: "DOWN" });
  world.updateSpec(() => toSpec(fenced));
  world.harness.advance(60_000);
  expect(listCodes()).toContain("task-unfenced");
  world.report(id, "SHUTDOWN");
  expect(listCodes()).not.toContain("task-unfenced");
});

test.each<[string, ServiceSpec]>([
  ["--update-order", toSpec(fenced, { update: { order: "START_FIRST" } })],
  ["--rollback-order", toSpec(fenced, { rollback: { order: "START_FIRST" } })],
  ["a cron job", toSpec({ ...fenced, cron: "@daily" }, { replicated: { replicas: 0 } })],
  ["too short", toSpec({ "stop-after": "4s" })],
  ["too long", toSpec({ "stop-after": "301s" })],
  ...[-1, 301].map((seconds): [string, ServiceSpec] => [
    "between 0s and 5m",
    toSpec(fenced, { task: { container: { stopGracePeriod: { seconds } } } }),
  ]),
])("a refusal says %s", (text, spec) => {
  expect(checkServicePolicies(spec, undefined)?.message).toContain(text);
});

function toPod(mainSeconds: number, sidecarSeconds: number): ServiceSpec {
  const grace = (seconds: number) => ({ task: { container: { stopGracePeriod: { seconds } } } });
  return joinService([
    { role: { ...mainRole, name: "a" }, spec: toSpec(fenced, grace(mainSeconds)) },
    { role: { ...mainRole, name: "b", kind: "SIDECAR" }, spec: toSpec({}, grace(sidecarSeconds)) },
  ]);
}

test.each([
  [3, 40],
  [40, 3],
])("a lease outlasts grace periods of %i s and %i s", (main, sidecar) => {
  const { harness } = withRival();
  const task = { ...harness.get("task", "b"), spec: toPod(main, sidecar).task };
  expect(planLease(harness.view, task, [])?.waitMs).toBe(71_000);
});

test.each([-1, 301])("a sidecar's grace period of %i s is refused", (seconds) => {
  expect(checkServicePolicies(toPod(3, seconds), undefined)?.message).toContain("0s and 5m");
});

test("a replacement names the lease after the holder's node was removed", () => {
  const service = aService({ spec: toSpec(fenced) });
  const { task: spec } = service.spec;
  const orphan = aTask({ id: "a", spec, desiredState: "SHUTDOWN", status: { state: "ORPHANED" } });
  const unfenced = aTask({ nodeId: "n", desiredState: "READY", status: { state: "READY" } });
  const next = { ...unfenced, spec };
  for (const tasks of [[next], [next, orphan], [unfenced, orphan]] as const) {
    const facts = { service, nodes: [aNode({ id: "n" })], tasks, siblings: tasks, nowMs: 0 };
    expect(JSON.stringify(explainTask(tasks[0], facts))).toContain("earlier task's lease");
  }
});
