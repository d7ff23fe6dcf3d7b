// Lost and unfit nodes, in a whole leader with its dispatcher.
import { getCodec } from "@swarmkit/proto";
import { compareTaskStates, isWanted } from "@swarmkit/spec";
import {
  hostFailurePrefix,
  hostFaultKinds,
  withHostFaults,
  withoutHostFaults,
} from "@swarmkit/spec/fitness";
import { withPathFaults } from "@swarmkit/spec/overlay";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { describe, expect, it } from "vitest";
import { aCluster, aNode } from "../../testing/builders.ts";
import { toPolicyLabels } from "../../testing/stateful-world.ts";
import { SwarmWorld } from "../../testing/swarm-world.ts";
import { createNetwork } from "../control/networks.ts";
import { listServiceStatuses } from "../control/service-statuses.ts";
import { createService, updateService } from "../control/services.ts";
import { EndpointIndex } from "../endpoints/endpoint-index.ts";
import { succeed } from "../lib/outcome.ts";
import { createPrng } from "../lib/prng.ts";
import { ProblemFinder } from "../notify/find-problems.ts";

const second = 1000;
const minute = 60 * second;
const workers = ["a", "b", "c"];
const volume = { mounts: [{ type: "VOLUME", source: "data", target: "/data" }] };
const onA = { placement: { constraints: ["node.id==a"] } };

/** A drained manager and three workers, of which `a` and `b` share a zone. */
class Swarm {
  readonly endpoints = new EndpointIndex();
  readonly world;

  constructor(seed = 1) {
    this.world = new SwarmWorld(createPrng(seed), (commit) =>
      this.endpoints.handle(commit, this.world.view),
    );
    this.world.changeLeader();
    this.write((tx) => succeed(tx.create("cluster", aCluster())));
    const engine = {
      labels: toPolicyLabels({ features: leaderFeatures.join() }),
      plugins: [{ type: "Network", name: "overlay" }],
    };
    for (const id of ["manager", ...workers]) {
      const role = id === "manager" ? "MANAGER" : "WORKER";
      const annotations = { labels: { zone: id === "c" ? "west" : "east" } };
      const spec = {
        annotations,
        desiredRole: role,
        availability: id === "manager" ? "DRAIN" : "ACTIVE",
      };
      this.write((tx) =>
        succeed(
          tx.create("node", aNode({ id, role, spec, description: { hostname: id, engine } })),
        ),
      );
      this.#checkDesiredStates(this.world.addAgent(id));
    }
    this.world.advance(15 * second);
  }

