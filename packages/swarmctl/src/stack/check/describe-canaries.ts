// Tells which of a deployment's services would run nothing but canaries.

import { countCanaries } from "@swarmkit/spec/update-rules";
import type { Message } from "../../view-model/steps.ts";
import type { StackPlan } from "../plan/plan.ts";

export function describeWholeCanaries({ services }: StackPlan): readonly Message[] {
  const names = services.flatMap((step) => {
    if (step.kind !== "update" || !step.changes.replacesTasks) return [];
    // A lower replica count waits for the promotion.
    const replicas = Math.max(
      ...[step.spec, step.service.spec].map(({ replicated }) => replicated?.replicas ?? 0),
    );
    const isWhole = replicas > 0 && countCanaries(step.spec, replicas) >= replicas;
    return isWhole ? step.wanted.key : [];
  });
  if (names.length === 0) return [];
  return [
    {
      kind: "note",
      text: `every replica of ${names.join(", ")} is a canary, so the new version takes all traffic before you promote it. To keep the previous version serving, raise deploy.replicas`,
    },
  ];
}
