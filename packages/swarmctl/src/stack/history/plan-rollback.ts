// Plans the return of a stack to a revision from its history, and has the manager validate every step.

import type { DeepPartial, PlannedChange, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isJob, modeOf } from "@swarmkit/spec";
import { findHandovers } from "@swarmkit/spec/admission";
import { listCredentialSources, withCurrentCredentials } from "@swarmkit/spec/pods";
import { dependenciesOf, placeholderId, restartsLabel } from "@swarmkit/spec/stack";
import { CliError } from "../../base/errors.ts";
import { inTurns } from "../../base/in-turns.ts";
import { checkChanges } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findChanges } from "../../operations/diff/find-changes.ts";
import { toRestoredSpec } from "../../operations/history/restored-spec.ts";
import { loadServiceHistory } from "../../operations/history/service-history.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { needsConsent, type Risk } from "../../operations/risks.ts";
import { loadHome } from "../home/home-records.ts";
import { competes, givesUpClaim, withoutContested } from "../plan/claims.ts";
import type { Line } from "../plan/format-plan.ts";
import { sortByDependencies } from "../plan/service-order.ts";
import { byName, nameOf, ofStack, type Present } from "../present.ts";
import { isSameRelease, isSameService, specsOf } from "./judge-revisions.ts";
import { followHome } from "./rebind-specs.ts";
import type { StackRevision } from "./stack-history.ts";

const historiesAtOnceMax = 16;

export type RollbackStep =
  | { readonly kind: "create"; readonly spec: ServiceSpec }
  | { readonly kind: "update"; readonly service: Service; readonly spec: ServiceSpec }
  | { readonly kind: "remove"; readonly service: Service };

export function toRollbackCause({ number }: StackRevision): string {
  return `rollback to ${number}`;
}

/** Repeating a rollback that no command has seen succeed must not return to the version that it was leaving. */
export function findUnfinishedTarget(stored: readonly StackRevision[]): number | undefined {
  const latest = stored.at(-1);
  if (latest === undefined || (latest.outcome === "deployed" && !latest.isUnattended))
    return undefined;
  return stored.find((one) => toRollbackCause(one) === latest.cause)?.number;
}

/** Returns the specs that `service rollback` has left, and that their services have not had since. */
export async function loadRejectedSpecs(
  { client }: CommandContext,
  present: Present,
  stack: string,
): Promise<readonly ServiceSpec[]> {
  const histories = await inTurns(ofStack(present.services, stack), historiesAtOnceMax, (service) =>
    loadServiceHistory(client, service),
  );
  return histories.flatMap((history) =>
    history.flatMap(({ spec }, index) => {
      const later = history.slice(index + 1);
      // A second `stack rollback` undoes the first, whose cause starts with "stack".
      if (spec === undefined || !later[0]?.cause.startsWith("rollback")) return [];
      return later.some((one) => isSameService(one.spec, spec)) ? [] : spec;
    }),
  );
}

/**
 * Returns the newest successful deployment that differs from what the stack runs now and has no rejected spec, given a
 * judged history. Throws CliError.
 */
export function chooseRevision(
  history: readonly StackRevision[],
  present: Present,
  stack: string,
  rejected: readonly ServiceSpec[],
): StackRevision {
  // A version can crash after its deployment has succeeded.
  const isGood = ({ outcome, specs = [] }: StackRevision): boolean =>
    outcome === "deployed" && !specs.some((spec) => rejected.some((it) => isSameService(it, spec)));
  const latest = history.at(-1);
  const isLatestGood = latest?.outcome === "deployed";
  if (isLatestGood && isGood(latest) && !isSameRelease(latest, specsOf(present, stack)))
    return latest;
  // After an automatic rollback the stack already runs the last good revision, and going further would be a surprise.
  const isEarlier = (one: StackRevision): boolean =>
    !isLatestGood ||
    !isSameRelease(withoutSpared(one), latest.specs ?? [], { comparesReplicas: true });
  const found = history.slice(0, -1).findLast((one) => isGood(one) && isEarlier(one));
  if (found !== undefined) return found;
  throw new CliError("failed", {
    what: `cannot roll back stack ${stack}`,
    why: "its history has no earlier successful deployment",
    remedy: `run 'swarmctl stack history ${stack}', or deploy the earlier files`,
  });
}

/** A held deployment leaves its pruned services to the next one, which is not a release of its own. */
function withoutSpared({ changes, specs }: StackRevision): Pick<StackRevision, "specs"> {
  const listed = changes.split("; ");
  return { specs: specs?.filter((spec) => !listed.includes(`${nameOf({ spec })}: removed`)) };
}

export interface RollbackPlan {
  /** In order. */
  readonly steps: readonly RollbackStep[];
  readonly risks: readonly Risk[];
}