  /** Docker's agent ignores a desired state that moves backward, and so does ours. */
  #checkDesiredStates(agent) {
    const take = agent.take.bind(agent);
    agent.take = (message) => {
      for (const task of message.changes.flatMap(
        (it) => (it.action === "UPDATE" && it.assignment.task) || [],
      )) {
        const known = agent.tasks.get(task.id)?.task ?? task;
        expect(compareTaskStates(task.desiredState, known.desiredState)).toBeGreaterThanOrEqual(0);
      }
      take(message);
    };
  }

  write(change) {
    const outcome = this.world.write((tx) => change(tx, this.world.controlContext()));
    if (!outcome.ok) throw new Error(outcome.message);
    this.world.advance(second);
    return outcome.value;
  }

  create(
    name,
    { replicas = 1, policies = {}, container, task, mode = { replicated: { replicas } } } = {},
  ) {
    const spec = getCodec("ServiceSpec").create({
      ...mode,
      annotations: { name, labels: toPolicyLabels(policies) },
      task: { container: { image: "app:1", ...container }, ...task },
    });
    this.write((tx, context) => createService({ spec }, tx, context));
  }

  createNetwork() {
    const spec = getCodec("NetworkSpec").create({
      annotations: { name: "net" },
      driverConfig: { name: "overlay" },
      ipam: { configs: [{ subnet: "10.9.0.0/24" }] },
    });
    return this.write((tx, context) => createNetwork({ spec }, tx, context)).network.id;
  }

  service(name) {
    return this.world.view.find("service", { by: "name", name })[0];
  }

  update(name) {
    const { id: serviceId, meta, spec } = this.service(name);
    const task = { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 };
    const request = {
      serviceId,
      serviceVersion: meta.version,
      spec: { ...spec, task },
      rollback: "NONE",
    };
    this.write((tx, context) => updateService(request, tx, context));
  }

  /** What the agents run, whatever the store says. */
  running() {
    return workers.flatMap((id) =>
      [...this.agent(id).tasks.values()]
        .filter(({ state }) => state === "RUNNING")
        .map(({ task }) => task),
    );
  }

  ids() {
    return this.running()
      .map(({ id }) => id)
      .sort();
  }

  places() {
    return this.running()
      .map(({ nodeId }) => nodeId)
      .join("");
  }

  states() {
    return workers.map((id) => this.world.view.get("node", id).status.state);
  }

  agent(id) {
    return this.world.agents.get(id);
  }

  cut(ids, spanMs) {
    for (const id of workers) this.agent(id).isCutOff = ids.includes(id);
    this.world.advance(spanMs);
  }

  describe(id, change) {
    this.write((tx) => {
      const node = tx.get("node", id);
      const description = { ...node.description, engine: change(node.description.engine) };
      return succeed(tx.update("node", { ...node, description }));
    });
  }

  setFaults(id, ...kinds) {
    this.describe(id, (engine) =>
      withHostFaults(
        withoutHostFaults(engine),
        kinds.map((kind) => ({ kind, detail: "" })),
      ),
    );
  }

  problems(members = []) {
    const finder = new ProblemFinder(this.world.view, this.world.now, members);
    return [
      ...["manager", ...workers].map((id) => finder.ofNode(id)),
      ...this.world.view.find("service", { by: "all" }).map(({ id }) => finder.ofService(id)),
    ].flatMap((verdicts) => Object.values(verdicts).flatMap((verdict) => verdict?.title ?? []));
  }
}

describe("a node that returns", () => {
  it.each([
    ["a constrained service", () => ({ task: onA })],
    ["a service with a volume", () => ({ task: onA, container: volume })],
    ["a global service", () => ({ mode: { global: {} } })],
    ["a service that is never restarted", () => ({ task: { restart: { condition: "NONE" } } })],
    [
      "a service with one task per node",
      () => ({ replicas: 3, policies: { affinity: "service!=web" } }),
    ],
    [
      "a service with a fixed address",
      (target) => ({ task: { ...onA, networks: [{ target, addresses: ["10.9.0.50"] }] } }),
    ],
  ])("keeps the task of %s, also under a new leader", (_, toOptions) => {
    const swarm = new Swarm();
    swarm.create("web", toOptions(swarm.createNetwork()));
    const describeTasks = () =>
      swarm.world.view.find("task", { by: "all" }).map(({ meta, ...task }) => task);
    const [before, ids] = [describeTasks(), swarm.ids()];
    expect(swarm.places()).toContain("a");
    swarm.cut(["a"], minute);
    expect(swarm.states()).toEqual(["DOWN", "READY", "READY"]);
    const { statuses } = listServiceStatuses(
      { services: [swarm.service("web").id] },
      swarm.world.view,
    ).value;
    expect(statuses[0].runningTasks).toBe(ids.length - 1);
    swarm.world.changeLeader();
    swarm.cut([], minute);
    expect(swarm.ids()).toEqual(ids);
    expect(describeTasks()).toMatchObject(before.map(({ status, ...task }) => task));
  });

  it("keeps a task whose replacements fail to start", () => {
    const swarm = new Swarm();
    swarm.create("web");
    const ids = swarm.ids();
    for (const id of ["b", "c"]) swarm.agent(id).enter = () => "no such image";
    swarm.cut(["a"], minute);
    swarm.cut([], minute);
    expect(swarm.ids()).toEqual(ids);
    expect(swarm.world.view.find("task", { by: "all" }).filter(isWanted)).toHaveLength(1);
  });

  it("stops the tasks that were replaced or updated", () => {
    const swarm = new Swarm();
    swarm.create("web");
    swarm.create("db", { task: onA });
    const ids = swarm.ids();
    swarm.cut(["a"], minute);
    swarm.update("db");
    swarm.cut([], minute);
    expect(swarm.places()).toBe("ab");
    expect(swarm.ids().filter((id) => ids.includes(id))).toEqual([]);
  });

  it("stops a task that would break a hard rule", () => {
    const swarm = new Swarm();
    swarm.create("web", { task: onA });
    swarm.cut(["a"], minute);
    swarm.create("rival", { policies: { affinity: "service!=web per node.labels.zone" } });
    expect(swarm.places()).toBe("ab");
    swarm.cut([], minute);
    expect(swarm.places()).toBe("b");
  });
});

