// Finds the services that do not behave as they would under Compose, and names the key to add.

import { isJob } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import { nameSome } from "@swarmkit/spec/parse";
import type { Message } from "../../view-model/steps.ts";
import type { StackPlan } from "../plan/plan.ts";
import { type ServiceStep, toPlannedSpec } from "../plan/service-plan.ts";
import type { Present } from "../present.ts";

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

const restartRemedy = 'set restart: "no" to run a command once, or restart: always to confirm';

/** Reads the file, because the stored spec does not tell `restart: always` from the default. */
function restartsByDefault(step: ServiceStep): boolean {
  return step.wanted.spec.task?.restart === undefined && !isJob(toPlannedSpec(step));
}

export function checkReruns({ services }: StackPlan, { tasks }: Present, problems: Problems): void {
  const completed = tasks.filter(({ status }) => status.state === "COMPLETE");
  const serviceIds = new Set(completed.map(({ serviceId }) => serviceId));
  for (const step of services.filter(restartsByDefault)) {
    if (step.kind === "create" || !serviceIds.has(step.service.id)) continue;
    problems.warn(step.wanted.place, {
      what: `services.${step.wanted.key} runs again each time it finishes`,
      why: "it has exited with code 0, and a swarm restarts a service that has no restart key",
      remedy: restartRemedy,
    });
  }
}

/** A command can finish long after its deployment, so this is said beforehand of new services that may not be servers. */
export function describeRestarts({ services }: StackPlan): readonly Message[] {
  const keys = services
    .filter((step) => step.kind === "create" && restartsByDefault(step))
    .map(({ wanted }) => wanted)
    .filter(({ spec }) => !spec.endpoint?.ports?.length)
    .filter(({ spec }) => (spec.task?.container?.healthcheck?.test?.[0] ?? "NONE") === "NONE")
    .map(({ key }) => key);
  if (keys.length === 0) return [];
  return [
    {
      kind: "note",
      text: `unlike Compose, a swarm restarts ${nameSome(keys)} after every exit; ${restartRemedy}`,
    },
  ];
}
