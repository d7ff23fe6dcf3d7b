import type { Node, ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "../index.ts";
import { advise } from "../text/action.ts";
import type { Reason } from "./reason.ts";

/** Explains why a global service has no eligible node. Returns undefined if it has one. */
export function explainNowhere(spec: ServiceSpec, nodes: readonly Node[]): Reason | undefined {
  const members = nodes.filter(({ spec: { membership } }) => membership !== "PENDING");
  const allowed = members.filter((node) => meetsConstraints(spec.task, node));
  if (allowed.some(isUsable)) return undefined;
  const constraints = spec.task.placement?.constraints ?? [];
  if (allowed.length > 0 || constraints.length === 0) {
    return {
      why: "all eligible nodes are down or drained",
      ...advise({ kind: "list-nodes" }, (it) => `run ${it} to check them`),
    };
  }
  return {
    why: `no node meets its constraints (${constraints.join(", ")})`,
    remedy:
      "label nodes with 'swarmctl node update NODE --label-add KEY=VALUE', or fix the constraints with " +
      `'swarmctl service update ${spec.annotations.name} --constraint-rm OLD --constraint-add NEW'`,
  };
}

function isUsable({ spec, status }: Node): boolean {
  return spec.availability !== "DRAIN" && status.state !== "DOWN";
}
