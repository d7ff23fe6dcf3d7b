// Services that need each other, in a whole leader: first starts, and a swarm of which all hosts were off.
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, Service, ServiceSpec } from "@swarmkit/proto/types";
import { dependenciesLabel } from "@swarmkit/spec/stack";
import { describe, expect, test } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { SwarmWorld } from "../../testing/swarm-world.ts";
import { createService, removeService, updateService } from "../control/services.ts";
import { refuse, succeed } from "../lib/outcome.ts";
import { createPrng } from "../lib/prng.ts";
import type { Commit, TableName, Tables } from "../store/types.ts";

const second = 1_000;
const minute = 60 * second;
/** In which agents are heard and answered some times. */
const moment = 500;

class Shop {
  readonly world: SwarmWorld = new SwarmWorld(createPrng(1), (commit) => this.#note(commit));
  /** Names of services in the order in which their tasks came to run. */
  started: string[] = [];

  constructor(nodes = 3) {
    this.world.changeLeader();
    this.#create("cluster", aCluster());
    for (let number = 1; number <= nodes; number += 1) {
      const id = `node-${number}`;
      this.#create("node", aNode({ id, status: { state: "UNKNOWN" } }));
      this.world.addAgent(id);
    }
    this.world.advance(15 * second);
  }

  get agents(): readonly (typeof this.world.agents extends Map<string, infer A> ? A : never)[] {
    return [...this.world.agents.values()];
  }

  service(name: string): Service {
    const [service] = this.world.view.find("service", { by: "name", name });
    if (service === undefined) throw new Error(`there is no ${name}`);
    return service;
  }

  /** `STATE why` of the tasks that are wanted. */
  tasks(name: string): readonly string[] {
    const { id: serviceId } = this.service(name);
    return this.world.view
      .find("task", { by: "service", serviceId })
      .filter(({ desiredState }) => ["READY", "RUNNING", "COMPLETE"].includes(desiredState))
      .map(({ status }) => `${status.state} ${status.err}`.trim());
  }

  create(name: string, needs: string, init: DeepPartial<ServiceSpec> = {}): void {
    const spec = getCodec("ServiceSpec").create({
      ...(init.global || init.replicatedJob || init.globalJob
        ? {}
        : { replicated: { replicas: 1 } }),
      ...init,
      annotations: { name, labels: needs === "" ? {} : { [dependenciesLabel]: needs } },
      task: {
        container: { image: "app:1" },
        restart: { condition: "ANY", delay: { seconds: 5 } },
        ...init.task,
      },
    });
    this.#mustSucceed((tx) => createService({ spec }, tx, this.world.controlContext()));
    this.world.advance(moment);
  }

  update(name: string, change: (spec: ServiceSpec) => DeepPartial<ServiceSpec>): void {
    const { id: serviceId, meta, spec: before } = this.service(name);
    const spec = getCodec("ServiceSpec").create({ ...before, ...change(before) });
    const request = { serviceId, serviceVersion: meta.version, spec, rollback: "NONE" } as const;
    this.#mustSucceed((tx) => updateService(request, tx, this.world.controlContext()));
    this.world.advance(moment);
  }

  remove(name: string): void {
    this.#mustSucceed((tx) => removeService({ serviceId: this.service(name).id }, tx));
    this.world.advance(moment);
  }

  /** Tasks of these services do not become healthy from now on; of all others they do. */
  ail(...names: readonly string[]): void {
    for (const { conduct } of this.agents) conduct.ailing = new Set(names);
    this.world.advance(moment);
  }

  /** All hosts go off at the same moment, managers too. */
  loseAll(): void {
    for (const agent of this.agents) {
      agent.isCutOff = true;
      agent.loseAll();
    }
    this.started = [];
    this.world.now += 5 * minute;
    this.world.changeLeader();
  }

  #note({ events }: Commit): void {
    for (const event of events) {
      if (event.table !== "task" || event.kind !== "update") continue;
      const { object, old } = event;
      if (object.status.state === old.status.state || object.status.state !== "RUNNING") continue;
      this.started.push(object.serviceAnnotations.name);
    }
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

describe("a first start", () => {
  test.each([
    ["replicated", { replicated: { replicas: 3 } }],
    ["global", { global: {} }],
    ["replicated job", { replicatedJob: { maxConcurrent: 3, totalCompletions: 3 } }],
    ["global job", { globalJob: {} }],
  ])("waits for a healthy database, and then proceeds immediately: %s", (_, mode) => {
    const shop = new Shop();
    shop.ail("db");
    shop.create("db", "");
    shop.create("web", "db=healthy", mode);
    const why = "PENDING waits for db to be healthy: 0 of 1 tasks are running";
    expect(shop.tasks("web")).toEqual([why, why, why]);
    shop.world.advance(minute);
    shop.world.changeLeader();
    shop.world.advance(minute);
    expect(shop.tasks("web")).toEqual([why, why, why]);
    shop.ail();
    expect(shop.started).toEqual(["db", "web", "web", "web"]);
  });

  test("follows a dependency chain, regardless of creation order", () => {
    const shop = new Shop();
    shop.ail("db");
    shop.create("db", "");
    shop.create("migrate", "db=healthy", {
      replicatedJob: { maxConcurrent: 1, totalCompletions: 2 },
    });
    shop.create("api", "migrate=completed db=started");
    shop.create("web", "api=started");
    expect(shop.tasks("api")).toEqual([
      "PENDING waits for migrate to complete: not all of its 2 tasks have completed",
    ]);
    shop.ail();
    expect(shop.started).toEqual(["db", "migrate", "migrate", "api", "web"]);
  });
});

describe("unsatisfiable dependencies do not block", () => {
  test("a dependency that was removed, does not exist, or has no replicas", () => {
    const shop = new Shop();
    shop.ail("db", "cache");
    shop.create("db", "");
    shop.create("cache", "");
    shop.create("web", "db=healthy cache=healthy queue=healthy");
    expect(shop.tasks("web")).toEqual([
      "PENDING waits for db to be healthy: 0 of 1 tasks are running; waits for cache to be healthy: 0 of 1 tasks are running",
    ]);
    shop.remove("cache");
    expect(shop.tasks("web")).toEqual([
      "PENDING waits for db to be healthy: 0 of 1 tasks are running",
    ]);
    shop.update("db", () => ({ replicated: { replicas: 0 } }));
    expect(shop.tasks("web")).toEqual(["RUNNING"]);
  });

  test("circular dependencies", () => {
    const shop = new Shop();
    shop.create("one", "three=healthy");
    shop.create("two", "one=healthy");
    shop.create("three", "two=healthy");
    shop.create("alone", "alone=healthy");
    expect(["one", "two", "three", "alone"].map((name) => shop.tasks(name))).toEqual(
      Array(4).fill(["RUNNING"]),
    );
  });

  test("a service whose dependencies were dropped", () => {
    const shop = new Shop();
    shop.ail("db");
    shop.create("db", "");
    shop.create("web", "db=healthy");
    shop.update("web", ({ annotations }) => ({ annotations: { ...annotations, labels: {} } }));
    expect(shop.tasks("web")).toEqual(["RUNNING"]);
  });
});

describe("a running service", () => {
  function aRunningShop(replicas: number): Shop {
    const shop = new Shop();
    shop.create("db", "");
    shop.create("web", "db=healthy", { replicated: { replicas } });
    expect(shop.tasks("web")).toEqual(Array(replicas).fill("RUNNING"));
    shop.ail("db");
    shop.update("db", ({ task }) => ({ task: { ...task, forceUpdate: 1 } }));
    shop.world.advance(minute);
    expect(shop.tasks("db")).toEqual(["STARTING"]);
    return shop;
  }

  test.each([1, 3])(
    "is updated and scaled up while its database is down, replicas: %i",
    (replicas) => {
      const shop = aRunningShop(replicas);
      shop.update("web", ({ task }) => ({ task: { ...task, forceUpdate: 1 } }));
      shop.world.advance(minute);
      expect(shop.service("web").updateStatus?.state).toBe("COMPLETED");
      shop.update("web", () => ({ replicated: { replicas: 5 } }));
      expect(shop.tasks("web")).toEqual(Array(5).fill("RUNNING"));
    },
  );

  test("has its failed tasks replaced", () => {
    const shop = aRunningShop(3);
    shop.agents[0]?.loseAll();
    shop.world.advance(minute);
    expect(shop.tasks("web")).toEqual(Array(3).fill("RUNNING"));
  });
});

test("an update does not fail because its service waits for a dependency", () => {
  const shop = new Shop();
  shop.ail("db");
  shop.create("db", "");
  shop.create("web", "db=healthy", {
    replicated: { replicas: 3 },
    update: { order: "START_FIRST", failureAction: "ROLLBACK", parallelism: 1 },
  });
  shop.update("web", ({ task }) => ({ task: { ...task, forceUpdate: 1 } }));
  shop.world.advance(45 * minute);
  expect(shop.service("web").updateStatus?.state).toBe("UPDATING");
  shop.ail();
  shop.world.advance(minute);
  expect(shop.tasks("web")).toEqual(Array(3).fill("RUNNING"));
  expect(shop.service("web").updateStatus?.state).toBe("COMPLETED");
});

describe("after all hosts were powered off", () => {
  const orders = [
    [0, 1, 2],
    [0, 2, 1],
    [1, 0, 2],
    [1, 2, 0],
    [2, 0, 1],
    [2, 1, 0],
  ];

  test.each(orders)("services start in order, the hosts coming back as %i, %i, %i", (...order) => {
    const shop = new Shop();
    shop.create("db", "");
    shop.create("api", "db=healthy", { replicated: { replicas: 3 } });
    shop.create("web", "api=healthy", { global: {} });
    shop.world.advance(minute);
    shop.loseAll();
    for (const position of order) {
      const agent = shop.agents[position];
      if (agent === undefined) continue;
      agent.isCutOff = false;
      agent.actAt = shop.world.now;
      shop.world.advance(4 * second);
    }
    shop.world.advance(minute);
    const { started } = shop;
    expect([...started].sort()).toEqual(["api", "api", "api", "db", "web", "web", "web"]);
    expect(started[0]).toBe("db");
    expect(started.indexOf("web")).toBeGreaterThan(started.indexOf("api"));
  });
});
