// Compares a stack's services with the revisions in its history.
import type { ServiceSpec } from "@swarmkit/proto/types";
import { toStarted } from "@swarmkit/spec";
import { judgeServices } from "@swarmkit/spec/deployments";
import { isUndecided, isUpdateHeld, type RevisionOutcome } from "@swarmkit/spec/releases";
import { findChanges } from "../../operations/diff/find-changes.ts";
import { byName, nameOf, ofStack, type Present } from "../present.ts";
import { followNetworks, resolvePlaceholders } from "./rebind-specs.ts";
import type { StackRevision } from "./stack-history.ts";

/** Whether a service is stopped is not part of a revision. */
export function specsOf({ services }: Present, stack: string): readonly ServiceSpec[] {
  return ofStack(services, stack).map(({ spec }) => toStarted(spec));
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

/** Forced restarts do not make the stack a different release, and neither does stopping it or scaling it by hand. */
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
    describeDifferences(specs.map(toStarted).map(neutral), current.map(toStarted).map(neutral))
      .length === 0
  );
}

export function judgeStack(present: Present, stack: string): RevisionOutcome {
  return judgeServices(ofStack(present.services, stack), present);
}

export function hasHeldService(present: Present, stack: string): boolean {
  return ofStack(present.services, stack).some(isUpdateHeld);
}

/** Returns the history as it stands now. The newest revision may have been decided since it was recorded. */
export function judgeHistory(
  stored: readonly StackRevision[],
  present: Present,
  stack: string,
): readonly StackRevision[] {
  const history = stored.map((revision, index): StackRevision => {
    const { networkNames, outcome } = revision;
    const specs = revision.specs && followNetworks(revision.specs, networkNames, present);
    if (index === stored.length - 1)
      return { ...revision, specs: specs && resolvePlaceholders(specs, present) };
    return { ...revision, specs, outcome: conclude(outcome) };
  });
  const latest = history.at(-1);
  if (latest === undefined || latest.outcome === "deployed") return history;
  const isCurrent = isSameRelease(latest, specsOf(present, stack));
  const isUnreleased = isCurrent
    ? hasHeldService(present, stack)
    : latest.isUnreleased && !hasRun(latest, present, stack);
  const judge = (): RevisionOutcome => {
    if (!isUndecided(latest.outcome)) return latest.outcome;
    const outcome = judgeStack(present, stack);
    if (latest.outcome === "interrupted" && !(isCurrent && outcome === "deployed"))
      return "interrupted";
    if (isCurrent) return outcome;
    if (isPartlyRolledBack(latest, present, stack)) return "rolled back";
    if (latest.outcome !== "in progress" || !isBehind(history, present, stack)) return "superseded";
    // The command has not written all services yet, or was interrupted before it had.
    return outcome === "deployed" ? "in progress" : outcome;
  };
  return history.with(-1, { ...latest, outcome: judge(), isUnreleased });
}

/** Returns the final outcome of a revision that a newer one replaces. */
export function conclude(outcome: RevisionOutcome): RevisionOutcome {
  return isUndecided(outcome) && outcome !== "interrupted" ? "superseded" : outcome;
}

/** Whether the newest deployment never completed, and has left the stack with a mix of releases. */
export function isMixed(
  history: readonly StackRevision[],
  present: Present,
  stack: string,
): boolean {
  const latest = history.at(-1);
  if (latest === undefined || latest.outcome === "deployed") return false;
  return isPartlyRolledBack(latest, present, stack) || isBehind(history, present, stack);
}

function isPartlyRolledBack(latest: StackRevision, present: Present, stack: string): boolean {
  const deployed = toMap(latest.specs ?? []);
  return ofStack(present.services, stack).some(({ spec, updateStatus }) => {
    const earlier = deployed.get(nameOf({ spec }));
    return (
      updateStatus?.state.startsWith("ROLLBACK") === true &&
      earlier !== undefined &&
      !isSameService(earlier, spec)
    );
  });
}

/** Whether a service differs from the newest revision, and is as one of the deployments before it has left it. */
function isBehind(history: readonly StackRevision[], present: Present, stack: string): boolean {
  const earlier = history.slice(0, -1);
  const lastGood = earlier.findLastIndex(({ outcome }) => outcome === "deployed");
  const bases = earlier.slice(Math.max(0, lastGood)).map(({ specs = [] }) => toMap(specs));
  if (lastGood === -1) bases.push(toMap([]));
  const [wanted, current] = [toMap(history.at(-1)?.specs ?? []), toMap(specsOf(present, stack))];
  return [...new Set([...wanted.keys(), ...current.keys()])].some((name) => {
    const matches = (specs: typeof current): boolean =>
      isSameService(specs.get(name), current.get(name));
    return !matches(wanted) && bases.some(matches);
  });
}

/** Whether each of the revision's specs is in force, or was until the service's last update. */
function hasRun({ specs = [] }: StackRevision, present: Present, stack: string): boolean {
  const services = byName(ofStack(present.services, stack));
  return specs.every((spec) => {
    const service = services.get(nameOf({ spec }));
    if (service === undefined) return false;
    return (
      isSameService(spec, service.previousSpec) ||
      (!isUpdateHeld(service) && isSameService(spec, service.spec))
    );
  });
}

export function isSameService(
  left: ServiceSpec | undefined,
  right: ServiceSpec | undefined,
): boolean {
  return left && right ? isSameRelease({ specs: [left] }, [right]) : left === right;
}

function toMap(specs: readonly ServiceSpec[]): ReadonlyMap<string, ServiceSpec> {
  return new Map(specs.map((spec) => [nameOf({ spec }), spec]));
}
