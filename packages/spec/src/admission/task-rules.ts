// Rules about the data that new tasks lack. Those that read a plan cover every kind of change, because they start from
// its steps.

import type { Finding, Node, PlannedTask, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isOnNode } from "../local-data/current-copies.ts";
import { findHomeOf, hostPathOf, isDataPath } from "../local-data/directories.ts";
import { listDirectories } from "../local-data/directory-locator.ts";
import { describePath } from "../local-data/left-data.ts";
import { isLocalVolume, isWritableBind, localVolumesOf } from "../local-data/local-volumes.ts";
import { meantBy } from "../local-data/volume-index.ts";
import { slotOfService, toVolumeMount } from "../local-data/volume-mounts.ts";
import { formatShellLine } from "../parse/index.ts";
import { nameSome } from "../parse/name-some.ts";
import { splitMark } from "../pods/members.ts";
import { moveVolumesPolicy } from "../policies/node-policies.ts";
import { readPolicy } from "../policies/policy.ts";
import { isSameVersion } from "../releases/versions.ts";
import { isJob } from "../service-mode.ts";
import { serviceName } from "../text/names.ts";
import {
  cachePerProposal,
  type Objections,
  type Proposal,
  type ProposedService,
} from "./proposal.ts";

export interface PlannedService {
  readonly service: Service;
  readonly steps: readonly PlannedTask[];
}

export function findDroppedVolumes(change: ProposedService, { facts }: Proposal): Objections {
  const { after, before, name } = change;
  if (!before?.spec.task.container?.mounts.length || !replacesTasks(change)) return undefined;
  const volumes = localVolumesOf(before.spec.task);
  const unmounted = before.spec.task.container.mounts.flatMap(({ source, target }) => {
    const kept = after.task.container?.mounts.filter((it) => it.source === source) ?? [];
    if (!volumes.includes(source) || kept.some((it) => pathOf(it.target) === pathOf(target)))
      return [];
    return kept.length === 0 ? source : `${source} at ${pathOf(target)}`;
  });
  return [
    ...listAnonymous(before.spec).map((path) => ({
      ...describeAnonymousLoss(`service ${name}`, path),
      // Only after a dry run is there still time to save the data.
      ...(!facts.tasks && { remedy: "mount a named volume at this path to keep future data" }),
    })),
    ...[...new Set(unmounted)].map((volume) => ({
      reason: `service ${name} will no longer mount volume ${volume}, which keeps its data`,
    })),
  ];
}

function pathOf(target: string): string {
  return splitMark(target)[1].replace(/\/+$/, "");
}

/** A volume that already has data has been filled on purpose. */
export function findReplacedDirectories(
  { after, before, name }: ProposedService,
  { state }: Proposal,
): Objections {
  const mounts = after.task.container?.mounts ?? [];
  const written = (before?.spec.task.container?.mounts ?? []).filter((it) => !it.readonly);
  return written.flatMap((old) => {
    const path = hostPathOf(old);
    if (!isDataPath(path) || mounts.some((it) => hostPathOf(it) === path)) return [];
    const reason = `service ${name} will no longer see the files in ${path}`;
    const next = mounts.find(({ target }) => target === old.target);
    if (next === undefined) return { reason };
    const to = hostPathOf(next);
    const home = findHomeOf(state, after);
    if (home?.movedPaths.get(path) === to) return [];
    if (listDirectories(state, to).length > 0)
      return {
        reason,
        remedy: `${to} already has data, so compare the two before you copy anything`,
      };
    const hint = home?.relativePaths.includes(to)
      ? "; if only the Compose file has moved, name its directory with --home instead"
      : "";
    // The leader cannot see into a directory that no task has used, and a second copy would overwrite newer files.
    const copy = `unless ${to} already has them, stop the service and copy them there`;
    if (to !== "") return { reason, remedy: copy + hint };
    if (!isLocalVolume(next)) return { reason };
    if (meantBy(state, next.source).length > 0) return [];
    const pack = formatShellLine(["sudo", "tar", "-cf", "-", "-C", path, "."]);
    return {
      reason: `${reason}, and volume ${next.source} starts empty`,
      remedy: `to keep them, stop the service, and run on its node: ${pack} | swarmctl volume import ${next.source} - --node NODE --replace`,
    };
  });
}

