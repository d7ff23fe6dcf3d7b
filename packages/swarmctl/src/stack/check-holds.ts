// Finds the changes that would take something from an old version while a hook or a canary keeps it running.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { wantedNetworks } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import { readPolicy } from "@swarmkit/spec/policies";
import { canaryPolicy, isUpdateHeld, preDeployPolicy } from "@swarmkit/spec/releases";
import type { ServiceStep } from "./service-plan.ts";

type Noting = Pick<Problems, "cannot" | "warn">;
type Update = Extract<ServiceStep, { kind: "update" }>;

export function checkHolds(steps: readonly ServiceStep[], problems: Noting): void {
  for (const step of steps) {
    if (step.kind !== "replace" || readPolicy(preDeployPolicy, step.spec) === "") continue;
    problems.cannot(step.wanted.place, {
      what: `services.${step.wanted.key} would be removed before its pre-deploy hook has run`,
      why: "a change of its mode recreates the service",
      remedy: "rename it as well and deploy with --prune, or use --lenient to accept the downtime",
    });
  }
  const updates = steps.filter((step) => step.kind === "update");
  const unheld = updates.filter((step) => !hasCanary(step));
  for (const held of updates.filter(hasCanary))
    for (const other of unheld) checkSeparation(held, other, problems);
}

/** A service without canaries moves to its new networks at once, and the other's old tasks stay behind. */
function checkSeparation({ service, spec, wanted }: Update, other: Update, problems: Noting): void {
  const old = (isUpdateHeld(service) ? service.previousSpec : undefined) ?? service.spec;
  const arePeers = sharesNetwork(old, other.service.spec) && sharesNetwork(spec, other.spec);
  if (!arePeers || sharesNetwork(old, other.spec)) return;
  const { key, place } = other.wanted;
  const problem = {
    what: `services.${key} leaves the network of the old tasks of services.${wanted.key}`,
    why: "they could not reach each other until the canaries are promoted",
    remedy: `attach services.${key} to both networks, and remove the old one in the next deployment`,
  };
  const isNeeded =
    wanted.dependencies.has(other.wanted.name) || other.wanted.dependencies.has(wanted.name);
  if (isNeeded) problems.cannot(place, problem);
  else problems.warn(place, problem);
}

function hasCanary({ spec }: Update): boolean {
  return readPolicy(canaryPolicy, spec).amount > 0;
}

function sharesNetwork(left: ServiceSpec, right: ServiceSpec): boolean {
  const targets = new Set(wantedNetworks(left.task, left).map(({ target }) => target));
  return wantedNetworks(right.task, right).some(({ target }) => targets.has(target));
}
