// Decides which services of a stack are deployed before its pre-deploy hooks have passed. All others keep their version
// until then.

import { getCodec } from "@swarmkit/proto";
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isJob, isWanted } from "@swarmkit/spec";
import { isAvailable } from "@swarmkit/spec/health";
import { affinityPolicy, isMatched } from "@swarmkit/spec/placement";
import { hasPreDeployHook, listMembers, listParts, type MemberRole } from "@swarmkit/spec/pods";
import { readPolicy } from "@swarmkit/spec/policies";
import { awaitsHook, findHoldReason, isSameVersion } from "@swarmkit/spec/releases";
import { nameOf, type Present } from "../present.ts";
import { claimKeys, withOldClaims, withoutContested, withoutTakenAddresses } from "./claims.ts";
import type { ServiceChange } from "./list-changes.ts";
import { findHandoverLinks } from "./service-groups.ts";
import type { ServiceStep } from "./service-plan.ts";

/**
 * - `hook` runs its hook and waits for the others.
 * - `start` is deployed completely, because a hook needs it or the service that it succeeds is removed before the hooks.
 * - `successor` is such a successor with a hook. It does not wait for the others, because nothing runs in its place.
 */
export type EarlyRole = "hook" | "start" | "successor";

/** Returns the roles by service name, in the order of deployment. Empty if no hook is due. `steps` have dependencies first. */
export function findEarlyRoles(
  steps: readonly ServiceStep[],
  changes: readonly ServiceChange[],
  present: Present,
): ReadonlyMap<string, EarlyRole> {
  const links = findHandoverLinks(changes.filter(({ kind }) => kind !== "release"));
  const successors = new Set<string>();
  for (;;) {
    const roles = assignRoles(steps, present, successors);
    const removed = listEarlyRemovals(changes, roles);
    const removes = (change: ServiceChange): boolean =>
      (change.kind === "remove" || change.kind === "replace") && removed.has(change.service.id);
    const known = successors.size;
    for (const { wanted } of changes.filter(removes)) successors.add(wanted.name);
    for (const [giver, taker] of links) if (removes(giver)) successors.add(taker);
    if (successors.size === known) return roles;
  }
}

function assignRoles(
  steps: readonly ServiceStep[],
  { tasks }: Present,
  successors: ReadonlySet<string>,
): ReadonlyMap<string, EarlyRole> {
  const hooked = new Set(steps.filter(runsHook));
  const needed = new Set([
    ...successors,
    ...[...hooked].flatMap((step) => findFollowed(step, steps)),
  ]);
  for (const step of steps.toReversed()) {
    if (!hooked.has(step) && !needed.has(step.wanted.name)) continue;
    for (const name of step.wanted.dependencies.keys()) needed.add(name);
  }
  const running = tasks.filter((task) => isWanted(task) && isAvailable(task.status));
  const runningIds = new Set(running.map(({ serviceId }) => serviceId));
  // A sidecar takes no part in the hook, and unrelated services often have the same one.
  const isInHook = ({ kind, runsOnce }: MemberRole): boolean => kind === "MAIN" || runsOnce;
  const sources = new Set([...hooked].flatMap((step) => listSources(step, isInHook)));
  const migrated = new Set<string>();
  const roles: (readonly [string, EarlyRole])[] = [];
  for (const step of steps) {
    const { name, dependencies } = step.wanted;
    const followsHook = [...dependencies.keys()].some((other) => migrated.has(other));
    const hasSameCode = step.kind === "update" && listSources(step).some((it) => sources.has(it));
    if (hooked.has(step) || followsHook || hasSameCode) migrated.add(name);
    // A hook can make do with the old version of a service that itself needs the migration.
    const hasOldVersion =
      (step.kind === "keep" || step.kind === "update") &&
      runningIds.has(step.service.id) &&
      !isJob(step.service.spec);
    if (successors.has(name)) roles.push([name, hooked.has(step) ? "successor" : "start"]);
    else if (needed.has(name) && !(hasOldVersion && migrated.has(name)))
      roles.push([name, "start"]);
    else if (hooked.has(step)) roles.push([name, "hook"]);
  }
  const isLate = ([name]: (typeof roles)[number]): number => Number(migrated.has(name));
  return new Map(roles.sort((left, right) => isLate(left) - isLate(right)));
}

