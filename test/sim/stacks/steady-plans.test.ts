// A plan that leaves steady services unread equals one that reads every task, in its answer and in its final state.
import { expect, test } from "vitest";
import type { DeepPartial, PlannedChange, ServiceSpec } from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { applyChange } from "../../../packages/swarmd/src/core/control/check-change.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import type { StoreFork } from "../../../packages/swarmd/src/core/store/memory-store.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { planOn } from "../../../packages/swarmd/src/testing/large-swarm.ts";
import { listSeeds } from "../../../packages/swarmd/src/testing/seeds.ts";
import { toPolicyLabels } from "../../../packages/swarmd/src/testing/stateful-world.ts";
import { Random } from "../engine/random.ts";
import { DeployWorld } from "./deploy-world.ts";

type Change = DeepPartial<PlannedChange>;

const names = ["web", "db", "cache", "queue", "mail", "agent"];
/** The first is so small that it runs out of addresses. */
const subnets = ["10.7.0.0/28", "10.8.0.0/24"];

function drawSpec(random: Random, view: ReadView, name: string): DeepPartial<ServiceSpec> {
  const rule =
    random.pick(["service!=", "service!=~", "service==~", "service=="]) + random.pick(names);
  const policies = {
    strategy: random.pick(["spread", "spread", "binpack"]),
    ...(random.chance(0.2) && { affinity: rule }),
    ...(random.chance(0.15) && { "update-canary": "1" }),
    ...(random.chance(0.15) && { "replace-after": "1m" }),
  };
  const mount = random.pick([
    { type: "VOLUME", source: "data" },
    { type: "BIND", source: "/srv/data" },
  ] as const);
  const port = random.pick([
    { publishMode: "HOST", publishedPort: 80 },
    { publishMode: "INGRESS" },
  ] as const);
  const networks = view.find("network", { by: "name-prefix", prefix: "net-" });
  return {
    annotations: { name, labels: name === "agent" ? {} : toPolicyLabels(policies) },
    ...(name === "agent" ? { global: {} } : { replicated: { replicas: random.whole(1, 4) } }),
    ...(random.chance(0.25) && { endpoint: { ports: [{ ...port, targetPort: 80 }] } }),
    update: {
      parallelism: random.whole(0, 2),
      order: random.pick(["STOP_FIRST", "START_FIRST"] as const),
    },
    task: {
      container: {
        image: `${name}:${random.whole(1, 2)}`,
        mounts: random.chance(0.25) ? [{ ...mount, target: "/data" }] : [],
      },
      networks: networks.filter(() => random.chance(0.4)).map(({ id }) => ({ target: id })),
      resources: {
        reservations: {
          nanoCpus: random.pick([0, 0.25e9, 1e9]),
          memoryBytes: random.pick([0, 2 ** 29]),
        },
      },
      restart: {
        condition: random.pick(["ANY", "ANY", "NONE"] as const),
        maxAttempts: random.pick([0, 0, 1]),
      },
      placement: { maxReplicas: name === "agent" ? 0 : random.pick([0, 0, 2]) },
    },
  };
}

function drawChange(random: Random, view: ReadView): Change {
  const name = random.pick(names);
  const [service] = view.find("service", { by: "name", name });
  if (service === undefined) return { createService: { spec: drawSpec(random, view, name) } };
  const { id: serviceId, spec } = service;
  const nodes = view.find("node", { by: "all" });
  const node = random.pick(nodes);
  const replicated = spec.replicated && { replicas: random.whole(0, 7) };
  const task = { ...spec.task, forceUpdate: spec.task.forceUpdate + 1 };
  const availability = random.pick(["DRAIN", "ACTIVE", "PAUSE"] as const);
  return random.pick<Change>([
    { updateService: { serviceId, spec: drawSpec(random, view, name) } },
    { updateService: { serviceId, spec: { ...spec, task } } },
    { updateService: { serviceId, spec: { ...spec, replicated } } },
    { updateService: { serviceId, spec, rollback: service.previousSpec ? "PREVIOUS" : "NONE" } },
    { removeService: { serviceId } },
    { rebalance: { serviceIds: [serviceId] } },
    { updateNode: { nodeId: node.id, spec: { ...node.spec, availability } } },
    ...(nodes.length > 2 ? [{ removeNode: { nodeId: node.id, force: true } }] : []),
  ]);
}

function apply({ swarm }: DeployWorld, change: Change): void {
  swarm.write((tx) =>
    applyChange(getCodec("PlannedChange").create(change), tx, swarm.controlContext()),
  );
  swarm.agents.delete(change.removeNode?.nodeId ?? "");
}

/** Often stops before the leader has reacted, or in the middle of its reaction. */
function disturb(random: Random, world: DeployWorld): void {
  const { swarm } = world;
  const agent = random.pick([...swarm.agents.values()]);
  const [taskId] =
    [...agent.tasks].find(([, it]) => it.state === "RUNNING" && random.chance(0.5)) ?? [];
  if (random.chance(0.5)) apply(world, drawChange(random, swarm.latest));
  else if (random.chance(0.1)) swarm.restore(swarm.save());
  else if (taskId === undefined || random.chance(0.2)) agent.isCutOff = !agent.isCutOff;
  else if (random.chance(0.25)) swarm.write((tx) => succeed(tx.remove("task", taskId)));
  else agent.exit(taskId, "FAILED");
  if (random.chance(0.1)) swarm.changeLeader(swarm.inFlightCount);
  if (random.chance(0.5)) swarm.advance(random.pick([200, 6000, 40_000]));
  else for (let count = random.pick([1, 1, 2, 4]); count > 0; count -= 1) swarm.commitNext();
}

function describePlan(fork: StoreFork, changes: readonly Change[], now: number): string {
  const {
    plan,
    planner: { view },
  } = planOn(fork, changes, now);
  const state = (["task", "service", "resource"] as const).map((table) =>
    view.find(table, { by: "all" }),
  );
  const addresses = view
    .find("node", { by: "all" })
    .map(({ attachments }) => attachments.flatMap((it) => it.addresses).sort());
  return JSON.stringify({ plan, state, addresses }, undefined, 1);
}

test.each(listSeeds("0+4"))("totals do not change any plan (seed %i)", (seed) => {
  const random = new Random(seed, "steady plans");
  const nodes = Array.from({ length: random.whole(3, 5) }, (_, at) => ({
    id: `node-${at}`,
    resources: { nanoCpus: random.whole(1, 4) * 1e9, memoryBytes: random.whole(1, 3) * 2 ** 30 },
  }));
  const world = new DeployWorld(seed, nodes);
  const { swarm } = world;
  for (const [at, subnet] of subnets.entries())
    apply(world, {
      createNetwork: {
        spec: { annotations: { name: `net-${at}` }, ipam: { configs: [{ subnet }] } },
      },
    });
  for (const name of names.slice(0, 4))
    apply(world, { createService: { spec: drawSpec(random, swarm.latest, name) } });
  swarm.advance(5000);
  expect(world.view.find("network", { by: "name-prefix", prefix: "net-" })).toHaveLength(2);
  expect(world.view.count("task")).toBeGreaterThan(0);
  for (let round = 0; round < 10; round += 1) {
    disturb(random, world);
    const changes = Array.from({ length: random.whole(1, 2) }, () =>
      drawChange(random, world.view),
    );
    const full = describePlan({ ...swarm.fork(), summary: undefined }, changes, swarm.now);
    expect(describePlan(swarm.fork(), changes, swarm.now), `round ${round}`).toBe(full);
  }
});
