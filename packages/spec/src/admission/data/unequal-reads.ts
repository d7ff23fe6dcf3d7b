// Finds the readers of a volume that no service writes to, whose tasks would not all read the same files, and the
// writers that would get provided files on only some nodes. The swarm does not compare copies, so it cannot know separate
// ones to be equal.

import type { Mount, Node, ServiceSpec } from "@swarmkit/proto/types";
import { isWanted } from "../../liveness.ts";
import { replicasPerNodeMax } from "../../local-data/directories.ts";
import { listGivenCopies } from "../../local-data/global-volumes.ts";
import { isFreshImport, isImported } from "../../local-data/imports.ts";
import { isLocalVolume } from "../../local-data/local-volumes.ts";
import { protectsPlace, roleOf } from "../../local-data/protection.ts";
import { currentOf } from "../../local-data/read-model/volume-index.ts";
import { formatShellLine, nameSome } from "../../parse/index.ts";
import { type CopyRecord, isUnusedCopy } from "../../records/volume-copies.ts";
import { stackOf } from "../../stack/labels.ts";
import { nodeName } from "../../text/names.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import { countReplicas, mountsOf, targetOf } from "./mounted-data.ts";

/** For a read-only mount, the caller has found no other service that writes to its data. */
export function findUnequalReads(
  change: ProposedService,
  mount: Mount,
  proposal: Proposal,
): DataChange | undefined {
  const { after, name } = change;
  const { source } = mount;
  const writes = mountsOf(after).some((it) => it.source === source && !it.readonly);
  if (!isLocalVolume(mount) || (writes && mount.readonly)) return undefined;
  if (!after.global && !(countReplicas(after) > 0 && protectsPlace(proposal.state, after)))
    return undefined;
  const copies = listReadCopies(after, source, proposal);
  if (copies.length === 0 || mayPrecedeWriter(change, copies, proposal)) return undefined;
  // What a service has written on each node is meant to differ.
  const isGiven =
    copies.some(isProvided) || listGivenCopies(proposal.state, after, mount).length > 0;
  if (writes && !(isGiven && (after.global || countNodes(after) > 1))) return undefined;
  const gained = listGainedNodes(change, source, proposal);
  const byNode = new Map(copies.map((it) => [it.nodeId, it]));
  const reached = [...proposal.eligibleNodes(after)].flatMap(({ id }) => byNode.get(id) ?? []);
  const found = {
    kind: "split",
    code: "dropped-volume",
    place: targetOf(mount),
    isOnlyRisk: true,
  } as const;
  const lacking = gained.filter(({ id }) => !byNode.has(id));
  if (lacking.length > 0 && outgrows(after, reached))
    return {
      ...found,
      reason: `${name} would lack the files of volume ${source} on ${nameSome(lacking.map(nodeName))}: they are only on ${nameHosts(copies)}`,
      remedy:
        "allow only the nodes that have them, use a network share, or import them on each node and mark the mount as shared",
    };
  const areSeparate = new Set(reached.map(({ dataId }) => dataId)).size > 1;
  if (writes || !areSeparate || !reached.some(isProvided) || roleOf(after, mount) === "shared")
    return undefined;
  if (!gained.some(({ id }) => byNode.has(id))) return undefined;
  return {
    ...found,
    reason: `the tasks of ${name} could read any of the separate copies of volume ${source} on ${nameHosts(reached)}, which may differ`,
    remedy: `if they are interchangeable, mark the mount as shared; otherwise, keep one with '${formatShellLine(["swarmctl", "volume", "choose", source, "--node", "NODE", "--force"])}'`,
  };
}

/** Whether an import or a standalone container has filled the copy, and no task has written to it. */
function isProvided(copy: CopyRecord): boolean {
  return isFreshImport(copy) || (copy.serviceId === "" && !copy.isPerNode);
}

/** A replica prefers what tasks have written, whereas a global task reads whatever its node has. */
function listReadCopies(
  spec: ServiceSpec,
  volume: string,
  { state }: Proposal,
): readonly CopyRecord[] {
  const filled = currentOf(state, volume)
    .flatMap(({ onNodes }) => onNodes)
    .filter((it) => it.state === "current" && !isUnusedCopy(it) && state.get("node", it.nodeId));
  return spec.global || filled.every(isProvided) ? filled : filled.filter((it) => !isProvided(it));
}

/** A client without an intent creates a stack's services one at a time, so the files' writer may be about to return. */
function mayPrecedeWriter(
  { after, before }: ProposedService,
  copies: readonly CopyRecord[],
  { facts }: Proposal,
): boolean {
  const isPiece = !before && !facts.intent && Boolean(stackOf({ spec: after }));
  return isPiece && !copies.every(isProvided);
}

/** Returns the nodes on which the change could make a task begin to read the volume. */
function listGainedNodes(
  { after, before }: ProposedService,
  volume: string,
  proposal: Proposal,
): readonly Node[] {
  const eligible = [...proposal.eligibleNodes(after)];
  if (!before || !mountsOf(before.spec).some(({ source }) => source === volume)) return eligible;
  const old = before.spec;
  if (old.global && after.global)
    return eligible.filter((it) => !proposal.eligibleNodes(old).has(it));
  const tasks = proposal.state.find("task", { by: "service", serviceId: before.id });
  const used = new Set(tasks.filter(isWanted).flatMap(({ nodeId }) => nodeId || []));
  const others = eligible.filter(({ id }) => !used.has(id));
  const isDisplaced = [...proposal.eligibleNodes(old)].some(
    (it) => used.has(it.id) && !proposal.eligibleNodes(after).has(it),
  );
  const grows = countReplicas(after) > countReplicas(old) || countNodes(after) > countNodes(old);
  return after.global || grows || isDisplaced ? others : [];
}

/** Whether some task would run on, or wait for, a node other than those of the copies. */
function outgrows(spec: ServiceSpec, copies: readonly CopyRecord[]): boolean {
  // Several replicas do not follow copies that were meant to differ.
  const isFree = countReplicas(spec) > 1 && copies.some((it) => it.isPerNode && !isImported(it));
  return spec.global !== undefined || isFree || countNodes(spec) > Math.max(1, copies.length);
}

/** Returns the fewest nodes that can run all replicas. */
function countNodes(spec: ServiceSpec): number {
  return Math.max(1, Math.ceil(countReplicas(spec) / replicasPerNodeMax(spec)));
}

function nameHosts(copies: readonly CopyRecord[]): string {
  return nameSome(copies.map(({ hostname }) => hostname).sort());
}
