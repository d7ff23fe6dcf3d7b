// Builds swarms of any size directly in a store, and the operations whose cost must not grow faster than their input.
// Tests count their steps, and the `growth` benchmark measures their duration.

import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  PlanChangesResponse,
  PlannedChange,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { reviewChanges, toIntent } from "@swarmkit/spec/admission";
import { findVolumeLoss, listCopies, listDataOn, statusOf } from "@swarmkit/spec/data-model";
import { slotRecords } from "@swarmkit/spec/local-data";
import { findProblems, toSwarmFacts } from "@swarmkit/spec/problems";
import { blankMarker, toMarker } from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import { type SwarmState, toSwarmState } from "@swarmkit/spec/swarm-state";
import { createIdSource } from "../core/lib/ids.ts";
import type { Outcome } from "../core/lib/outcome.ts";
import { createPrng } from "../core/lib/prng.ts";
import { reportCopies } from "../core/local-data/copy-reports.ts";
import { putCopy } from "../core/local-data/volume-copies.ts";
import { computePlan } from "../core/plan/plan-request.ts";
import { Planner } from "../core/plan/planner.ts";
import { putRecord } from "../core/records/records.ts";
import { MemoryStore, type StoreFork } from "../core/store/memory-store.ts";
import type { WriteTransaction } from "../core/store/types.ts";
import { aCluster, aNode, aService, aTask, testEpoch } from "./builders.ts";
import { toPolicyLabels } from "./stateful-world.ts";
import { SwarmWorld } from "./swarm-world.ts";

/** Equal arguments give equal IDs. Also returns the planner, for its final state. */
export function planOn(
  fork: StoreFork,
  changes: readonly DeepPartial<PlannedChange>[],
  now: number = testEpoch,
  afterStep: () => void = () => undefined,
): { readonly plan: Outcome<PlanChangesResponse>; readonly planner: Planner } {
  const planner = new Planner(fork, { ids: createIdSource(createPrng(-1)), now, serviceIds: [] });
  const context = new SwarmWorld(createPrng(-2), () => undefined).controlContext();
  const steps = changes.map((it) => ({ change: getCodec("PlannedChange").create(it), context }));
  const work = computePlan(planner, steps, () => false);
  for (;;) {
    const step = work.next();
    afterStep();
    if (step.done) return { plan: step.value, planner };
  }
}

/** All tasks are running, on one node after the other. */
export function buildSwarm(
  nodeCount: number,
  specs: readonly DeepPartial<ServiceSpec>[],
  finish: (tx: WriteTransaction) => void = () => undefined,
): MemoryStore {
  const store = new MemoryStore({ encodeAction: () => new Uint8Array() });
  let count = 0;
  const proposals = store.batch({ nextIndex: 1, now: testEpoch - 3_600_000 }, (batch) => {
    batch.update((tx) => tx.create("cluster", aCluster()));
    for (let at = 0; at < nodeCount; at += 1)
      batch.update((tx) => tx.create("node", aNode({ id: `node-${at}` })));
    for (const [at, init] of specs.entries()) {
      const service = aService({
        id: `service-${at}`,
        spec: { annotations: { name: `s${at}` }, ...init },
      });
      const { id: serviceId, spec, specVersion } = service;
      batch.update((tx) => tx.create("service", service));
      const task = aTask({
        serviceId,
        serviceAnnotations: spec.annotations,
        spec: spec.task,
        specVersion,
        status: { state: "RUNNING" },
      });
      for (let slot = 1; slot <= (spec.replicated?.replicas ?? 0); slot += 1, count += 1)
        batch.update((tx) =>
          tx.create("task", {
            ...task,
            id: `task-${count}`,
            slot,
            nodeId: `node-${count % nodeCount}`,
          }),
        );
    }
    batch.update(finish);
  });
  for (const proposal of proposals) store.commit(proposal);
  return store;
}

