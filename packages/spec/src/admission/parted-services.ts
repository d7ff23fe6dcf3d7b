// Finds the services that mount the same local data, but whose placement keeps one of them from its files.

import type { Mount, Node, ServiceSpec } from "@swarmkit/proto/types";
import { isEqual } from "../equal.ts";
import { hostPathOf, isOnOwnDisk, listParents } from "../local-data/directories.ts";
import { findNodeOf, listDirectories } from "../local-data/directory-locator.ts";
import { isTemplated } from "../local-data/local-volumes.ts";
import { roleOf } from "../local-data/protection.ts";
import { listCopies } from "../local-data/volume-index.ts";
import { nameSome } from "../parse/index.ts";
import { programOf } from "../pods/writers.ts";
import { isCronJob } from "../policies/cron-policies.ts";
import { isUnusedCopy } from "../records/volume-copies.ts";
import { ownerIdOf } from "../releases/runs.ts";
import { stackOf } from "../stack/labels.ts";
import { nodeName } from "../text/names.ts";
import { describeSource, isOnHost, mountsOf, storageOf, targetOf } from "./mounted-data.ts";
import type { Proposal, ProposedService } from "./proposal.ts";
import type { DataChange } from "./risks.ts";
import { areApart, comparedServicesMax, listSharedVolumes } from "./volume-rules.ts";

export function findPartedServices(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const mounts = isActive(change.after) ? listLocalData(change.after) : [];
  return [
    ...mounts.flatMap((mount) => findLack(change, mount, proposal) ?? []),
    ...findStrandedReaders(change, proposal),
  ];
}

function isActive(spec: ServiceSpec): boolean {
  if (ownerIdOf(spec) !== undefined || spec.globalJob !== undefined) return false;
  return spec.replicated?.replicas !== 0 || isCronJob(spec);
}

function listLocalData(spec: ServiceSpec): readonly Mount[] {
  return mountsOf(spec)
    .filter((it) => isOnHost(it) && it.source !== "")
    .filter((it) => !isTemplated(storageOf(it)) && roleOf(spec, it) !== "scratch");
}

function listWritten(spec: ServiceSpec): readonly string[] {
  return listLocalData(spec).flatMap((it) => (it.readonly ? [] : storageOf(it)));
}

/** Returns the mount's volume, or its path and the directories around it. */
function listEnclosing(mount: Mount): readonly string[] {
  return [storageOf(mount), ...(hostPathOf(mount) ? listParents(hostPathOf(mount)) : [])];
}

/** Finds the tasks that would run, or wait, on a node that lacks what the other services write to the mount's data. */
function findLack(
  change: ProposedService,
  mount: Mount,
  proposal: Proposal,
): DataChange | undefined {
  const { after, name } = change;
  const writers = listEnclosing(mount)
    .flatMap((key) => proposal.findSpecs(listWritten, key).slice(0, comparedServicesMax))
    .filter((it) => it.annotations.name !== name && isActive(it));
  if (writers.length === 0 || writers.some((it) => it.global)) return undefined;
  if (!isNewUse(change, mount, writers, proposal)) return undefined;
  const having = listHaving(mount, proposal);
  // Servers of one kind that are kept apart from the start are meant to have their own data.
  const isPeer = (it: ServiceSpec): boolean => programOf(it.task) === programOf(after.task);
  if (having.length === 0 && !mount.readonly && writers.some(isPeer)) return undefined;
  const eligible = [...proposal.eligibleNodes(after)];
  const mayHave = (node: Node): boolean =>
    having.length > 0
      ? having.includes(node)
      : writers.some((it) => proposal.eligibleNodes(it).has(node)) &&
        (!after.global || eligible.length <= writers.length);
  const lacking = eligible.filter((it) => !mayHave(it) && isEmptyOn(it, mount, proposal));
  if (lacking.length < (after.global ? 1 : Math.max(1, eligible.length))) return undefined;
  const who = nameSome([...new Set(writers.map((it) => it.annotations.name))]);
  const where = having.length > 0 ? nameSome(having.map(nodeName)) : `the node of ${who}`;
  const why = after.global ? `${name} runs on other nodes too` : "its constraints exclude that";
  return {
    kind: after.global || having.length === 0 ? "split" : "drop",
    code: hostPathOf(mount) ? "dropped-directory" : "dropped-volume",
    place: targetOf(mount),
    reason: `${name} would lack what ${who} writes to ${describeSource(mount)}: the files are only on ${where}, and ${why}`,
    remedy: `to share them, ${after.global ? "run one replica" : "give the services the same constraints"} or use a network share${mount.readonly ? "" : ", but never for two database servers; to keep their data apart, give each its own"}`,
    isOnlyRisk: true,
  };
}

/** The comparison of a replica's own data covers new constraints, except for one that only reads a path. */
function isNewUse(
  { after, before }: ProposedService,
  mount: Mount,
  writers: readonly ServiceSpec[],
  { facts }: Proposal,
): boolean {
  const stack = stackOf({ spec: after });
  // A client without an intent sends a file in pieces, and cannot consent.
  if (before === undefined)
    return (
      facts.intent !== undefined || !writers.some((spec) => stack && stackOf({ spec }) === stack)
    );
  const old = before.spec;
  if (!mountsOf(old).some((it) => storageOf(it) === storageOf(mount))) return true;
  const isMoving = !isEqual(old.task.placement?.constraints, after.task.placement?.constraints);
  if (after.global) return mount.readonly && (isMoving || !old.global);
  return mount.readonly && isMoving && hostPathOf(mount) !== "";
}

/** Returns the nodes on whose own disks tasks have written files. */
function listHaving(mount: Mount, { state }: Proposal): readonly Node[] {
  const hosts = hostPathOf(mount)
    ? listEnclosing(mount)
        .flatMap((path) => listDirectories(state, path))
        .filter((it) => it.isWritable && isOnOwnDisk(it))
    : listCopies(state, mount.source).filter((it) => it.state === "current" && !isUnusedCopy(it));
  return [...new Set(hosts.flatMap((it) => findNodeOf(state, it) ?? []))];
}

/** A path may be on a share, or have a copy of the files. */
function isEmptyOn({ id }: Node, mount: Mount, { facts }: Proposal): boolean {
  const path = hostPathOf(mount);
  const answer = facts.pathAnswers?.find((it) => it.path === path && it.nodeId === id);
  return path === "" || answer?.files === "empty";
}

/** A reader follows a volume's first writer once it restarts, which its constraints may forbid. */
function findStrandedReaders(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const { state } = proposal;
  if (!after.replicated?.replicas) return [];
  return listSharedVolumes(after, proposal, comparedServicesMax).flatMap((shared) => {
    const { mount, other, otherMount } = shared;
    const reader = other.annotations.name;
    const own = mountsOf(after).find(({ source }) => source === mount.source);
    const exists = state.find("service", { by: "name", name: reader }).length > 0;
    if (!own || !exists || otherMount.isWritable || !other.replicated?.replicas) return [];
    const hadMount = before && mountsOf(before.spec).some((it) => isEqual(it, own));
    if (hadMount && before.spec.replicated?.replicas && areApart(before.spec, other, proposal))
      return [];
    if (listCopies(state, mount.name).length > 0 || !areApart(after, other, proposal)) return [];
    return {
      kind: "split",
      code: "dropped-volume",
      place: targetOf(own),
      reason: `${reader} could not start again: it reads volume ${mount.name}, which ${name} would create on a node that the constraints of ${reader} exclude`,
      remedy: "give both services the same constraints, or use an NFS or cluster volume",
      isOnlyRisk: true,
    };
  });
}
