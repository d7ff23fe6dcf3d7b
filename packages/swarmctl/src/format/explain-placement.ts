// What the scheduler's reasons mean for a task, and what to do about each.
import type { Node, PortConfig, Task } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { describeHindrances } from "./explain-networks.ts";
import { adviseOnFull, fullNetworksIn } from "./explain-subnets.ts";
import { findLocalData, type LocalData, warnOfMove } from "./local-data.ts";
import { nameSome, nodeName } from "./names.ts";
import { findPredecessor, type Predecessor, placementParts } from "./predecessor.ts";
import { formatBytes, formatCpus, formatGenericResource } from "./quantity.ts";
import { formatShellLine } from "./shell-line.ts";

/** Something that keeps a task from running. */
export interface Reason {
  readonly why: string;
  readonly remedy: string;
}

/** Where a waiting task belongs. */
interface Home {
  /** The nodes that meet its constraints; only the one with its data, if that is among them. */
  readonly nodes: readonly Node[];
  readonly data: LocalData | undefined;
}

const unavailablePattern = /not available for new tasks/;
const constraintsPattern = /constraints not satisfied/;

interface Hindrance {
  readonly pattern: RegExp;
  /** `detail` has all that comes behind the number of nodes. */
  readonly isToldByNodes?: boolean;
  /** What there is to add to the scheduler's words. */
  detail(task: Task, nodes: readonly Node[]): string;
  /** `update` begins a command that changes the service, `part` has the scheduler's words. */
  remedy(update: string, task: Task, part: string, home: Home): string;
}

const hindrances: readonly Hindrance[] = [
  {
    pattern: unavailablePattern,
    detail: (_, nodes) => describeUnavailable(nodes),
    remedy: (_update, _task, _part, home) => adviseOnUnavailable(home),
  },
  {
    pattern: /insufficient resources/,
    detail: (task) => `it reserves ${describeReservations(task)}`,
    remedy: adviseOnResources,
  },
  {
    pattern: constraintsPattern,
    detail: ({ spec }) => `it wants ${(spec.placement?.constraints ?? []).join(" and ")}`,
    remedy: (update, task, _part, home) => adviseOnConstraints(update, task, home),
  },
  {
    pattern: /unsupported platform/,
    detail: ({ spec }) => {
      const platforms = spec.placement?.platforms ?? [];
      return `it runs on ${platforms.map(({ os, architecture }) => `${os}/${architecture}`).join(", ")}`;
    },
    remedy: () => "use an image for the nodes' platform, or add a node of that kind",
  },
  {
    pattern: /without overlay networks/,
    // With their names.
    isToldByNodes: true,
    detail: (task, nodes) => `${describePlugins(task)}; ${describeHindrances(nodes)}`,
    remedy: () =>
      "give a node what it lacks and start its swarmd anew, or join a network of each node's own " +
      "('--network host' or '--network bridge')",
  },
  {
    pattern: /missing plugin/,
    detail: (task) => describePlugins(task),
    remedy: () => "install the plugin on a node; 'swarmctl node inspect NODE' shows what it has",
  },
  {
    pattern: /host-mode port already in use/,
    detail: (task) => hostPorts(task).map(formatPort).join(", "),
    remedy: (update) =>
      `publish another port ('${update} --publish-rm' and '--publish-add'), have fewer tasks, or add a node`,
  },
  {
    pattern: /max replicas per node/,
    detail: ({ spec }) => `no node may have more than ${spec.placement?.maxReplicas ?? 0}`,
    remedy: (update) => `allow more ('${update} --replicas-max-per-node'), or add a node`,
  },
  {
    pattern: /no free address/,
    detail: () => "a node needs an address of its own on each network of its tasks",
    remedy: (_update, _task, part) => adviseOnFull(fullNetworksIn(part)[0] ?? "NETWORK"),
  },
  {
    pattern: /CSI volume mounts/,
    detail: () => "",
    remedy: () => "'swarmctl volume inspect VOLUME' shows how it is, and which nodes have it",
  },
];

/**
 * The parts of a text such as `no suitable node (A on 2 nodes; B on 1 node)`, each with its remedy. `places` are the
 * tasks of the same slot, or, without slots, node.
 */
