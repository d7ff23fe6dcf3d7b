// Rules about the local data and the cluster members that a drain or a removal leaves on a node.

import type { Node, Task } from "@swarmkit/proto/types";
import { type Departure, explainStranded, listDepartures } from "../../clusters/places.ts";
import { isEqual } from "../../equal.ts";
import { takesTasks } from "../../fitness/judge-fitness.ts";
import { isWanted } from "../../liveness.ts";
import {
  declinesStickyVolumes,
  findHome,
  findHomeOf,
  isDataPath,
  listWrittenPaths,
} from "../../local-data/directories.ts";
import { describeUncopied, findLeftPath, listProvidedSources } from "../../local-data/left-data.ts";
import { isScratchPath, localVolumesOf, nameVolumes } from "../../local-data/local-volumes.ts";
import { protectsData, protectsPlace } from "../../local-data/protection.ts";
import { bindingsOf, staysOnNode } from "../../local-data/read-model/bindings.ts";
import { listDataOn } from "../../local-data/read-model/node-data.ts";
import { adviseOnChoice } from "../../local-data/read-model/path-users.ts";
import { keyOfSlot, tracksSlots } from "../../local-data/read-model/slot-locator.ts";
import { statusOf } from "../../local-data/read-model/volume-index.ts";
import { locateOrigin, sharersOf } from "../../local-data/read-model/volume-locator.ts";
import { readUnfitWait, repairObstacle } from "../../local-data/task-moves.ts";
import { expandSource } from "../../local-data/templated-sources.ts";
import { listVolumeMounts, slotOfService } from "../../local-data/volume-mounts.ts";
import { nameSome } from "../../parse/name-some.ts";
import { runsAsJob } from "../../policies/cron-policies.ts";
import { moveVolumesPolicy, nodePolicies } from "../../policies/node-policies.ts";
import { readPolicy } from "../../policies/policy.ts";
import { placeName } from "../../problems/task-phase.ts";
import type { CopyRecord } from "../../records/volume-copies.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { isGlobal } from "../../service-mode.ts";
import type { SwarmState } from "../../swarm-state.ts";
import { nodeName } from "../../text/names.ts";
import type { Objection, Objections, Proposal, ProposedNode } from "../proposal.ts";

const dispensable: readonly string[] = ["outdated", "incoming", "missing", "remote"];

/** A repeated drain is judged again, but not an edit of the node's other settings. */
function isDrain({ after, before: node }: ProposedNode): boolean {
  const isSameDrain =
    node.spec.availability === "DRAIN" &&
    nodePolicies.every((it) => readPolicy(it, after) === readPolicy(it, node.spec));
  return after.availability === "DRAIN" && (!isSameDrain || isEqual(after, node.spec));
}

export function findWaitingMembers(change: ProposedNode, proposal: Proposal): Objections {
  return (isDrain(change) ? predictStranded(change, proposal) : []).map((member) => {
    const { hasData, why, ...advice } = explainStranded(proposal.state, member, change.before);
    return { reason: why, ...advice };
  });
}

/** Each free host takes one member of a cluster, unless the same request closes it. */
function predictStranded(
  { after, before }: ProposedNode,
  { nodes, state }: Proposal,
): readonly Departure[] {
  const taken = new Set<string>();
  return listDepartures(state, before.id).filter(({ freeNodes, peers, tasks }) => {
    const place = freeNodes
      .filter(({ id }) => (nodes.get(id)?.after.availability ?? "ACTIVE") === "ACTIVE")
      .map(({ id }) => `${peers[0]?.id} ${id}`)
      .find((it) => !taken.has(it));
    const leaves =
      readPolicy(moveVolumesPolicy, after) || !tasks.some((it) => staysOnNode(state, it));
    if (place !== undefined && leaves) taken.add(place);
    return place === undefined;
  });
}

export function findLeftByDrain(change: ProposedNode, proposal: Proposal): Objections {
  if (!isDrain(change)) return undefined;
  const { after, before: node } = change;
  const { state } = proposal;
  const tasks = state
    .find("task", { by: "node", nodeId: node.id })
    .filter((task) => isWanted(task) && task.spec.container?.mounts.length);
  if (readPolicy(moveVolumesPolicy, after))
    return findUnmoved(node, tasks, proposal).map((reason) => ({ reason }));
  // These have a finding of their own, and --move-volumes would not help them.
  const stranded = predictStranded(change, proposal).flatMap((it) => it.tasks.map(({ id }) => id));
  return [
    ...tasks
      .filter(({ id }) => !stranded.includes(id))
      .flatMap((task) => findSeparated(task, node, state) ?? []),
    ...findWaiting(node, state),
    ...findBoundJobs(node, state),
  ];
}