/** Returns the services beside which the step's hook must run. */
function findFollowed(step: ServiceStep, steps: readonly ServiceStep[]): readonly string[] {
  const toService = (one: ServiceStep): Service =>
    one.kind === "keep" ? one.service : getCodec("Service").create({ spec: one.spec });
  const owner = toService(step);
  const rules = readPolicy(affinityPolicy, owner.spec).filter((it) => it.isEqual && !it.isSoft);
  const isFollowed = (other: ServiceStep): boolean =>
    other !== step &&
    rules.some((rule) => isMatched(rule, owner, toService(other), { get: () => undefined }));
  return steps.filter(isFollowed).map(({ wanted }) => wanted.name);
}

/** Returns the IDs of the services that are removed before the hooks. A renamed one outlasts its successor's hook. */
function listEarlyRemovals(
  changes: readonly ServiceChange[],
  roles: ReadonlyMap<string, EarlyRole>,
): ReadonlySet<string> {
  return new Set(
    changes.flatMap((change) => {
      const { name } = change.wanted;
      if (!roles.has(name) || (change.kind !== "remove" && change.kind !== "replace")) return [];
      const hasSameName = nameOf(change.service).toLowerCase() === name.toLowerCase();
      return roles.get(name) !== "hook" || hasSameName ? [change.service.id] : [];
    }),
  );
}

/**
 * Returns the changes, or parts of them, that are made before the hooks have passed. The services that remain keep their
 * ports, routes, addresses and peers until then.
 */
export function listEarlyChanges(
  changes: readonly ServiceChange[],
  roles: ReadonlyMap<string, EarlyRole>,
  present: Present,
): readonly ServiceChange[] {
  const removed = listEarlyRemovals(changes, roles);
  const remaining = present.services.filter(({ id }) => !removed.has(id));
  const claimed = new Set(
    changes.flatMap((change) => ("spec" in change ? claimKeys(change.spec) : [])),
  );
  return changes.flatMap((change): ServiceChange | [] => {
    const role = roles.get(change.wanted.name);
    if (role === undefined || change.kind === "release") return [];
    if (change.kind === "resume") return role === "hook" ? [] : change;
    if (change.kind === "remove") return removed.has(change.service.id) ? change : [];
    const addressed = role === "hook" ? withoutTakenAddresses(change.spec, remaining) : change.spec;
    let spec = withoutContested(addressed, remaining);
    // A staged service keeps what it has until it is resumed.
    if (change.kind === "update" && role !== "hook" && !isJob(spec))
      spec = withUsedNetworks(
        withOldClaims(spec, change.service.spec, claimed),
        change.service,
        present,
      );
    return spec === change.spec ? change : { ...change, spec };
  });
}

/** Keeps the service on the networks where the old versions of other services reach it. */
function withUsedNetworks(spec: ServiceSpec, service: Service, present: Present): ServiceSpec {
  const targetsOf = (one: ServiceSpec | undefined): readonly string[] =>
    one?.task.networks.map(({ target }) => target) ?? [];
  const others = present.services.filter(({ id }) => id !== service.id);
  const used = new Set(
    others.flatMap((other) => targetsOf(isAtHook(other) ? other.previousSpec : other.spec)),
  );
  const kept = service.spec.task.networks.filter(
    ({ target }) => used.has(target) && !targetsOf(spec).includes(target),
  );
  if (kept.length === 0) return spec;
  return { ...spec, task: { ...spec.task, networks: [...spec.task.networks, ...kept] } };
}

function runsHook(step: ServiceStep): boolean {
  if (step.kind === "keep") return isAtHook(step.service);
  const hasHook = hasPreDeployHook(step.spec);
  if (!hasHook || step.kind !== "update") return hasHook;
  return isAtHook(step.service) || !isSameVersion(step.service.spec.task, step.spec.task);
}

/** Whether an earlier deployment has left the service's update at its hook. */
function isAtHook(service: Service): boolean {
  return awaitsHook(service) || findHoldReason(service) === "staged";
}

/** Identifies the service's code. Images of one build have different names and the same digest. */
function listSources(
  step: ServiceStep,
  counts: (role: MemberRole) => boolean = () => true,
): readonly string[] {
  const { task } = step.kind === "keep" ? step.service.spec : step.spec;
  const members = listMembers(task).filter(counts);
  const parts = listParts(step.wanted).filter(({ role }) => counts(role));
  return [
    ...members.flatMap(({ spec }) => spec.container?.image.split("@").at(-1) || []),
    ...parts.flatMap(({ service }) => service.build?.source ?? []),
  ];
}
