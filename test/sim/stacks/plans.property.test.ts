// A plan is what happens: for random swarms and commands, the plan names exactly the slots and nodes that change.
import { expect, test } from "vitest";
import type {
  DeepPartial,
  PlannedChange,
  Service,
  ServiceSpec,
  Task,
} from "../../../packages/proto/gen/types.ts";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { compareTaskStates, isTerminal, isWanted } from "../../../packages/spec/src/index.ts";
import { applyChange } from "../../../packages/swarmd/src/core/control/check-change.ts";
import type { ReadView } from "../../../packages/swarmd/src/core/store/types.ts";
import { toPolicyLabels } from "../../../packages/swarmd/src/testing/stateful-world.ts";
import { Random } from "../engine/random.ts";
import { DeployWorld, type NodeParts } from "./deploy-world.ts";

type Change = DeepPartial<PlannedChange>;

const names = ["web", "db", "cache", "queue"];
const gibibyte = 2 ** 30;
/** Long enough for every update to end, even if it finds no node. */
const settlingMs = 15 * 60_000;
/** A plan shows the task that waits for a node, and not the failure of its update after 10 minutes. */
const outcomeMs = 9 * 60_000;

function drawNode(random: Random, number: number): NodeParts {
  const resources = {
    nanoCpus: random.whole(1, 4) * 1e9,
    memoryBytes: random.whole(1, 4) * gibibyte,
  };
  return { id: `node-${number}`, labels: { zone: random.pick(["a", "b", "c"]) }, resources };
}

function drawSpec(random: Random, name: string): DeepPartial<ServiceSpec> {
  const isGlobal = name === "queue";
  const hasZones = random.chance(0.4);
  const rule = `${random.pick(["service!=", "service!=~", "service==~", "service=="])}${random.pick(names)}`;
  const policies = {
    strategy: random.pick(["spread", "spread", "binpack", "random"]),
    ...(random.chance(0.35) && { affinity: rule + random.pick(["", "", " per node.labels.zone"]) }),
    ...(hasZones && random.chance(0.5) && { "zone-max": random.pick(["2", "50%"]) }),
  };
  const reservations = {
    nanoCpus: random.pick([0, 0, 0.25e9, 1e9]),
    memoryBytes: random.pick([0, 0, gibibyte / 2]),
  };
  return {
    annotations: { name, labels: isGlobal ? {} : toPolicyLabels(policies) },
    ...(isGlobal ? { global: {} } : { replicated: { replicas: random.whole(1, 6) } }),
    update: {
      parallelism: random.whole(0, 2),
      order: random.pick(["STOP_FIRST", "START_FIRST"] as const),
    },
    task: {
      container: { image: `${name}:${random.whole(1, 3)}` },
      resources: { reservations },
      placement: {
        constraints: random.chance(0.15) ? [`node.labels.zone!=${random.pick(["a", "b"])}`] : [],
        preferences: hasZones ? [{ spread: { spreadDescriptor: "node.labels.zone" } }] : [],
        maxReplicas: isGlobal ? 0 : random.pick([0, 0, 0, 2]),
      },
    },
  };
}

function drawChange(random: Random, view: ReadView): Change {
  const services = view
    .find("service", { by: "all" })
    .toSorted((left, right) => (nameOf(left) < nameOf(right) ? -1 : 1));
  const service = random.pick(services);
  const { id: serviceId, spec } = service;
  const node = random.pick(view.find("node", { by: "all" }));
  const unused = names.find((name) => services.every((other) => nameOf(other) !== name)) ?? "extra";
  return random.pick<Change>([
    { createService: { spec: drawSpec(random, unused) } },
    { updateService: { serviceId, spec: drawSpec(random, nameOf(service)) } },
    {
      updateService: {
        serviceId,
        spec: { ...spec, replicated: spec.replicated && { replicas: random.whole(0, 9) } },
      },
    },
    { updateService: { serviceId, spec, rollback: service.previousSpec ? "PREVIOUS" : "NONE" } },
    { rebalance: { serviceIds: services.map(({ id }) => id) } },
    { updateNode: { nodeId: node.id, spec: { ...node.spec, availability: "DRAIN" } } },
    { removeNode: { nodeId: node.id, force: true } },
  ]);
}

function nameOf({ spec }: Service): string {
  return spec.annotations.name;
}

