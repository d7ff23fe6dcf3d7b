// Describes a service's change as a step of a plan.
import type { ServiceSpec } from "@swarmkit/proto/types";
import type { ChangeStep } from "../../view-model/steps.ts";
import { findChanges } from "./find-changes.ts";

export function toServiceChange(before: ServiceSpec, after: ServiceSpec): ChangeStep {
  const fields = findChanges(before, after).fields.map((field) => ({ field }));
  return {
    kind: "change",
    effect: "update",
    type: "service",
    name: after.annotations.name,
    fields,
  };
}
