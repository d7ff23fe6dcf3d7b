// Finds what a stack's stored project has, but its services do not run, as after a rollback.

import type { GetProjectResponse, ServiceSpec } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { nameSome } from "@swarmkit/spec/parse";
import { toMs } from "../../format/time.ts";
import { listFieldChanges } from "../../operations/diff/find-changes.ts";
import { describeField, type FieldChange, type Step } from "../../view-model/steps.ts";
import type { PlanInput, StackPlan } from "../plan/plan.ts";
import { type ServiceStep, toPlannedSpec } from "../plan/service-plan.ts";
import { ofStack } from "../present.ts";

interface Revision {
  readonly number: number;
  readonly cause: string;
}

/** Undefined unless the revision is a rollback. */
export function targetOf(revision: Revision | undefined): number | undefined {
  const [, target] = /^rollback to (\d+)$/.exec(revision?.cause ?? "") ?? [];
  return target === undefined ? undefined : Number(target);
}

/** When a revision took its values from the stored variables. A rollback has those of its target. */
export function findDeployedMs(
  { versions }: GetProjectResponse,
  history: readonly Revision[],
  revision: number,
): number {
  const origin = history.reduceRight(
    (number, it) => (it.number === number ? (targetOf(it) ?? number) : number),
    revision,
  );
  // The origin may have been pruned.
  return toMs(versions.find((it) => it.revision >= origin)?.savedAt);
}

/** Reports the changes of `plan` that `unedited`, the plan of the stored project alone, has too. */
export function describeUndeployed(
  { input, plan }: { readonly input: PlanInput; readonly plan: StackPlan },
  unedited: StackPlan,
): readonly Step[] {
  const others = new Map(unedited.services.map((step) => [step.wanted.name, step]));
  const changes = plan.services.flatMap((step) => {
    const other = others.get(step.wanted.name);
    const shared = other === undefined ? [] : listShared(step, other);
    return shared.length === 0 ? [] : `${step.wanted.name} (${shared.join(", ")})`;
  });
  if (changes.length === 0) return [];
  const text = `apart from your draft, this deployment changes ${nameSome(changes)}`;
  const remedy =
    "to keep what is running, cancel, and change those settings back in the files or the variables";
  if (!hasSetback(input, plan.stack)) return [{ kind: "warning", text, remedy }];
  const name = nameRisk("revert", plan.stack, "rollback");
  return [
    {
      kind: "risk",
      name,
      text: `${text}, which may bring back a release that has failed or was rolled back`,
      remedy,
    },
  ];
}

function listShared(step: ServiceStep, other: ServiceStep): readonly string[] {
  if (step.kind === "keep" || other.kind === "keep") return [];
  if (step.kind === "create") return ["new service"];
  const edited = new Set(listSettings(toPlannedSpec(other), step.spec).map(({ field }) => field));
  return listSettings(step.service.spec, step.spec)
    .filter(({ field }) => !edited.has(field))
    .map(describeField);
}

/** Each variable counts as a setting of its own. */
function listSettings(before: ServiceSpec, after: ServiceSpec): readonly FieldChange[] {
  return listFieldChanges(before, after).flatMap((change) =>
    change.field.endsWith("environment") && change.remark
      ? change.remark.split(", ").map((name) => ({ field: `${change.field} ${name}` }))
      : change,
  );
}

function hasSetback({ history, present }: PlanInput, stack: string): boolean {
  const latest = history.at(-1);
  return (
    ["failed", "rolled back"].includes(latest?.outcome ?? "") ||
    targetOf(latest) !== undefined ||
    ofStack(present.services, stack).some((it) => it.updateStatus?.state.startsWith("ROLLBACK"))
  );
}
