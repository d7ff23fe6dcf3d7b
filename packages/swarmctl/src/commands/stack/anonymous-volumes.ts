// Compose keeps a service's anonymous volumes, but a task of an unprotected service takes its own with it. A deployment
// says so when such a volume first appears, and again before it replaces a task that has files in one.

import type { Finding, ServiceSpec } from "@swarmkit/proto/types";
import { roleOf } from "@swarmkit/spec/data-model";
import { pathKeyOf, toWrittenMounts } from "@swarmkit/spec/kept-mounts";
import { toWarning } from "@swarmkit/spec/local-data-operations";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type Sample,
  sampleImageVolumes,
  toUnaskedWarning,
} from "../../operations/local-data/check-image-volumes.ts";
import {
  adviseLabel,
  describeAnonymous,
  isProtected,
  type Replacement,
  toTarget,
} from "../../operations/local-data/discarded-volumes.ts";
import { describeNewWaits } from "../../stack/check/describe-waits.ts";
import type { Prepared } from "../../stack/check/plan-and-check.ts";
import type { StackPlan } from "../../stack/plan/plan.ts";

/** Returns the existing services whose tasks the plan replaces or removes. */
export function listReplacements({ input, plan }: Prepared): readonly Replacement[] {
  const pruned = input.present.services.filter(({ spec }) =>
    plan.removals.some(({ kind, name }) => kind === "service" && name === spec.annotations.name),
  );
  const replaced = plan.services.flatMap((step) =>
    step.kind === "replace" || (step.kind === "update" && step.changes.replacesTasks)
      ? { before: step.service.spec, after: step.spec }
      : [],
  );
  return [...replaced, ...pruned.map(({ spec }) => ({ before: spec, after: undefined }))];
}

/** The volumes that the files add are known before the deployment, even if it does not wait or starts no task. */
export async function findDeclaredVolumes(
  context: CommandContext,
  { services }: StackPlan,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  for (const step of services) {
    if (step.kind === "keep") continue;
    const before = step.kind === "create" ? [] : listDeclared(step.service.spec);
    const targets = listDeclared(step.spec).filter((target) => !before.includes(target));
    if (targets.length > 0 && !(await isProtected(context, step.spec)))
      findings.push(...describeAdded(step.spec, targets));
  }
  return findings;
}

/** An image's volumes are known only once a task runs. One inside a named volume has a warning of its own. */
export async function findNewImageVolumes(
  context: CommandContext,
  { services }: StackPlan,
  before: Sample,
): Promise<readonly Finding[]> {
  const specs = services.flatMap((step) =>
    step.kind === "keep" || (step.kind === "update" && !step.changes.replacesTasks)
      ? []
      : step.spec,
  );
  const after = await sampleImageVolumes(
    context,
    specs.map(({ annotations }) => annotations.name),
  );
  context.report(describeNewWaits(specs, before.keeping, after.keeping));
  return specs.flatMap((spec) => {
    const { name } = spec.annotations;
    const listTargets = (volumes: Sample["volumes"]): readonly string[] =>
      volumes.filter(({ task }) => task.serviceAnnotations.name === name).map(toTarget);
    const known = listTargets(before.volumes);
    const all = listTargets(after.volumes.filter((it) => !it.outerVolume));
    const isUnknown = after.unasked.some((task) => task.serviceAnnotations.name === name);
    if (all.length === 0 && isUnknown) return { ...toUnaskedWarning(name), remedy: "" };
    const added = [...new Set(all)].filter((target) => !known.includes(target));
    return describeAdded(spec, added);
  });
}

function describeAdded(spec: ServiceSpec, targets: readonly string[]): readonly Finding[] {
  return targets
    .filter((target) => roleOf(spec, { target }) !== "scratch")
    .map((target) => describeAnonymous(spec.annotations.name, target))
    .map((what) =>
      toWarning(
        "dropped-volume",
        what,
        `${what} loses its data with every restart or update, unlike under Compose`,
        adviseLabel("its data"),
      ),
    );
}

function listDeclared({ task }: ServiceSpec): readonly string[] {
  return toWrittenMounts(task.container?.mounts ?? [])
    .filter(({ source, type }) => type === "VOLUME" && source === "")
    .map(({ target }) => pathKeyOf(target));
}
