// Explains the constraints that stand for node features, which the user has not written.
import type { Node, TaskSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "../index.ts";
import { featureOfConstraint, isPermission } from "../policies/node-features.ts";
import { nameSome, nodeName } from "../text/names.ts";

export function meetsOwnConstraints(spec: TaskSpec, node: Node): boolean {
  return meets(spec, node, (constraint) => featureOfConstraint(constraint) === undefined);
}

/** `candidates` meet the task's other constraints. Returns undefined if none of them lacks a feature. */
export function adviseOnFeatures(spec: TaskSpec, candidates: readonly Node[]): string | undefined {
  const lacking = candidates.filter((node) => !meetsConstraints(spec, node));
  if (lacking.length === 0) return undefined;
  const missing = (spec.placement?.constraints ?? [])
    .filter((constraint) =>
      lacking.some((node) => !meets(spec, node, (other) => other === constraint)),
    )
    .flatMap((constraint) => featureOfConstraint(constraint) ?? []);
  const permissions = missing.filter(isPermission).join(",");
  const where = `on a node that should run the task (${nameSome(lacking.map(nodeName))})`;
  if (missing.includes("fencing"))
    return `--stop-after needs a current swarmd that runs as root on its Docker Engine's host: set that up ${where}`;
  return permissions === ""
    ? `run a current swarmd with the docker executor ${where}`
    : `add '--allow ${permissions}' to the flags of swarmd ${where}`;
}

function meets(spec: TaskSpec, node: Node, counts: (constraint: string) => boolean): boolean {
  const placement = spec.placement && {
    ...spec.placement,
    constraints: spec.placement.constraints.filter(counts),
  };
  return meetsConstraints({ ...spec, placement }, node);
}
