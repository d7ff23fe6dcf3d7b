// Compares each replica's data before and after a change. Whichever request causes it, taking data away or adding a
// writer is a risk, which a service with protected data takes only with the user's consent.

import { protectsData } from "../local-data/protection.ts";
import { cacheByIdentity } from "../swarm-state.ts";
import { findAddedWriters } from "./added-writers.ts";
import { findLostData } from "./lost-data.ts";
import { listPredecessors } from "./predecessors.ts";
import type { Objection, Proposal, ProposedService } from "./proposal.ts";
import { type DataChange, nameRisk, type RiskKind } from "./risks.ts";

const compare = cacheByIdentity((proposal: Proposal) =>
  cacheByIdentity((change: ProposedService): readonly (DataChange & Objection)[] => {
    // These release a version that was compared when it was written.
    if (change.action === "resume" || change.action === "promote") return [];
    const mayBeRenamed = proposal.removedServices.size > 0 || !proposal.facts.skipsWarnings;
    const former = mayBeRenamed ? listPredecessors(change, proposal).map(({ spec }) => spec) : [];
    // One change cannot both lift the protection and take the data away.
    const specs = [change.after, change.before?.spec, ...former];
    const mayReturn = mayBeRenamed && change.before === undefined;
    if (!mayReturn && !specs.some((spec) => spec?.task.container?.mounts.length)) return [];
    const isProtected = specs.some((spec) => spec && protectsData(proposal.state, spec));
    if (proposal.facts.skipsWarnings && !isProtected) return [];
    return [findLostData, findAddedWriters]
      .flatMap((find) => find(change, proposal))
      .filter(({ isOnlyRisk }) => isProtected || !isOnlyRisk)
      .map((it) =>
        it.kind !== undefined && (isProtected || it.destroys)
          ? { ...it, risk: chooseName(it.kind, change.name, it, proposal) }
          : it,
      );
  }),
);

function chooseName(
  kind: RiskKind,
  service: string,
  { formerPlace, place }: DataChange,
  { facts }: Proposal,
): string {
  const former = nameRisk(kind, service, formerPlace ?? place);
  return facts.intent?.acceptedRisks.includes(former) ? former : nameRisk(kind, service, place);
}

/** Returns the check that reports the comparison's results under one of its codes. */
export function compareData(
  code: DataChange["code"],
): (change: ProposedService, proposal: Proposal) => readonly Objection[] {
  return (change, proposal) => compare(proposal)(change).filter((it) => it.code === code);
}