describe("when most nodes fall silent", () => {
  it.each(Array.from({ length: 20 }, (_, seed) => seed))(
    "no task restarts, however long it lasts (seed %i)",
    (seed) => {
      const [swarm, prng] = [new Swarm(seed), createPrng(seed + 100)];
      swarm.create("web", { replicas: 6 });
      swarm.create("db", { container: volume });
      const ids = swarm.ids();
      swarm.cut(workers, (20 + prng() * 200) * second);
      if (prng() < 0.3) swarm.world.changeLeader();
      swarm.cut(workers, prng() * 200 * second);
      const order = workers.toSorted(() => prng() - 0.5);
      while (order.pop()) swarm.cut(order, prng() * 10 * second);
      swarm.world.advance(minute);
      expect(swarm.ids()).toEqual(ids);
      expect(swarm.problems()).toEqual([]);
    },
  );

  it("they are reported at once, and replaced after a bounded time", () => {
    const swarm = new Swarm();
    swarm.cut(workers, 20 * second);
    expect(swarm.problems()).toEqual(workers.map((id) => `Node ${id} is not responding`));
    swarm.cut(workers, 2.5 * minute);
    expect(swarm.states()).toEqual(["UNKNOWN", "UNKNOWN", "UNKNOWN"]);
    swarm.cut(workers, 30 * second);
    expect(swarm.states()).toEqual(["DOWN", "DOWN", "DOWN"]);
  });

  it.each([1, 5])("one that stays away after %i minutes is replaced soon", (minutes) => {
    const swarm = new Swarm();
    swarm.create("web", { replicas: 3 });
    swarm.cut(workers, minutes * minute);
    swarm.cut(["a"], 30 * second);
    expect(swarm.places().replace("a", "")).toHaveLength(3);
  });
});

describe("an unfit node", () => {
  it.each(hostFaultKinds)(
    "with %s keeps its tasks, gets no others, and has one problem",
    (kind) => {
      const swarm = new Swarm();
      swarm.create("web");
      swarm.setFaults("a", kind);
      swarm.create("api", { replicas: 6 });
      swarm.world.advance(10 * minute);
      expect(swarm.places()).toBe("abbbccc");
      expect(swarm.problems()).toEqual([expect.stringMatching(/^Node a /)]);
      swarm.setFaults("a");
      swarm.create("late");
      expect([swarm.places(), swarm.problems()]).toEqual(["aabbbccc", []]);
    },
  );

  it("is used if all nodes have a network fault", () => {
    const swarm = new Swarm();
    for (const id of workers) swarm.setFaults(id, "firewall-rules");
    swarm.create("web", { replicas: 3 });
    expect(swarm.places()).toBe("abc");
  });

  it.each([
    ["no policy", {}, 0],
    ["a volume", { container: volume }, 2 * minute],
    ["replace-after", { policies: { "replace-after": "5m" } }, 5 * minute],
    ["sticky volumes", { container: volume, policies: { "sticky-volumes": "true" } }, Infinity],
  ])("loses a dead task with %s in time", (_, options, waitMs) => {
    const swarm = new Swarm();
    swarm.create("web", options);
    swarm.setFaults("a", "engine-stopped");
    swarm.agent("a").loseAll();
    swarm.world.advance(Math.min(Math.max(0, waitMs - second), 30 * minute));
    expect(swarm.places()).toBe("");
    swarm.world.advance(7 * second);
    swarm.setFaults("a");
    expect(swarm.places()).toBe(Number.isFinite(waitMs) ? "b" : "a");
  });
});

