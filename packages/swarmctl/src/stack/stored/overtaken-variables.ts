// Earlier releases of swarmctl deploy a new value without storing it, which makes the stored one the stale copy. The
// leader sees no change of a variable then, and only the client knows which ones the files use.

import type { ProjectVariable, ServiceSpec } from "@swarmkit/proto/types";
import { nameRisk } from "@swarmkit/spec/admission";
import { listMembers } from "@swarmkit/spec/pods";
import { toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Risk } from "../../operations/risks.ts";
import type { PlanInput, StackPlan } from "../plan/plan.ts";
import type { OpenProject } from "./open-project.ts";
import { findStoredProject } from "./variables.ts";

/** Returns a risk for each stored value that would replace what such a deployment has set since it was stored. */
export async function findOvertaken(
  { client }: CommandContext,
  { files, variables }: OpenProject,
  { history }: PlanInput,
  { services, stack }: StackPlan,
): Promise<readonly Risk[]> {
  const updates = services.filter((step) => step.kind === "update" || step.kind === "replace");
  if (variables.length === 0 || updates.length === 0) return [];
  const { supplied, taken } = files.loaded.variables;
  const isUsed = ({ name, value }: ProjectVariable): boolean =>
    value !== "" && [...taken, ...supplied].some((it) => it.name === name && it.value === value);
  const before = listValues(updates.map(({ service }) => service.spec));
  const changed = [...listValues(updates.map(({ spec }) => spec))].filter(
    ([key, value]) => before.has(key) && before.get(key) !== value,
  );
  const { versions } = await findStoredProject(client, stack);
  const past = history.map(({ specs = [] }) => listValues(specs));
  const risks = changed.flatMap(([key, next]) => {
    const current = before.get(key) ?? "";
    const origin = history.findLast(
      (_, index) => past[index]?.get(key) === current && past[index - 1]?.get(key) !== current,
    );
    if (origin?.cause !== "deploy" || versions.some((it) => it.revision === origin.number))
      return [];
    // A value that is new in this field may contain a variable's value by chance.
    const isReturn = past.some((values) => values.get(key) === next);
    return variables
      .filter(({ name }) => isReturn || key.endsWith(` ${name}`))
      .filter(({ value }) => next === value || (next.includes(value) && !current.includes(value)))
      .filter((it) => isUsed(it) && toMs(it.updatedAt) < origin.createdAt)
      .map(({ name }) => ({
        reason: `the stored variable ${name} would replace a newer value, which revision ${origin.number} deployed without storing it`,
        remedy: "store the current value with 'swarmctl stack env set'",
        risk: nameRisk("revert", stack, name),
      }));
  });
  return [...new Map(risks.map((it) => [it.risk, it])).values()];
}

/** Returns the images and the environment of all containers, by a key that is unique in the stack. */
function listValues(specs: readonly ServiceSpec[]): ReadonlyMap<string, string> {
  const values = new Map<string, string>();
  for (const { annotations, task } of specs)
    for (const { name, spec } of listMembers(task)) {
      const { env = [], image = "" } = spec.container ?? {};
      values.set(`${annotations.name} ${name}`, image.replace(/@.*/, ""));
      for (const entry of env) {
        const [variable, ...value] = entry.split("=");
        values.set(`${annotations.name} ${name} ${variable}`, value.join("="));
      }
    }
  return values;
}
