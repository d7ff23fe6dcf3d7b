import { getCodec } from "@swarmkit/proto";
import { withStopReport } from "@swarmkit/spec/fitness";
import { expect, test } from "vitest";
import { aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { announceShutdown } from "../dispatcher/announce-shutdown.ts";
import { DrainTracker } from "./drain-tracker.ts";
import { EndpointIndex } from "./endpoint-index.ts";

const network = getCodec("Network").create({ id: "back" });
const networks = [{ network, addresses: ["10.0.0.7/24"] }];
const nodeIds = ["a", "b", "c"];

/** `web` runs on every node, and `db` only on the first. */
class World {
  readonly tracker = new DrainTracker();
  readonly #index = new EndpointIndex();
  readonly harness: ComponentHarness = new ComponentHarness([
    {
      start: () => this.#index.start(this.harness.view),
      handle: (commit) => {
        this.#index.handle(commit, this.harness.view);
        this.tracker.handle(commit, this.harness.view);
      },
      tick: () => undefined,
      nextDeadline: () => undefined,
    },
  ]);

  constructor() {
    const { harness } = this;
    harness.create("node", ...nodeIds.map((id) => aNode({ id, attachments: networks })));
    for (const [name, hosts] of Object.entries({ web: nodeIds, db: ["a"] })) {
      harness.create("service", aService({ id: name, spec: { annotations: { name } } }));
      const task = { serviceId: name, networks, status: { state: "RUNNING" } } as const;
      harness.create(
        "task",
        ...hosts.map((it) => aTask({ ...task, id: `${name}-${it}`, nodeId: it })),
      );
    }
    harness.start();
  }

  announce(nodeId: string, reason: string): readonly string[] | undefined {
    let withdrawn: readonly string[] | undefined;
    this.harness.change((transaction) => {
      const outcome = announceShutdown(transaction, nodeId, reason);
      if (outcome.ok) withdrawn = outcome.value.withdrawnTaskIds;
    });
    return withdrawn;
  }

  register(id: string, endedTaskIds: readonly string[]): void {
    const { description: plain } = aNode({ id });
    const description = plain && withStopReport(plain, undefined, endedTaskIds);
    this.harness.patch("node", id, { description });
  }

  get draining(): readonly string[] {
    const stateOf = (id: string): unknown => this.#index.endpoint("back", `${id}.back`)?.state;
    return ["db-a", "web-a", "web-b", "web-c"].filter((id) => stateOf(id) !== "ACTIVE");
  }
}

test("a restart withdraws nothing", () => {
  const world = new World();
  expect(world.announce("a", "restart")).toEqual([]);
  expect(world.draining).toEqual([]);
});

test("a shutdown withdraws a node's tasks, except a service's last backends", () => {
  const world = new World();
  expect(world.announce("a", "shutdown")).toEqual(["web-a"]);
  expect(world.announce("b", "shutdown")).toEqual(["web-b"]);
  expect(world.draining).toEqual(["web-a", "web-b"]);
  expect(world.announce("c", "shutdown")).toEqual([]);
  expect(world.draining).toEqual([]);
});

test("after a boot, only the tasks that still run are routed to again", () => {
  const world = new World();
  for (const id of ["a", "b"]) world.announce(id, "shutdown");
  world.register("a", ["web-a", "db-a"]);
  world.register("b", []);
  expect(world.draining).toEqual(["db-a", "web-a"]);
});

test("each withdrawal waits for new confirmations from every node", () => {
  const world = new World();
  const { harness, tracker } = world;
  for (const _ of [1, 2]) {
    world.announce("a", "shutdown");
    const drained = nodeIds.map((id) => tracker.report(id, ["web-a"], harness.view));
    expect(drained).toEqual([[], [], ["web-a"]]);
    world.register("a", []);
    expect(tracker.isDrained("web-a", harness.view)).toBeUndefined();
  }
});