describe("an unfit node with work in progress", () => {
  it("loses a task that does not start", () => {
    const swarm = new Swarm();
    swarm.agent("a").conduct.ailing = new Set(["web"]);
    swarm.create("web", { task: { restart: { condition: "NONE" } } });
    swarm.setFaults("a", "engine-hung");
    swarm.world.advance(31 * second);
    expect(swarm.places()).toBe("b");
  });

  it("neither fails an update nor uses up a task's only attempt", () => {
    const swarm = new Swarm();
    swarm.create("web", { task: { restart: { condition: "NONE" } } });
    swarm.agent("a").enter = (_, state) =>
      state === "RUNNING" ? `${hostFailurePrefix}no runtime` : undefined;
    swarm.update("web");
    swarm.setFaults("a", "starts-failing");
    swarm.world.advance(minute);
    expect([swarm.places(), swarm.service("web").updateStatus.state]).toEqual(["b", "COMPLETED"]);
  });

  it.each([{ task: onA }, { container: volume }])(
    "keeps a task that an update cannot replace: %j",
    (options) => {
      const swarm = new Swarm();
      swarm.create("web", options);
      const ids = swarm.ids();
      swarm.setFaults("a", "starts-failing");
      swarm.update("web");
      swarm.world.advance(5 * minute);
      expect(swarm.ids()).toEqual(ids);
      swarm.setFaults("a");
      swarm.world.advance(minute);
      expect([swarm.places(), swarm.service("web").updateStatus.state]).toEqual(["a", "COMPLETED"]);
    },
  );

  it("gets no connections while it is cut off, unless it has the last backends", () => {
    const [swarm, prng] = [new Swarm(), createPrng(7)];
    const target = swarm.createNetwork();
    swarm.create("web", { replicas: 2, task: { networks: [{ target }] } });
    const cut = new Set();
    for (let step = 0; step < 100; step += 1) {
      const id = workers[Math.floor(prng() * 3)];
      if (prng() < 0.3) swarm.agent(id).loseAll();
      else if (!cut.delete(id)) cut.add(id);
      swarm.setFaults(id, ...(cut.has(id) ? ["data-path"] : []));
      swarm.world.advance(350);
      const running = swarm.world.view.find("task", { by: "task-state", state: "RUNNING" });
      const reachable = running.filter(({ nodeId }) => !cut.has(nodeId));
      const active = running.filter(
        (task) => swarm.endpoints.endpoint(target, `${task.id}.${target}`).state === "ACTIVE",
      );
      expect(active).toEqual(reachable.length > 0 ? reachable : running);
    }
  });
});

it("a cron job avoids the node on which a run could not start", () => {
  const swarm = new Swarm();
  const attempts = [];
  for (const id of workers)
    swarm.agent(id).enter = (_, state) => {
      if (state === "ACCEPTED") attempts.push(id);
      return id === "a" ? "cannot resolve the registry" : undefined;
    };
  swarm.create("report", {
    replicas: 0,
    policies: { cron: "*/10 * * * *" },
    task: { restart: { condition: "NONE" } },
  });
  swarm.world.advance(30 * minute);
  expect(attempts.join("")).toBe("abb");
});

