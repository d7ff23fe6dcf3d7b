// Chooses the node on which a new container is created. The container stays there until it is removed.
import type { Node } from "@swarmkit/proto/types";
import { compareText, nodeMatches, parseConstraints } from "@swarmkit/spec";
import { judgeFitness } from "@swarmkit/spec/fitness";
import { supportsOverlays } from "@swarmkit/spec/problems";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import { hasEngine, hostOf, knowsStandalone } from "../model/engine-support.ts";
import type { FieldVersion } from "./read-fields.ts";
import type { NodeUsage } from "./store-usage.ts";

/** A volume or container, and the nodes that have it. */
export interface Located {
  readonly name: string;
  readonly nodeIds: readonly string[];
  /** True if each node has different data, and the first that meets the constraints must be used. */
  readonly isRanked?: true;
  /** True if each node has different data, and only a constraint can tell which is meant. */
  readonly isAmbiguous?: boolean;
  /** The host directory behind a volume that no container has used yet. */
  readonly path?: string | undefined;
}

export interface Constraints {
  readonly constraints: readonly string[];
  /** The constraints that do not come from soft conditions. */
  readonly hardConstraints: readonly string[];
}

export interface ContainerNeeds {
  readonly constraints: readonly string[];
  /** Containers that must be on the same node. */
  readonly containers: readonly Located[];
  /** Existing local volumes. */
  readonly volumes: readonly Located[];
  /** A bind mount source, and the node that serves the request. */
  readonly files: Located | undefined;
  readonly needsOverlay: boolean;
  readonly newestField: FieldVersion | undefined;
  readonly reservedBytes: number;
  readonly hostPorts: readonly string[];
  /** Sets of node IDs, the most important first. A set is skipped if none of its nodes is suitable. */
  readonly preferences: readonly (readonly string[])[];
  /** Like `preferences`, but less important than free ports. */
  readonly weakPreferences: readonly (readonly string[])[];
}

export interface NodeChoice {
  /** Undefined if only nodes without support for standalone containers match, so the container must be a service. */
  readonly node: Node | undefined;
  readonly warnings: readonly string[];
}

/** The first Docker release with each API version that `create-fields.ts` mentions. */
const engineReleases: Readonly<Record<number, number>> = { 43: 24, 44: 25, 45: 26, 46: 27, 48: 28 };
/** Maximum number of nodes that an error message describes. */
const describedNodesMax = 5;
const filesRemedy =
  "to mount that path of another node, set the variable constraint:node==NODE, or else use 'docker cp' instead of the bind mount";

export function chooseNode(
  nodes: readonly Node[],
  needs: ContainerNeeds,
  usage: ReadonlyMap<string, NodeUsage>,
): Outcome<NodeChoice> {
  const parsed = parseConstraints(needs.constraints);
  if (!parsed.ok) return refuse("invalid-argument", `invalid constraint: ${parsed.message}`);
  const matching = nodes.filter((node) => nodeMatches(parsed.constraints, node));
  // An explicit constraint overrides the location of a volume or of bind-mounted files.
  const isExcluded = (volume: Located): boolean => !matching.some((node) => has(node, volume));
  const volumes = needs.volumes.filter((it) => !isExcluded(it)).map((it) => narrow(it, matching));
  const doubtful = volumes.find(({ isAmbiguous, nodeIds }) => isAmbiguous && nodeIds.length > 1);
  if (doubtful !== undefined) {
    const remedy = `add a constraint, or run 'swarmctl volume choose ${doubtful.name} --node NODE'`;
    return refuse("unknown", `volume ${locate(doubtful, nodes)}, with different data: ${remedy}`);
  }
  const files = needs.files === undefined || isExcluded(needs.files) ? [] : [needs.files];
  const required = [
    ...needs.containers.map((it) => ({ ...it, name: `container ${it.name}` })),
    ...volumes.map((it) => ({ ...it, name: `volume ${it.name}` })),
    ...files.map((it) => ({ ...it, name: `bind mount source ${JSON.stringify(it.name)}` })),
  ];
  const candidates = matching.filter((node) => required.every((it) => has(node, it)));
  const leader = nodes.find(({ managerStatus }) => managerStatus?.leader);
  const isSupported = (node: Node): boolean =>
    hasEngine(node) && knowsStandalone(node) && (leader === undefined || knowsStandalone(leader));
  const obstacleOf = (node: Node): string | undefined =>
    whyUnavailable(node) ??
    (isSupported(node)
      ? whyUnsuitable(node, needs, usage.get(node.id))
      : "does not support standalone containers");
  const suitable = candidates.filter((node) => obstacleOf(node) === undefined);
  const node = pickBest(suitable, needs, usage);
  if (node !== undefined) {
    const warnings = needs.volumes
      .filter(isExcluded)
      .map(
        (it) =>
          `volume ${locate(it, nodes)}, so this container uses a separate volume on ${hostOf(node)}`,
      );
    return succeed({ node, warnings });
  }
  const runsServices = (other: Node): boolean => !whyUnavailable(other) && !isSupported(other);
  // Files on a node without an engine are no reason to run the container there as a process.
  const isForEngine = files.length > 0 && matching.some(isSupported);
  if (!isForEngine && candidates.some(runsServices))
    return succeed({ node: undefined, warnings: [] });
  const reasons = [
    ...needs.constraints.map((constraint) => `the constraint is ${constraint}`),
    ...required.map((it) => locate(it, nodes)),
    ...candidates.map((it) => `${hostOf(it)} ${obstacleOf(it)}`).slice(0, describedNodesMax),
    ...(files.length > 0 ? [filesRemedy] : []),
    ...(files.length === 0 && candidates.length === 0 && required.length > 1
      ? ["use constraints to keep them on one node"]
      : []),
  ];
  return refuse("unknown", `no suitable node for the container: ${reasons.join("; ")}`);
}

