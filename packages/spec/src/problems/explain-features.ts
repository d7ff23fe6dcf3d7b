// Explains the constraints that stand for node features, which the user has not written.
import type { Node, TaskSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "../index.ts";
import { formatShellLine } from "../parse/shell-line.ts";
import {
  featureOfConstraint,
  hasFeature,
  isPermission,
  permissions,
} from "../policies/node-features.ts";
import { nameSome, nodeName } from "../text/names.ts";

export function meetsOwnConstraints(spec: TaskSpec, node: Node): boolean {
  return meets(spec, node, (constraint) => featureOfConstraint(constraint) === undefined);
}

/** `candidates` meet the task's other constraints. Returns undefined if none of them lacks a feature. */
export function adviseOnFeatures(spec: TaskSpec, candidates: readonly Node[]): string | undefined {
  const lacking = candidates.filter((node) => !meetsConstraints(spec, node));
  const [first] = lacking;
  if (first === undefined) return undefined;
  const missing = (spec.placement?.constraints ?? [])
    .filter((constraint) =>
      lacking.some((node) => !meets(spec, node, (other) => other === constraint)),
    )
    .flatMap((constraint) => featureOfConstraint(constraint) ?? []);
  const needed = missing.filter(isPermission);
  const where = `on a node that should run the task (${nameSome(lacking.map(nodeName))})`;
  if (missing.includes("fencing"))
    return `--stop-after needs a current swarmd that runs as root on its Docker Engine's host: set that up ${where}`;
  if (needed.length === 0) return `run a current swarmd with the docker executor ${where}`;
  // The setting replaces the node's present permissions.
  const all = permissions.filter((it) => needed.includes(it) || hasFeature(first, it));
  const command = formatShellLine([
    "swarmctl",
    "up",
    nodeName(first),
    "--setting",
    `allow=${all.join(",")}`,
  ]);
  return `add '--allow ${needed.join(",")}' to the flags of swarmd ${where}, as with '${command}'`;
}

function meets(spec: TaskSpec, node: Node, counts: (constraint: string) => boolean): boolean {
  const placement = spec.placement && {
    ...spec.placement,
    constraints: spec.placement.constraints.filter(counts),
  };
  return meetsConstraints({ ...spec, placement }, node);
}
