// Rules about the local volumes that a service mounts. A deployment repeats their warnings, since its file is still at
// fault. Any other request gets only those that it causes.

import type { ClusterSpec, Finding, Node, ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "../../constraint.ts";
import { fitsOnOneNode } from "../../local-data/directories.ts";
import {
  hasStickyVolumes,
  isLocalVolume,
  listDataMounts,
  localVolumesOf,
  nameVolumes,
} from "../../local-data/local-volumes.ts";
import { protectsData, protectsPlace } from "../../local-data/protection.ts";
import { listSharedWrites } from "../../local-data/read-model/writers.ts";
import {
  isPerNodeWriter,
  listVolumeMounts,
  slotOfService,
  type VolumeMount,
} from "../../local-data/volume-mounts.ts";
import { listMembers } from "../../pods/members.ts";
import { programOf } from "../../pods/writers.ts";
import { defaultStickyVolumesPolicy } from "../../policies/cluster-policies.ts";
import { stopAfterPolicy } from "../../policies/container-policies.ts";
import { isPolicySet, showPolicy } from "../../policies/policy.ts";
import { stickyVolumesPolicy } from "../../policies/service-policies.ts";
import { isPending } from "../../problems/membership.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { isGlobal } from "../../service-mode.ts";
import { stackOf } from "../../stack/labels.ts";
import { cacheByIdentity, findCluster, type SwarmState } from "../../swarm-state.ts";
import { advise } from "../../text/action.ts";
import type { Objection, Objections, Proposal, ProposedService } from "../proposal.ts";

export interface SharedVolume {
  readonly other: ServiceSpec;
  readonly mount: VolumeMount;
  readonly otherMount: VolumeMount;
}

/** Hundreds of services can mount one volume, and each comparison scans the nodes. */
export const comparedServicesMax = 20;
const networkStorage = "use an NFS or cluster volume";
const listMountsOnce = cacheByIdentity((spec: ServiceSpec) =>
  listVolumeMounts(slotOfService({ id: spec.annotations.name, spec }, 1)),
);

/** Cached, because a write of a service with volumes reads the mounts of all others. */
export function volumeMountsOf(spec: ServiceSpec): readonly VolumeMount[] {
  return spec.task.container?.mounts.length ? listMountsOnce(spec) : [];
}

export function findRenamedService(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): Objections {
  if (before !== undefined || !proposal.isDeployment || proposal.orphans.length === 0)
    return undefined;
  const isFormer = (other: ServiceSpec): boolean =>
    proposal.isOrphan(other) && programOf(after.task) === programOf(other.task);
  const fenced = proposal.orphans.find((it) => isFormer(it) && isPolicySet(stopAfterPolicy, it));
  if (fenced !== undefined)
    return {
      reason: `service ${name} would run beside ${fenced.annotations.name}, which runs the same image and is no longer in the files: --stop-after does not keep two services apart`,
      remedy: `deploy with --prune, or remove service ${fenced.annotations.name} first`,
    };
  return listSharedVolumes(after, proposal)
    .filter(({ mount, otherMount }) => mount.isWritable && otherMount.isWritable)
    .filter(({ other }) => isFormer(other))
    .map(({ mount, other: { annotations } }) => ({
      reason: `service ${name} would write to volume ${mount.name} beside ${annotations.name}, which runs the same image and is no longer in the files: two databases would corrupt the data`,
      remedy: `deploy with --prune, or remove service ${annotations.name} first`,
    }));
}

/** Returns undefined unless both services run the same program on one local volume. */
export function explainRivalry(
  spec: ServiceSpec,
  other: ServiceSpec,
): Pick<Finding, "reason" | "remedy"> | undefined {
  if (spec.replicated?.replicas === 0 || other.replicated?.replicas === 0) return undefined;
  const shared = listSharedWrites(spec, other).find(
    ({ areRivals, own }) => areRivals && isLocalVolume(own.mount),
  );
  return (
    shared && {
      reason: `services ${nameBoth(spec, other)} run the same program on volume ${shared.own.mount.source}, and two writers can corrupt the data`,
      remedy:
        "unless the program is made for that, remove one of them, or give each its own volume",
    }
  );
}

export function findDoubledSidecars(
  change: ProposedService,
  proposal: Proposal,
): readonly Objection[] {
  // A staged version runs only its hook.
  if (change.action === "stage") return [];
  return selectCaused(change, proposal, (spec) => listDoubledSidecars(spec, proposal.state));
}

function listDoubledSidecars(spec: ServiceSpec, state: SwarmState): readonly Objection[] {
  if (spec.update?.order !== "START_FIRST" || protectsPlace(state, spec)) return [];
  if (hasStickyVolumes(spec, findCluster(state)?.spec)) return [];
  return listMembers(spec.task)
    .slice(1)
    .filter((member) => localVolumesOf(member.spec).length > 0)
    .map(({ name, spec: task }) => ({
      reason: `${name} runs twice on ${nameVolumes({ task })} during an update: it is a sidecar of ${spec.annotations.name}, whose update order is start-first`,
      remedy: "use stop-first or sticky volumes",
    }));
}

export function findSplitVolumes(change: ProposedService, proposal: Proposal): Objections {
  return selectCaused(change, proposal, (spec) =>
    listSharedVolumes(spec, proposal, comparedServicesMax).flatMap(
      (shared) => findSplit(spec, shared, proposal) ?? findStray(change, shared, proposal) ?? [],
    ),
  );
}

/** Returns undefined if the two services will see the same files, or are both meant to see those of their node. */
function findSplit(
  spec: ServiceSpec,
  { other, mount, otherMount }: SharedVolume,
  proposal: Proposal,
): Objection | undefined {
  const what = `services ${nameBoth(spec, other)} will not see the same files in volume ${mount.name}`;
  const isSpreadOut = (one: ServiceSpec, its: VolumeMount): boolean =>
    isPerNodeWriter(one, its) &&
    !(protectsData(proposal.state, one) && fitsOnOneNode(one)) &&
    proposal.eligibleNodes(one).size > 1;
  const writer = isSpreadOut(spec, mount)
    ? spec
    : isSpreadOut(other, otherMount)
      ? other
      : undefined;
  if (writer !== undefined && !(isGlobal(spec) && isGlobal(other)))
    return {
      reason: `${what}: ${writer.annotations.name} runs on several nodes, and each has its own local volume`,
      remedy: `run one replica, constrain both to one node, or ${networkStorage}`,
    };
  if (!areApart(spec, other, proposal)) return undefined;
  return {
    reason: `${what}: a local volume is on one node, and no node meets the constraints of both`,
    // The remedy must not bring two rival writers onto one copy.
    remedy: explainRivalry(spec, other)
      ? "give them the same constraints only if their program allows two writers, which a database does not"
      : `give them the same constraints, or ${networkStorage}`,
  };
}

/** The scheduler can respect only the constraints of the services that exist when it places the volume. */
function findStray(
  { after, before, name }: ProposedService,
  { mount, other }: SharedVolume,
  proposal: Proposal,
): Objection | undefined {
  const { services, specs } = proposal;
  const later = services.get(other.annotations.name);
  if (before || later === undefined || later.before || specs.indexOf(other) < specs.indexOf(after))
    return undefined;
  if (
    after.replicated?.replicas !== 1 ||
    [...proposal.eligibleNodes(after)].every((node) => proposal.eligibleNodes(other).has(node))
  )
    return undefined;
  return {
    reason: `service ${name} may create volume ${mount.name} on a node where ${later.name} cannot run: it starts first, and lacks the constraints of ${later.name}`,
    remedy: "give both services the same constraints",
  };
}

export const unprotectedRisk =
  "if the task's node fails or is drained, it starts on another node without its data";

/** Whether the data is at risk although nobody has chosen that. A service that can run on only one node is safe. */
export function isUnprotected(
  spec: ServiceSpec,
  nodes: readonly Node[],
  cluster: ClusterSpec | undefined,
): boolean {
  const hasVolumes = spec.replicated !== undefined && listDataMounts(spec).some(isLocalVolume);
  if (!hasVolumes || hasStickyVolumes(spec, cluster)) return false;
  if (showPolicy(stickyVolumesPolicy, spec) !== "") return false;
  if (cluster && showPolicy(defaultStickyVolumesPolicy, cluster) !== "") return false;
  const isEligible = (node: Node): boolean => !isPending(node) && meetsConstraints(spec.task, node);
  return nodes.find(isEligible) !== nodes.findLast(isEligible);
}

export function findUnprotectedVolumes(
  change: ProposedService,
  proposal: Proposal,
): readonly Objection[] {
  const { name } = change;
  const { state } = proposal;
  return selectCaused(change, proposal, (spec) => {
    const isFreed = protectsData(state, spec) && !protectsPlace(state, spec);
    if (isFreed && spec.replicated && listDataMounts(spec).some(isLocalVolume))
      return [
        {
          reason: `service ${name} stores data in local ${nameVolumes(spec)}: ${unprotectedRisk}`,
          remedy: `to make it wait, remove the label ${stickyVolumesPolicy.label}; if the files do not matter, mark the mount as scratch`,
        },
      ];
    if (!isUnprotected(spec, [...proposal.eligibleNodes(spec)], findCluster(state)?.spec))
      return [];
    const advice = stackOf({ spec })
      ? {
          remedy: `add '${stickyVolumesPolicy.label}: "true"' to its deploy.labels, which is the same as --sticky-volumes`,
        }
      : advise({ kind: "make-sticky", name }, (it) => `to prevent that, run ${it}`);
    return [
      {
        reason: `service ${name} stores data in local ${nameVolumes(spec)}: ${unprotectedRisk}`,
        ...advice,
      },
    ];
  });
}

export function selectCaused(
  { after, before }: ProposedService,
  { isDeployment }: Proposal,
  find: (spec: ServiceSpec) => readonly Objection[],
): readonly Objection[] {
  if (!after.task.container?.mounts.length) return [];
  const found = find(after);
  const known = found.length === 0 || before === undefined || isDeployment ? [] : find(before.spec);
  return found.filter(({ reason }) => !known.some((old) => old.reason === reason));
}

/** Returns the volumes that the service has in common with another, and that one of the two writes to. */
function listSharedVolumes(
  spec: ServiceSpec,
  proposal: Proposal,
  countMax: number = Number.POSITIVE_INFINITY,
): readonly SharedVolume[] {
  const shared: SharedVolume[] = [];
  for (const mount of volumeMountsOf(spec)) {
    for (const other of proposal.findSpecs(listVolumeNames, mount.name)) {
      const otherMount = volumeMountsOf(other).find(
        ({ name, isWritable }) => name === mount.name && (isWritable || mount.isWritable),
      );
      if (
        otherMount &&
        other.annotations.name !== spec.annotations.name &&
        ownerIdOf(other) === undefined
      )
        shared.push({ other, mount, otherMount });
      if (shared.length === countMax) return shared;
    }
  }
  return shared;
}

function listVolumeNames(spec: ServiceSpec): readonly string[] {
  return volumeMountsOf(spec).map(({ name }) => name);
}

/** Whether both services can run, but never on the same node. */
export function areApart(spec: ServiceSpec, other: ServiceSpec, proposal: Proposal): boolean {
  const own = [...proposal.eligibleNodes(spec)];
  const others = proposal.eligibleNodes(other);
  return own.length > 0 && others.size > 0 && !own.some((node) => others.has(node));
}

export function nameBoth(...specs: readonly ServiceSpec[]): string {
  return specs
    .map(({ annotations }) => annotations.name)
    .sort()
    .join(" and ");
}
