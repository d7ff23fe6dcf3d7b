import type { Service } from "@swarmkit/proto/types";
import { type AffinityRule, listImageNames } from "@swarmkit/spec/placement";
import { isCronJob, ownerIdOf } from "@swarmkit/spec/releases";
import { stackOf } from "@swarmkit/spec/stack";
import type { ReadView } from "../../store/types.ts";

/**
 * Whether a rule of `owner` is about the tasks of `other`. Within a stack, a service also has its short name. A cron
 * run has the name of its job. No rule is about a hook, which must be able to run beside its own service.
 */
export function isMatched(
  rule: AffinityRule,
  owner: Service,
  other: Service,
  view: ReadView,
): boolean {
  const named = toOwner(other, view);
  if (rule.subject === "node" || (named !== other && !isCronJob(named.spec))) return false;
  if (rule.subject === "image") return isImageMatched(rule, other.spec.task.container?.image);
  const { name } = named.spec.annotations;
  if (rule.matches(name)) return true;
  const stack = stackOf(named);
  const isShort =
    stack !== undefined && stack === stackOf(toOwner(owner, view)) && name.startsWith(`${stack}_`);
  return isShort && rule.matches(name.slice(stack.length + 1));
}

export function isImageMatched({ matches }: AffinityRule, image: string | undefined): boolean {
  return image !== undefined && listImageNames(image).some(matches);
}

function toOwner(service: Service, view: ReadView): Service {
  const ownerId = ownerIdOf(service.spec);
  return ownerId === undefined ? service : (view.get("service", ownerId) ?? service);
}
