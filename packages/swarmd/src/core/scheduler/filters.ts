// The scheduler's node filters. They are created once per group of equivalent tasks and evaluated against many nodes.

import type { Task } from "@swarmkit/proto/types";
import { isEqual, nodeMatches, parseConstraints } from "@swarmkit/spec";
import { isLanNetwork, supportsLanNetworks } from "@swarmkit/spec/addresses";
import { findLabels, findReleaseBar } from "@swarmkit/spec/data-model";
import { toHostName } from "@swarmkit/spec/directories";
import { judgeFitness, takesTasks } from "@swarmkit/spec/fitness";
import { isGatewayTask } from "@swarmkit/spec/gateway";
import { isPlatform } from "@swarmkit/spec/images";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { pressuresOf } from "@swarmkit/spec/local-data";
import { diagnoses } from "@swarmkit/spec/placement";
import { supportsStateful } from "@swarmkit/spec/policies";
import { listOutdatedDirectories, listPathVerdicts } from "../local-data/directories.ts";
import { hostPorts } from "../model/networks/host-ports.ts";
import { clusterMounts, hasMounts } from "../model/volume-sources.ts";
import type { NodeAddresses } from "../store/node-addresses.ts";
import type { ReadView, StoreEvent } from "../store/types.ts";
import { addressFilter } from "./address-filter.ts";
import { borrowReservations, lenderIdOf } from "./borrow-reservations.ts";
import type { Filter } from "./filter.ts";
import { type GenericRequest, toGenericRequest } from "./generic-resources.ts";
import type { NodeInfo } from "./node-info.ts";
import { pluginFilter } from "./plugin-filter.ts";
import type { VolumeSet } from "./volume-set.ts";

/** Returns the filters that apply to a task, in evaluation order. For `sharedNodeId`, see `findSharedNode`. */
export function filtersFor(
  task: Task,
  volumes: VolumeSet,
  addresses: NodeAddresses,
  sharedNodeId?: string,
): readonly Filter[] {
  const filters = [
    isGatewayTask(task) ? upFilter : readyFilter,
    ...nodeFilters(task, sharedNodeId),
    volumeFilter(task, volumes),
    addressFilter(task, addresses),
    copyFilter(task),
  ];
  return filters.filter((filter) => filter !== undefined);
}

/** Returns the filters that compare the task's spec with a node and its tasks. */
export function nodeFilters(task: Task, sharedNodeId?: string): readonly Filter[] {
  const unlessShared = (filter: Filter | undefined): Filter | undefined =>
    filter && { ...filter, passes: (node) => node.id === sharedNodeId || filter.passes(node) };
  const filters = [
    borrowingFilter(task),
    pluginFilter(task),
    lanFilter(task),
    constraintFilter(task),
    platformFilter(task),
    unlessShared(hostPortFilter(task)),
    unlessShared(maxReplicasFilter(task)),
  ];
  return filters.filter((filter) => filter !== undefined);
}

const readyFilter: Filter = {
  isStatic: true,
  passes: ({ node }) => takesTasks(node),
  reason: "unavailable",
  diagnose: ({ node }) => {
    const { spec, status } = node;
    if (status.state === "DOWN") return diagnoses.down;
    if (status.state !== "READY") return status.state.toLowerCase();
    if (spec.availability === "ACTIVE") return judgeFitness(node).isDisabled ? "unfit" : "settling";
    return spec.availability === "DRAIN" ? "drained" : "paused";
  },
};

/** The gateway also runs on drained and paused nodes: see `availabilityFor`. */
const upFilter: Filter = {
  ...readyFilter,
  passes: ({ node }) => judgeFitness(node).placement !== "closed",
};

/** Applied only while some fit node can take the task. */
export const fitFilter: Filter = {
  isStatic: true,
  passes: ({ node }) => judgeFitness(node).placement !== "last-resort",
  reason: "unavailable",
};

/** Applied only while some node without pressure can take the task. */
export const pressureFilter: Filter = {
  isStatic: true,
  passes: ({ node }) => pressuresOf(node).length === 0,
  reason: "pressure",
};

/** These depend on records, so they are rebuilt for each attempt. */
export function directoryFilters(task: Task, view: ReadView): readonly Filter[] {
  if (!hasMounts(task)) return [];
  const outdated = listOutdatedDirectories(view, task).map(
    ({ hostname, name, successor }): Filter => ({
      isStatic: true,
      passes: ({ node }) => toHostName(node).hostname !== hostname,
      reason: "outdated-directory",
      diagnose: () => `at ${hostname}:${name}, whose data was last used on ${successor}`,
    }),
  );
  const lacking = listPathVerdicts(view, task).map(({ nodeIds, path }): Filter => {
    const allowed = nodeIds && new Set(nodeIds);
    return {
      isStatic: true,
      passes: ({ id }) => allowed?.has(id) ?? true,
      reason: "missing-files",
      diagnose: () => `at ${path}`,
    };
  });
  return [...outdated, ...lacking];
}

/** Depends on labels that change without a new task, so it is rebuilt for each attempt. The gateway keeps no data. */
export function releaseFilters(task: Task, view: ReadView): readonly Filter[] {
  if (task.spec.container === undefined || isGatewayTask(task)) return [];
  const isBarred = findReleaseBar(view, findLabels(view, task));
  if (isBarred === undefined) return [];
  return [{ isStatic: true, passes: ({ node }) => !isBarred(node), reason: "earlier-release" }];
}

