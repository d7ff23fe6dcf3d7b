// Finds the changes that would take something from an old version while a hook or a canary keeps it running.

import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { wantedNetworks } from "@swarmkit/spec";
import type { Problems } from "@swarmkit/spec/compose";
import { hasPreDeployHook } from "@swarmkit/spec/pods";
import { readPolicy } from "@swarmkit/spec/policies";
import { canaryPolicy, isUpdateHeld } from "@swarmkit/spec/releases";
import { dependenciesOf } from "@swarmkit/spec/stack";
import type { ServiceChange } from "./list-changes.ts";
import { nameOf } from "./present.ts";
import type { ServiceStep } from "./service-plan.ts";

type Noting = Pick<Problems, "cannot" | "warn">;
type Update = Extract<ServiceStep, { kind: "update" }>;

export function checkHolds(
  steps: readonly ServiceStep[],
  changes: readonly ServiceChange[],
  problems: Noting,
): void {
  for (const step of steps) {
    if (step.kind !== "replace" || !hasHook(step)) continue;
    problems.cannot(step.wanted.place, {
      what: `services.${step.wanted.key} would be removed before its pre-deploy hook has run`,
      why: `${step.successors ? "a container that leaves with its data" : "a change of its mode"} recreates the service`,
      remedy: "rename it as well and deploy with --prune, or use --lenient to accept the downtime",
    });
  }
  const updates = steps.filter((step) => step.kind === "update");
  const unheld = updates.filter((step) => !hasCanary(step));
  for (const step of updates.filter(hasCanary))
    for (const other of unheld) checkSeparation(step, other, problems);
  const held = updates.filter((step) => hasCanary(step) || hasHook(step));
  for (const change of changes) {
    const successor = steps.find(({ wanted }) => wanted === change.wanted);
    if (change.kind === "remove" && successor?.kind === "create")
      checkRename(change.service, successor, held, problems);
  }
}

/** A pruned service is removed before its successor starts, and its name goes with it. */
function checkRename(
  old: Service,
  { spec, wanted }: Extract<ServiceStep, { kind: "create" }>,
  held: readonly Update[],
  problems: Noting,
): void {
  const aliasesOf = ({ task }: ServiceSpec): readonly string[] =>
    task.networks.flatMap(({ aliases }) => aliases);
  const lost = aliasesOf(old.spec).find((alias) => !aliasesOf(spec).includes(alias));
  const client = held.find(({ service }) => dependenciesOf(findOldSpec(service)).has(nameOf(old)));
  if (lost === undefined || client === undefined) return;
  problems.cannot(wanted.place, {
    what: `services.${wanted.key} replaces ${nameOf(old)}, on which the running services.${client.wanted.key} depends`,
    why: `its old version could not reach "${lost}" during the hook or the canary`,
    remedy: `give services.${wanted.key} the network alias ${lost} until the next deployment`,
  });
}

/** A service without canaries moves to its new networks at once, and the other's old tasks stay behind. */
function checkSeparation({ service, spec, wanted }: Update, other: Update, problems: Noting): void {
  const old = findOldSpec(service);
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

function findOldSpec(service: Service): ServiceSpec {
  return (isUpdateHeld(service) ? service.previousSpec : undefined) ?? service.spec;
}

function hasHook({ spec }: Pick<Update, "spec">): boolean {
  return hasPreDeployHook(spec);
}

function hasCanary({ spec }: Update): boolean {
  return readPolicy(canaryPolicy, spec).amount > 0;
}

function sharesNetwork(left: ServiceSpec, right: ServiceSpec): boolean {
  const targets = new Set(wantedNetworks(left.task, left).map(({ target }) => target));
  return wantedNetworks(right.task, right).some(({ target }) => targets.has(target));
}