/** Each node has five pinned services with a volume and a directory, and a tenth of the nodes are down. */
function buildStatefulSwarm(nodeCount: number): MemoryStore {
  const stateful = Array.from(
    { length: 5 * nodeCount },
    (_, at): DeepPartial<ServiceSpec> => ({
      annotations: {
        name: `s${at}`,
        labels: { [stackLabel]: "shop", ...toPolicyLabels({ backup: "@daily" }) },
      },
      task: {
        placement: { constraints: [`node.hostname==node-${at % nodeCount}`] },
        container: {
          image: "db",
          mounts: [
            { type: "VOLUME", source: `data-s${at}`, target: "/data" },
            { type: "BIND", source: `/srv/${at}`, target: "/files" },
          ],
        },
      },
    }),
  );
  return buildSwarm(
    nodeCount,
    [...stateful, { replicated: { replicas: 45 * nodeCount } }],
    (tx) => {
      const copy = {
        ...blankMarker,
        state: "current",
        generation: 1,
        presence: "reported",
        basedOn: "",
      } as const;
      for (const at of stateful.keys()) {
        const [name, nodeId, serviceId, writer] = [
          `data-s${at}`,
          `node-${at % nodeCount}`,
          `service-${at}`,
          `s${at}.1`,
        ];
        putCopy(tx, { ...copy, name, nodeId, hostname: nodeId, dataId: name, serviceId, writer });
        putRecord(tx, slotRecords, writer, {
          serviceId,
          slot: 1,
          nodeId,
          volumes: [name],
          keptPaths: [],
          isIndexed: true,
        });
      }
      for (const node of tx.find("node", { by: "all" })) {
        const { id } = node;
        putCopy(tx, {
          ...copy,
          name: "cache",
          nodeId: id,
          hostname: id,
          dataId: id,
          isPerNode: true,
        });
        if (id.endsWith("9"))
          tx.update("node", { ...node, status: { ...node.status, state: "DOWN" } });
      }
    },
  );
}

/** The swarm has 5 services and 50 tasks for each node. No operation should cost more than in proportion to it. */
export function listOperations(nodeCount: number): Readonly<Record<string, () => unknown>> {
  const store = buildStatefulSwarm(nodeCount);
  const view = store.view();
  const { clusters, nodes, resources, services, tasks } = store.save();
  const updates = services.map(({ id, spec }) =>
    getCodec("PlannedChange").create({ updateService: { serviceId: id, spec } }),
  );
  const drain = getCodec("PlannedChange").create({
    updateNode: { nodeId: "node-0", spec: { availability: "DRAIN" } },
  });
  const list = (state: SwarmState): unknown =>
    findProblems(toSwarmFacts({ state, nodes, nowMs: testEpoch }));
  return {
    "admission of one update": () => reviewChanges(view, updates.slice(0, 1), {}),
    "admission of a drain": () => reviewChanges(view, [drain], {}),
    "admission of a stack with all services": () =>
      reviewChanges(view, updates, { intent: toIntent({ stack: "shop" }) }),
    "problem list": () => list(view),
    "problem list in a client": () =>
      list(
        toSwarmState({
          cluster: clusters,
          node: nodes,
          resource: resources,
          service: services,
          task: tasks,
        }),
      ),
    "status of every copy": () => {
      const state = toSwarmState({ resource: resources, service: services });
      return listCopies(state).map((copy) => statusOf(state, copy));
    },
    "check before a volume's removal": () =>
      findVolumeLoss(view, { name: "data-s0", nodeId: "node-0" }, { isUp: () => true }),
    "volume reports of all nodes": () => nodes.map(({ id }) => repeatReport(store, id)),
  };
}

function repeatReport(store: MemoryStore, nodeId: string): unknown {
  const copies = listDataOn(store.view(), nodeId).volumes.map((it) => ({
    name: it.name,
    marker: toMarker(it),
  }));
  const request = getCodec("ReportCopiesRequest").create({ copies, hostname: nodeId });
  return store.scratch(testEpoch)((tx) => reportCopies(request, tx, nodeId));
}