/** A job has no task between its runs. */
function findBoundJobs(node: Node, state: SwarmState): readonly Objection[] {
  return state
    .find("service", { by: "all" })
    .filter(({ spec }) => runsAsJob(spec) && !isGlobal(spec) && !ownerIdOf(spec))
    .filter(({ spec }) => protectsData(state, spec))
    .filter((job) =>
      bindingsOf(state, slotOfService(job, 0)).some(
        (it) => it.isWritable && !it.isFree && it.node?.id === node.id,
      ),
    )
    .map(({ spec }) => ({
      reason: `job ${spec.annotations.name} has its data on ${nodeName(node)}, where its runs cannot start until the node is active again`,
    }));
}

export function findLeftByRemoval(node: Node, { state }: Proposal): Objections {
  const volumes = listNeededVolumes(node, state).map(({ name }) => name);
  const isSafe = protectsData(state, { annotations: { labels: {} } });
  // Safe defaults record every path that is read, but only a project's files belong to the swarm.
  const needed = listDataOn(state, node.id).directories.filter(
    ({ isWritable, path, stack }) =>
      isWritable || !isSafe || findHome(state, stack)?.paths.includes(path),
  );
  const paths = [...new Set(needed.map(({ path }) => path))];
  const found: Objection[] = [];
  if (volumes.length > 0)
    found.push({
      reason: `${nodeName(node)} still has local volumes (${nameSome(volumes)}); services start elsewhere without that data unless it is protected or they have --sticky-volumes`,
      remedy: "to get it back, join that host again and follow 'swarmctl task why SERVICE'",
    });
  if (paths.length > 0)
    found.push({
      reason: `${nodeName(node)} still has directories that services have used (${nameSome(paths)})`,
      remedy: "to get them back, join that host again under the same hostname",
    });
  return found;
}

function findSeparated(task: Task, node: Node, state: SwarmState): Objection | undefined {
  const spec = state.get("service", task.serviceId)?.spec;
  const name = placeName(task, false);
  const home = spec && findHomeOf(state, spec);
  if (home !== undefined)
    return {
      reason: `${name} needs directory ${home.directory} on ${nodeName(node)}, so it stops until the node is active again`,
    };
  if (spec?.replicated === undefined) return undefined;
  const paths = listWrittenPaths(task.spec).filter(
    (it) => !isScratchPath(it, protectsData(state, spec)),
  );
  const need =
    paths.length > 0 &&
    `${name} needs ${nameSome(paths)}, so it stops until ${nodeName(node)} is active again, unless its next node has those files too`;
  const left = findLeftPath(state, task, { isDrain: true });
  if (left === undefined && !tracksSlots(state, spec)) return need ? { reason: need } : undefined;
  const data = bindingsOf(state, task).filter((it) => it.isWritable && it.kind !== "anonymous");
  const isChosen =
    protectsPlace(state, spec) &&
    data.some((it) => it.name === left && !it.isProject && isDataPath(it.name));
  const remedy =
    left === undefined
      ? "use --move-volumes to move the data with it"
      : `to move it, ${isChosen ? adviseOnChoice(left, "NODE") : `stop its writes, copy ${left} and its other data to another node, and run 'swarmctl service move ${name} NODE --no-copy'`}`;
  const waits = left !== undefined || staysOnNode(state, task);
  if (data.every((it) => it.isFree) && !waits)
    return data.some((it) => it.isUnused && it.role !== "scratch")
      ? {
          reason: `${name} has no files yet, so it moves; if it writes some as it stops, it waits for ${nodeName(node)} instead`,
          remedy,
        }
      : undefined;
  if (waits)
    return {
      reason: `${name} is bound to ${nodeName(node)}, so it stops until the node is active again`,
      remedy,
    };
  return {
    reason: `${name} will start on another node without the data in ${nameVolumes(spec)}, which stays on ${nodeName(node)}${need ? `; ${need}` : ""}`,
    remedy: declinesStickyVolumes(spec.annotations)
      ? remedy
      : `${remedy}, or set --sticky-volumes on the service to make it wait for this node`,
  };
}