export function findDroppedByPlan(
  { service, steps }: PlannedService,
  proposal: Proposal,
): Objections {
  const change = proposal.services.get(serviceName(service));
  const stopped = steps.filter(
    ({ fromNode }) => fromNode !== "" && !isMovedByDrain(fromNode, proposal),
  );
  if (stopped.length === 0 || (change && replacesTasks(change))) return undefined;
  return listAnonymous(service.spec).map((path) =>
    describeAnonymousLoss(namePlannedTasks(stopped), path),
  );
}

export function describeAnonymousLoss(
  owner: string,
  path: string,
): Pick<Finding, "reason" | "remedy"> {
  return {
    reason: `${owner} will lose any data in the anonymous volume at ${path}`,
    remedy: "to keep it, first copy it to a named volume, and mount that at this path",
  };
}

export function findLeftByPlan({ service, steps }: PlannedService, proposal: Proposal): Objections {
  const spec = proposal.services.get(serviceName(service))?.after ?? service.spec;
  if (!spec.task.container?.mounts.length) return undefined;
  const losses = steps
    .filter(({ fromNode }) => !isMovedByDrain(fromNode, proposal))
    .flatMap((step) =>
      findLeft({ ...service, spec }, step, proposal).map((loss) => ({ ...step, loss })),
    );
  return [...Map.groupBy(losses, ({ loss }) => loss)].map(([loss, tasks]) => ({
    reason: `${namePlannedTasks(tasks)} ${loss}`,
  }));
}

const listSharedCopies = cachePerProposal(({ state }, name: string) =>
  meantBy(state, name).filter(({ record }) => !record.isPerNode),
);

/** Describes the data that is not on the node of a replica's new task. */
function findLeft(service: Service, step: PlannedTask, proposal: Proposal): readonly string[] {
  const { action, fromNode, slot, toNode } = step;
  if (step.global || action === "REPLACE" || action === "STOP") return [];
  const { task } = service.spec;
  const targetId = findHost(toNode, proposal)?.id ?? "";
  const describe = (what: string, host: string): string =>
    action === "WAIT"
      ? `will find no node, and the data in ${what} stays on ${host}`
      : `will start on ${toNode} without the data in ${what}, which stays on ${host}`;
  const volumes = (isDrain(proposal) ? [] : localVolumesOf(task)).flatMap((source) => {
    const name = toVolumeMount(source, true, slotOfService(service, slot))?.name ?? source;
    const copies = listSharedCopies(proposal, name);
    if (copies.length > 0 && copies.every((copy) => isOnNode(copy, targetId))) return [];
    // Only the index knows where the data of a slot without a task is.
    const host =
      action === "START"
        ? copies.find((copy) => !isOnNode(copy, targetId))?.record.hostname
        : fromNode;
    if (!host || (action !== "WAIT" && movesVolumes(findHost(host, proposal)))) return [];
    return describe(`volume ${name}`, host);
  });
  const binds = action === "MOVE" ? (task.container?.mounts ?? []).filter(isWritableBind) : [];
  return [...volumes, ...binds.map(({ source }) => describe(`bind mount ${source}`, fromNode))];
}

export function namePlannedTasks(steps: readonly PlannedTask[]): string {
  return nameSome([
    ...new Set(steps.map((it) => (it.global ? it.serviceName : `${it.serviceName}.${it.slot}`))),
  ]);
}

/** The tasks of a job end anyway. */
function replacesTasks({ after, before }: ProposedService): boolean {
  if (before === undefined || isJob(before.spec) || before.spec.replicated?.replicas === 0)
    return false;
  return !isSameVersion(before.spec.task, after.task);
}

function listAnonymous({ task }: ServiceSpec): readonly string[] {
  return (task.container?.mounts ?? [])
    .filter(({ source, type }) => type === "VOLUME" && source === "")
    .map(({ target }) => describePath(...splitMark(target)));
}

/** The rule for drains reports the named volumes, and with --move-volumes all other data too. */
function isDrain({ nodes }: Proposal): boolean {
  return [...nodes.values()].some(({ after }) => after.availability === "DRAIN");
}

function isMovedByDrain(host: string, proposal: Proposal): boolean {
  return isDrain(proposal) && movesVolumes(findHost(host, proposal));
}

/** Plans identify nodes by their host names. Returns the node with its proposed spec. */
function findHost(name: string, { nodes, state }: Proposal): Node | undefined {
  const node =
    name === ""
      ? undefined
      : (state.find("node", { by: "name", name })[0] ?? state.get("node", name));
  return node && { ...node, spec: nodes.get(node.id)?.after ?? node.spec };
}

function movesVolumes(node: Node | undefined): boolean {
  return node?.spec.availability === "DRAIN" && readPolicy(moveVolumesPolicy, node.spec);
}