it("a broken path is one problem, of the pair or of the node that is cut off", () => {
  const swarm = new Swarm();
  for (const [id, peer] of ["ab", "ba"])
    swarm.describe(id, (engine) =>
      withPathFaults(engine, new Map([[peer, { kind: "silent", networkId: "" }]])),
    );
  expect(swarm.problems()).toEqual(["Node a needs attention"]);
  swarm.setFaults("b", "data-path");
  expect(swarm.problems()).toEqual(["Node b is cut off from the overlay networks"]);
});

it("a manager that is ready but unreachable is a problem", () => {
  const member = {
    nodeId: "manager",
    raftId: "1",
    addr: "10.0.0.1:4242",
    isLeader: false,
    reachability: "UNREACHABLE",
  };
  expect(new Swarm().problems([member])).toEqual(["Node manager is unreachable"]);
});

it("a task stays with its data if Docker is restarted after an update has waited for it", () => {
  const swarm = new Swarm();
  swarm.create("db", { container: volume });
  swarm.setFaults("a", "engine-hung");
  swarm.update("db");
  swarm.world.advance(5 * minute);
  swarm.agent("a").loseAll();
  swarm.world.advance(20 * second);
  swarm.setFaults("a");
  swarm.world.advance(20 * second);
  expect(swarm.places()).toBe("a");
});

it("replace-after does not hold up an update", () => {
  const swarm = new Swarm();
  swarm.create("web", { replicas: 3, policies: { "replace-after": "1h" } });
  swarm.setFaults("a", "engine-hung");
  swarm.update("web");
  swarm.world.advance(2 * minute);
  expect(swarm.service("web").updateStatus.state).toBe("COMPLETED");
});

it("a revoked loss uses no restart attempt", () => {
  const swarm = new Swarm();
  swarm.create("web", { task: { ...onA, restart: { condition: "ANY", maxAttempts: 1 } } });
  swarm.cut(["a"], minute);
  swarm.cut([], minute);
  const places = [1, 2].map(() => {
    swarm.agent("a").loseAll();
    swarm.world.advance(minute);
    return swarm.places();
  });
  expect(places).toEqual(["a", ""]);
});

it("a new leader also waits for the nodes that follow the first one back", () => {
  const swarm = new Swarm();
  swarm.create("web", { replicas: 3 });
  swarm.cut(workers, 5 * minute);
  swarm.cut(["b", "c"], 5 * second);
  swarm.world.changeLeader();
  swarm.cut(["b", "c"], 12 * second);
  swarm.cut([], minute);
  expect(swarm.places()).toBe("abc");
});

it("the replacement of a start that hung goes to another node", () => {
  const swarm = new Swarm();
  swarm.agent("a").conduct.ailing = new Set(["web"]);
  swarm.create("web");
  swarm.world.advance(2 * minute);
  swarm.agent("a").conduct.ailing = new Set();
  swarm.agent("a").enter = (_, state) => (state === "RUNNING" ? "the start timed out" : undefined);
  swarm.world.advance(7 * second);
  expect(swarm.places()).toBe("b");
});

it("an update never separates a task from its data, even if the node is paused for the repair", () => {
  const swarm = new Swarm();
  const setAvailability = (availability) =>
    swarm.write((tx) => {
      const node = tx.get("node", "a");
      return tx.update("node", { ...node, spec: { ...node.spec, availability } });
    });
  swarm.create("db", { container: volume });
  swarm.agent("a").enter = (_, state) =>
    state === "RUNNING" ? `${hostFailurePrefix}no runtime` : undefined;
  swarm.update("db");
  swarm.setFaults("a", "starts-failing");
  swarm.world.advance(5 * minute);
  setAvailability("PAUSE");
  swarm.agent("a").enter = () => undefined;
  swarm.setFaults("a");
  swarm.world.advance(minute);
  expect(swarm.places()).toBe("");
  setAvailability("ACTIVE");
  expect(swarm.places()).toBe("a");
});
