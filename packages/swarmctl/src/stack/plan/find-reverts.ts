// A plan lists the fields that change. These warnings name what a deployment takes away, which is easy to overlook there.
import type { Finding, ServiceSpec } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { toWarning } from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { toMs } from "../../format/time.ts";
import { nameOf, ofStack } from "../present.ts";
import { type DataObject, isVersionOf, listDataIds } from "./data-plan.ts";
import type { PlanInput, StackPlan } from "./plan.ts";

/** Leaves out the secrets for which the leader has raised one of the `risks`. */
export function findReverts(
  input: PlanInput,
  plan: StackPlan,
  risks: readonly Pick<Finding, "risk">[],
): readonly Finding[] {
  if (plan.isRedacted) return [];
  const rotations = findUndoneRotations(input, plan).filter(({ subject }) =>
    risks.every(({ risk }) => risk !== nameRisk("revert", plan.stack, `secret/${subject}`)),
  );
  return [...rotations, ...findPartialRotations(input, plan), ...findLostVariables(plan)];
}

/** A deployment of single services replaces a shared secret only for those. */
function findPartialRotations({ present, stack }: PlanInput, plan: StackPlan): readonly Finding[] {
  const others = ofStack(present.services, plan.stack).filter(
    (it) => stack.isPartial && plan.services.every(({ wanted }) => wanted.name !== nameOf(it)),
  );
  return plan.data.flatMap((step) => {
    const { kind, name } = step.wanted;
    if (kind !== "secret" || step.kind !== "create") return [];
    const old = present.secrets.filter((it) => isVersionOf(name, it));
    const users = others.filter(({ spec }) => old.some(({ id }) => listDataIds(spec).includes(id)));
    if (users.length === 0) return [];
    return toWarning(
      "partial-rotation",
      name,
      `another version of secret ${name} stays in use by ${nameSome(users.map(nameOf))}`,
      "to replace it everywhere, deploy all services",
    );
  });
}

/** The data in the files may be the very secret that has leaked. */
function findUndoneRotations({ history, present }: PlanInput, plan: StackPlan): readonly Finding[] {
  const used = ofStack(present.services, plan.stack).flatMap(({ spec }) => listDataIds(spec));
  return plan.data.flatMap((step) => {
    const { kind, name } = step.wanted;
    const objects: readonly DataObject[] = kind === "secret" ? present.secrets : present.configs;
    const rotated = objects.find(
      (it) =>
        isVersionOf(name, it) &&
        used.includes(it.id) &&
        isRotated(it, history) &&
        (step.kind === "create" || step.object.id !== it.id),
    );
    if (rotated === undefined) return [];
    return toWarning(
      "undone-rotation",
      name,
      `this deployment undoes the last update of ${kind} ${name}: it replaces ${nameOf(rotated)} with the data from the stack's files or variables`,
      "to keep the updated data, deploy with it",
    );
  });
}

/** A deployment first records the changes that other commands have made since the last one. */
function isRotated({ id, meta }: DataObject, history: PlanInput["history"]): boolean {
  const uses = history.map(({ specs = [] }) => specs.flatMap(listDataIds).includes(id));
  if (!uses.at(-1))
    return toMs(meta.updatedAt) > (toMs(history.at(-1)?.resource.meta.updatedAt) || Infinity);
  const before = uses.lastIndexOf(false);
  return before >= 0 && history[before + 1]?.cause === "other changes";
}

/** A name without a value sets nothing. */
function findLostVariables({ services }: StackPlan): readonly Finding[] {
  const listNames = ({ task }: ServiceSpec): readonly string[] =>
    (task.container?.env ?? []).flatMap((it) => (it.includes("=") ? it.split("=", 1) : []));
  return services.flatMap((step) => {
    if (step.kind !== "update") return [];
    const kept = new Set(listNames(step.spec));
    const lost = listNames(step.service.spec).filter((it) => !kept.has(it));
    if (lost.length === 0) return [];
    return toWarning(
      "removed-variable",
      step.wanted.name,
      `this deployment removes ${nameSome(lost)} from the environment of ${step.wanted.name}`,
      "if that is not intended, check the variables and the env files",
    );
  });
}