/** Adds the constraint that keeps a container that runs as a service on the node with its files, as `chooseNode` does. */
export function constrainToFiles(constraints: readonly string[], node: Node): readonly string[] {
  return allows(constraints, node) ? [...constraints, `node.id==${node.id}`] : constraints;
}

/** Drops the soft constraints if only they exclude the node with the container's files, because they are preferences. */
export function relaxForFiles(
  { constraints, hardConstraints }: Constraints,
  node: Node,
): { readonly constraints: readonly string[]; readonly warnings: readonly string[] } {
  if (allows(constraints, node) || !allows(hardConstraints, node))
    return { constraints, warnings: [] };
  const why = `the files of its bind mounts are on ${hostOf(node)}`;
  const remedy = "to mount the files of another node, use a condition without ~";
  const warning = `the container's soft conditions are ignored, because ${why}; ${remedy}`;
  return { constraints: hardConstraints, warnings: [warning] };
}

function allows(constraints: readonly string[], node: Node): boolean {
  const parsed = parseConstraints(constraints);
  return parsed.ok && nodeMatches(parsed.constraints, node);
}

function narrow(volume: Located, matching: readonly Node[]): Located {
  const nodeIds = volume.nodeIds.filter((id) => matching.some((node) => node.id === id));
  if (volume.isRanked) return { ...volume, nodeIds: nodeIds.slice(0, 1) };
  return volume.isAmbiguous ? { ...volume, nodeIds } : volume;
}

function has({ id }: Node, { nodeIds }: Located): boolean {
  return nodeIds.includes(id);
}

function locate(located: Located, nodes: readonly Node[]): string {
  const hosts = nodes.filter((node) => has(node, located)).map(hostOf);
  return `${located.name} is on ${hosts.slice(0, describedNodesMax).join(", ")}`;
}

function whyUnavailable(node: Node): string | undefined {
  const { spec, status } = node;
  if (judgeFitness(node).isDisabled) return "is unfit";
  if (status.state !== "READY") return `is ${status.state.toLowerCase()}`;
  if (spec.availability === "ACTIVE") return undefined;
  return spec.availability === "DRAIN" ? "is drained" : "is paused";
}

function whyUnsuitable(
  node: Node,
  { needsOverlay, newestField, reservedBytes }: ContainerNeeds,
  usage: NodeUsage | undefined,
): string | undefined {
  if (needsOverlay && !supportsOverlays(node)) return "does not support overlay networks";
  const { description } = node;
  const engineVersion = description?.engine?.engineVersion ?? "";
  const release = engineReleases[newestField?.since ?? 0] ?? 0;
  if (Number.parseInt(engineVersion, 10) < release) {
    return `has Docker Engine ${engineVersion}, but ${newestField?.path} requires ${release} or later`;
  }
  const freeBytes = (description?.resources?.memoryBytes ?? 0) - (usage?.reservedBytes ?? 0);
  return reservedBytes > Math.max(0, freeBytes) ? "has too little unreserved memory" : undefined;
}

/** A used port only lowers a node's rank, because its owner may be stopped before this container starts. */
function pickBest(
  suitable: readonly Node[],
  { hostPorts, preferences, weakPreferences }: ContainerNeeds,
  usage: ReadonlyMap<string, NodeUsage>,
): Node | undefined {
  const isIn = (ids: readonly string[]) => (node: Node) => ids.includes(node.id);
  const tests: readonly ((node: Node) => boolean)[] = [
    ...preferences.map(isIn),
    ({ id }) => !hostPorts.some((port) => usage.get(id)?.hostPorts.has(port)),
    ...weakPreferences.map(isIn),
  ];
  let best = suitable;
  for (const test of tests) if (best.some(test)) best = best.filter(test);
  const countOf = ({ id }: Node): number => usage.get(id)?.containerCount ?? 0;
  return best.toSorted((a, b) => countOf(a) - countOf(b) || compareText(hostOf(a), hostOf(b)))[0];
}
