// Finds the services that mount one local volume, but whose constraints keep one of them from its files.

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { isEqual } from "../equal.ts";
import { roleOf } from "../local-data/protection.ts";
import { listCopies } from "../local-data/volume-index.ts";
import { nameSome } from "../parse/index.ts";
import { isUnusedCopy } from "../records/volume-copies.ts";
import { stackOf } from "../stack/labels.ts";
import { mountsOf, targetOf } from "./mounted-data.ts";
import type { Proposal, ProposedService } from "./proposal.ts";
import type { DataChange } from "./risks.ts";
import {
  areApart,
  comparedServicesMax,
  listSharedVolumes,
  type SharedVolume,
} from "./volume-rules.ts";

interface Parted extends SharedVolume {
  readonly own: Mount;
}

export function findPartedServices(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const { after } = change;
  if (!after.replicated?.replicas) return [];
  return listSharedVolumes(after, proposal, comparedServicesMax).flatMap((shared) => {
    const { mount, other, otherMount } = shared;
    const own = mountsOf(after).find(({ source }) => source === mount.source);
    const { name } = other.annotations;
    const exists = proposal.state.find("service", { by: "name", name }).length > 0;
    if (!own || !exists || !areApart(after, other, proposal)) return [];
    const explain = otherMount.isWritable ? explainEmptyWriter : explainStrandedReader;
    const reason = explain(change, { ...shared, own }, proposal);
    if (reason === undefined) return [];
    return {
      kind: otherMount.isWritable ? "drop" : "split",
      code: "dropped-volume",
      place: targetOf(own),
      reason,
      remedy: otherMount.isWritable
        ? "to keep their data apart, give each its own volume; to share it, give both the same constraints, but never two database servers"
        : "give both services the same constraints, or use an NFS or cluster volume",
      isOnlyRisk: true,
    };
  });
}

/** A reader follows a volume's first writer once it restarts, which its constraints may forbid. */
function explainStrandedReader(
  { before, name }: ProposedService,
  { mount, other, own }: Parted,
  proposal: Proposal,
): string | undefined {
  const hadMount = before && mountsOf(before.spec).some((it) => isEqual(it, own));
  if (hadMount && before.spec.replicated?.replicas && areApart(before.spec, other, proposal))
    return undefined;
  if (!other.replicated?.replicas || listCopies(proposal.state, mount.name).length > 0)
    return undefined;
  const reader = other.annotations.name;
  return `${reader} could not start again: it reads volume ${mount.name}, which ${name} would create on a node that the constraints of ${reader} exclude`;
}

/** A further writer gets a separate volume of the same name. A reader waits instead. */
function explainEmptyWriter(
  { after, before, name }: ProposedService,
  { mount, other, own }: Parted,
  proposal: Proposal,
): string | undefined {
  const hasMount = (spec: ServiceSpec): boolean =>
    mountsOf(spec).some(({ source }) => source === own.source);
  if (own.readonly || roleOf(after, own) === "scratch" || (before && hasMount(before.spec)))
    return undefined;
  // A client without an intent sends a file in pieces, so the other service may have only just started.
  const stack = stackOf({ spec: after });
  const isSameStack = stack !== undefined && stack === stackOf({ spec: other });
  if (proposal.facts.intent === undefined && isSameStack && !before) return undefined;
  const copies = listCopies(proposal.state, mount.name).filter((it) => !isUnusedCopy(it));
  const eligible = new Set([...proposal.eligibleNodes(after)].map(({ id }) => id));
  if (copies.length === 0 || copies.some(({ nodeId }) => eligible.has(nodeId))) return undefined;
  const hosts = nameSome(copies.map(({ hostname }) => hostname));
  return `${name} would start without the files that ${other.annotations.name} has in volume ${mount.name}: they are on ${hosts}, which its constraints exclude`;
}
