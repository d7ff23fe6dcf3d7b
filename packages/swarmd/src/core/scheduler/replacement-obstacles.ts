// Tells the admission rules where an update would stop a task, and the same node could not start its replacement.

import type { Node, Service, ServiceSpec, Task } from "@swarmkit/proto/types";
import {
  isOnNode,
  isTaskDirty,
  isWanted,
  meetsConstraints,
  publishedPortKey,
} from "@swarmkit/spec";
import type { FindObstacles, Obstacle, Proposal } from "@swarmkit/spec/admission";
import { findDataNode } from "@swarmkit/spec/data-model";
import { hostPorts } from "../model/networks/host-ports.ts";
import type { Filter } from "./filter.ts";
import { nodeFilters, resourceFilter } from "./filters.ts";
import { toGenericRequest } from "./generic-resources.ts";
import { NodeInfo } from "./node-info.ts";

export const findReplacementObstacles: FindObstacles = (service, spec, proposal) =>
  [...groupByNode(service, proposal)].flatMap(([nodeId, own]) => {
    const node = proposal.state.get("node", nodeId);
    return (node && judgeNode(node, own, service, spec, proposal)) ?? [];
  });

/** Returns the service's tasks by the node on which they run, or for which they wait. */
function groupByNode(service: Service, { state }: Proposal): ReadonlyMap<string, readonly Task[]> {
  const all = state.find("task", { by: "service", serviceId: service.id });
  const tasks = all.filter(isWanted);
  const byNode = Map.groupBy(tasks, (it) => it.nodeId || (findDataNode(state, it)?.nodeId ?? ""));
  // A global service has no task on a lost or drained node, but gets one when the node returns.
  const [model] = all;
  if (model === undefined || !service.spec.global) return byNode;
  const status = { ...model.status, state: "NEW" } as const;
  for (const node of state.find("node", { by: "all" })) {
    if (byNode.has(node.id) || !meetsConstraints(service.spec.task, node)) continue;
    byNode.set(node.id, [{ ...model, id: node.id, desiredState: "RUNNING", status }]);
  }
  return byNode;
}

function judgeNode(
  node: Node,
  own: readonly Task[],
  service: Service,
  spec: ServiceSpec,
  proposal: Proposal,
): Obstacle | undefined {
  const toNext = (task: Task): Task | undefined => predict(task, service, spec, node, proposal);
  // The update of a global service skips a paused node.
  if (node.spec.availability === "PAUSE" && spec.replicated) {
    const stopped = own.filter(holdsPlace).find((it) => (toNext(it) ?? it) !== it);
    if (stopped !== undefined)
      return { nodeId: node.id, slot: stopped.slot, code: "unavailable", diagnosis: "paused" };
  }
  const running = node.status.state === "READY" ? own.filter(holdsPlace) : [];
  const waiting = own
    .filter((it) => !running.includes(it))
    .map((it) => withSpec(it, service.spec, proposal));
  const isStatic = own
    .slice(0, 1)
    .flatMap((it) => [service.spec, spec].map((one) => withSpec(it, one, proposal)))
    .every((it) => nodeFilters(it).every((filter) => filter.isStatic));
  const info = new NodeInfo(node);
  const others = isStatic ? [] : loadOthers(info, service, proposal);
  for (const task of running) info.put(task);
  // A replica that could not start with the present spec either loses nothing.
  const viable = [...running, ...waiting.filter((it) => place(it, info))];
  const next = viable.flatMap((it) => toNext(it) ?? []);
  for (const task of viable) if (!next.includes(task)) info.delete(task.id);
  const held = proposal.facts.heldPorts?.filter(({ nodeId }) => nodeId === node.id) ?? [];
  for (const { port } of held) info.holdPort(publishedPortKey(port));
  const blocked = next.find((it) => !viable.includes(it) && !place(it, info));
  const failed = blocked && nodeFilters(blocked).find((it) => !it.passes(info));
  if (blocked === undefined || failed === undefined) return undefined;
  return {
    nodeId: node.id,
    slot: blocked.slot,
    code: failed.reason,
    diagnosis: failed.diagnose?.(info) ?? "",
    rivals: failed.passes(new NodeInfo(node))
      ? others.filter((it) => competes(it, blocked, failed)).map((it) => it.serviceAnnotations)
      : [],
    holders: held
      .filter(
        ({ port }) =>
          failed.reason === "host-port" && hostPorts(blocked).includes(publishedPortKey(port)),
      )
      .map(({ holder }) => holder),
  };
}

function competes(other: Task, task: Task, { reason }: Filter): boolean {
  if (reason === "resources") return resourceFilter(other.spec) !== undefined;
  return reason === "host-port" && hostPorts(other).some((it) => hostPorts(task).includes(it));
}

function holdsPlace(task: Task): boolean {
  return isWanted(task) && isOnNode(task);
}

/** Returns the task itself if the spec keeps it, its replacement, or undefined if it leaves the node. */
function predict(
  task: Task,
  service: Service,
  spec: ServiceSpec,
  node: Node,
  proposal: Proposal,
): Task | undefined {
  const isSurplus = spec.replicated !== undefined && isScaledAway(task, service, spec);
  if (isSurplus || !meetsConstraints(spec.task, node)) return undefined;
  if (!isTaskDirty({ ...service, spec, specVersion: undefined }, task, node)) return task;
  return withSpec(task, spec, proposal);
}

function withSpec(task: Task, spec: ServiceSpec, { state }: Proposal): Task {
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
  return replicas < (old.replicated?.replicas ?? 1) && (slot || 1) > replicas;
}

/**
 * Adds the tasks of the other services to the node, and returns them. Those of a deployment change at the same time, so they
 * may take any room that is free.
 */
function loadOthers(info: NodeInfo, service: Service, proposal: Proposal): readonly Task[] {
  const { removedServices, services, state } = proposal;
  const tasks = state.find("task", { by: "node", nodeId: info.id });
  const kept: Task[] = [];
  const replacements: Task[] = [];
  // A task that is stopping frees its room without anyone's help.
  for (const task of tasks.filter(holdsPlace)) {
    const { name } = task.serviceAnnotations;
    if (removedServices.has(name)) continue;
    const { after, before } = (task.serviceId !== service.id && services.get(name)) || {};
    const next = before && after ? predict(task, before, after, info.node, proposal) : task;
    if (next) (next === task ? kept : replacements).push(next);
  }
  for (const task of kept) info.put(task);
  const all = [...kept, ...replacements.filter((it) => place(it, info))];
  for (const task of all) if (task.serviceId === service.id) info.delete(task.id);
  return all.filter((it) => it.serviceId !== service.id);
}

function place(task: Task, info: NodeInfo): boolean {
  if (!nodeFilters(task).every((it) => it.passes(info))) return false;
  const request = toGenericRequest(task.spec.resources?.reservations?.generic ?? []);
  info.put({ ...task, assignedGenericResources: info.chooseGeneric(request) });
  return true;
}
