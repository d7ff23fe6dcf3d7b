// The whole leader on a network with five addresses, which services, tasks and nodes share.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted } from "@swarmkit/spec";
import { expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { SwarmWorld } from "../../testing/swarm-world.ts";
import { createService, updateService } from "../control/services.ts";
import { succeed } from "../lib/outcome.ts";
import { createPrng } from "../lib/prng.ts";
import type { TableName, Tables } from "../store/types.ts";

const minute = 60_000;
const full = /network tiny has no free address/;

class TinyNetwork {
  readonly world: SwarmWorld;

  constructor(nodeCount: number, seed = 1) {
    this.world = new SwarmWorld(createPrng(seed), () => undefined);
    this.world.changeLeader();
    this.#create("cluster", aCluster());
    const spec = { annotations: { name: "tiny" }, ipam: { configs: [{ subnet: "10.9.0.0/29" }] } };
    this.#create("network", getCodec("Network").create({ id: "tiny", spec }));
    for (let number = 1; number <= nodeCount; number += 1) this.addNode(`node-${number}`);
  }

  addNode(id: string): void {
    const engine = { plugins: [{ type: "Network", name: "overlay" }] };
    this.#create("node", aNode({ id, status: { state: "UNKNOWN" }, description: { engine } }));
    this.world.addAgent(id);
    this.world.advance(minute);
  }

  /** Creates or updates a service, and lets it converge. */
  deploy(name: string, replicas: number | "global", { image = "app:1", node = "" } = {}): void {
    const init: DeepPartial<ServiceSpec> = {
      annotations: { name },
      task: {
        container: { image },
        networks: [{ target: "tiny" }],
        placement: { constraints: node === "" ? [] : [`node.id==${node}`] },
      },
      ...(replicas === "global" ? { global: {} } : { replicated: { replicas } }),
      update: { parallelism: 1 },
    };
    const spec = getCodec("ServiceSpec").create(init);
    const context = this.world.controlContext();
    const { ok } = this.world.write<unknown>((tx) => {
      const known = tx
        .find("service", { by: "all" })
        .find((it) => it.spec.annotations.name === name);
      if (known === undefined) return createService({ spec }, tx, context);
      const request = { serviceId: known.id, serviceVersion: known.meta.version, spec };
      return updateService({ ...request, rollback: "NONE" }, tx, context);
    });
    expect(ok).toBe(true);
    this.world.advance(minute);
  }

  /** Images of the running tasks. Every task on a node has that node on the network, and every other one says why it waits. */
  running(name: string): readonly string[] {
    const { view } = this.world;
    const isLive = (task: Task): boolean => isWanted(task) && !isTerminal(task.status.state);
    const tasks = view
      .find("task", { by: "all" })
      .filter((task) => isLive(task) && task.serviceAnnotations.name === name);
    for (const { nodeId, status } of tasks) {
      if (status.state === "RUNNING") expect(view.get("node", nodeId)?.attachments).toHaveLength(1);
      else expect(status.err).toMatch(full);
    }
    const running = tasks.filter(({ status }) => status.state === "RUNNING");
    return running.map(({ spec }) => spec.container?.image ?? "");
  }

  #create<T extends TableName>(table: T, object: Tables[T]): void {
    this.world.write((tx) => succeed(tx.create(table, object)));
  }
}

test.each([
  [1, 4, 3],
  [3, 4, 2],
  [3, 40, 2],
  [3, "global", 2],
] as const)("on %i nodes, of %s replicas %i run", (nodeCount, replicas, expected) => {
  const swarm = new TinyNetwork(nodeCount);
  swarm.deploy("many", replicas);
  expect(swarm.running("many")).toHaveLength(expected);
});

test("the last address goes to a task on a node that is on the network already", () => {
  const swarm = new TinyNetwork(1);
  swarm.deploy("many", 2);
  swarm.addNode("new");
  swarm.deploy("many", 3);
  expect(swarm.running("many")).toHaveLength(3);
});

test("a task for a node that is new to a full network waits until addresses are free", () => {
  const swarm = new TinyNetwork(2);
  swarm.deploy("first", 1, { node: "node-1" });
  swarm.deploy("second", 1, { node: "node-2" });
  expect(swarm.running("second")).toHaveLength(0);
  swarm.deploy("first", 0, { node: "node-1" });
  expect(swarm.running("second")).toHaveLength(1);
});

test("an unschedulable task does not withhold addresses from a schedulable one", () => {
  const swarm = new TinyNetwork(3);
  swarm.deploy("stuck", 1, { node: "nowhere" });
  swarm.deploy("app", 1);
  expect(swarm.running("app")).toHaveLength(1);
});

test("a rolling update keeps its addresses although another service waits for them", () => {
  const swarm = new TinyNetwork(1);
  swarm.deploy("other", 0);
  swarm.deploy("app", 2);
  swarm.deploy("other", 3);
  swarm.deploy("app", 2, { image: "app:2" });
  expect(swarm.running("app")).toEqual(["app:2", "app:2"]);
});

test.each([...Array(15).keys()])(
  "scaling, updates and new leaders never deadlock: seed %i",
  (seed) => {
    const prng = createPrng(seed);
    const upTo = (max: number): number => 1 + Math.floor(prng() * max);
    const swarm = new TinyNetwork(upTo(4), seed);
    for (let step = 0; step < 8; step += 1) {
      const replicas = upTo(6);
      swarm.deploy("many", replicas, { image: `app:${upTo(2)}` });
      expect(swarm.running("many").length).toBeGreaterThanOrEqual(Math.min(replicas, 2));
      if (prng() < 0.3) swarm.world.changeLeader();
    }
    swarm.deploy("many", 2, { image: "app:last" });
    expect(swarm.running("many")).toEqual(["app:last", "app:last"]);
  },
);
