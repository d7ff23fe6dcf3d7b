// Updates in a swarm that has no room to spare: by the replicas a node may have, by its memory, CPUs, ports or devices.
import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  Service,
  ServiceSpec,
  TaskSpec,
  UpdateConfig,
} from "@swarmkit/proto/types";
import { describe, expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { SwarmWorld } from "../../testing/swarm-world.ts";
import { createService, updateService } from "../control/services.ts";
import { refuse, succeed } from "../lib/outcome.ts";
import { createPrng } from "../lib/prng.ts";
import { transactionBytesMax } from "../store/limits.ts";
import type { TableName, Tables } from "../store/types.ts";

const second = 1_000;
const minute = 60 * second;
const gib = 2 ** 30;

/** What lets a node have one task of the service only. */
const shortages: Readonly<Record<string, DeepPartial<ServiceSpec>>> = {
  "replicas per node": { task: { placement: { maxReplicas: 1 } } },
  memory: { task: { resources: { reservations: { memoryBytes: 3 * gib } } } },
  CPUs: { task: { resources: { reservations: { nanoCpus: 3e9 } } } },
  "a device": {
    task: {
      resources: {
        reservations: { generic: [{ discreteResourceSpec: { kind: "gpu", value: 1 } }] },
      },
    },
  },
  "a port": {
    endpoint: { ports: [{ targetPort: 80, publishedPort: 8099, publishMode: "HOST" }] },
  },
};

class Crowd {
  readonly world: SwarmWorld = new SwarmWorld(createPrng(1), () => undefined);

  constructor(nodes: number) {
    this.world.changeLeader();
    this.#create("cluster", aCluster());
    const generic = [{ discreteResourceSpec: { kind: "gpu", value: 1 } }];
    const resources = { nanoCpus: 4e9, memoryBytes: 4 * gib, generic };
    for (let number = 1; number <= nodes; number += 1) {
      const id = `node-${number}`;
      this.#create("node", aNode({ id, status: { state: "UNKNOWN" }, description: { resources } }));
      this.world.addAgent(id);
    }
    this.world.advance(10 * second);
  }

  get service(): Service {
    const [service] = this.world.view.find("service", { by: "all" });
    if (service === undefined) throw new Error("there is no service");
    return service;
  }

  /** Images of the tasks that run, in order. */
  get running(): readonly string[] {
    return this.world.view
      .find("task", { by: "task-state", state: "RUNNING" })
      .filter(({ desiredState, nodeId }) => desiredState === "RUNNING" && this.#isUp(nodeId))
      .map(({ spec }) => spec.container?.image ?? "")
      .sort();
  }

  /** Images of the tasks that wait for a node, in order. */
  get waiting(): readonly string[] {
    return this.world.view
      .find("task", { by: "task-state", state: "PENDING" })
      .filter(({ desiredState }) => desiredState !== "SHUTDOWN")
      .map(({ spec }) => spec.container?.image ?? "")
      .sort();
  }

  /** A node that runs a task of this image. */
  nodeOf(image: string): string {
    const [id = ""] = this.started(image);
    return this.world.view.get("task", id)?.nodeId ?? "";
  }

  /** Ids of the tasks of an image that have come to run and are not told to stop. */
  started(image: string): readonly string[] {
    return this.world.view
      .find("task", { by: "task-state", state: "RUNNING" })
      .filter(
        ({ desiredState, spec }) => desiredState === "RUNNING" && spec.container?.image === image,
      )
      .map(({ id }) => id);
  }

  create(
    replicas: number | "global",
    shortage: DeepPartial<ServiceSpec>,
    update: DeepPartial<UpdateConfig>,
  ): void {
    const task: DeepPartial<TaskSpec> = { ...shortage.task, container: { image: "app:1" } };
    const init = {
      ...shortage,
      annotations: { name: "app" },
      task,
      ...(replicas === "global" ? { global: {} } : { replicated: { replicas } }),
      update,
    };
    const spec = getCodec("ServiceSpec").create(init);
    this.#mustSucceed((tx) => createService({ spec }, tx, this.world.controlContext()));
    this.world.advance(minute);
  }

  setImage(image: string, env: readonly string[] = []): void {
    const { id: serviceId, meta, spec } = this.service;
    const container = getCodec("ContainerSpec").create({ image, env });
    const changed = { ...spec, task: { ...spec.task, container } };
    const request = {
      serviceId,
      serviceVersion: meta.version,
      spec: changed,
      rollback: "NONE",
    } as const;
    this.#mustSucceed((tx) => updateService(request, tx, this.world.controlContext()));
  }

  lose(nodeId: string): void {
    const agent = this.world.agents.get(nodeId);
    if (agent !== undefined) agent.isCutOff = true;
    this.world.advance(2 * minute);
  }

  #isUp(nodeId: string): boolean {
    return this.world.view.get("node", nodeId)?.status.state === "READY";
  }

  #create<T extends TableName>(table: T, object: Tables[T]): void {
    this.#mustSucceed((tx) => {
      const done = tx.create(table, object);
      return done.ok ? succeed(undefined) : refuse("internal", done.message);
    });
  }

  #mustSucceed(change: Parameters<SwarmWorld["write"]>[0]): void {
    const outcome = this.world.write(change);
    if (!outcome.ok) throw new Error(outcome.message);
  }
}

