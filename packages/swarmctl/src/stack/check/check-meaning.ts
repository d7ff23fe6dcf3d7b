// Finds the services that do not behave as they would under Compose, and names the key to add.

import type { Problems } from "@swarmkit/spec/compose";
import type { StackPlan } from "../plan/plan.ts";
import { toPlannedSpec } from "../plan/service-plan.ts";

export function checkUnpublishedPorts({ services }: StackPlan, problems: Problems): void {
  for (const step of services) {
    const { key, keyPlaces, spec } = step.wanted;
    if (!spec.endpoint?.ports?.length || toPlannedSpec(step).endpoint?.ports.length) continue;
    problems.warn(keyPlaces.get("ports"), {
      what: `services.${key}.ports is ignored`,
      why: "the service already runs on the bridge network without published ports",
      remedy: "to publish them, remove network_mode, or use the long syntax with mode: host",
    });
  }
}
