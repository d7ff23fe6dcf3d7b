// Reviews in which many tasks or services concern the same data, so that a rule could compare each with all others.
import { getCodec } from "@swarmkit/proto";
import type {
  DeepPartial,
  Mount,
  PlannedChange,
  ServiceSpec,
  TaskSpec,
} from "@swarmkit/proto/types";
import { reviewChanges, toIntent } from "@swarmkit/spec/admission";
import { directoryRecords, homeRecords } from "@swarmkit/spec/directories";
import { joinMembers, mainRole } from "@swarmkit/spec/pods";
import { blankMarker } from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import { putCopy } from "../core/local-data/volume-copies.ts";
import { putRecord } from "../core/records/records.ts";
import type { MemoryStore } from "../core/store/memory-store.ts";
import { buildSwarm } from "./large-swarm.ts";

type Operation = () => unknown;

const stack = "shop";
const blankResource = getCodec("Resource").create({});

export function listSharingOperations(nodeCount: number): Readonly<Record<string, Operation>> {
  return {
    "admission of moves of replicas with per-node volumes": prepareMoves(nodeCount),
    "admission of a stack whose sidecars become services": prepareHandovers(nodeCount),
    "admission of a stack on one directory": prepareSharedPath(nodeCount),
  };
}

/** Its sidecar has a volume of its own. */
export function aPod(at: number): ServiceSpec {
  const task = joinMembers([
    { ...mainRole, name: `app${at}`, spec: toTask() },
    { ...mainRole, kind: "SIDECAR", name: `db${at}`, spec: toTask({ source: `data${at}` }) },
  ]);
  return toSpec(`app${at}`, task);
}

function buildPerNodeSwarm(nodeCount: number): MemoryStore {
  const spec = { task: toTask({ source: "cache" }), replicated: { replicas: nodeCount } };
  const copy = {
    ...blankMarker,
    name: "cache",
    state: "current",
    presence: "reported",
    basedOn: "",
    isPerNode: true,
  } as const;
  return buildSwarm(nodeCount, [spec], (tx) => {
    for (const id of listNodeIds(nodeCount))
      putCopy(tx, { ...copy, nodeId: id, hostname: id, dataId: id });
  });
}

function listNodeIds(nodeCount: number): readonly string[] {
  return Array.from({ length: nodeCount }, (_, at) => `node-${at}`);
}

/** Each node has one replica, with its own copy of a volume. */
export function prepareUpdate(nodeCount: number): Operation {
  const store = buildPerNodeSwarm(nodeCount);
  const changes = store
    .view()
    .find("service", { by: "all" })
    .map(({ id, spec }) => ({
      updateService: { serviceId: id, spec: { ...spec, task: { ...spec.task, forceUpdate: 1 } } },
    }));
  return prepareDeployment(store, changes);
}

function prepareMoves(nodeCount: number): Operation {
  const store = buildPerNodeSwarm(nodeCount);
  const move = { serviceName: "s0", action: "MOVE", toNode: "node-0" } as const;
  const tasks = listNodeIds(nodeCount).map((fromNode, at) =>
    getCodec("PlannedTask").create({ ...move, slot: at + 1, fromNode }),
  );
  return () => reviewChanges(store.view(), [], { tasks });
}

function prepareHandovers(nodeCount: number): Operation {
  const pods = Array.from({ length: 5 * nodeCount }, (_, at) => aPod(at));
  const changes = pods.flatMap((pod, at) => [
    { updateService: { serviceId: `service-${at}`, spec: { ...pod, task: toTask() } } },
    { createService: { spec: toSpec(`db${at}`, toTask({ source: `data${at}` })) } },
  ]);
  return prepareDeployment(buildSwarm(nodeCount, pods), changes);
}

function prepareSharedPath(nodeCount: number): Operation {
  const path = "/srv/shop/files";
  const host = { nodeId: "node-0", hostname: "node-0" };
  const task = toTask({ type: "BIND", source: path });
  const specs = Array.from({ length: 5 * nodeCount }, (_, at) => toSpec(`s${at}`, task));
  const store = buildSwarm(nodeCount, specs, (tx) => {
    const home = { ...homeRecords.read(blankResource), ...host };
    putRecord(tx, homeRecords, stack, { ...home, paths: [path], relativePaths: [path] });
    const use = { ...directoryRecords.read(blankResource), ...host, path, stack, isWritable: true };
    for (const service of specs.map(({ annotations }) => annotations.name))
      putRecord(tx, directoryRecords, `${path}:${service}.1`, { ...use, service });
  });
  const changes = specs.map((spec, at) => ({
    updateService: { serviceId: `service-${at}`, spec },
  }));
  return prepareDeployment(store, changes);
}

function prepareDeployment(
  store: MemoryStore,
  changes: readonly DeepPartial<PlannedChange>[],
): Operation {
  const complete = changes.map((it) => getCodec("PlannedChange").create(it));
  return () => reviewChanges(store.view(), complete, { intent: toIntent({ stack }) });
}

function toSpec(key: string, task: TaskSpec): ServiceSpec {
  const annotations = { name: `${stack}_${key}`, labels: { [stackLabel]: stack } };
  return getCodec("ServiceSpec").create({ annotations, task, replicated: { replicas: 1 } });
}

function toTask(mount?: DeepPartial<Mount>): TaskSpec {
  const mounts = mount ? [{ type: "VOLUME", target: "/data", ...mount } as const] : [];
  return getCodec("TaskSpec").create({ container: { image: "app", mounts } });
}
