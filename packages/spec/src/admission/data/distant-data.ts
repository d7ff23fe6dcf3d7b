// Finds the changes that would stop a replica for good: its data keeps it on one node, which lacks a new mount's files or
// could not start the new task.

import type { Mount, Node, Service, ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "../../constraint.ts";
import { isEqual } from "../../equal.ts";
import {
  findHomeOf,
  fitsOnOneNode,
  hostPathOf,
  isDataPath,
  isOnShare,
  pathsOverlap,
  toHostName,
} from "../../local-data/directories.ts";
import { listMeantExports } from "../../local-data/exports.ts";
import { takenOverBy } from "../../local-data/kept-mounts.ts";
import { isLocalVolume, isTemplated } from "../../local-data/local-volumes.ts";
import { protectsData, protectsPlace, roleOf } from "../../local-data/protection.ts";
import {
  findNodeOf,
  isLeftOver,
  listDirectories,
} from "../../local-data/read-model/directory-locator.ts";
import { listSoleWriters } from "../../local-data/read-model/path-peers.ts";
import { adviseOnChoice, adviseOnJobData } from "../../local-data/read-model/path-users.ts";
import { runsOnEachNode } from "../../local-data/volume-mounts.ts";
import { formatShellLine, nameSome } from "../../parse/index.ts";
import { nameReason } from "../../placement/reasons.ts";
import { runsAsJob } from "../../policies/cron-policies.ts";
import { isGlobal, isJob } from "../../service-mode.ts";
import { stackOf } from "../../stack/labels.ts";
import type { SwarmState } from "../../swarm-state.ts";
import { advise } from "../../text/action.ts";
import { nodeName } from "../../text/names.ts";
import {
  type AdmissionFacts,
  type AdmittedChange,
  type Obstacle,
  type PathAnswer,
  Proposal,
  type ProposedService,
} from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { listPossibleAliases } from "./export-aliases.ts";
import { listCoveredPaths } from "./hidden-files.ts";
import {
  countReplicas,
  describeSource,
  listLastingMounts,
  mountsOf,
  storageOf,
  targetOf,
  toDrop,
} from "./mounted-data.ts";
import { listOwned, listProposedBindings, listRead, type OwnedData } from "./owned-data.ts";
import { listHosts } from "./per-node-data.ts";
import { listLike, listPredecessors } from "./predecessors.ts";

/** Paths times nodes, for one request's new paths, and again for its covered ones. Beyond the limit, a node counts as silent. */
const questionsMax = 5000;

const witnessesMax = 10;

export interface NewPath {
  /** A host path, or a volume's name followed by a path in it. */
  readonly path: string;
  readonly nodes: readonly Node[];
}

/**
 * Returns the paths that services with data gain or cover, or that may have several writers. The leader asks the nodes about
 * them before it judges the change. A deployer's request may have yet to be authorized, and only an admin may mount a host
 * path, so it leads only to questions about the volumes that its own services have had.
 */
export function listNewPaths(
  state: SwarmState,
  changes: readonly AdmittedChange[],
  facts: AdmissionFacts = {},
): readonly NewPath[] {
  const isAdmin = facts.stacks === undefined;
  const proposal = new Proposal(state, changes, facts);
  const byPath = isAdmin ? groupHostPaths(proposal) : new Map<string, Set<Node>>();
  const covered = [...proposal.services.values()].flatMap((it) => listCoveredPaths(it, proposal));
  let count = 0;
  for (const { mount, nodes, path } of covered) {
    if (count >= questionsMax) break;
    if (!isAdmin && hostPathOf(mount) !== "") continue;
    byPath.set(path, new Set([...(byPath.get(path) ?? []), ...nodes]));
    count += nodes.length;
  }
  return Array.from(byPath, ([path, nodes]) => ({ path, nodes: [...nodes] }));
}

function groupHostPaths(proposal: Proposal): Map<string, Set<Node>> {
  const { state } = proposal;
  const byPath = new Map<string, Set<Node>>();
  const ready = state.find("node", { by: "all" }).filter((it) => it.status.state === "READY");
  let count = 0;
  for (const change of proposal.services.values())
    for (const path of [
      ...listGainedPaths(change, proposal),
      ...listSpreadPaths(change, proposal),
      ...listPossibleAliases(change, proposal),
    ]) {
      if (count >= questionsMax) break;
      const asked = byPath.get(path) ?? new Set();
      const eligible = listSurveyed(change.after, path, proposal);
      // Only other nodes can tell that a share is missing on all of the eligible ones.
      const witnesses = isPinned(change.after) ? ready.slice(0, witnessesMax) : [];
      const nodes = new Set([...asked, ...eligible, ...witnesses]);
      byPath.set(path, nodes);
      count += nodes.size - asked.size;
    }
  return byPath;
}

/** Returns the nodes whose files can make a replica wait. A stack's home limits them only for its own paths. */
function listSurveyed(spec: ServiceSpec, path: string, proposal: Proposal): readonly Node[] {
  const home = findHomeOf(proposal.state, spec);
  if (home === undefined || home.paths.includes(path) || !fitsOnOneNode(spec))
    return [...proposal.eligibleNodes(spec)];
  return proposal.state.find("node", { by: "all" }).filter((it) => meetsConstraints(spec.task, it));
}

function listGainedPaths(change: ProposedService, proposal: Proposal): readonly string[] {
  const { after, before } = change;
  const { state } = proposal;
  if (!protectsPlace(state, after) || !mountsOf(after).map(hostPathOf).some(isDataPath)) return [];
  const hasData = (it: Service): boolean =>
    listLastingMounts(state, it.spec).length > 0 || listRead(proposal, it).length > 0;
  return (before ? [before] : [...listPredecessors(change, proposal), ...listLike(after, proposal)])
    .filter((it) => hasData(it) || findHomeOf(state, after))
    .flatMap(({ spec }) => listNewMounts(state, spec, after).map(hostPathOf))
    .filter(isDataPath);
}

/** A task that has no choice of nodes would start on one that lacks the path's share, or the files that another node has. */
export function findMissingFiles(
  { after, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  return listDataBinds(after).flatMap((mount) => {
    const answers = proposal.facts.pathAnswers?.filter((it) => it.path === hostPathOf(mount)) ?? [];
    const isShare = answers.some(({ files }) => files === "shared");
    const having = isShare ? [] : listUnownedFiles(after, answers, proposal);
    if (!isShare && having.length === 0) return [];
    const answered = answers.flatMap((answer) => {
      const node = proposal.state.get("node", answer.nodeId);
      return node ? { ...answer, node } : [];
    });
    const eligible = answered.filter(({ node }) => proposal.eligibleNodes(after).has(node));
    const [meant] = listMeantExports(
      proposal.state,
      { path: hostPathOf(mount), service: name },
      eligible,
    );
    const isLacking = ({ exportPath = meant, files }: PathAnswer): boolean =>
      files !== (isShare ? "shared" : "local") || (meant !== undefined && exportPath !== meant);
    // A label can make any node eligible, and no record would then tell of the share.
    const isOpen = eligible.length === 0;
    const lacking = (isOpen ? answered : eligible).filter(isLacking);
    const hosts = lacking.map(({ node }) => nodeName(node));
    if (hosts.length === 0 || (!isGlobal(after) && hosts.length < eligible.length)) return [];
    const provide = isShare ? `mount ${meant ?? "the share"} there` : "copy the files there";
    return {
      kind: "split",
      code: "dropped-directory",
      place: targetOf(mount),
      reason: `${hostPathOf(mount)} ${isShare ? "is a share" : `has files on ${nameSome(having)}`}, but not on ${nameSome(hosts)}, where ${name} ${isOpen ? "could come to" : "would"} run without its files`,
      remedy: isOpen
        ? "no node that meets its constraints has answered, so first correct them, or label the intended node"
        : `${provide}, or exclude those nodes with a constraint`,
      isOnlyRisk: true,
    };
  });
}

/** Returns the hosts with files that no present service has written. Those of a global service, or of a stack's home, are its own on each. */
function listUnownedFiles(
  spec: ServiceSpec,
  answers: readonly PathAnswer[],
  { state }: Proposal,
): readonly string[] {
  const path = answers.find(({ files }) => files === "local")?.path;
  if (path === undefined) return [];
  // Unless a constraint excludes the files, a replica waits for them.
  const home = findHomeOf(state, spec);
  if (!fitsOnOneNode(spec) || (home && (home.paths.includes(path) || !isPinned(spec)))) return [];
  const used = listDirectories(state).filter((it) => pathsOverlap(it.path, path));
  if (used.some((it) => it.service === spec.annotations.name)) return [];
  const isUsedOn = (id: string): boolean =>
    used.some((it) => it.nodeId === id && it.isWritable && !isLeftOver(state, it));
  return answers
    .filter(({ files, nodeId }) => files === "local" && !isUsedOn(nodeId))
    .flatMap(({ nodeId }) => state.get("node", nodeId) ?? [])
    .map(nodeName);
}

function listDataBinds(spec: ServiceSpec): readonly Mount[] {
  return mountsOf(spec).filter(
    (it) => isDataPath(hostPathOf(it)) && roleOf(spec, it) !== "scratch",
  );
}

/** Tasks on separate nodes, of one service or of several, have separate data only if the path is no share. */
function listSpreadPaths(
  { after, before }: ProposedService,
  proposal: Proposal,
): readonly string[] {
  if (!protectsData(proposal.state, after) || (fitsOnOneNode(after) && !isPinned(after))) return [];
  const toUse = (mount: Mount): string => `${mount.readonly} ${hostPathOf(mount)}`;
  const isSpreading = before && fitsOnOneNode(before.spec) && !fitsOnOneNode(after);
  const isMoving = !isEqual(
    before?.spec.task.placement?.constraints,
    after.task.placement?.constraints,
  );
  const known = before && !isSpreading && !isMoving ? listDataBinds(before.spec).map(toUse) : [];
  return listDataBinds(after)
    .filter((it) => !known.includes(toUse(it)))
    .map(hostPathOf);
}

function isPinned({ task }: ServiceSpec): boolean {
  return Boolean(task.placement?.constraints.length);
}

function listNewMounts(state: SwarmState, old: ServiceSpec, spec: ServiceSpec): readonly Mount[] {
  const followsData = runsAsJob(spec) ? !runsOnEachNode(spec) : spec.replicated?.replicas;
  if (!followsData || !protectsPlace(state, spec)) return [];
  const known = mountsOf(old).map(storageOf);
  return mountsOf(spec).filter((it) => it.source !== "" && !known.includes(storageOf(it)));
}

export function findDistantData(
  service: Service,
  owned: readonly OwnedData[],
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const { after, name } = change;
  const added = listNewMounts(proposal.state, service.spec, after);
  if (added.length === 0) return [];
  const tied = listTies([...owned, ...listRead(proposal, service)], after, proposal);
  return added.flatMap((mount) => {
    const path = hostPathOf(mount);
    const risk = { ...toDrop(mount), isOnlyRisk: true };
    const atHome = listHomeTies(after, mount, proposal);
    const bound = atHome.length > 0 ? atHome : tied;
    const distant = bound.flatMap(({ node, slot }) => {
      const hosts = listOtherHosts(after, { mount, node, slot }, proposal);
      if (hosts.length === 0) return [];
      const { hostname } = toHostName(node);
      const provide = `${mount.readonly ? "copy" : "move"} the files to ${hostname}`;
      const who = runsAsJob(after)
        ? `job ${name} could not run`
        : `${name}.${slot} would stay stopped`;
      return {
        ...risk,
        reason: `${who}: its data keeps it on ${hostname}, but ${describeSource(mount)} has files on ${nameSome(hosts)}`,
        remedy:
          atHome.length === 0
            ? `${adviseOnTies(after, tied)}${path ? `, or ${provide}` : ""}`
            : `first ${provide}, which has the stack's relative paths`,
      };
    });
    const running = tied.filter(({ slot }) => slot <= countReplicas(after));
    const hosts = [...new Set(running.map(({ node }) => toHostName(node).hostname))];
    if (distant.length > 0 || hosts.length < 2 || !needsOneNode(after, mount, proposal))
      return distant;
    return {
      ...risk,
      reason: `replicas of ${name} would stay stopped: their data keeps them on ${nameSome(hosts)}, but ${describeSource(mount)} can be on only one node`,
      remedy: "first bring them together with 'swarmctl service move', or use a network share",
    };
  });
}

function adviseOnTies(spec: ServiceSpec, ties: readonly Tie[]): string {
  if (!runsAsJob(spec)) return "first bring the replica there with 'swarmctl service move'";
  const steps = ties.map(({ name, own }) =>
    adviseOnJobData({ kind: hostPathOf(own) ? "path" : "volume", name }),
  );
  return `first bring the job's data there: ${[...new Set(steps)].join("; ")}`;
}

/** A stack's home keeps a replica on its node even without data. The home's own paths are on no other node. */
function listHomeTies(
  spec: ServiceSpec,
  mount: Mount,
  proposal: Proposal,
): readonly { readonly node: Node; readonly slot: number }[] {
  const home = findHomeOf(proposal.state, spec);
  if (home === undefined || ["", ...home.paths].includes(hostPathOf(mount))) return [];
  const node = findNodeOf(proposal.state, home);
  return node && proposal.eligibleNodes(spec).has(node) ? [{ node, slot: 1 }] : [];
}

/** An update stops a replica first, even if the node with its data could not start the replacement. */
export function findBlockedReplicas(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  if (before === undefined || isJob(before.spec) || isJob(after)) return [];
  if (isEqual([before.spec.task, before.spec.endpoint], [after.task, after.endpoint])) return [];
  const obstacles = proposal.facts.findObstacles?.(before, after, proposal) ?? [];
  if (obstacles.length === 0) return [];
  const tied = before.spec.global
    ? listGlobalTies(before.spec, after, proposal)
    : listTies([...listOwned(proposal, before), ...listRead(proposal, before)], after, proposal);
  const blocked = obstacles.flatMap((obstacle) => {
    const tie = tied.find(({ node }) => node.id === obstacle.nodeId);
    return tie ? { obstacle, tie } : [];
  });
  const hosts = nameSome(blocked.map(({ tie }) => nodeName(tie.node)));
  // One finding stands for all nodes of a global service.
  return blocked.slice(0, before.spec.global ? 1 : undefined).map(({ obstacle, tie }) => {
    const [key, host] = [`${name}.${obstacle.slot}`, nodeName(tie.node)];
    const isPaused = obstacle.code === "unavailable";
    const cause = isPaused
      ? "is paused"
      : `could not start the new task (${describeObstacle(obstacle, proposal)})`;
    const leave = hostPathOf(tie.own)
      ? adviseOnChoice(tie.name, "NODE")
      : `run '${formatShellLine(["swarmctl", "service", "move", key, "NODE"])}'`;
    return {
      kind: "drop",
      code: "dropped-volume",
      place: targetOf(tie.own),
      reason: before.spec.global
        ? `${name} would stay stopped on ${hosts}: ${host}, which has its data, ${cause}`
        : `${key} would stay stopped: its data keeps it on ${host}, which ${cause}`,
      ...(isPaused
        ? advise({ kind: "activate", name: host }, (it) => `first run ${it}`)
        : {
            remedy: `ask only for what ${host} can provide, or first ${before.spec.global ? "make room there" : leave}`,
          }),
      isOnlyRisk: true,
    };
  });
}

function describeObstacle(obstacle: Obstacle, proposal: Proposal): string {
  const { code, diagnosis, holders = [], rivals = [] } = obstacle;
  const lack = [nameReason(code), diagnosis].filter(Boolean).join(": a node ");
  const names = rivals.filter((annotations) => proposal.sees(stackOf({ spec: { annotations } })));
  const users = [...new Set(names.map(({ name }) => `service ${name}`))];
  if (proposal.sees(undefined)) users.push(...new Set(holders));
  return users.length === 0 ? lack : `${lack}; in use by ${nameSome(users)}`;
}

/** Each node of a global service has data of its own, which no other node can serve. */
function listGlobalTies(old: ServiceSpec, spec: ServiceSpec, proposal: Proposal): readonly Tie[] {
  const kept = mountsOf(spec).map(storageOf);
  const mounts = listLastingMounts(proposal.state, old).filter((it) =>
    kept.includes(storageOf(it)),
  );
  return mounts.flatMap((own) => {
    const hosts = new Set(listHosts(proposal.state, old, own));
    return [...proposal.eligibleNodes(spec)]
      .filter((node) => hosts.has(toHostName(node).hostname))
      .map((node) => ({ name: own.source, node, own, slot: 0 }));
  });
}

interface Tie {
  /** The volume or path. */
  readonly name: string;
  readonly node: Node;
  readonly own: Mount;
  readonly slot: number;
}

/** Returns the data that the spec keeps, and for whose node its replica would wait. */
function listTies(
  owned: readonly OwnedData[],
  spec: ServiceSpec,
  proposal: Proposal,
): readonly Tie[] {
  const kept = mountsOf(spec).map(storageOf);
  const takenOver = mountsOf(spec).map(takenOverBy);
  return owned.flatMap(({ binding, isEmpty, mount: own, slot }) => {
    const isKept = kept.includes(storageOf(own)) || takenOver.includes(own.source);
    const node = binding?.place?.isRequired && isKept && binding.node;
    if (!node || isEmpty || isOnShare(binding.directory)) return [];
    return proposal.eligibleNodes(spec).has(node) ? { name: binding.name, node, own, slot } : [];
  });
}

/** Whether all replicas must write to one node's copy. */
function needsOneNode(spec: ServiceSpec, mount: Mount, proposal: Proposal): boolean {
  const binding = listProposedBindings(proposal, spec, 1).findLast(
    ({ source }) => source === mount.source,
  );
  if (!binding?.isWritable || binding.role === "scratch" || !fitsOnOneNode(spec)) return false;
  const answers = proposal.facts.pathAnswers?.filter(({ path }) => path === binding.name) ?? [];
  const isLocal = answers.length > 0 && answers.every(({ files }) => files !== "shared");
  return !isTemplated(mount.source) && (binding.kind === "path" ? isLocal : isLocalVolume(mount));
}

/** Returns the other hosts whose files keep the replica from starting on its node. */
function listOtherHosts(
  spec: ServiceSpec,
  { mount, node, slot }: { readonly mount: Mount; readonly node: Node; readonly slot: number },
  proposal: Proposal,
): readonly string[] {
  const { facts, state } = proposal;
  const binding = listProposedBindings(proposal, spec, slot).findLast(
    ({ source }) => source === mount.source,
  );
  if (binding === undefined || binding.role === "scratch") return [];
  const path = hostPathOf(mount);
  if (path === "")
    return binding.place?.isRequired && binding.node && binding.node.id !== node.id
      ? [binding.place.hostname]
      : [];
  const eligible = listSurveyed(spec, path, proposal);
  const answers = facts.pathAnswers?.filter((it) => it.path === path) ?? [];
  const own = answers.find(({ nodeId }) => nodeId === node.id)?.files;
  if (own === undefined) return [];
  // A replica follows the path's writer, even if the path is still empty, unless that one runs on each node.
  const isOfGlobal = (name: string): boolean =>
    state.find("service", { by: "name", name }).some((it) => isGlobal(it.spec));
  const writers = listDirectories(state, path)
    .filter((it) => it.isWritable && !isOnShare(it) && !isLeftOver(state, it))
    .filter((it) => it.service !== spec.annotations.name && !isOfGlobal(it.service))
    .concat(listSoleWriters(state, path).map(({ directory }) => directory));
  if (writers.some(({ nodeId }) => nodeId === node.id)) return [];
  // A new writer waits for a choice between separate files.
  const isChoosy = binding.isWritable && fitsOnOneNode(spec);
  const rivals = answers.filter(
    ({ files }) =>
      files !== "empty" && (own === "empty" || (isChoosy && [own, files].includes("local"))),
  );
  const ids = new Set([...rivals, ...writers].map(({ nodeId }) => nodeId));
  return eligible
    .filter((it) => it !== node && ids.has(it.id))
    .map((it) => toHostName(it).hostname);
}
