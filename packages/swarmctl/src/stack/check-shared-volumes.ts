// Checks that the services that mount one local volume can use it together.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import { findSharingProblem, listSharedVolumes } from "../format/shared-volumes.ts";
import type { StackPlan } from "./plan.ts";
import { nameOf, ofStack, type Present } from "./present.ts";

export function checkSharedVolumes(
  { stack, services: steps, removals }: StackPlan,
  { nodes, services }: Present,
  problems: Pick<Problems, "warn" | "refuse">,
): void {
  const planned = steps.map((step) => (step.kind === "keep" ? step.service.spec : step.spec));
  const unplanned = services.filter(
    (service) =>
      !removals.some(({ id }) => id === service.id) &&
      !steps.some(({ wanted }) => wanted.name === nameOf(service)),
  );
  const orphans = ofStack(unplanned, stack).map(({ spec }) => spec);
  const all = [...planned, ...unplanned.map(({ spec }) => spec)];
  for (const [index, step] of steps.entries()) {
    if (step.kind === "keep") continue;
    const { key, keyPlaces, place } = step.wanted;
    const where = keyPlaces.get("volumes") ?? place;
    for (const shared of listSharedVolumes(step.spec, all)) {
      const { other, mount, otherMount } = shared;
      const name = other.annotations.name;
      const isRename =
        step.kind === "create" && orphans.includes(other) && isSameProgram(step.spec, other);
      if (isRename && mount.isWritable && otherMount.isWritable) {
        problems.refuse(where, {
          what: `services.${key} would write to volume ${mount.name} beside ${name}`,
          why: `${name} runs the same image and is no longer in the files, and two databases would corrupt the data`,
          remedy: `deploy with --prune, or remove service ${name} first`,
        });
      }
      const problem = findSharingProblem(step.spec, shared, nodes);
      if (problem !== undefined) problems.warn(where, problem);
      // The scheduler can respect only the constraints of the services that exist when it places the volume.
      const isLater =
        steps[planned.indexOf(other)]?.kind === "create" && planned.indexOf(other) > index;
      const isPlacedFirst =
        isLater && step.kind === "create" && step.spec.replicated?.replicas === 1;
      const mayStray = nodes.some(
        (node) => meetsConstraints(step.spec.task, node) && !meetsConstraints(other.task, node),
      );
      if (problem !== undefined || !isPlacedFirst || !mayStray) continue;
      problems.warn(where, {
        what: `services.${key} may create volume ${mount.name} on a node where ${name} cannot run`,
        why: `it starts first, and lacks the constraints of ${name}`,
        remedy: "give both services the same constraints",
      });
    }
  }
}

/** Ignores the tag and the digest. */
function isSameProgram(left: ServiceSpec, right: ServiceSpec): boolean {
  const [one, other] = [left, right].map(({ task }) =>
    task.container?.image.replace(/(:[\w.-]+)?(@.*)?$/, ""),
  );
  return one === other;
}
