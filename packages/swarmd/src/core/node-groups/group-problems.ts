// Explains what a group cannot resolve by itself. Each message has the form `cause; remedy`.

import { formatFinding, nameSome } from "@swarmkit/spec/text";
import { hostOf } from "../model/engine-support.ts";
import { machineRecords } from "../records/node-groups.ts";
import { findRecord } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";
import { type Census, isDown, isManager, isReady, type Machine, type Member } from "./census.ts";
import { Protection } from "./protection.ts";

export interface GroupFacts {
  readonly unmanaged: readonly string[];
  readonly stuck: readonly Machine[];
  readonly providerError: string | undefined;
  readonly reportError: string | undefined;
}

export function listUnmanaged(view: ReadView, listed: readonly string[]): readonly string[] {
  return listed.filter((name) => findRecord(view, machineRecords, name) === undefined).sort();
}

/** Returns what keeps the group from reaching its size, or an empty string. */
export function findError(census: Census, facts: GroupFacts): string {
  const { failure, name, state } = census.group;
  const {
    providerError,
    reportError,
    stuck: [stuck],
    unmanaged,
  } = facts;
  if (state === "removed" && census.inPhase("deleting").length === 0) return "";
  if (state === "paused")
    return `the group is paused because the swarm was recovered; unless the original swarm is still running, resume it with 'swarmctl node-group scale ${name}'`;
  const outage = census.findOutage(isDown)?.map(hostOf);
  if (outage !== undefined && state !== "removed")
    return `the group has stopped because ${outage.length} workers are down (${nameSome(outage)}); check the network, and run 'swarmctl node rm' only for those whose machines are gone`;
  if (providerError !== undefined)
    return `${providerError}; fix the provider, which the group keeps retrying`;
  if (reportError !== undefined)
    return `cannot check the volumes of ${reportError}; check swarmd and Docker Engine on that node`;
  if (stuck?.phase === "deleting")
    return `the provider still lists the deleted machine ${stuck.name}; check the provider`;
  if (stuck !== undefined)
    return `machine ${stuck.name} still has tasks, attached containers or cluster volumes; see 'swarmctl node ps ${stuck.nodeId}'`;
  const unbound = census.inPhase("joining").find(({ isInDoubt, node }) => isInDoubt && !node);
  if (unbound !== undefined) return explainJoin(census.view, unbound, true);
  if (census.inPhase("joining", "draining", "deleting").length > 0) return failure;
  if (state !== "removing")
    return (
      (census.size > census.group.max &&
        explainKept(census.view, census.withNodes("member"), census.group.max)) ||
      failure
    );
  const isReporting = census.withNodes("member").some((it) => it.isInDoubt && !isDown(it.node));
  if (isReporting) return "";
  const rest =
    explainKept(census.view, census.withNodes("member", "kept")) || explainUnmanaged(unmanaged);
  return (
    rest && `${rest}, or keep the machines with 'swarmctl node-group rm --keep-machines ${name}'`
  );
}

/** Returns what the group leaves to the user, or an empty string. */
export function findWarning(
  census: Census,
  unmanaged: readonly string[],
  hasDrainFailed: boolean,
): string {
  const pause =
    hasDrainFailed &&
    `the group does not shrink for an hour, because a drain was too slow or its tasks failed elsewhere; check 'swarmctl task ls', and retry with 'swarmctl node-group scale ${census.group.name}'`;
  const lost = census.withNodes("kept").filter(({ node }) => !isManager(node));
  return [explainKept(census.view, lost), explainUnmanaged(unmanaged), pause]
    .filter(Boolean)
    .join(". Also, ");
}

export function explainJoin(view: ReadView, machine: Machine, isListed: boolean): string {
  const { name } = machine;
  const found = new Protection(view).explain(machine);
  if (found !== undefined)
    return `machine ${name} ${formatFinding({ reason: found.why, remedy: found.remedy })}; the group cannot manage it, so remove it from the provider's list, for example by removing its tag, and check that the provider uses SWARMKIT_JOIN_TOKEN`;
  return isListed
    ? `machine ${name} did not join in time; check that new machines start swarmd and can reach the managers`
    : `machine ${name} has neither joined nor been listed by the provider; a leader change can cause that, but if it repeats, check the provider`;
}

/** Names one protected machine if there are more than `toleratedCount`. */
function explainKept(view: ReadView, machines: readonly Member[], toleratedCount = 0): string {
  const protection = new Protection(view);
  const machine = machines
    // Its report is on the way.
    .filter(({ isInDoubt, node }) => !isInDoubt || isDown(node))
    .filter((one) => protection.explain(one))[toleratedCount];
  if (machine === undefined) return "";
  const { name, node } = machine;
  const { remedy = "", why } = protection.explain(machine) ?? {};
  const reason = `machine ${name} is not deleted because it ${why}`;
  if (isManager(node) || isReady(node)) return formatFinding({ reason, remedy });
  return `${reason}; bring its node back, or run 'swarmctl node rm ${node.id}' if that node will never return`;
}

function explainUnmanaged(names: readonly string[]): string {
  if (names.length === 0) return "";
  return `the provider lists ${nameSome(names)}, which the group does not manage and never deletes; delete such a machine with the provider's own tools once it is no longer a node and has no data that you need`;
}
