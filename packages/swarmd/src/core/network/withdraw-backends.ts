// Removes from a plan the backends that a newer plan lacks. Unlike adding a backend, that needs no other kernel state, so
// it can be applied ahead of the newer plan. A balancer that would be left empty stays as it is.
import type { BalancedNetwork } from "./balancer-rules.ts";
import type { MeshPlan, MeshPort } from "./mesh.ts";

export function withdrawFromBalancers(
  plan: BalancedNetwork,
  newer: BalancedNetwork | undefined,
): BalancedNetwork {
  if (newer === undefined) return plan;
  const wanted = new Map(
    newer.balancers.map(({ address, targets }) => [address, new Set(targets)]),
  );
  const balancers = plan.balancers.map((balancer) => {
    const targets = balancer.targets.filter((it) => wanted.get(balancer.address)?.has(it));
    return targets.length === 0 ? balancer : { ...balancer, targets };
  });
  return { ...plan, balancers };
}

export function withdrawFromMesh(plan: MeshPlan, newer: MeshPlan | undefined): MeshPlan {
  if (newer === undefined) return plan;
  const keyOf = ({ protocol, published }: MeshPort): string => `${published}/${protocol}`;
  const wanted = new Map(newer.ports.map((port) => [keyOf(port), new Set(port.tasks)]));
  const ports = plan.ports.map((port) => {
    const isKept = port.tasks.map((task) => wanted.get(keyOf(port))?.has(task));
    const tasks = port.tasks.filter((_, position) => isKept[position]);
    const targets = port.targets?.filter((_, position) => isKept[position]);
    return tasks.length === 0 ? port : { ...port, tasks, ...(targets && { targets }) };
  });
  return { ...plan, ports };
}
