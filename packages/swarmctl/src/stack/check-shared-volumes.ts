// Checks that the services that mount one local volume can use it together.
import { meetsConstraints } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import { hasStickyVolumes, localVolumesOf, nameVolumes } from "@swarmkit/spec/local-data";
import { listMembers, programOf } from "@swarmkit/spec/pods";
import type { ControlClient } from "../client/control-client.ts";
import { findSharingProblem, listSharedVolumes } from "../format/shared-volumes.ts";
import { findHandoverObstacles, findHandovers } from "./handovers.ts";
import type { StackPlan } from "./plan.ts";
import { nameOf, ofStack, type Present } from "./present.ts";
import { toPlannedSpec } from "./service-plan.ts";

export function checkSharedVolumes(
  { stack, services: steps, removals }: StackPlan,
  { nodes, services }: Present,
  problems: Pick<Problems, "warn" | "refuse">,
): void {
  const planned = steps.map(toPlannedSpec);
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
        step.kind === "create" &&
        orphans.includes(other) &&
        programOf(step.spec.task) === programOf(other.task);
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

/** Checks the data of sidecars, and of the containers that join or leave a pod. */
export async function checkPodVolumes(
  client: ControlClient,
  { stack, services: steps, removals }: StackPlan,
  present: Present,
  problems: Pick<Problems, "warn" | "refuse">,
): Promise<void> {
  const handovers = findHandovers(ofStack(present.services, stack), steps.map(toPlannedSpec));
  const obstacles = await findHandoverObstacles(client, handovers, present);
  for (const step of steps) {
    const [{ key, place }, spec] = [step.wanted, toPlannedSpec(step)];
    for (const handover of handovers.filter(({ to }) => to === spec)) {
      const name = nameOf(handover.from);
      const isRemoved =
        removals.some(({ id }) => id === handover.from.id) ||
        steps.some(({ wanted }) => wanted.name === name);
      const rivalry = {
        why: `${name} would keep running, and two writers can corrupt the data`,
        remedy: `deploy with --prune, or remove service ${name} first`,
      };
      const obstacle = obstacles.get(handover) ?? (isRemoved ? undefined : rivalry);
      const what = `services.${key} cannot take over ${handover.source} from ${name}`;
      if (obstacle !== undefined) problems.refuse(place, { what, ...obstacle });
    }
    if (spec.update?.order !== "START_FIRST" || hasStickyVolumes(spec, present.cluster)) continue;
    for (const { name, spec: task } of listMembers(spec.task).slice(1)) {
      if (step.kind === "keep" || localVolumesOf(task).length === 0) continue;
      problems.warn(place, {
        what: `services.${name} runs twice on ${nameVolumes({ task })} during an update`,
        why: `it is a sidecar of ${key}, whose update order is start-first`,
        remedy: "use stop-first or sticky volumes",
      });
    }
  }
}
