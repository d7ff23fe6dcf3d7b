// Compares each replica's data before and after a change. Whichever request causes it, taking data away or adding a
// writer is a risk, which a service with protected data takes only with the user's consent.

import type { TaskSpec } from "@swarmkit/proto/types";
import { protectsData } from "../../local-data/protection.ts";
import { hasPreDeployHook } from "../../pods/steps.ts";
import { readPolicy } from "../../policies/policy.ts";
import { canaryPolicy } from "../../policies/release-policies.ts";
import { findHoldReason } from "../../releases/holds.ts";
import { hasProvedItself } from "../../releases/proven.ts";
import { stackOf } from "../../stack/labels.ts";
import { cacheByIdentity } from "../../swarm-state.ts";
import type { Objection, Proposal, ProposedService } from "../proposal.ts";
import { type DataChange, nameRisk, type RiskKind } from "../risks.ts";
import { findAddedWriters, findUnreleased } from "./added-writers.ts";
import { findBlockedReplicas, findMissingFiles } from "./distant-data.ts";
import { findStrandedReplicas } from "./earlier-nodes.ts";
import { findHiddenFiles } from "./hidden-files.ts";
import { findUnreportedVolumes } from "./lost-anonymous.ts";
import { findLostData } from "./lost-data.ts";
import { findOverlappingRuns } from "./overlapping-runs.ts";
import { findPartedServices } from "./parted-services.ts";
import { listPredecessors } from "./predecessors.ts";
import { replacesTasks } from "./task-rules.ts";
import { findVolumeBinds } from "./volume-binds.ts";

type Result = DataChange & Objection;

const compare = cacheByIdentity((proposal: Proposal) =>
  cacheByIdentity((change: ProposedService): readonly Result[] => {
    const running = findRunning(change, proposal);
    // Any other version that these release was compared when it was written.
    if (!running && (change.action === "resume" || change.action === "promote")) return [];
    const mayBeRenamed = proposal.removedServices.size > 0 || !proposal.facts.skipsWarnings;
    const former = mayBeRenamed ? listPredecessors(change, proposal).map(({ spec }) => spec) : [];
    // One change cannot both lift the protection and take the data away.
    const specs = [change.after, change.before?.spec, running?.before?.spec, ...former];
    const mayReturn = mayBeRenamed && change.before === undefined;
    const stranded = findStrandedReplicas(running ?? change, proposal);
    const unreported = findUnreportedVolumes(change, proposal);
    const hasMounts = specs.some((spec) => spec?.task.container?.mounts.length);
    if (!mayReturn && !hasMounts && stranded.length + unreported.length === 0) return [];
    const isProtected = specs.some((spec) => spec && protectsData(proposal.state, spec));
    if (proposal.facts.skipsWarnings && !isProtected) return [];
    // A staged version's hook may have written data too.
    const lost = [change, running ?? []].flat().flatMap((it) => findLostData(it, proposal));
    if (isProtected)
      lost.push(
        ...stranded,
        ...unreported,
        ...findUnproven(change, proposal),
        ...findHiddenFiles(change, proposal),
        ...findBlockedReplicas(running ?? change, proposal),
      );
    const added = [findAddedWriters, findOverlappingRuns].flatMap((it) =>
      it(running ?? change, proposal),
    );
    const distant = [findMissingFiles, findPartedServices, findVolumeBinds].flatMap((it) =>
      it(change, proposal),
    );
    const found: readonly Result[] = [...lost, ...distant, ...added]
      .filter(({ isOnlyRisk }) => isProtected || !isOnlyRisk)
      .map((it) =>
        it.kind !== undefined && (isProtected || it.destroys)
          ? { ...it, risk: chooseName(it.kind, change.name, it, proposal) }
          : it,
      );
    const later = isProtected && !running ? findReleaseRisks(change, proposal) : [];
    return [...found, ...later.filter(({ risk }) => !found.some((it) => it.risk === risk))];
  }),
);

/**
 * A staged version was compared together with the later steps of its deployment, which may never have happened. Returns
 * the change from the version that runs instead, if there is any.
 */
function findRunning(change: ProposedService, proposal: Proposal): ProposedService | undefined {
  const running = change.before && findUnreleased(change.before, proposal);
  return running && { ...change, ...running, staged: change.before?.spec };
}

/** While a hook or a canary holds the update, restarts use the last version that has proved itself. Returns that, unless it is the present one. */
function findProvenTask(change: ProposedService, proposal: Proposal): TaskSpec | undefined {
  const { after, before } = change;
  const isHeld = hasPreDeployHook(after) || readPolicy(canaryPolicy, after).amount > 0;
  if (!before?.previousSpec || !isHeld) return undefined;
  if (hasProvedItself(proposal.state, before, proposal.facts.nowMs ?? 0)) return undefined;
  if (findHoldReason(before) !== undefined || !replacesTasks(change)) return undefined;
  return before.previousSpec.task;
}

const awaitProof = "first let the present version complete its update and stay up";

function findUnproven(change: ProposedService, proposal: Proposal): readonly DataChange[] {
  const task = findProvenTask(change, proposal);
  if (task === undefined) return [];
  const end = hasPreDeployHook(change.after) ? "hook has succeeded" : "canaries are promoted";
  return findLostData({ ...change, after: { ...change.after, task } }, proposal).map((it) => ({
    ...it,
    reason: `if a replica restarts before the ${end}, ${it.reason}`,
    remedy: awaitProof,
  }));
}

/** A staged version's release is compared with the proven version, so the plan must already name those risks. */
function findReleaseRisks(change: ProposedService, proposal: Proposal): readonly Result[] {
  const { after, before } = change;
  // A dry run does not say which of its steps will be staged.
  const mayBeStaged = proposal.isDeployment && hasPreDeployHook(after);
  const task = mayBeStaged ? findProvenTask(change, proposal) : undefined;
  if (!before || !task || change.isReplaced) return [];
  const proven = { ...before, spec: { ...before.spec, task }, previousSpec: undefined };
  return compare(proposal)({ ...change, before: proven, staged: after })
    .filter(({ risk }) => risk !== undefined)
    .map((it) => ({
      ...it,
      reason: `compared with the last version that has stayed up, ${it.reason}`,
      remedy: awaitProof,
    }));
}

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

/** A deployment has no step for an unchanged service whose hook is still running, but releases it afterward. */
export function findStagedWriters(stack: string, proposal: Proposal): readonly Objection[] {
  const { removedServices, services, state } = proposal;
  return state.find("service", { by: "all" }).flatMap((before) => {
    const { spec: after } = before;
    const { name } = after.annotations;
    if (stackOf(before) !== stack || findHoldReason(before) !== "hook") return [];
    if (services.has(name) || removedServices.has(name) || proposal.isOrphan(after)) return [];
    const release = { action: "resume", isReplaced: false, displaced: [] } as const;
    return compare(proposal)({ ...release, after, before, name })
      .filter(({ kind }) => kind === "share")
      .map((it) => ({ ...it, subject: name }));
  });
}
