// Keeps a deployer's tasks off the nodes where they would reach the host or the swarm's state.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { defaultPlacement, parseConstraints } from "@swarmkit/spec";
import { readLabel, reportedLabels } from "@swarmkit/spec/labels";
import { noProcessesConstraint } from "@swarmkit/spec/policies";
import { isEqual } from "../lib/equal.ts";
import { hostOf } from "../model/engine-support.ts";
import { findServiceStack } from "./ownership.ts";
import { grantIn, type Problems, type Scope } from "./scope.ts";

/** The process executor runs a task as a process of the host. Scaling brings no new code, and must not look like an update. */
export function confine(spec: ServiceSpec, current?: ServiceSpec): ServiceSpec {
  const placement = spec.task.placement ?? defaultPlacement;
  const isScaled =
    current !== undefined &&
    isEqual({ ...current, replicated: undefined }, { ...spec, replicated: undefined });
  if (isScaled || placement.constraints.includes(noProcessesConstraint)) return spec;
  const constraints = [...placement.constraints, noProcessesConstraint];
  return { ...spec, task: { ...spec.task, placement: { ...placement, constraints } } };
}

export function checkPlacement(
  { annotations, task }: Pick<ServiceSpec, "annotations" | "task">,
  { user, view }: Scope,
): Problems {
  const where = `service ${annotations.name}: task.placement.constraints`;
  // Earlier releases do not report the label that the constraint excludes.
  const unlabeled = view
    .find("node", { by: "all" })
    .filter(
      ({ description }) =>
        description?.engine?.engineVersion === "process" &&
        readLabel(description.engine.labels, reportedLabels.executor) === undefined,
    );
  if (unlabeled.length > 0) {
    const hosts = unlabeled.slice(0, 10).map(hostOf).join(", ");
    return [
      `${where}: deploying needs the admin role until these nodes with the process executor are upgraded or removed: ${hosts}`,
    ];
  }
  const { workersOnly } = grantIn(user, findServiceStack(view, { annotations }));
  if (!workersOnly || excludesManagers(task.placement?.constraints ?? [])) return [];
  return [
    `${where}: the user's tasks may run only on workers, so add the constraint node.role==worker`,
  ];
}

function excludesManagers(expressions: readonly string[]): boolean {
  const parsed = parseConstraints(expressions);
  const texts = parsed.ok
    ? parsed.constraints.map(({ key, operator, value }) =>
        `${key}${operator}${value}`.toLowerCase(),
      )
    : [];
  return texts.includes("node.role==worker") || texts.includes("node.role!=manager");
}
