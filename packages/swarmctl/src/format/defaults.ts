// Describes what a change of the swarm's defaults means for its services.

import type { Cluster, ClusterSpec, Service } from "@swarmkit/proto/types";
import {
  bindingsOf,
  canKeepVolumes,
  isSticky,
  keepsAnonymousVolumes,
  listDirectories,
  protectsData,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import {
  type DirectoryRecord,
  explainOtherDirectory,
  isOnShare,
  isOtherDirectory,
} from "@swarmkit/spec/directories";
import { addKeptMounts } from "@swarmkit/spec/kept-mounts";
import {
  type Defaults,
  defaultStickyVolumesPolicy,
  defaultsPolicy,
  defaultsTable,
  readPolicy,
  showPolicy,
  withPolicy,
} from "@swarmkit/spec/policies";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { type SwarmState, toSwarmState } from "@swarmkit/spec/swarm-state";
import { nameSome, nodeName, serviceName } from "./names.ts";
import { toPrintable } from "./printable.ts";

/** What the nodes have said about their tasks' anonymous volumes, which include those of images. */
export interface NodeAnswers {
  readonly volumes: readonly { readonly serviceId: string; readonly target: string }[];
  readonly isComplete: boolean;
}

/** Empty if the swarm has these defaults already. */
export function describeSwitch(
  state: SwarmState,
  cluster: Cluster,
  defaults: Defaults,
  { isComplete, volumes }: NodeAnswers = { isComplete: false, volumes: [] },
): string {
  const present = readPolicy(defaultsPolicy, cluster.spec);
  if (present === defaults) return "";
  const switched = { ...cluster, spec: withPolicy(cluster.spec, defaultsPolicy, defaults) };
  const [before, after] = [withCluster(state, cluster), withCluster(state, switched)];
  const services = state.find("service", { by: "all" }).filter(({ spec }) => !ownerIdOf(spec));
  const keeping = services.filter(
    ({ spec }) => keepsAnonymousVolumes(after, spec) && !keepsAnonymousVolumes(before, spec),
  );
  const byService = Map.groupBy(volumes, ({ serviceId }) => serviceId);
  const anonymous = keeping.flatMap(({ spec, ...service }) => {
    const task = addKeptMounts(spec, byService.get(service.id)?.map((it) => it.target) ?? []);
    return task === spec.task ? [] : { ...service, spec: { ...spec, task } };
  });
  const amended = new Map(anonymous.map((it) => [it.id, it]));
  const waiting = services
    .filter((it) => isSticky(before, it) !== isSticky(after, amended.get(it.id) ?? it))
    .filter((it) => defaults === "safe" || !writesOnlyToShares(before, it));
  const placement =
    defaults === "safe"
      ? "Services that will wait for the node with their data, instead of failing over"
      : "Services that will fail over to another node, without their data";
  return [
    `With ${defaults} defaults instead of ${present}:\n`,
    ...defaultsTable.flatMap(({ effects }) => effects.map((it) => `  ${it[defaults]}\n`)),
    listServices(placement, waiting),
    waiting.length > 0 && defaults === "safe"
      ? "To let one of them fail over, mark its mounts with --mount-role PATH=shared or PATH=scratch.\n"
      : "",
    listServices("Services whose anonymous volumes will be kept", anonymous),
    keeping.length > 0 && !isComplete
      ? "These lists may lack services whose image has a VOLUME, which only their nodes know.\n"
      : "",
    anonymous.length > 0 || (keeping.length > 0 && !isComplete)
      ? "Moves of such a service fail until you restart it with 'swarmctl service update SERVICE --force', which keeps its files.\n"
      : "",
    ...(defaults === "safe" ? [warnOfNodes(after), ...warnOfReplaced(after)] : []),
    "The switch restarts no task.\n",
  ].join("");
}

/** Returns a warning if the swarm's defaults override its older setting for sticky volumes. */
export function describeOverride(spec: ClusterSpec): string {
  const isOff = showPolicy(defaultStickyVolumesPolicy, spec) === "false";
  if (!isOff || readPolicy(defaultsPolicy, spec) !== "safe") return "";
  return "Warning: the swarm's --sticky-volumes=false has no effect with safe defaults; to let a service start without its data, run 'swarmctl service update SERVICE --sticky-volumes=false'\n";
}

function warnOfNodes(state: SwarmState): string {
  const unable = state
    .find("node", { by: "all" })
    .filter((it) => it.description && it.spec.availability === "ACTIVE" && !canKeepVolumes(it));
  if (unable.length === 0) return "";
  return `Warning: anonymous volumes still end with their task on ${toPrintable(nameSome(unable.map(nodeName)))}; run a current swarmd as root there, or drain those nodes\n`;
}

/** Docker's defaults let a task start in any directory that has files. */
function warnOfReplaced(state: SwarmState): readonly string[] {
  const isProtected = ({ service: name }: DirectoryRecord): boolean =>
    state.find("service", { by: "name", name }).some(({ spec }) => protectsData(state, spec));
  const warnings = listDirectories(state)
    .filter((it) => isOtherDirectory(it) && isProtected(it))
    .map((it) => {
      const { remedy, why } = explainOtherDirectory(it);
      return `Warning: ${toPrintable(`${it.service} will not start again, because ${why}; ${remedy}`)}\n`;
    });
  return [...new Set(warnings)];
}

function writesOnlyToShares(state: SwarmState, service: Service): boolean {
  return bindingsOf(state, userOfSlot(state, service, 1))
    .filter(({ isWritable, role }) => isWritable && role !== "scratch")
    .every(({ directory }) => isOnShare(directory));
}

function listServices(title: string, services: readonly Service[]): string {
  if (services.length === 0) return "";
  return `${title}: ${toPrintable(services.map(serviceName).sort().join(", "))}\n`;
}

function withCluster(state: SwarmState, cluster: Cluster): SwarmState {
  const own = toSwarmState({ cluster: [cluster] });
  return {
    get: (table, id) => (table === "cluster" ? own : state).get(table, id),
    find: (table, query) => (table === "cluster" ? own : state).find(table, query),
  };
}
