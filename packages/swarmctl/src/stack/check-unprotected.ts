// Warns about new and changed services whose tasks could start without their local volumes.
import type { Problems } from "@swarmkit/spec/compose";
import { nameVolumes } from "@swarmkit/spec/local-data";
import { stickyVolumesPolicy } from "@swarmkit/spec/policies";
import { isUnprotected, unprotectedRisk } from "../format/unprotected-volumes.ts";
import type { StackPlan } from "./plan.ts";
import type { Present } from "./present.ts";

export function checkUnprotected(
  { services }: StackPlan,
  { nodes, cluster }: Present,
  problems: Pick<Problems, "warn">,
): void {
  for (const step of services) {
    if (step.kind === "keep" || !isUnprotected(step.spec, nodes, cluster)) continue;
    const { key, keyPlaces, place } = step.wanted;
    problems.warn(keyPlaces.get("volumes") ?? place, {
      what: `services.${key} stores data in local ${nameVolumes(step.spec)}`,
      why: unprotectedRisk,
      remedy: `add '${stickyVolumesPolicy.label}: "true"' to its deploy.labels, which is the same as --sticky-volumes`,
    });
  }
}
