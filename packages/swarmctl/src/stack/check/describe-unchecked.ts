// Tells which of a deployment's services safe updates can verify only in part.

import type { ClusterSpec } from "@swarmkit/proto/types";
import { statesHealthCheck } from "@swarmkit/spec/proof";
import { isCronJob } from "@swarmkit/spec/releases";
import { hasSafeUpdates } from "@swarmkit/spec/update-rules";
import type { Message } from "../../view-model/steps.ts";
import type { StackPlan } from "../plan/plan.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";

export function describeUnchecked(
  { services }: StackPlan,
  cluster: ClusterSpec | undefined,
): readonly Message[] {
  const names = services
    .filter(
      (step) => step.kind !== "keep" && (step.kind !== "update" || step.changes.replacesTasks),
    )
    .filter((step) => {
      const spec = toPlannedSpec(step);
      return hasSafeUpdates(spec, cluster) && !isCronJob(spec) && !statesHealthCheck(spec.task);
    })
    .map(({ wanted }) => wanted.key);
  if (names.length === 0) return [];
  return [
    {
      kind: "note",
      text: `no healthcheck in the files for ${names.join(", ")}. Unless the image has one, nothing catches a release that keeps running but returns errors or hangs`,
    },
  ];
}
