// What the steps in a container's lifecycle inherit from it.

import type { PodMemberKind, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { otherMarkers } from "../labels.ts";
import { networkModePolicy, pullPolicy, usernsPolicy } from "../policies/container-policies.ts";
import { readPolicy } from "../policies/policy.ts";
import { preDeployPolicy } from "../policies/release-policies.ts";
import { type Member, readPodLabel } from "./members.ts";

/** Returns the steps of a container that run in each task. */
export function listSteps(
  members: readonly Member[],
  parent: string,
  kind: PodMemberKind,
): readonly Member[] {
  return members.filter((one) => one.kind === kind && one.parent === parent && !one.runsOnce);
}

/** Whether each version must pass a pre-deploy hook: a command, or init containers that run once. */
export function hasPreDeployHook(spec: ServiceSpec): boolean {
  const hasSteps = readPodLabel(spec.task.container).some(({ runsOnce }) => runsOnce);
  return hasSteps || readPolicy(preDeployPolicy, spec) !== "";
}

/**
 * Completes an init container with its parent's image, environment and name resolution, but not its mounts. As in
 * Docker Compose, the step does not inherit restrictions such as `cap_drop`, so that it can do what its parent cannot.
 */
export function toInitSpec(step: TaskSpec, parent: TaskSpec): TaskSpec {
  const [own, base] = [step.container, parent.container];
  if (own === undefined || base === undefined) return step;
  const sharesImage = own.image === "";
  const keys = [networkModePolicy, pullPolicy, usernsPolicy].map(({ label }) => label);
  const inherited = Object.entries(base.labels).filter(
    ([key]) => keys.includes(key) || (sharesImage && key === otherMarkers.signatures),
  );
  const nameOf = (variable: string): string | undefined => variable.split("=", 1)[0];
  const replaced = new Set(own.env.map(nameOf));
  const container = {
    ...own,
    ...(sharesImage && { image: base.image, pullOptions: base.pullOptions }),
    user: own.user || (sharesImage ? base.user : ""),
    dir: own.dir || base.dir,
    env: [...base.env.filter((variable) => !replaced.has(nameOf(variable))), ...own.env],
    labels: { ...own.labels, ...Object.fromEntries(inherited) },
    hosts: base.hosts,
    dnsConfig: base.dnsConfig,
    stopGracePeriod: base.stopGracePeriod,
    healthcheck: { test: ["NONE"], retries: 0 },
  };
  return { ...step, container, logDriver: parent.logDriver };
}
