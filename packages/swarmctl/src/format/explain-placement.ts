// Explains the scheduler's reasons for not placing a task, with a remedy for each.

import type { Node, PortConfig, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { formatShellLine } from "@swarmkit/spec/words";
import { adviseOnFeatures, meetsOwnConstraints } from "./explain-features.ts";
import { describeMissingOverlays } from "./explain-networks.ts";
import { adviseOnFull, fullNetworksIn } from "./explain-subnets.ts";
import { findLocalData, type LocalData, warnOfMove } from "./local-data.ts";
import { nameSome, nodeName } from "./names.ts";
import { findPredecessor, type Predecessor, placementParts } from "./predecessor.ts";
import { formatBytes, formatCpus, formatGenericResource } from "./quantity.ts";

/** A reason why a task is not running, and its remedy. */
export interface Reason {
  readonly why: string;
  readonly remedy: string;
}

/** The nodes that a pending task could run on. */
interface Home {
  /** The nodes that meet the task's constraints. If one of them holds its data, only that node. */
  readonly nodes: readonly Node[];
  readonly data: LocalData | undefined;
  /** The nodes that meet the constraints that the user has written. */
  readonly candidates: readonly Node[];
}

const unavailablePattern = /not available for new tasks/;
const constraintsPattern = /constraints not satisfied/;

interface SchedulerReason {
  readonly pattern: RegExp;
  /** `detail` replaces the scheduler's text after the node count. */
  readonly isToldByNodes?: boolean;
  /** Returns detail to append to the scheduler's message. */
  detail(task: Task, nodes: readonly Node[]): string;
  /** `update` is the command that updates the service, and `part` is the scheduler's message. */
  remedy(update: string, task: Task, part: string, home: Home): string;
}

const schedulerReasons: readonly SchedulerReason[] = [
  {
    pattern: unavailablePattern,
    detail: (_, nodes) => describeUnavailable(nodes),
    remedy: (_update, _task, _part, home) => adviseOnUnavailable(home),
  },
  {
    pattern: /insufficient resources/,
    detail: (task) => `the task reserves ${describeReservations(task)}`,
    remedy: adviseOnResources,
  },
  {
    pattern: constraintsPattern,
    detail: ({ spec }) => `the task requires ${(spec.placement?.constraints ?? []).join(" and ")}`,
    remedy: (update, task, _part, home) =>
      adviseOnFeatures(task.spec, home.candidates) ?? adviseOnConstraints(update, task, home),
  },
  {
    pattern: /unsupported platform/,
    detail: ({ spec }) => {
      const platforms = spec.placement?.platforms ?? [];
      return `the image supports ${platforms.map(({ os, architecture }) => `${os}/${architecture}`).join(", ")}`;
    },
    remedy: () =>
      "use an image built for the nodes' platform, or add a node with a supported platform",
  },
  {
    pattern: /without overlay networks/,
    // The detail repeats the reasons with node names.
    isToldByNodes: true,
    detail: (task, nodes) => `${describePlugins(task)}; ${describeMissingOverlays(nodes)}`,
    remedy: () =>
      "fix the problem on a node and restart its swarmd, or use a node-local network " +
      "('--network host' or '--network bridge')",
  },
  {
    pattern: /missing plugin/,
    detail: (task) => describePlugins(task),
    remedy: () =>
      "install the plugin on a node; run 'swarmctl node inspect NODE' to list a node's plugins",
  },
  {
    pattern: /host-mode port already in use/,
    detail: (task) => hostPorts(task).map(formatPort).join(", "),
    remedy: (update) =>
      `publish another port ('${update} --publish-rm' and '--publish-add'), run fewer tasks, or add a node`,
  },
  {
    pattern: /max replicas per node/,
    detail: ({ spec }) => `the limit is ${spec.placement?.maxReplicas ?? 0} per node`,
    remedy: (update) => `raise the limit ('${update} --replicas-max-per-node'), or add a node`,
  },
  {
    pattern: /no free address/,
    detail: () => "a node needs its own address on each network that its tasks use",
    remedy: (_update, _task, part) => adviseOnFull(fullNetworksIn(part)[0] ?? "NETWORK"),
  },
  {
    pattern: /CSI volume mounts/,
    detail: () => "",
    remedy: () => "run 'swarmctl volume inspect VOLUME' to see its state and the nodes that use it",
  },
];

/**
 * Splits a message such as `no suitable node (A on 2 nodes; B on 1 node)` into reasons with remedies. `places` are the
 * tasks of the same slot, or of the same node for a global service.
 */
export function explainPlacement(
  task: Task,
  { nodes, places }: { readonly nodes: readonly Node[]; readonly places: readonly Task[] },
): readonly Reason[] {
  const update = `swarmctl service update ${task.serviceAnnotations.name}`;
  const data = findLocalData(task, { nodes, places });
  const eligible = nodes.filter((node) => meetsConstraints(task.spec, node));
  const withData = eligible.filter((node) => node === data?.node);
  const candidates = nodes.filter((node) => meetsOwnConstraints(task.spec, node));
  const home = { candidates, data, nodes: withData.length > 0 ? withData : eligible };
  const parts = placementParts(task.status.err).toSorted(
    (left, right) => rankPart(left, home) - rankPart(right, home),
  );
  return parts.map((part) => {
    const predecessor = findPredecessor(task, places, part);
    if (predecessor !== undefined) return explainPredecessor(predecessor, update);
    const known = schedulerReasons.find(({ pattern }) => pattern.test(part));
    const detail = known?.detail(task, nodes) ?? "";
    const fact = known?.isToldByNodes === true ? part.replace(/: .*/, "") : part;
    const remedy =
      known?.remedy(update, task, part, home) ??
      "run 'swarmctl node ls' to check the nodes, and see swarmd's log on the leader for details";
    const isMove = data !== undefined && /\badd a node\b/.test(remedy);
    return {
      why: detail === "" ? fact : `${fact} (${detail})`,
      remedy: isMove ? `${remedy}; ${warnOfMove(data)}` : remedy,
    };
  });
}

/**
 * The scheduler sorts its reasons by node count. Reasons that affect the task's eligible nodes are more useful, so they
 * go first.
 */
function rankPart(part: string, { nodes }: Home): number {
  if (constraintsPattern.test(part)) return nodes.length > 0 ? 2 : 0;
  if (unavailablePattern.test(part)) return nodes.some(isUnavailable) ? -1 : 1;
  return 0;
}

function isUnavailable({ spec, status }: Node): boolean {
  return status.state !== "READY" || spec.availability !== "ACTIVE";
}

function adviseOnUnavailable({ nodes }: Home): string {
  const [only, ...others] = nodes.filter(isUnavailable);
  if (only === undefined || others.length > 0) {
    return "start swarmd and Docker Engine on nodes that are down, and run 'swarmctl node activate NODE' for nodes that should accept tasks again";
  }
  const name = nodeName(only);
  const steps = [
    ...(only.status.state === "READY"
      ? []
      : [`wait for ${name} to come back, or start swarmd and Docker Engine on it`]),
    ...(only.spec.availability === "ACTIVE"
      ? []
      : [`run 'swarmctl node activate ${formatShellLine([name])}' to allow tasks on it again`]),
  ];
  return steps.join("; ");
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
function adviseOnResources(update: string, task: Task, part: string): string {
  const lack = /: (.*)$/.exec(part)?.[1] ?? describeReservations(task);
  const generic = task.spec.resources?.reservations?.generic ?? [];
  const kinds = generic.map((resource) => formatGenericResource(resource)[0]);
  const lacking = kinds.filter((kind) => lack.includes(kind));
  const flags = [
    ...(/\bCPUs\b/.test(lack) ? ["--reserve-cpu"] : []),
    ...(/\bmemory\b/.test(lack) ? ["--reserve-memory"] : []),
    ...(lacking.length > 0 ? ["--generic-resource-add"] : []),
  ];
  const [first = "--reserve-memory", ...more] = flags;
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
function adviseOnConstraints(update: string, { spec }: Task, { data, nodes }: Home): string {
  const constraints = spec.placement?.constraints ?? [];
  const labels = constraints.flatMap((constraint) => {
    const [, key, value] = /^\s*node\.labels\.(\S+?)\s*==\s*(.*?)\s*$/i.exec(constraint) ?? [];
    return key === undefined ? [] : [` --label-add ${key}=${value}`];
  });
  const change = `'${update} --constraint-rm' and '--constraint-add'`;
  if (data !== undefined) {
    const name = data.node === undefined ? "NODE" : formatShellLine([nodeName(data.node)]);
    const safeStep =
      nodes.length === 0 && labels.length > 0
        ? `label the node that has its data ('swarmctl node update ${name}${labels.join("")}')`
        : "keep the constraints";
    const lastResort = `change the constraints (${change}) only if the data is also on the new node or is not needed`;
    return `${safeStep}: ${warnOfMove(data)}; ${lastResort}`;
  }
  if (labels.length === 0)
    return `change the constraints (${change}), or add a node that meets them`;
  return `label a node ('swarmctl node update NODE${labels.join("")}'), or change the constraints (${change})`;
}

function networkDrivers({ networks }: Task): readonly string[] {
  return networks.map(({ network }) => network?.driverState?.name ?? "").filter(Boolean);
}

/** Lists the plugins that a task requires on its node. */
function describePlugins(task: Task): string {
  const { container, logDriver } = task.spec;
  const volumes = (container?.mounts ?? []).map(
    ({ volumeOptions }) => volumeOptions?.driverConfig?.name ?? "",
  );
  const wanted = [
    ...volumes
      .filter((name) => name !== "" && name !== "local")
      .map((name) => `volume driver ${name}`),
    ...networkDrivers(task).map((name) => `network driver ${name}`),
    ...(logDriver?.name ? [`log driver ${logDriver.name}`] : []),
  ];
  return wanted.length === 0 ? "" : `the task requires ${[...new Set(wanted)].join(", ")}`;
}

function hostPorts({ endpoint }: Task): readonly PortConfig[] {
  return (endpoint?.ports ?? []).filter(
    ({ publishMode, publishedPort }) => publishMode === "HOST" && publishedPort !== 0,
  );
}

/** Formats a port as `8080/tcp`. */
export function formatPort({ publishedPort, protocol }: PortConfig): string {
  return `${publishedPort}/${protocol.toLowerCase()}`;
}

function describeUnavailable(nodes: readonly Node[]): string {
  const words = nodes.flatMap((node) => {
    const { status, spec } = node;
    if (status.state !== "READY") return [`${nodeName(node)} is ${status.state}`];
    return spec.availability === "ACTIVE"
      ? []
      : [`${nodeName(node)} is set to ${spec.availability}`];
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
