// Applies the table of rules. The leader does this in a write's transaction, and swarmctl under a leader that does not.

import type { ChangeIntent, Finding } from "@swarmkit/proto/types";
import type { SpecRefusal } from "../checks/refusal.ts";
import type { SwarmState } from "../swarm-state.ts";
import { toActionField } from "../text/action.ts";
import { nodeName } from "../text/names.ts";
import { findOtherStacks } from "./data/added-writers.ts";
import { type AdmissionFacts, type AdmittedChange, type Objection, Proposal } from "./proposal.ts";
import { adviseConsent } from "./risks.ts";
import { admissionRules, type RuleInputs } from "./rule-table.ts";

/** Of each severity. Bounds the response to a request that has thousands of changes. */
const findingsMax = 200;

export interface ReviewFinding extends Finding {
  /** The status with which an error refuses the request. */
  readonly status: SpecRefusal["code"] | "failed-precondition";
}

const allRules = Object.entries(admissionRules);
const stepRules: typeof allRules = allRules.flatMap(([code, rule]) => {
  if (code === "second-writer")
    return [[code, { ...rule, service: findOtherStacks, stack: () => [] }]];
  // Only a plan knows of a wait, so no earlier review has reported it.
  return rule.refuses === "always" || code === "update-waits" ? [[code, rule]] : [];
});

export function reviewChanges(
  state: SwarmState,
  changes: readonly AdmittedChange[],
  facts: AdmissionFacts,
): readonly ReviewFinding[] {
  const work = reviewInSteps(state, changes, facts);
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
  }
}

/** Yields after each object, so that the leader can do other work during a long dry run. */
export function* reviewInSteps(
  state: SwarmState,
  changes: readonly AdmittedChange[],
  facts: AdmissionFacts,
): Generator<void, readonly ReviewFinding[]> {
  const { intent } = facts;
  const proposal = new Proposal(state, changes, facts);
  // Two objects can lead to the same finding. Each risk stays, so that one repetition can accept them all.
  const found = {
    error: new Map<string, ReviewFinding>(),
    warning: new Map<string, ReviewFinding>(),
  };
  for (const [kind, name, input] of listInputs(proposal)) {
    for (const [code, rule] of intent?.isReviewed && kind !== "tasks" ? stepRules : allRules) {
      if (facts.skipsWarnings && rule.refuses === undefined) continue;
      const objections = rule[kind]?.(input as never, proposal);
      if (objections === undefined) continue;
      for (const objection of [objections].flat()) {
        const finding = toFinding(code, { subject: name, ...objection }, intent);
        const { reason, risk = "", severity } = finding;
        if (rule.refuses === "always") return [finding];
        if (found[severity].size < findingsMax && !found[severity].has(risk + reason))
          found[severity].set(risk + reason, finding);
      }
    }
    yield;
  }
  return [...found.error.values(), ...found.warning.values()];
}

function toFinding(
  code: string,
  objection: Objection,
  intent: ChangeIntent | undefined,
): ReviewFinding & { readonly severity: "error" | "warning" } {
  const { reason, remedy = "", risk, status, subject = "" } = objection;
  const isAccepted =
    intent !== undefined &&
    (intent.acceptedCodes.includes(code) || intent.acceptedRisks.some((it) => it === risk));
  const isRefused = {
    always: true,
    "unless-reviewed": true,
    "unless-accepted": intent !== undefined && !isAccepted,
    risks: risk !== undefined && !isAccepted,
    never: false,
  }[admissionRules[code]?.refuses ?? "never"];
  return {
    code,
    severity: isRefused ? "error" : "warning",
    subject,
    reason,
    // The user has already chosen to go ahead.
    remedy: isAccepted ? "" : adviseConsent({ remedy, risk }, intent),
    ...(!isAccepted && toActionField(objection)),
    ...(risk !== undefined && { risk }),
    status: status ?? "failed-precondition",
  };
}

type Input = {
  [Kind in keyof RuleInputs]: readonly [Kind, string, RuleInputs[Kind]];
}[keyof RuleInputs];

function* listInputs(proposal: Proposal): Generator<Input> {
  const { intent, tasks } = proposal.facts;
  for (const [name, service] of proposal.services) yield ["service", name, service];
  for (const [name, service] of proposal.removedServices) yield ["removedService", name, service];
  for (const node of proposal.nodes.values()) yield ["node", nodeName(node.before), node];
  for (const node of proposal.removedNodes) yield ["removedNode", nodeName(node), node];
  for (const spec of proposal.networks) yield ["network", spec.annotations.name, spec];
  for (const [name, grant] of proposal.grants) yield ["grant", name, grant];
  for (const variable of proposal.facts.variables ?? [])
    yield ["variable", variable.name, variable];
  if (intent?.stack) yield ["stack", intent.stack, intent.stack];
  for (const [name, steps] of tasks ? Map.groupBy(tasks, (it) => it.serviceName) : []) {
    const [service] = proposal.state.find("service", { by: "name", name });
    // A removal is explicit about its data.
    if (service && !proposal.removedServices.has(name)) yield ["tasks", name, { service, steps }];
  }
}