/** Throws CliError with every reason why one of them would fail. */
export async function planRollback(
  context: CommandContext,
  present: Present,
  stack: string,
  { number, specs: recorded }: StackRevision,
  acceptedCodes: readonly string[],
): Promise<RollbackPlan> {
  const refuse = (reasons: readonly string[]): CliError =>
    new CliError("failed", {
      what: `cannot roll back stack ${stack} to revision ${number}, and nothing was changed`,
      why: reasons.join("; "),
      // After a manual change, a rollback without a revision would only undo that change.
      remedy: `choose another revision, or deploy the earlier files; after a fix, run 'swarmctl stack rollback ${stack} --to ${number}'`,
    });
  if (recorded === undefined) throw refuse(["that revision was too large to keep"]);
  const home = await loadHome(context, stack);
  const specs = recorded.map((spec) => followHome(spec, home));
  const services = byName(ofStack(present.services, stack));
  const handovers = findHandovers([...services.values()], specs);
  const givers = [...new Set(handovers.map(({ from }) => from))];
  const staying = byName([...services.values()].filter((one) => !givers.includes(one)));
  const current = listCredentialSources([...services.values()]);
  const restored = inDependencyOrder(specs).flatMap((spec) =>
    planService(staying.get(nameOf({ spec })), withCurrentCredentials(spec, current)),
  );
  const names = new Set(specs.map((spec) => nameOf({ spec })));
  const removed = [...services.values()]
    .filter((one) => !names.has(nameOf(one)) || givers.includes(one))
    .map((service) => ({ kind: "remove", service }) as const);
  const written = restored.filter((step) => step.kind !== "remove");
  const first = removed.filter(({ service }) =>
    written.some(({ spec }) => competes(service, spec, present)),
  );
  const steps = [...first, ...restored, ...removed.filter((step) => !first.includes(step))];
  const intent = { stack, isRollback: true, isAtomic: true, acceptedCodes };
  const ordered = withReleases(steps);
  const { findings, refusals } = await checkChanges(
    context.client,
    ordered.map((step) => toChange(step)),
    intent,
  );
  if (refusals === undefined) throw refuse(["this manager cannot validate the changes"]);
  const others = findings.filter((it) => !needsConsent(it));
  const errors = others.filter(
    ({ reason, severity }) =>
      severity === "error" && !refusals.some(({ message }) => message === reason),
  );
  const reasons = refusals.map(({ index, message }) => {
    const step = ordered[index];
    return `${step && nameStep(step)}: ${message}`;
  });
  if (errors.length + reasons.length > 0)
    throw refuse([...errors.map(({ reason }) => reason), ...reasons]);
  printFindings(context, others);
  return { steps, risks: findings.filter(needsConsent) };
}

/** Returns the requests in an order in which every port and route is free when it is taken. */
export function withReleases(steps: readonly RollbackStep[]): readonly RollbackStep[] {
  const end = steps.findLastIndex(({ kind }) => kind !== "remove") + 1;
  const removals = steps.slice(0, end).filter(({ kind }) => kind === "remove");
  const updates = steps.filter((step) => step.kind === "update");
  const holders = updates.map(({ service }) => service);
  // Two services can swap their ports, so a giver may have to be restored without its new ones first.
  const releases = updates
    .filter(({ service, spec }) => givesUpClaim(service, spec))
    .map((step) => {
      const spec = withoutContested(step.spec, holders);
      return spec === step.spec ? step : { ...step, spec };
    });
  return [...new Set([...removals, ...releases, ...steps])];
}

/** Returns the specs that the stack has after the steps. */
export function applySteps(
  before: readonly ServiceSpec[],
  steps: readonly RollbackStep[],
): readonly ServiceSpec[] {
  const specs = new Map(before.map((spec) => [nameOf({ spec }), spec]));
  for (const step of steps) {
    if (step.kind === "remove") specs.delete(nameOf(step.service));
    else specs.set(nameOf(step), step.spec);
  }
  return [...specs.values()];
}

export function nameStep(step: RollbackStep): string {
  return nameOf(step.kind === "remove" ? step.service : step);
}

export function describeStep(step: RollbackStep): Line {
  if (step.kind === "remove") return ["-", "service", nameOf(step.service), ""];
  if (step.kind === "create")
    return ["+", "service", nameOf(step), step.spec.task.container?.image ?? ""];
  const { fields, replacesTasks } = findChanges(step.service.spec, step.spec);
  const effect = isJob(step.spec)
    ? "; does not run again"
    : replacesTasks
      ? "; replaces tasks"
      : "";
  return ["~", "service", nameOf(step), fields.join(", ") + effect];
}

function planService(service: Service | undefined, recorded: ServiceSpec): readonly RollbackStep[] {
  const { [restartsLabel]: _, ...labels } = recorded.annotations.labels;
  const target = { ...recorded, annotations: { ...recorded.annotations, labels } };
  if (service === undefined) return [{ kind: "create", spec: target }];
  if (modeOf(service.spec) !== modeOf(target))
    return [
      { kind: "remove", service },
      { kind: "create", spec: target },
    ];
  const spec = toRestoredSpec(service, target);
  return findChanges(service.spec, spec).fields.length === 0
    ? []
    : [{ kind: "update", service, spec }];
}

/** The managers ignore a dependency that does not exist yet. */
function inDependencyOrder(specs: readonly ServiceSpec[]): readonly ServiceSpec[] {
  return sortByDependencies(
    specs.map((spec) => ({ name: nameOf({ spec }), dependencies: dependenciesOf(spec), spec })),
  ).map(({ spec }) => spec);
}

export function toChange(step: RollbackStep, cause = ""): DeepPartial<PlannedChange> {
  switch (step.kind) {
    case "create":
      return {
        createdId: placeholderId("service", nameOf(step)),
        restoreService: { spec: step.spec, cause },
      };
    case "update":
      return { restoreService: { serviceId: step.service.id, spec: step.spec, cause } };
    case "remove":
      return { removeService: { serviceId: step.service.id } };
  }
}
