// Finds the services that mount the same local data, but whose placement keeps one of them from its files.

import type { Mount, Node, ServiceSpec } from "@swarmkit/proto/types";
import { isEqual } from "../../equal.ts";
import {
  fitsOnOneNode,
  hostPathOf,
  isOnOwnDisk,
  listParents,
} from "../../local-data/directories.ts";
import { isLogPath, isTemplated } from "../../local-data/local-volumes.ts";
import { roleOf } from "../../local-data/protection.ts";
import { findNodeOf, listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { listCopies } from "../../local-data/read-model/volume-index.ts";
import { nameSome } from "../../parse/index.ts";
import { programOf } from "../../pods/writers.ts";
import { hasFeature } from "../../policies/index.ts";
import { type CopyRecord, isUnusedCopy } from "../../records/volume-copies.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { stackOf } from "../../stack/labels.ts";
import { nodeName } from "../../text/names.ts";
import { cachePerProposal, type Proposal, type ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { describeSource, isOnHost, mountsOf, storageOf, targetOf, toDrop } from "./mounted-data.ts";
import { findUnequalReads } from "./unequal-reads.ts";
import { areApart, comparedServicesMax } from "./volume-rules.ts";

export function findPartedServices(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const { after } = change;
  return (isCompared(after) ? listLocalData(after) : []).flatMap((mount) => {
    const writers = listWriters(after, mount, proposal);
    if (mount.readonly && writers.length === 0)
      return findUnequalReads(change, mount, proposal) ?? [];
    const isNew = writers.length > 0 && isNewUse(change, mount, writers, proposal);
    const lack = isNew ? findLack(after, mount, writers, proposal) : undefined;
    if (lack || mount.readonly) return lack ?? [];
    return (
      findStrandedReader(change, mount, proposal) ?? findUnequalReads(change, mount, proposal) ?? []
    );
  });
}

/** A service without replicas counts, because its files stay, and nothing asks when it is scaled up. */
function isCompared(spec: ServiceSpec): boolean {
  return ownerIdOf(spec) === undefined && spec.globalJob === undefined;
}

function listLocalData(spec: ServiceSpec): readonly Mount[] {
  return mountsOf(spec)
    .filter((it) => isOnHost(it) && it.source !== "")
    .filter((it) => !isTemplated(storageOf(it)) && roleOf(spec, it) !== "scratch");
}

function listWritten(spec: ServiceSpec): readonly string[] {
  return listLocalData(spec).flatMap((it) => (it.readonly ? [] : storageOf(it)));
}

function listRead(spec: ServiceSpec): readonly string[] {
  return listLocalData(spec).flatMap((it) => (it.readonly ? storageOf(it) : []));
}

function listWriters(spec: ServiceSpec, mount: Mount, proposal: Proposal): readonly ServiceSpec[] {
  return listEnclosing(mount)
    .flatMap((key) => proposal.findSpecs(listWritten, key).slice(0, comparedServicesMax))
    .filter((it) => it.annotations.name !== spec.annotations.name && isCompared(it));
}

/** Returns the mount's volume, or its path and the directories around it. */
function listEnclosing(mount: Mount): readonly string[] {
  return [storageOf(mount), ...(hostPathOf(mount) ? listParents(hostPathOf(mount)) : [])];
}

/** Finds the tasks that would run, or wait, on a node that lacks what the other services write to the mount's data. */
function findLack(
  after: ServiceSpec,
  mount: Mount,
  writers: readonly ServiceSpec[],
  proposal: Proposal,
): DataChange | undefined {
  const { name } = after.annotations;
  // To replicas, a global writer that its constraints keep on one node is like another replica.
  const isSpread = (it: ServiceSpec): boolean =>
    it.global !== undefined &&
    (after.global !== undefined || proposal.eligibleNodes(it).size !== 1);
  if (writers.length === 0 || writers.some(isSpread)) return undefined;
  // An agent on each node is meant to read that node's logs, or the data of the replicas there.
  const isPerNode = isLogPath(hostPathOf(mount)) || !writers.every(fitsOnOneNode);
  if (after.global && mount.readonly && isPerNode) return undefined;
  const having = listHaving(mount, proposal);
  // Servers of one kind that are kept apart from the start are meant to have their own data.
  const isPeer = (it: ServiceSpec): boolean => programOf(it.task) === programOf(after.task);
  if (having.length === 0 && !mount.readonly && writers.some(isPeer)) return undefined;
  // A writer that no node can run yet says nothing about where the files will be.
  if (having.length === 0 && writers.every((it) => proposal.eligibleNodes(it).size === 0))
    return undefined;
  const eligible = [...proposal.eligibleNodes(after)];
  const mayHave = (node: Node): boolean =>
    having.length > 0
      ? having.includes(node)
      : writers.some((it) => proposal.eligibleNodes(it).has(node)) &&
        (!after.global || eligible.length <= writers.length);
  const others = eligible.filter((it) => !mayHave(it));
  const silent = having.length > 0 ? others.filter((it) => isSilent(it, mount, proposal)) : [];
  const lacking = [...others.filter((it) => isEmptyOn(it, mount, proposal)), ...silent];
  if (lacking.length < (after.global ? 1 : Math.max(1, eligible.length))) return undefined;
  const who = nameSome([...new Set(writers.map((it) => it.annotations.name))]);
  const where = having.length > 0 ? nameSome(having.map(nodeName)) : `the node of ${who}`;
  const why = after.global ? `${name} runs on other nodes too` : "its constraints exclude that";
  return {
    ...toDrop(mount),
    kind: after.global || having.length === 0 ? "split" : "drop",
    reason: `${name} would lack what ${who} writes to ${describeSource(mount)}: the files are only on ${where}, and ${why}${silent.length > 0 ? `; the leader cannot look for a copy on ${nameSome(silent.map(nodeName))}` : ""}`,
    remedy: `to share them, ${after.global ? "run one replica" : "give the services the same constraints"} or use a network share${mount.readonly ? "" : ", but never for two database servers; to keep their data apart, give each its own"}`,
    isOnlyRisk: true,
  };
}

/** The comparison of a replica's own data covers new constraints, except for one that only reads a path. */
function isNewUse(
  change: ProposedService,
  mount: Mount,
  writers: readonly ServiceSpec[],
  proposal: Proposal,
): boolean {
  const { after, before } = change;
  if (before === undefined) return !isSentInPieces(change, writers, proposal);
  const old = before.spec;
  if (!mountsOf(old).some((it) => storageOf(it) === storageOf(mount))) return true;
  const isMoving = !isEqual(old.task.placement?.constraints, after.task.placement?.constraints);
  if (after.global) return mount.readonly && (isMoving || !old.global);
  return mount.readonly && isMoving && hostPathOf(mount) !== "";
}

/** A client without an intent creates a stack's services one at a time, and cannot consent. */
function isSentInPieces(
  { after, before }: ProposedService,
  others: readonly ServiceSpec[],
  { facts }: Proposal,
): boolean {
  const stack = stackOf({ spec: after });
  if (before !== undefined || facts.intent !== undefined || !stack) return false;
  return others.some((spec) => stackOf({ spec }) === stack);
}

/** Returns the nodes on whose own disks tasks have written files. */
function listHaving(mount: Mount, proposal: Proposal): readonly Node[] {
  const nodes = hostPathOf(mount)
    ? listEnclosing(mount).flatMap((path) => listHavingPath(proposal, path))
    : listFilled(mount, proposal).flatMap((it) => findNodeOf(proposal.state, it) ?? []);
  return [...new Set(nodes)];
}

/** To a reader, the copy that a removed service has left is no substitute for one that a service writes to. */
function listFilled({ readonly, source }: Mount, { state }: Proposal): readonly CopyRecord[] {
  const all = listCopies(state, source).filter((it) => it.state === "current" && !isUnusedCopy(it));
  const hasWriter = ({ serviceId }: CopyRecord): boolean => !!state.get("service", serviceId);
  return readonly && all.some(hasWriter)
    ? all.filter((it) => it.serviceId === "" || hasWriter(it))
    : all;
}

/** A path has a record for each of its users, and each of them asks. */
const listHavingPath = cachePerProposal(({ state }, path: string): readonly Node[] => {
  const written = listDirectories(state, path).filter((it) => it.isWritable && isOnOwnDisk(it));
  return [...new Set(written.flatMap((it) => findNodeOf(state, it) ?? []))];
});

/** A path may be on a share, or have a copy of the files. */
function isEmptyOn({ id }: Node, mount: Mount, { facts }: Proposal): boolean {
  const path = hostPathOf(mount);
  const answer = facts.pathAnswers?.find((it) => it.path === path && it.nodeId === id);
  return path === "" || answer?.files === "empty";
}

/** Whether the leader has asked about the path, and this node could have answered. */
function isSilent(node: Node, mount: Mount, { facts }: Proposal): boolean {
  const answers = facts.pathAnswers?.filter(({ path }) => path === hostPathOf(mount)) ?? [];
  const hasAnswered = answers.some(({ nodeId }) => nodeId === node.id);
  return answers.length > 0 && !hasAnswered && hasFeature(node, "host-paths");
}

/** Finds a reader that has been there first, and that a new writer of its data would leave without the files. */
function findStrandedReader(
  change: ProposedService,
  own: Mount,
  proposal: Proposal,
): DataChange | undefined {
  const { before, name } = change;
  if (listHaving(own, proposal).length > 0) return undefined;
  const key = storageOf(own);
  const old = before && listWritten(before.spec).includes(key) ? before.spec : undefined;
  for (const reader of proposal.findSpecs(listRead, key).slice(0, comparedServicesMax)) {
    const [stored] = proposal.state.find("service", { by: "name", name: reader.annotations.name });
    const mount = listLocalData(reader).find((it) => storageOf(it) === key);
    if (!mount || !stored || !listRead(stored.spec).includes(key)) continue;
    if (reader.annotations.name === name || !isCompared(reader)) continue;
    if (old && (reader.global || areApart(old, reader, proposal))) continue;
    // Only a volume's replicated reader would fail to start again.
    if ((reader.global || hostPathOf(own)) && isSentInPieces(change, [reader], proposal)) continue;
    const lack = findLack(reader, mount, listWriters(reader, mount, proposal), proposal);
    if (lack) return { ...lack, place: targetOf(own) };
  }
  return undefined;
}