export function explainPlacement(
  task: Task,
  { nodes, places }: { readonly nodes: readonly Node[]; readonly places: readonly Task[] },
): readonly Reason[] {
  const update = `swarmctl service update ${task.serviceAnnotations.name}`;
  const data = findLocalData(task, { nodes, places });
  const eligible = nodes.filter((node) => meetsConstraints(task.spec, node));
  const withData = eligible.filter((node) => node === data?.node);
  const home = { data, nodes: withData.length > 0 ? withData : eligible };
  const parts = placementParts(task.status.err).toSorted(
    (left, right) => rankPart(left, home) - rankPart(right, home),
  );
  return parts.map((part) => {
    const predecessor = findPredecessor(task, places, part);
    if (predecessor !== undefined) return explainPredecessor(predecessor, update);
    const known = hindrances.find(({ pattern }) => pattern.test(part));
    const detail = known?.detail(task, nodes) ?? "";
    const fact = known?.isToldByNodes === true ? part.replace(/: .*/, "") : part;
    const remedy =
      known?.remedy(update, task, part, home) ??
      "'swarmctl node ls' shows the nodes; swarmd's log on the leader may say more";
    const isMove = data !== undefined && /\badd a node\b/.test(remedy);
    return {
      why: detail === "" ? fact : `${fact} (${detail})`,
      remedy: isMove ? `${remedy}; ${warnOfMove(data)}` : remedy,
    };
  });
}

/** The scheduler orders its reasons by the number of nodes. What keeps the task from its own nodes matters more. */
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
    return "start swarmd and Docker's engine where they are down, and 'swarmctl node activate NODE' where tasks may run again";
  }
  const name = nodeName(only);
  const steps = [
    ...(only.status.state === "READY"
      ? []
      : [`wait for ${name} to come back, or start swarmd and Docker's engine there`]),
    ...(only.spec.availability === "ACTIVE"
      ? []
      : [`'swarmctl node activate ${formatShellLine([name])}' lets tasks run there again`]),
  ];
  return steps.join("; ");
}

function explainPredecessor({ task, what, isStopping }: Predecessor, update: string): Reason {
  const why = `task ${task.id}, which it is to replace, has ${what}`;
  if (isStopping) return { why, remedy: "wait: that task is told to stop" };
  return {
    why: `${why}, and stops only when this one runs`,
    remedy: `have the old task stop first: '${update} --update-order stop-first'`,
  };
}

/** What is lacking decides: a node without a GPU is not helped by less memory. */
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
  const node = lacking.length === 0 ? "a node" : `a node that has ${lacking.join(" and ")}`;
  return `reserve less (${less}), or add ${node}`;
}

/** Labels can be given to a node; what else a constraint is about, such as its role or name, is as it is. */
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
        : "keep them";
    const lastResort = `change them (${change}) only if that data is there too, or is not needed`;
    return `${safeStep}: ${warnOfMove(data)}; ${lastResort}`;
  }
  if (labels.length === 0) return `change them (${change}), or add such a node`;
  return `label a node ('swarmctl node update NODE${labels.join("")}'), or change them (${change})`;
}

function networkDrivers({ networks }: Task): readonly string[] {
  return networks.map(({ network }) => network?.driverState?.name ?? "").filter(Boolean);
}

/** The plugins that a task may want of its node. */
function describePlugins(task: Task): string {
  const { container, logDriver } = task.spec;
  const volumes = (container?.mounts ?? []).map(
    ({ volumeOptions }) => volumeOptions?.driverConfig?.name ?? "",
  );
  const wanted = [
    ...volumes.filter((name) => name !== "" && name !== "local").map((name) => `volumes ${name}`),
    ...networkDrivers(task).map((name) => `networks ${name}`),
    ...(logDriver?.name ? [`logs ${logDriver.name}`] : []),
  ];
  return wanted.length === 0 ? "" : `it wants ${[...new Set(wanted)].join(", ")}`;
}

function hostPorts({ endpoint }: Task): readonly PortConfig[] {
  return (endpoint?.ports ?? []).filter(
    ({ publishMode, publishedPort }) => publishMode === "HOST" && publishedPort !== 0,
  );
}

/** `8080/tcp`. */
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
