// Compares a stack's services with the revisions in its history.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { isJob, isWanted } from "@swarmkit/spec";
import { describeCurrent, type RevisionOutcome } from "@swarmkit/spec/releases";
import { findChanges } from "../diff/find-changes.ts";
import { nameOf, ofStack, type Present } from "./present.ts";
import type { StackRevision } from "./stack-history.ts";

export function specsOf({ services }: Present, stack: string): readonly ServiceSpec[] {
  return ofStack(services, stack).map(({ spec }) => spec);
}

/** Returns one entry for each service that differs, such as `shop_web: image web:1 → web:2`. */
export function describeDifferences(
  before: readonly ServiceSpec[],
  after: readonly ServiceSpec[],
): readonly string[] {
  const old = toMap(before);
  const names = new Set(after.map((spec) => nameOf({ spec })));
  const changed = after.flatMap((spec) => {
    const name = nameOf({ spec });
    const earlier = old.get(name);
    const fields = earlier === undefined ? ["created"] : findChanges(earlier, spec).fields;
    return fields.length === 0 ? [] : [`${name}: ${fields.join(", ")}`];
  });
  return [
    ...changed,
    ...[...old.keys()].filter((name) => !names.has(name)).map((name) => `${name}: removed`),
  ].sort();
}

/** Forced restarts do not make the stack a different release, and neither does scaling it by hand. */
export function isSameRelease(
  { specs }: Pick<StackRevision, "specs">,
  current: readonly ServiceSpec[],
  { comparesReplicas = false }: { readonly comparesReplicas?: boolean } = {},
): boolean {
  const neutral = (spec: ServiceSpec): ServiceSpec => ({
    ...spec,
    replicated: comparesReplicas ? spec.replicated : spec.replicated && { replicas: 0 },
    task: { ...spec.task, forceUpdate: 0 },
  });
  return (
    specs !== undefined &&
    describeDifferences(specs.map(neutral), current.map(neutral)).length === 0
  );
}

/** Judges the stack as it is now, for a deployment whose result no command has waited for. */
export function judgeStack(present: Present, stack: string): RevisionOutcome {
  const services = ofStack(present.services, stack);
  const outcomes = new Set(services.map((service) => describeCurrent(service, undefined).outcome));
  const unfinished = (["failed", "paused", "held", "in progress"] as const).find((outcome) =>
    outcomes.has(outcome),
  );
  const lasting = new Set(services.filter(({ spec }) => !isJob(spec)).map(({ id }) => id));
  const isRunning = present.tasks.every(
    (task) => !lasting.has(task.serviceId) || !isWanted(task) || task.status.state === "RUNNING",
  );
  return unfinished ?? (isRunning ? "deployed" : "in progress");
}

/** Returns the newest revision's outcome, which may have been decided since it was recorded. */
export function judgeLatest(
  latest: StackRevision,
  present: Present,
  stack: string,
): RevisionOutcome {
  if (!isUndecided(latest.outcome)) return latest.outcome;
  if (isSameRelease(latest, specsOf(present, stack))) return judgeStack(present, stack);
  return isPartlyRolledBack(latest, present, stack) ? "rolled back" : "superseded";
}

/** Whether a service has been rolled back from a deployment that never completed, which leaves a mix of two releases. */
export function isPartlyRolledBack(
  latest: StackRevision,
  present: Present,
  stack: string,
): boolean {
  if (!isUndecided(latest.outcome)) return false;
  const deployed = toMap(latest.specs ?? []);
  return ofStack(present.services, stack).some(({ spec, updateStatus }) => {
    const earlier = deployed.get(nameOf({ spec }));
    return (
      updateStatus?.state.startsWith("ROLLBACK") === true &&
      earlier !== undefined &&
      !isSameRelease({ specs: [earlier] }, [spec])
    );
  });
}

export function isUndecided(outcome: RevisionOutcome): boolean {
  return outcome === "in progress" || outcome === "held" || outcome === "paused";
}

function toMap(specs: readonly ServiceSpec[]): ReadonlyMap<string, ServiceSpec> {
  return new Map(specs.map((spec) => [nameOf({ spec }), spec]));
}
