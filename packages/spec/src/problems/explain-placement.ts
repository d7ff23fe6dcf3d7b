// Explains the scheduler's reasons for not placing a task, with a remedy for each.

import type { Node, PortConfig, Task } from "@swarmkit/proto/types";
import { adviseOnStranded, drainedFrom } from "../clusters/places.ts";
import { takesTasks } from "../fitness/index.ts";
import { meetsConstraints } from "../index.ts";
import { runsEarlierRelease } from "../local-data/earlier-nodes.ts";
import { formatShellLine } from "../parse/index.ts";
import {
  adviseOnReason,
  hasDiagnosis,
  parseReasons,
  type ReasonCode,
  suggestsNode,
  type WaitReason,
} from "../placement/index.ts";
import { adviseOnEarlierRelease } from "../placement/reasons.ts";
import { listMembers } from "../pods/members.ts";
import { ownerIdOf } from "../releases/runs.ts";
import { advise, type Remedy } from "../text/action.ts";
import { nameSome, nodeName } from "../text/names.ts";
import { formatBytes, formatCpus, formatGenericResource } from "../text/quantity.ts";
import { adviseOnFeatures, meetsOwnConstraints } from "./explain-features.ts";
import { explainFault, listFaults } from "./explain-fitness.ts";
import { adviseOnNetworks, describeMissingOverlays } from "./explain-networks.ts";
import { findLocalData, type LocalData, warnOfMove } from "./local-data.ts";
import { findPredecessor, hostPorts, type Predecessor } from "./predecessor.ts";
import type { Reason } from "./reason.ts";
import { placeName } from "./task-phase.ts";

/** The nodes that a pending task could run on. */
interface Reach {
  /** The nodes that meet the task's constraints. If one of them holds its data, only that node. */
  readonly nodes: readonly Node[];
  readonly data: LocalData | undefined;
  /** The nodes that meet the constraints that the user has written. */
  readonly candidates: readonly Node[];
}

interface Situation {
  readonly task: Task;
  readonly nodes: readonly Node[];
  readonly reach: Reach;
  readonly reason: WaitReason;
  /** The command that updates the service. */
  readonly update: string;
}

/** What the client can add to a reason, because it knows the task and the nodes. */
interface Refinement {
  /** Appended to the scheduler's text. */
  detail?(situation: Situation): string;
  /** Replaces the reason's general remedy. */
  remedy?(situation: Situation): Remedy | string | undefined;
}

const refinements: Readonly<Partial<Record<ReasonCode, Refinement>>> = {
  unavailable: {
    detail: ({ nodes }) => describeUnavailable(nodes),
    remedy: ({ reach }) => adviseOnUnavailable(reach),
  },
  resources: {
    detail: ({ task }) => `the task reserves ${describeReservations(task)}`,
    remedy: adviseOnResources,
  },
  constraints: {
    detail: ({ task }) =>
      `the task requires ${(task.spec.placement?.constraints ?? []).join(" and ")}`,
    remedy: ({ reach, task, update }) =>
      adviseOnFeatures(task.spec, reach.candidates) ?? adviseOnConstraints(update, task, reach),
  },
  platform: {
    detail: ({ task }) => {
      const platforms = task.spec.placement?.platforms ?? [];
      return `the image supports ${platforms.map(({ os, architecture }) => `${os}/${architecture}`).join(", ")}`;
    },
  },
  plugin: {
    detail: ({ nodes, reason, task }) =>
      hasDiagnosis(reason, "overlay")
        ? `${describePlugins(task)}; ${describeMissingOverlays(nodes)}`
        : describePlugins(task),
    remedy: ({ reason }) => adviseOnNetworks(reason),
  },
  "earlier-release": {
    detail: nameEarlierNodes,
    remedy: (situation) => {
      const annotations = situation.task.serviceAnnotations;
      // A run is protected by its owner's labels.
      const owner = ownerIdOf({ annotations }) ?? annotations.name;
      const update = `swarmctl service update ${owner}`;
      return adviseOnEarlierRelease(update, nameEarlierNodes(situation) || "that node");
    },
  },
  "host-port": { detail: ({ task }) => hostPorts(task).map(formatPort).join(", ") },
  "max-replicas": {
    detail: ({ task }) => `the limit is ${task.spec.placement?.maxReplicas ?? 0} per node`,
  },
  "cluster-member": {
    detail: () => "a drain does not put two members on one host",
    remedy: ({ nodes, task }) => {
      const origin = nodes.find(({ id }) => id === drainedFrom(task));
      return origin && adviseOnStranded(placeName(task, false), nodeName(origin), false);
    },
  },
  address: { detail: () => "a node needs its own address on each network that its tasks use" },
};

