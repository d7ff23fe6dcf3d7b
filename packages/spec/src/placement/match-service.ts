import type { Service } from "@swarmkit/proto/types";
import { isCronJob } from "../policies/cron-policies.ts";
import { noProcessesConstraint } from "../policies/node-features.ts";
import { ownerIdOf } from "../releases/runs.ts";
import { stackOf } from "../stack/labels.ts";
import { type AffinityRule, listImageNames } from "./affinity.ts";

export interface ServiceLookup {
  get(table: "service", id: string): Service | undefined;
}

/**
 * Whether a rule of `owner` is about the tasks of `other`. Within a stack, a service also has its short name. A cron
 * run has the name of its job. No rule is about a hook, which must be able to run beside its own service.
 */
export function isMatched(
  rule: AffinityRule,
  owner: Service,
  other: Service,
  view: ServiceLookup,
): boolean {
  if (rule.subject === "node" || findHookOwner(other, view) !== undefined) return false;
  if (rule.subject === "image") return isImageMatched(rule, other.spec.task.container?.image);
  const named = toOwner(other, view);
  const { name } = named.spec.annotations;
  const stack = stackOf(named);
  if (rule.matches(name)) return !leavesStack(rule, toOwner(owner, view), stack);
  const isShort =
    stack !== undefined && stack === stackOf(toOwner(owner, view)) && name.startsWith(`${stack}_`);
  return isShort && rule.matches(name.slice(stack.length + 1));
}

/** A deployer's `service!=shop_*` must not keep a later stack `shop_eu` off the nodes. The constraint marks a deployer's service. */
function leavesStack(rule: AffinityRule, owner: Service, other: string | undefined): boolean {
  const stack = stackOf(owner);
  if (rule.isEqual || stack === other || !rule.value.startsWith(`${stack}_`)) return false;
  return owner.spec.task.placement?.constraints.includes(noProcessesConstraint) === true;
}

export function isImageMatched({ matches }: AffinityRule, image: string | undefined): boolean {
  return image !== undefined && listImageNames(image).some(matches);
}

/** Returns undefined unless the service is a pre-deploy hook. */
export function findHookOwner(service: Service, view: ServiceLookup): Service | undefined {
  const owner = toOwner(service, view);
  return owner === service || isCronJob(owner.spec) ? undefined : owner;
}

function toOwner(service: Service, view: ServiceLookup): Service {
  const ownerId = ownerIdOf(service.spec);
  return ownerId === undefined ? service : (view.get("service", ownerId) ?? service);
}
