// Decides which services of a stack are deployed before its pre-deploy hooks have passed. All others keep their version
// until then.

import { getCodec } from "@swarmkit/proto";
import type { Service } from "@swarmkit/proto/types";
import { isJob, isWanted } from "@swarmkit/spec";
import { affinityPolicy, isMatched } from "@swarmkit/spec/placement";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  awaitsHook,
  findHoldReason,
  isSameVersion,
  preDeployPolicy,
} from "@swarmkit/spec/releases";
import { type ServiceChange, withoutContested } from "./list-changes.ts";
import { nameOf, type Present } from "./present.ts";
import type { ServiceStep } from "./service-plan.ts";

/** `hook` runs its hook and waits for the others. `start` is deployed completely, because a hook needs it. */
export type EarlyRole = "hook" | "start";

/** Returns the roles by service name, in the order of deployment. Empty if no hook is due. `steps` have dependencies first. */
export function findEarlyRoles(
  steps: readonly ServiceStep[],
  { tasks }: Present,
): ReadonlyMap<string, EarlyRole> {
  const hooked = new Set(steps.filter(runsHook));
  const needed = new Set([...hooked].flatMap((step) => findFollowed(step, steps)));
  for (const step of steps.toReversed()) {
    if (!hooked.has(step) && !needed.has(step.wanted.name)) continue;
    for (const name of step.wanted.dependencies.keys()) needed.add(name);
  }
  const running = tasks.filter((task) => isWanted(task) && task.status.state === "RUNNING");
  const runningIds = new Set(running.map(({ serviceId }) => serviceId));
  const newImages = new Set([...hooked].flatMap((step) => findNewImage(step) ?? []));
  const migrated = new Set<string>();
  const roles: (readonly [string, EarlyRole])[] = [];
  for (const step of steps) {
    const { name, dependencies } = step.wanted;
    const followsHook = [...dependencies.keys()].some((other) => migrated.has(other));
    if (hooked.has(step) || followsHook || newImages.has(findNewImage(step) ?? ""))
      migrated.add(name);
    // A hook can make do with the old version of a service that itself needs the migration.
    const hasOldVersion =
      (step.kind === "keep" || step.kind === "update") &&
      runningIds.has(step.service.id) &&
      !isJob(step.service.spec);
    if (needed.has(name) && !(hasOldVersion && migrated.has(name))) roles.push([name, "start"]);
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

/**
 * Returns the part of a change that is made before the hooks have passed, or undefined. Other services keep their ports
 * and routes until then, and a renamed service keeps running while its successor's hook runs.
 */
export function toEarlyChange(
  change: ServiceChange,
  roles: ReadonlyMap<string, EarlyRole>,
  present: Present,
): ServiceChange | undefined {
  const { name } = change.wanted;
  const role = roles.get(name);
  if (role === undefined || change.kind === "release") return undefined;
  if (change.kind === "resume") return role === "start" ? change : undefined;
  if (change.kind === "remove") {
    const hasSameName = nameOf(change.service).toLowerCase() === name.toLowerCase();
    return role === "start" || hasSameName ? change : undefined;
  }
  const spec = withoutContested(change.spec, present);
  return spec === change.spec ? change : { ...change, spec };
}

function runsHook(step: ServiceStep): boolean {
  if (step.kind === "keep") return isAtHook(step.service);
  const hook = readPolicy(preDeployPolicy, step.spec);
  if (hook === "" || step.kind !== "update") return hook !== "";
  return isAtHook(step.service) || !isSameVersion(step.service.spec.task, step.spec.task);
}

/** Whether an earlier deployment has left the service's update at its hook. */
function isAtHook(service: Service): boolean {
  return awaitsHook(service) || findHoldReason(service) === "staged";
}

/** Services that are built from one directory have images with different names and the same digest. */
function findNewImage(step: ServiceStep): string | undefined {
  if (step.kind !== "keep" && step.kind !== "update") return undefined;
  const { previousSpec, spec } = step.service;
  const before = (isAtHook(step.service) ? previousSpec : spec)?.task.container?.image;
  const after = (step.kind === "keep" ? spec : step.spec).task.container?.image;
  return before === after ? undefined : after?.split("@").at(-1);
}