function apply({ swarm }: DeployWorld, change: Change, spanMs: number): void {
  const outcome = swarm.write((tx) =>
    applyChange(getCodec("PlannedChange").create(change), tx, swarm.controlContext()),
  );
  expect(outcome).toMatchObject({ ok: true });
  if (change.removeNode) swarm.agents.delete(change.removeNode.nodeId ?? "");
  swarm.advance(spanMs);
}

/** Returns the tasks that are meant to run, by `SERVICE.SLOT`, or by `SERVICE@NODE` for a global service. */
function listSlots(view: ReadView): ReadonlyMap<string, readonly Task[]> {
  const tasks = view
    .find("task", { by: "all" })
    .filter((task) => isWanted(task) && !isTerminal(task.status.state));
  return Map.groupBy(tasks, ({ nodeId, serviceAnnotations: { name }, slot }) =>
    slot === 0 ? `${name}@${nodeId}` : `${name}.${slot}`,
  );
}

function describeOutcome(before: ReadView, after: ReadView): readonly string[] {
  const [earlier, later] = [listSlots(before), listSlots(after)];
  const isPlaced = ({ status }: Task): boolean => compareTaskStates(status.state, "ASSIGNED") >= 0;
  return [...new Set([...earlier.keys(), ...later.keys()])].flatMap((key) => {
    const [olds = [], news = []] = [earlier.get(key), later.get(key)];
    const [old, next] = [olds.find(isPlaced), news.find(isPlaced)];
    const waits = news.some((task) => !isPlaced(task) && !olds.some(({ id }) => id === task.id));
    if (waits) return [`${key} waits`];
    return old?.id === next?.id ? [] : [`${key} ${old?.nodeId ?? ""} > ${next?.nodeId ?? ""}`];
  });
}

function aRandomSwarm(random: Random, seed: number): DeployWorld {
  const nodesCount = random.whole(1, 4);
  const world = new DeployWorld(
    seed,
    Array.from({ length: nodesCount }, (_, at) => drawNode(random, at + 1)),
  );
  for (const name of names.filter((_, at) => at === 0 || random.chance(0.6)))
    apply(world, { createService: { spec: drawSpec(random, name) } }, 1000);
  if (random.chance(0.4)) {
    const serviceId = world.view.find("service", { by: "name", name: "web" })[0]?.id ?? "";
    apply(world, { updateService: { serviceId, spec: drawSpec(random, "web") } }, settlingMs);
  }
  for (let count = random.whole(0, 2); count > 0; count -= 1)
    world.addNode(drawNode(random, nodesCount + count));
  world.swarm.advance(settlingMs);
  return world;
}

/** `slowNodeId` names a node that reports nothing for the first second. */
function planAndApply(seed: number, slowNodeId = "") {
  const random = new Random(seed, "plans");
  const world = aRandomSwarm(random, seed);
  const before = world.view;
  const change = drawChange(random, before);
  const plan = world.swarm.plan([getCodec("PlannedChange").create(change)]);
  if (!plan.ok) throw new Error(`seed ${seed}: ${plan.message}`);
  const slow = world.swarm.agents.get(slowNodeId);
  if (slow !== undefined) slow.isCutOff = true;
  apply(world, change, 1000);
  if (slow !== undefined) slow.isCutOff = false;
  world.swarm.advance(outcomeMs);
  const planned = plan.value.tasks.map(({ action, fromNode, serviceName, slot, toNode }) => {
    const key = slot === 0 ? `${serviceName}@${toNode || fromNode}` : `${serviceName}.${slot}`;
    return action === "WAIT" ? `${key} waits` : `${key} ${fromNode} > ${toNode}`;
  });
  const actions = plan.value.tasks.map(({ action }) => action);
  const nodeIds = before.find("node", { by: "all" }).map(({ id }) => id);
  return {
    actions,
    nodeIds,
    planned: planned.sort().join(),
    outcome: describeOutcome(before, world.view).toSorted().join(),
  };
}

test("plan and outcome agree for 1,000 random swarms and commands", () => {
  const runs = Array.from({ length: 1000 }, (_, seed) => ({ seed, ...planAndApply(seed) }));
  expect(new Set(runs.flatMap(({ actions }) => actions)).size).toBe(5);
  // If tasks compete for the room that two nodes free at the same time, the faster node decides. No plan can know that.
  const races = runs.filter(({ outcome, planned }) => outcome !== planned);
  for (const { nodeIds, planned, seed } of races) {
    expect(
      nodeIds.map((id) => planAndApply(seed, id).outcome),
      `seed ${seed}`,
    ).toContain(planned);
  }
  expect(races.length).toBeLessThanOrEqual(2);
});
