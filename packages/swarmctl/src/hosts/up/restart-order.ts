import type { Node } from "@swarmkit/proto/types";
import type { HostPlan } from "./plan.ts";
import { isManagerNow } from "./survey.ts";

/** The most workers that restart swarmd at once. Their tasks keep running, but report no status in the meantime. */
export const workersAtOnceMax = 8;

/**
 * Returns the groups to restart in sequence: one worker as a canary, the other workers, then each manager, with the
 * leader last.
 */
export function orderRestarts(
  plans: readonly HostPlan[],
  nodes: readonly Node[],
): readonly (readonly HostPlan[])[] {
  const leader = nodes.find(({ managerStatus }) => managerStatus?.leader === true);
  const leads = ({ host }: HostPlan): number =>
    Number(host.facts.certificate?.nodeId === leader?.id);
  const workers = plans.filter(({ host }) => !isManagerNow(host));
  const managers = plans.filter(({ host }) => isManagerNow(host));
  const groups = [workers.slice(0, 1)];
  for (let index = 1; index < workers.length; index += workersAtOnceMax) {
    groups.push(workers.slice(index, index + workersAtOnceMax));
  }
  const sorted = managers.toSorted((left, right) => leads(left) - leads(right));
  return [...groups, ...sorted.map((plan) => [plan])].filter((group) => group.length > 0);
}
