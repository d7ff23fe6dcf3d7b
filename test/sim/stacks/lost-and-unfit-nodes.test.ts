import { describe, expect, it } from "vitest";
import { hostFailurePrefix, hostFaultKinds } from "../../../packages/spec/src/fitness/index.ts";
import { isWanted } from "../../../packages/spec/src/index.ts";
import { withPathFaults } from "../../../packages/spec/src/overlay/index.ts";
import { explainTask } from "../../../packages/spec/src/problems/index.ts";
import { listServiceStatuses } from "../../../packages/swarmd/src/core/control/service-statuses.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { ProblemScan } from "../../../packages/swarmd/src/core/problems/problem-scan.ts";
import { minute, onA, Swarm, second, volume, workers } from "./healing-world.ts";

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

it.each([
  ["FAILED", ["a"]],
  ["COMPLETE", ["a"]],
  ["COMPLETE", workers],
])("restarts at once a task that Docker found %s after a loss of %j", (state, lost) => {
  const swarm = new Swarm();
  const restart = { condition: "ON_FAILURE", delay: { seconds: 3600, nanos: 0 } };
  swarm.create("web", { task: { ...onA, restart } });
  swarm.cut(lost, minute);
  swarm.agent("a").exit(swarm.ids()[0], state);
  swarm.cut([], 20 * second);
  expect(swarm.places()).toBe("a");
  swarm.agent("a").exit(swarm.ids()[0], state);
  swarm.world.advance(minute);
  expect(swarm.places()).toBe("");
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
      expect(swarm.problems()).toEqual(["Services are not bound to their local volumes: db"]);
    },
  );

  it("they are reported at once, and replaced after a bounded time", () => {
    const swarm = new Swarm();
    swarm.cut(workers, 20 * second);
    const members = [{ nodeId: "manager", isLeader: true, reachability: "REACHABLE" }];
    expect(swarm.problems(members)).toEqual(["Most nodes have lost contact with manager"]);
    swarm.cut(workers, 2.5 * minute);
    expect(swarm.states()).toEqual(["UNKNOWN", "UNKNOWN", "UNKNOWN"]);
    swarm.cut(workers, 30 * second);
    expect(swarm.states()).toEqual(["DOWN", "DOWN", "DOWN"]);
  });

  it("their tasks do not count as replicas until they return", () => {
    const swarm = new Swarm();
    swarm.create("web", { replicas: 3 });
    const request = { services: [swarm.service("web").id] };
    const count = () =>
      listServiceStatuses(request, swarm.world.view).value.statuses[0].runningTasks;
    swarm.cut(workers, 2 * minute);
    expect(count()).toBe(0);
    expect(swarm.problems()).toEqual(["Most nodes have lost contact with the leader"]);
    swarm.cut([], 30 * second);
    expect(count()).toBe(3);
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
  ])("loses a dead task with %s in time, even without a task history", (_, options, waitMs) => {
    const swarm = new Swarm();
    swarm.write((tx) => {
      const [cluster] = tx.find("cluster", { by: "all" });
      const orchestration = { taskHistoryRetentionLimit: 0 };
      return tx.update("cluster", { ...cluster, spec: { ...cluster.spec, orchestration } });
    });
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
  it.each([
    ["ANY", "b"],
    ["NONE", ""],
  ])("loses a starting task only if it may run twice: %s", (condition, places) => {
    const swarm = new Swarm();
    swarm.agent("a").conduct.ailing = new Set(["web"]);
    swarm.create("web", { task: { restart: { condition } } });
    swarm.setFaults("a", "engine-hung");
    swarm.world.advance(31 * second);
    expect(swarm.places()).toBe(places);
  });

  it("keeps an update with its data, although the task has crashed long ago", () => {
    const swarm = new Swarm();
    swarm.create("db", { container: volume });
    swarm.agent("a").loseAll();
    swarm.world.advance(10 * minute);
    swarm.agent("a").enter = (_, state) =>
      state === "RUNNING" ? `${hostFailurePrefix}no runtime` : undefined;
    swarm.update("db");
    swarm.setFaults("a", "starts-failing");
    swarm.update("db", -1);
    swarm.world.advance(10 * minute);
    expect(swarm.places()).toBe("");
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

  it("gets no connections while it is cut off, unless it has the last backends or most nodes are too", () => {
    const [swarm, prng] = [new Swarm(), createPrng(7)];
    const target = swarm.createNetwork();
    swarm.create("web", { replicas: 2, task: { networks: [{ target }] } });
    const cut = new Set();
    for (let step = 0; step < 200; step += 1) {
      const id = ["manager", ...workers][Math.floor(prng() * 4)];
      if (prng() < 0.3) swarm.agent(id).loseAll();
      else if (!cut.delete(id)) cut.add(id);
      const kind = step % 2 === 0 ? "data-path" : "firewall-rules";
      swarm.setFaults(id, ...(cut.has(id) ? [kind] : []));
      swarm.world.advance(350);
      const running = swarm.world.view.find("task", { by: "task-state", state: "RUNNING" });
      const reachable = running.filter(({ nodeId }) => !cut.has(nodeId));
      const active = running.filter(
        (task) => swarm.endpoints.endpoint(target, `${task.id}.${target}`).state === "ACTIVE",
      );
      expect(active).toEqual(reachable.length > 0 && cut.size <= 2 ? reachable : running);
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

it("a service is unreachable if all of its tasks are cut off from its network", () => {
  const swarm = new Swarm();
  const networks = [{ target: swarm.createNetwork() }];
  swarm.create("db", { task: { ...onA, networks } });
  swarm.create("web", { replicas: 3, task: { networks } });
  swarm.create("batch", { task: onA });
  swarm.setFaults("a", "data-path");
  expect(swarm.problems().sort()).toEqual([
    "Node a is cut off from the overlay networks",
    "db is unreachable from other nodes",
  ]);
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

it("a new leader waits for the last node of an outage that it has inherited", () => {
  const swarm = new Swarm();
  swarm.create("web", { replicas: 3 });
  const ids = swarm.ids();
  swarm.cut(workers, minute);
  swarm.world.changeLeader();
  swarm.cut(workers, 25 * second);
  swarm.cut(["a"], 10 * second);
  swarm.cut([], minute);
  expect(swarm.ids()).toEqual(ids);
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
  const { now: nowMs, view } = swarm.world;
  const [nodes, tasks] = ["node", "task"].map((table) => view.find(table, { by: "all" }));
  const facts = { nodes, tasks, siblings: tasks, service: swarm.service("web"), nowMs };
  expect(explainTask(tasks.find(isWanted), facts).reasons[0].why).toMatch(/^on a, the previous/);
});

it("an update during an outage keeps the old task until its node is back", () => {
  const swarm = new Swarm();
  swarm.create("web", { task: { placement: { ...onA.placement, maxReplicas: 1 } } });
  const [id] = swarm.ids();
  swarm.cut(workers, 30 * second);
  swarm.update("web");
  swarm.cut(workers, minute);
  expect(swarm.world.view.get("task", id).desiredState).toBe("RUNNING");
  swarm.cut([], minute);
  expect(swarm.service("web").updateStatus.state).toBe("COMPLETED");
});

it("an update keeps the old task if a full disk has no room for the new one", () => {
  const swarm = new Swarm();
  swarm.create("db", { container: volume });
  const ids = swarm.ids();
  swarm.describe("a", (engine) => ({
    ...engine,
    labels: { ...engine.labels, "swarmkit.ts.pressure": "disk" },
  }));
  swarm.agent("a").enter = (_, state) =>
    state === "READY" ? "no space left on device" : undefined;
  swarm.update("db");
  swarm.world.advance(minute);
  expect(swarm.ids()).toEqual(ids);
});

it("each fault of a node is a problem of its own", () => {
  const swarm = new Swarm();
  const keys = hostFaultKinds.flatMap((kind) => {
    swarm.setFaults("a", kind);
    const verdicts = new ProblemScan().step(swarm.world.view, 0, swarm.world.now);
    return [...verdicts.keys()].filter((key) => verdicts.get(key).kind === "node");
  });
  expect(new Set(keys).size).toBe(hostFaultKinds.length);
});

it.each([
  ["a crash", "", 0, ""],
  ["a crash that is reported late", "", minute, "a"],
  ["a crash on a node whose clock is far behind", "", 60 * minute, ""],
  ["a power loss", hostFailurePrefix, 0, "a"],
])("the restart delay after %s", (_, err, ageMs, places) => {
  const swarm = new Swarm();
  swarm.create("web");
  swarm.world.advance(5 * minute);
  const [id] = swarm.ids();
  swarm.agent("a").loseAll();
  swarm.write((tx) => {
    const task = tx.get("task", id);
    const timestamp = { seconds: Math.floor((swarm.world.now - ageMs) / second), nanos: 0 };
    const container = { containerId: id, pid: 0, exitCode: 255 };
    return tx.update("task", {
      ...task,
      status: { ...task.status, state: "FAILED", container, err, timestamp },
    });
  });
  expect(swarm.places()).toBe(places);
});

describe.each([
  ["5m", 1],
  ["never", 0],
])("replace-after %s", (after, replacements) => {
  it("still holds when the unfit node goes down", () => {
    const swarm = new Swarm();
    swarm.create("web", { policies: { "replace-after": after } });
    swarm.setFaults("a", "engine-stopped");
    swarm.agent("a").loseAll();
    swarm.world.advance(10 * second);
    swarm.cut(["a"], 4 * minute);
    expect(swarm.places()).toBe("");
    swarm.world.advance(2 * minute);
    expect(swarm.places()).toHaveLength(replacements);
  });

  it("keeps the next run of a cron job from overlapping a lost one", () => {
    const swarm = new Swarm();
    const nodeIds = new Set();
    swarm.create("report", {
      replicas: 0,
      policies: { cron: "* * * * *", "replace-after": after },
      task: { restart: { condition: "NONE" } },
    });
    for (const id of workers)
      swarm.agent(id).enter = (_, state) => {
        if (state !== "RUNNING") return;
        swarm.agent(id).isCutOff = id === "a";
        nodeIds.add(id);
      };
    swarm.world.advance(5 * minute);
    expect([...nodeIds]).toEqual(["a"]);
    swarm.world.advance(3 * minute);
    expect(nodeIds.size).toBe(1 + replacements);
  });
});

it("a slot that has moved on does not wait for the node on which it once failed", () => {
  const swarm = new Swarm();
  swarm.create("web", { policies: { "replace-after": "never" } });
  for (const id of workers) swarm.agent(id).enter = () => "no such image";
  swarm.agent("a").loseAll();
  swarm.setAvailability("a", "PAUSE");
  swarm.world.advance(minute);
  swarm.cut(["a"], minute);
  for (const id of workers) swarm.agent(id).enter = () => undefined;
  swarm.world.advance(10 * minute);
  expect(swarm.places()).toMatch(/^[bc]$/);
});