export function affectsReleaseFilters(event: StoreEvent): boolean {
  if (event.kind !== "update" || (event.table !== "service" && event.table !== "cluster"))
    return false;
  return !isEqual(event.old.spec.annotations.labels, event.object.spec.annotations.labels);
}

function copyFilter({ annotations }: Task): Filter | undefined {
  if (readLabel(annotations.labels, taskMarkers.awaitsVolumes) === undefined) return undefined;
  return {
    isStatic: true,
    passes: ({ node }) => supportsStateful(node),
    reason: "copy",
  };
}

function borrowingFilter(task: Task): Filter | undefined {
  const filter = resourceFilter(task.spec);
  if (filter === undefined || lenderIdOf(task) === undefined) return filter;
  const filterOn = (node: NodeInfo): Filter | undefined =>
    resourceFilter(borrowReservations(task, node));
  return {
    ...filter,
    passes: (node) => filterOn(node)?.passes(node) ?? true,
    diagnose: (node) => filterOn(node)?.diagnose?.(node) ?? "",
  };
}

export function resourceFilter(spec: Task["spec"]): Filter | undefined {
  const reservations = spec.resources?.reservations;
  if (reservations === undefined) return undefined;
  const { nanoCpus, memoryBytes } = reservations;
  const generic = toGenericRequest(reservations.generic);
  if (nanoCpus === 0 && memoryBytes === 0 && generic.size === 0) return undefined;
  return {
    isStatic: false,
    passes: (node) =>
      nanoCpus <= node.nanoCpusAvailable &&
      memoryBytes <= node.memoryBytesAvailable &&
      node.hasEnoughGeneric(generic),
    reason: "resources",
    diagnose: (node) => {
      const missing = [
        ...formatAmounts(
          nanoCpus > node.nanoCpusAvailable ? nanoCpus : 0,
          memoryBytes > node.memoryBytesAvailable ? memoryBytes : 0,
        ),
        ...(node.hasEnoughGeneric(generic) ? [] : [formatGeneric(generic)]),
      ];
      return `without ${missing.join(" and ")}`;
    },
  };
}

/** Leaves out an amount that is 0. */
export function formatAmounts(nanoCpus: number, memoryBytes: number): readonly string[] {
  return [
    ...(nanoCpus > 0 ? [`${nanoCpus / 1e9} ${diagnoses.cpus}`] : []),
    ...(memoryBytes > 0 ? [formatMemory(memoryBytes)] : []),
  ];
}

function formatMemory(bytes: number): string {
  const mib = bytes / 2 ** 20;
  return `${mib >= 1 ? `${Math.round(mib)} MiB` : `${bytes} bytes`} ${diagnoses.memory}`;
}

function formatGeneric(request: GenericRequest): string {
  const parts = [...request].map(([kind, amount]) =>
    Number.isFinite(amount) ? `${kind}=${amount}` : `a specific ${kind}`,
  );
  return parts.join(" and ");
}

function constraintFilter(task: Task): Filter | undefined {
  const expressions = task.spec.placement?.constraints ?? [];
  if (expressions.length === 0) return undefined;
  const parsed = parseConstraints(expressions);
  // The Control API rejects invalid constraints. If another implementation stored one, treat the task as unconstrained.
  if (!parsed.ok) return undefined;
  return {
    isStatic: true,
    passes: ({ node }) => nodeMatches(parsed.constraints, node),
    reason: "constraints",
  };
}

function platformFilter(task: Task): Filter | undefined {
  const platforms = task.spec.placement?.platforms ?? [];
  if (platforms.length === 0) return undefined;
  return {
    isStatic: true,
    passes: ({ node }) => {
      const actual = node.description?.platform;
      return actual !== undefined && platforms.some((wanted) => isPlatform(wanted, actual));
    },
    reason: "platform",
  };
}

function hostPortFilter(task: Task): Filter | undefined {
  const ports = hostPorts(task);
  if (ports.length === 0) return undefined;
  return {
    isStatic: false,
    passes: (node) => !ports.some((port) => node.usesPort(port)),
    reason: "host-port",
  };
}

function maxReplicasFilter(task: Task): Filter | undefined {
  const maxReplicas = task.spec.placement?.maxReplicas ?? 0;
  if (maxReplicas === 0) return undefined;
  return {
    isStatic: false,
    passes: (node) => node.activeCountOf(task.serviceId) < maxReplicas,
    reason: "max-replicas",
    diagnose: () => "at the limit",
  };
}

function volumeFilter(task: Task, volumes: VolumeSet): Filter | undefined {
  const mounts = clusterMounts(task);
  if (mounts.length === 0) return undefined;
  return {
    isStatic: false,
    passes: (node) => volumes.choose(mounts, node).ok,
    reason: "volume",
    diagnose: (node) => {
      const choice = volumes.choose(mounts, node);
      return choice.ok ? "" : choice.obstacle;
    },
  };
}

/** Keeps the tasks of LAN networks off the nodes that would not announce their addresses. */
function lanFilter({ networks }: Task): Filter | undefined {
  if (!networks.some(({ network }) => network && isLanNetwork(network))) return undefined;
  return {
    isStatic: true,
    passes: ({ node }) => supportsLanNetworks(node),
    reason: "plugin",
    diagnose: () => diagnoses.lan,
  };
}