describe.each(Object.entries(shortages))(
  "with one node down and no spare capacity: %s",
  (_, shortage) => {
    test.each([
      ["one at a time", { parallelism: 1 }, 3],
      ["two at a time", { parallelism: 2 }, 4],
      ["all at once", { parallelism: 0 }, 3],
    ] as const)("an update completes, %s", (_name, update, nodes) => {
      const crowd = new Crowd(nodes);
      crowd.create(nodes, shortage, update);
      expect(crowd.running).toHaveLength(nodes);
      crowd.lose("node-1");
      crowd.setImage("app:2");
      crowd.world.advance(minute);
      expect(crowd.running).toEqual(Array(nodes - 1).fill("app:2"));
      expect(crowd.service.updateStatus?.state).toBe("COMPLETED");
    });

    test("an update completes even if the node is lost midway", () => {
      const crowd = new Crowd(4);
      crowd.create(4, shortage, { parallelism: 1, delay: { seconds: 60 } });
      crowd.setImage("app:2");
      crowd.world.advance(30 * second);
      crowd.lose(crowd.nodeOf("app:2"));
      crowd.world.advance(5 * minute);
      expect(crowd.running).toEqual(["app:2", "app:2", "app:2"]);
      expect(crowd.service.updateStatus?.state).toBe("COMPLETED");
    });

    test("one task is down at a time and no old version starts, across leader changes", () => {
      const crowd = new Crowd(4);
      crowd.create(4, shortage, { parallelism: 1, delay: { seconds: 10 } });
      crowd.lose("node-1");
      const before = crowd.started("app:1");
      crowd.setImage("app:2");
      for (let step = 0; step < 600; step += 1) {
        crowd.world.advance(100);
        const count = crowd.started("app:1").length + crowd.started("app:2").length;
        expect(count).toBeGreaterThanOrEqual(2);
        expect(before).toEqual(expect.arrayContaining([...crowd.started("app:1")]));
        if (step % 70 === 0) crowd.world.changeLeader();
      }
      crowd.world.advance(minute);
      expect(crowd.running).toEqual(["app:2", "app:2", "app:2"]);
    });
  },
);

describe("start-first", () => {
  const startFirst = { order: "START_FIRST" } as const;

  test.each([
    ["a port", 1],
    ["a port", 3],
    ["replicas per node", 1],
    ["replicas per node", 3],
  ])(
    "stops the old task first if the new one needs its resources: %s, nodes: %i",
    (name, nodes) => {
      const crowd = new Crowd(nodes);
      crowd.create(nodes, shortages[name] ?? {}, startFirst);
      crowd.setImage("app:2");
      crowd.world.advance(minute);
      expect(crowd.running).toEqual(Array(nodes).fill("app:2"));
      expect(crowd.service.updateStatus?.state).toBe("COMPLETED");
    },
  );

  test("keeps the old task while another node can take the new one", () => {
    const crowd = new Crowd(4);
    crowd.create(3, shortages["a port"] ?? {}, startFirst);
    let fewest = 3;
    crowd.setImage("app:2");
    for (let step = 0; step < 300; step += 1) {
      crowd.world.advance(100);
      fewest = Math.min(fewest, crowd.running.length);
    }
    expect([fewest, ...crowd.running]).toEqual([3, "app:2", "app:2", "app:2"]);
  });

  test.each(["memory", "CPUs", "a device"])(
    "waits if other tasks may free the resources: %s",
    (name) => {
      const crowd = new Crowd(1);
      crowd.create(1, shortages[name] ?? {}, startFirst);
      crowd.setImage("app:2");
      crowd.world.advance(9 * minute);
      expect(crowd.running).toEqual(["app:1"]);
      crowd.world.advance(2 * minute);
      expect(crowd.service.updateStatus?.state).toBe("PAUSED");
    },
  );

  test.each([2, "global"] as const)(
    "only the newest version keeps waiting for resources: %s",
    (replicas) => {
      const crowd = new Crowd(2);
      crowd.create(replicas, shortages["memory"] ?? {}, { ...startFirst, parallelism: 2 });
      for (const image of ["app:2", "app:3"]) {
        crowd.setImage(image);
        crowd.world.advance(10 * second);
        expect(crowd.waiting).toEqual([image, image]);
      }
      expect(crowd.running).toEqual(["app:1", "app:1"]);
      crowd.setImage("app:1");
      crowd.world.advance(10 * second);
      expect([crowd.waiting, crowd.running]).toEqual([[], ["app:1", "app:1"]]);
    },
  );

  test("replaces more pending tasks at once than fit in one Raft entry", () => {
    const replicas = 32;
    const env = [`LONG=${"a".repeat(transactionBytesMax / replicas)}`];
    const crowd = new Crowd(1);
    const reservations = { memoryBytes: Math.floor((4 * gib) / replicas) };
    const all = { ...startFirst, parallelism: 0 };
    crowd.create(replicas, { task: { resources: { reservations } } }, all);
    for (const image of ["app:2", "app:3"]) {
      crowd.setImage(image, env);
      crowd.world.advance(10 * second);
      expect(crowd.waiting).toEqual(Array(replicas).fill(image));
    }
  });

  test("completes with a node down", () => {
    const crowd = new Crowd(3);
    crowd.create(3, shortages["replicas per node"] ?? {}, startFirst);
    crowd.lose("node-1");
    crowd.setImage("app:2");
    crowd.world.advance(2 * minute);
    expect(crowd.running).toEqual(["app:2", "app:2"]);
    expect(crowd.service.updateStatus?.state).toBe("COMPLETED");
  });
});

test("an unschedulable version stalls its update even if no task is running", () => {
  const crowd = new Crowd(1);
  crowd.create(2, { task: { resources: { reservations: { memoryBytes: 9 * gib } } } }, {});
  crowd.setImage("app:2");
  crowd.world.advance(9 * minute);
  expect(crowd.service.updateStatus?.state).toBe("UPDATING");
  crowd.world.advance(2 * minute);
  expect(crowd.service.updateStatus?.state).toBe("PAUSED");
});
