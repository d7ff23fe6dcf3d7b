// Tells the admission rules where an update would stop a task, and the same node could not start its replacement.

import type { Node, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import { isOnNode, isTaskDirty, isWanted, meetsConstraints } from "@swarmkit/spec";
import type { FindObstacles, Obstacle, Proposal } from "@swarmkit/spec/admission";
import { nodeFilters } from "./filters.ts";
import { toGenericRequest } from "./generic-resources.ts";
import { NodeInfo } from "./node-info.ts";

export const findReplacementObstacles: FindObstacles = (service, spec, proposal) => {
  const { state } = proposal;
  const tasks = state.find("task", { by: "service", serviceId: service.id }).filter(holdsPlace);
  return [...Map.groupBy(tasks, ({ nodeId }) => nodeId)].flatMap<Obstacle>(([nodeId, own]) => {
    const node = state.get("node", nodeId);
    // The tasks of a lost or drained node stop anyway.
    if (node?.status.state !== "READY" || node.spec.availability === "DRAIN") return [];
    const next = own.flatMap((it) => predict(it, service, spec, node, proposal) ?? []);
    const replacements = next.filter((it) => !own.includes(it));
    const [first] = replacements;
    if (first === undefined) return [];
    if (node.spec.availability === "PAUSE")
      return { nodeId, slot: first.slot, code: "unavailable", diagnosis: "paused" };
    const filters = nodeFilters(first);
    const info = filters.every(({ isStatic }) => isStatic)
      ? new NodeInfo(node)
      : loadNode(node, service, proposal);
    for (const task of own) if (!next.includes(task)) info.delete(task.id);
    const blocked = replacements.find((it) => !place(it, info));
    const failed = blocked && filters.find((it) => !it.passes(info));
    if (blocked === undefined || failed === undefined) return [];
    const diagnosis = failed.diagnose?.(info) ?? "";
    return { nodeId, slot: blocked.slot, code: failed.reason, diagnosis };
  });
};

function holdsPlace(task: Task): boolean {
  return isWanted(task) && isOnNode(task);
}

/** Returns the task itself if the spec keeps it, its replacement, or undefined if it leaves the node. */
function predict(
  task: Task,
  service: Service,
  spec: ServiceSpec,
  node: Node,
  { state }: Proposal,
): Task | undefined {
  const isSurplus = spec.replicated !== undefined && isScaledAway(task, service, spec);
  if (isSurplus || !meetsConstraints(spec.task, node)) return undefined;
  if (!isTaskDirty({ ...service, spec, specVersion: undefined }, task, node)) return task;
  const networks = spec.task.networks.flatMap(({ target }) => state.get("network", target) ?? []);
  return {
    ...task,
    spec: spec.task,
    endpoint: { spec: spec.endpoint, ports: spec.endpoint?.ports ?? [], virtualIps: [] },
    networks: networks.map((network) => ({
      network,
      addresses: [],
      aliases: [],
      driverAttachmentOpts: {},
    })),
  };
}

function isScaledAway({ slot }: Task, { spec: old }: Service, spec: ServiceSpec): boolean {
  const replicas = spec.replicated?.replicas ?? 0;
  return replicas < (old.replicated?.replicas ?? 0) && slot > replicas;
}

/** The other services of a deployment change at the same time, so they may take any room that is free. */
function loadNode(node: Node, service: Service, proposal: Proposal): NodeInfo {
  const { removedServices, services, state } = proposal;
  const info = new NodeInfo(node);
  const tasks = state.find("task", { by: "node", nodeId: node.id }).filter(isOnNode);
  const others: Task[] = [];
  for (const task of tasks) {
    const { name } = task.serviceAnnotations;
    // A task that is stopping frees its room without anyone's help.
    if (!isWanted(task) || removedServices.has(name)) continue;
    const { after, before } = (task.serviceId !== service.id && services.get(name)) || {};
    const next = before && after ? predict(task, before, after, node, proposal) : task;
    if (next === task) info.put(task);
    else if (next) others.push(next);
  }
  for (const task of others) place(task, info);
  return info;
}

function place(task: Task, info: NodeInfo): boolean {
  if (!nodeFilters(task).every((it) => it.passes(info))) return false;
  const request = toGenericRequest(task.spec.resources?.reservations?.generic ?? []);
  info.put({ ...task, assignedGenericResources: info.chooseGeneric(request) });
  return true;
}