/** `places` are the tasks of the same slot, or of the same node for a global service. */
export function explainPlacement(
  task: Task,
  { nodes, places }: { readonly nodes: readonly Node[]; readonly places: readonly Task[] },
): readonly Reason[] {
  const update = `swarmctl service update ${task.serviceAnnotations.name}`;
  const data = findLocalData(task, { nodes, places });
  const eligible = nodes.filter((node) => meetsConstraints(task.spec, node));
  const withData = eligible.filter((node) => node === data?.node);
  const candidates = nodes.filter((node) => meetsOwnConstraints(task.spec, node));
  const reach = { candidates, data, nodes: withData.length > 0 ? withData : eligible };
  const reasons = parseReasons(task.status.err).toSorted(
    (left, right) => rank(left, reach) - rank(right, reach),
  );
  return reasons.map((reason) => {
    const predecessor = findPredecessor(task, places, reason);
    if (predecessor !== undefined) return explainPredecessor(predecessor, update);
    const situation = { task, nodes, reach, reason, update };
    const refinement = reason.code && refinements[reason.code];
    const detail = refinement?.detail?.(situation) ?? "";
    // The detail repeats these diagnoses with node names.
    const fact = hasDiagnosis(reason, "overlay") ? reason.headline : reason.text;
    const found = refinement?.remedy?.(situation) ?? adviseOnReason(reason, update);
    const { remedy, ...advice }: Remedy = typeof found === "string" ? { remedy: found } : found;
    return {
      why: detail === "" ? fact : `${fact} (${detail})`,
      remedy:
        data !== undefined && suggestsNode(reason) ? `${remedy}; ${warnOfMove(data)}` : remedy,
      ...advice,
    };
  });
}

/**
 * The scheduler sorts its reasons by node count. Reasons that affect the task's eligible nodes are more useful, so they
 * go first.
 */
function rank({ code }: WaitReason, { nodes }: Reach): number {
  if (code === "cluster-member") return -2;
  if (code === "constraints") return nodes.length > 0 ? 2 : 0;
  if (code === "unavailable") return nodes.some(isUnavailable) ? -1 : 1;
  return 0;
}

function nameEarlierNodes({ reach, task }: Situation): string {
  const nodes = reach.nodes.filter(({ id }) => task.nodeId === "" || id === task.nodeId);
  return nameSome(nodes.filter(runsEarlierRelease).map(nodeName));
}

function isUnavailable(node: Node): boolean {
  return !takesTasks(node);
}

function adviseOnUnavailable({ nodes }: Reach): Remedy | undefined {
  const [only, ...others] = nodes.filter(isUnavailable);
  if (only === undefined || others.length > 0) return undefined;
  const name = nodeName(only);
  const steps: readonly Remedy[] = [
    ...(only.status.state === "READY"
      ? listFaults(only)
      : [{ remedy: `wait for ${name} to come back, or start swarmd and Docker Engine on it` }]),
    ...(only.spec.availability === "ACTIVE"
      ? []
      : [advise({ kind: "activate", name }, (it) => `run ${it} to allow tasks on it again`)]),
  ];
  const remedy = steps.map((it) => it.remedy).join("; ") || "wait a few seconds";
  return { remedy, ...(steps[0]?.action && { action: steps[0].action }) };
}

function explainPredecessor({ task, what, isStopping }: Predecessor, update: string): Reason {
  const why = `the task being replaced, ${task.id}, still holds ${what}`;
  if (isStopping) return { why, remedy: "wait for that task to finish stopping" };
  return {
    why: `${why}, and stops only after this task starts`,
    remedy: `stop the old task first: '${update} --update-order stop-first'`,
  };
}

