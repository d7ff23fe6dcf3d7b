// Rules about the data that new tasks lack. Those that read a plan cover every kind of change, because they start from
// its steps.

import type { Finding, Node, PlannedTask, Service } from "@swarmkit/proto/types";
import { isOnShare } from "../../local-data/directories.ts";
import { describePath } from "../../local-data/left-data.ts";
import { isWritableBind, localVolumesOf } from "../../local-data/local-volumes.ts";
import { protectsData } from "../../local-data/protection.ts";
import { bindingsOf } from "../../local-data/read-model/bindings.ts";
import { isOnNode } from "../../local-data/read-model/current-copies.ts";
import { meantBy } from "../../local-data/read-model/volume-index.ts";
import { slotOfService, toVolumeMount } from "../../local-data/volume-mounts.ts";
import { nameSome } from "../../parse/name-some.ts";
import { splitMark } from "../../pods/members.ts";
import { moveVolumesPolicy } from "../../policies/node-policies.ts";
import { readPolicy } from "../../policies/policy.ts";
import { isSameVersion } from "../../releases/versions.ts";
import { isJob } from "../../service-mode.ts";
import { serviceName } from "../../text/names.ts";
import {
  cachePerProposal,
  type Objections,
  type Proposal,
  type ProposedService,
} from "../proposal.ts";
import { describeSource, isOnHost, listAnonymous, listLastingMounts } from "./mounted-data.ts";

export interface PlannedService {
  readonly service: Service;
  readonly steps: readonly PlannedTask[];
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
  return listAnonymous(service.spec).map(({ target }) =>
    describeAnonymousLoss(namePlannedTasks(stopped), describePath(...splitMark(target))),
  );
}

export function describeAnonymousLoss(
  owner: string,
  path: string,
): Pick<Finding, "reason" | "remedy"> {
  return {
    reason: `${owner} will lose any data in the anonymous volume at ${path}`,
    remedy: "to keep it, first update the service with --protect-data, which restarts nothing",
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
  if (step.global && action === "STOP") return findLeftByGlobal(service, fromNode, proposal);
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
    const isEmpty = bindingsOf(proposal.state, slotOfService(service, slot)).some(
      (it) => it.name === name && it.isUnused && it.role !== "scratch",
    );
    if (action === "MOVE" && isEmpty)
      return `will start on ${toNode}, unless it writes its first files to volume ${name} as it stops: it then waits for ${host}`;
    return describe(`volume ${name}`, host);
  });
  const binds = action === "MOVE" ? (task.container?.mounts ?? []).filter(isWritableBind) : [];
  // A node without the share rejects a protected task, so that one never starts without those files. A plan asks no node.
  const shares = protectsData(proposal.state, service.spec)
    ? bindingsOf(proposal.state, slotOfService(service, slot)).filter((it) =>
        isOnShare(it.directory),
      )
    : [];
  const paths = binds.map(({ source }) =>
    shares.some(({ name }) => name === source)
      ? `will start on ${toNode} only if that node has the same share at ${source}`
      : describe(`bind mount ${source}`, fromNode),
  );
  return [...volumes, ...paths];
}

/** A change of the service itself is a risk, and a drain is expected to stop the task. */
function findLeftByGlobal({ spec }: Service, host: string, proposal: Proposal): readonly string[] {
  if (proposal.nodes.size === 0 || isDrain(proposal) || !protectsData(proposal.state, spec))
    return [];
  return listLastingMounts(proposal.state, spec)
    .filter(isOnHost)
    .map(
      (it) =>
        `will stop on ${host}, and no task on another node gets its data in ${describeSource(it)}`,
    );
}

export function namePlannedTasks(steps: readonly PlannedTask[]): string {
  return nameSome([
    ...new Set(steps.map((it) => (it.global ? it.serviceName : `${it.serviceName}.${it.slot}`))),
  ]);
}

/** The tasks of a job end anyway. */
export function replacesTasks({ after, before }: ProposedService): boolean {
  if (before === undefined || isJob(before.spec) || before.spec.replicated?.replicas === 0)
    return false;
  return !isSameVersion(before.spec.task, after.task);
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