/** A drain ends the wait of the tasks that have no node yet, and so are not among the node's tasks. */
function findWaiting(node: Node, state: SwarmState): readonly Objection[] {
  if (takesTasks(node)) return [];
  return state.find("task", { by: "task-state", state: "PENDING" }).flatMap((task) => {
    const wait = readUnfitWait(task);
    if (!wait?.hasData || !isWanted(task) || wait.name !== node.description?.hostname) return [];
    // Any other wait has no limit, and outlasts the drain.
    if (!wait.isLimited && !task.status.err.endsWith(repairObstacle)) return [];
    return {
      reason: `${placeName(task, false)} is waiting for the data in ${nameVolumes({ task: task.spec })} on ${nodeName(node)}, and will start on another node without it`,
    };
  });
}

function findUnmoved(node: Node, tasks: readonly Task[], proposal: Proposal): readonly string[] {
  const { state } = proposal;
  const replicas = tasks.filter(({ slot }) => slot > 0);
  const moved = replicas.flatMap(({ spec }) => localVolumesOf(spec));
  const idle = listDataOn(state, node.id).slots.flatMap(({ serviceId, slot }) => {
    const service = state.get("service", serviceId);
    if (service === undefined || slot <= (service.spec.replicated?.replicas ?? Infinity)) return [];
    const hasTask = replicas.some((task) => task.serviceId === serviceId && task.slot === slot);
    return hasTask ? [] : keyOfSlot(service, slot);
  });
  return [
    ...replicas.flatMap((task) => {
      const spec = state.get("service", task.serviceId)?.spec;
      const home = spec && findHomeOf(state, spec);
      const left = findLeftPath(state, task, { isDrain: true });
      // Without data to move, a task is treated as in any other drain.
      const isPlain = spec && !tracksSlots(state, spec) && (home || left === undefined);
      const stop = isPlain ? findSeparated(task, node, state) : undefined;
      if (stop !== undefined) return stop.reason;
      if (home !== undefined)
        return `${placeName(task, false)} needs directory ${home.directory} on ${nodeName(node)}, so it cannot be moved`;
      if (left !== undefined)
        return `${placeName(task, false)} needs ${left} on ${nodeName(node)}, so it cannot be moved`;
      const shared = listProvidedSources(state, task);
      return describeUncopied(task, [...moved, ...shared]) ?? [];
    }),
    ...idle.map((key) => `${key} has been scaled down, so its volumes stay on ${nodeName(node)}`),
    ...findUnmovedVolumes(node, tasks, proposal, idle),
  ];
}

/** Describes the data that no replica and no job takes along. `reported` are the slots that have their own finding. */
function findUnmovedVolumes(
  node: Node,
  tasks: readonly Task[],
  { state }: Proposal,
  reported: readonly string[],
): readonly string[] {
  const movable = state.find("service", { by: "all" }).filter(({ spec }) => !isGlobal(spec));
  const users = [
    ...tasks.filter(({ slot }) => slot > 0),
    ...movable
      .filter(({ spec }) => runsAsJob(spec) || spec.replicated?.replicas === 1)
      .map((service) => slotOfService(service, 1)),
  ];
  // A named volume also takes along the anonymous one whose files it has yet to get.
  const mounts = users.flatMap((user) =>
    listVolumeMounts(user).flatMap((it) => [it, locateOrigin(state, user, it.source)?.mount ?? it]),
  );
  const moved = new Set(mounts.map(({ name }) => name));
  const names = listNeededVolumes(node, state)
    .filter((copy) => !moved.has(copy.name) && !reported.includes(copy.writer))
    .map(({ name }) => name);
  const global = tasks
    .filter(({ slot }) => slot === 0)
    .flatMap((task) => localVolumesOf(task.spec).map((it) => expandSource(it, task, node)));
  const left = [...new Set([...names, ...global.filter((name) => !moved.has(name))])];
  // Old copies can be many, and would bury the volumes that are in use.
  const old = left.filter((name) => !global.includes(name) && sharersOf(state, name).length === 0);
  return [
    ...left.filter((name) => !old.includes(name)),
    ...(old.length > 0 ? [nameSome(old)] : []),
  ].map(
    (name) =>
      `the data in volume ${name} stays on ${nodeName(node)}, because no replica or job takes it along`,
  );
}

function listNeededVolumes({ id }: Node, state: SwarmState): readonly CopyRecord[] {
  return listDataOn(state, id).volumes.filter((it) => !dispensable.includes(statusOf(state, it)));
}