/** Tailors the advice to the missing resource. Reserving less memory does not help if a GPU is missing. */
function adviseOnResources({ reason, task, update }: Situation): string {
  // Go's managers do not say what is missing.
  const lack = { ...reason, details: reason.details || describeReservations(task) };
  const generic = task.spec.resources?.reservations?.generic ?? [];
  const kinds = generic.map((resource) => formatGenericResource(resource)[0]);
  const lacking = kinds.filter((kind) => lack.details.includes(kind));
  const flags = [
    ...(hasDiagnosis(lack, "cpus") ? ["--reserve-cpu CPUS"] : []),
    ...(hasDiagnosis(lack, "memory") ? ["--reserve-memory SIZE"] : []),
    ...(lacking.length > 0 ? ["--generic-resource-add KIND=COUNT"] : []),
  ];
  const [first = "--reserve-memory SIZE", ...more] = flags;
  const less = [`'${update} ${first}'`, ...more.map((flag) => `'${flag}'`)].join(" or ");
  const node =
    lacking.length === 0
      ? "a node"
      : `a node that has ${lacking.join(" and ")} (swarmd advertises CDI devices only with --allow cdi)`;
  return `lower the reservations (${less}), or add ${node}`;
}

/**
 * Suggests labeling a node only for label constraints. Other attributes, such as role or hostname, are treated as
 * fixed.
 */
function adviseOnConstraints(
  update: string,
  { spec }: Task,
  { data, nodes }: Reach,
): string | undefined {
  const constraints = spec.placement?.constraints ?? [];
  const labels = constraints.flatMap((constraint) => {
    const [, key, value] = /^\s*node\.labels\.(\S+?)\s*==\s*(.*?)\s*$/i.exec(constraint) ?? [];
    return key === undefined ? [] : [` --label-add ${formatShellLine([`${key}=${value}`])}`];
  });
  const change = `'${update} --constraint-rm OLD --constraint-add NEW'`;
  if (data !== undefined) {
    const name = data.node === undefined ? "NODE" : formatShellLine([nodeName(data.node)]);
    const safeStep =
      nodes.length === 0 && labels.length > 0
        ? `label the node that has its data ('swarmctl node update ${name}${labels.join("")}')`
        : "keep the constraints";
    const lastResort = `change the constraints (${change}) only if the data is also on the new node or is not needed`;
    return `${safeStep}: ${warnOfMove(data)}; ${lastResort}`;
  }
  if (labels.length === 0) return undefined;
  return `label a node ('swarmctl node update NODE${labels.join("")}'), or change the constraints (${change})`;
}

function networkDrivers({ networks }: Task): readonly string[] {
  return networks.map(({ network }) => network?.driverState?.name ?? "").filter(Boolean);
}

/** Lists the plugins that a task requires on its node. */
function describePlugins(task: Task): string {
  const { container } = task.spec;
  const logs = listMembers(task.spec).flatMap(({ spec }) => spec.logDriver?.name || []);
  const volumes = (container?.mounts ?? []).map(
    ({ volumeOptions }) => volumeOptions?.driverConfig?.name ?? "",
  );
  const wanted = [
    ...volumes
      .filter((name) => name !== "" && name !== "local")
      .map((name) => `volume driver ${name}`),
    ...networkDrivers(task).map((name) => `network driver ${name}`),
    ...logs.map((name) => `log driver ${name}`),
  ];
  return wanted.length === 0 ? "" : `the task requires ${[...new Set(wanted)].join(", ")}`;
}

/** Formats a port as `8080/tcp`. */
export function formatPort({ publishedPort, protocol }: PortConfig): string {
  return `${publishedPort}/${protocol.toLowerCase()}`;
}

function describeUnavailable(nodes: readonly Node[]): string {
  const words = nodes.flatMap((node) => {
    const { status, spec } = node;
    if (status.state !== "READY") return [`${nodeName(node)} is ${status.state}`];
    if (spec.availability !== "ACTIVE") return [`${nodeName(node)} is set to ${spec.availability}`];
    if (takesTasks(node)) return [];
    return [`${nodeName(node)} ${explainFault(node)?.summary ?? "is waiting for the other nodes"}`];
  });
  return nameSome(words);
}

function describeReservations({ spec }: Task): string {
  const { nanoCpus = 0, memoryBytes = 0, generic = [] } = spec.resources?.reservations ?? {};
  const parts = [
    ...(nanoCpus === 0 ? [] : [`${formatCpus(nanoCpus)} CPUs`]),
    ...(memoryBytes === 0 ? [] : [`${formatBytes(memoryBytes)} of memory`]),
    ...generic.map((resource) => formatGenericResource(resource).join("=")),
  ];
  return parts.join(", ");
}
