import { isJob } from "@swarmkit/spec";
import { usageError } from "../../base/errors.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { toNewService, toServiceChange } from "../../operations/diff/service-change.ts";
import { showRisks } from "../../operations/risks.ts";
import { loadCheckedPlan } from "../../operations/task-plan.ts";
import {
  nameStep,
  type RollbackStep,
  toChange,
  withReleases,
} from "../../stack/history/plan-rollback.ts";
import { applyRollback, prepareRollback } from "../../stack/history/roll-back.ts";
import { ofStack } from "../../stack/present.ts";
import { reportRelease } from "../../stack/report/release-report.ts";
import type { ChangeStep } from "../../view-model/steps.ts";
import { type Change, describeRemoval } from "./changes.ts";

export async function prepareStackRollback(
  context: CommandContext,
  stack: string,
  wanted: number | undefined,
): Promise<Change> {
  const rollback = await prepareRollback(context, stack, { to: wanted });
  const to = rollback.revision.number;
  const { present, risks, steps } = rollback;
  showRisks(context, risks);
  if (steps.length === 0)
    throw usageError(
      "nothing to roll back",
      `stack ${stack} already matches revision ${to}`,
      "choose another revision",
    );
  const removed = steps.flatMap((step) => (step.kind === "remove" ? [step.service] : []));
  for (const service of removed)
    context.report({ kind: "warning", text: describeRemoval(service) });
  // The version that is being replaced may still need the removed services, and only the client orders these steps.
  const isDetached = removed.length === 0 && context.conclude === undefined;
  const versions = ofStack(present.services, stack).map(
    ({ id, specVersion }) => `${id}:${specVersion?.index}`,
  );
  const requests = withReleases(steps).map((step) => toChange(step));
  context.report(steps.map(toStep));
  return {
    title: `Roll back stack ${stack} to revision ${to}`,
    message: `${isDetached ? "Rolling" : "Rolled"} back stack ${stack} to revision ${to}`,
    words: ["stack", "rollback", "--to", String(to), stack],
    isDestructive: removed.length > 0,
    resolved: [to, ...versions.sort()].join(),
    plan: () => loadCheckedPlan(context, requests, { isReviewed: true }),
    async apply() {
      reportRelease(context, "rollback", { detach: isDetached })({ stack, isUnchanged: false });
      await applyRollback(context, rollback, { isDetached, isQuiet: false });
    },
  };
}

function toStep(step: RollbackStep): ChangeStep {
  if (step.kind === "create") return toNewService(step.spec);
  if (step.kind === "remove")
    return { kind: "change", effect: "remove", type: "service", name: nameStep(step) };
  const remark = isJob(step.spec) ? "does not run again" : "";
  return { ...toServiceChange(step.service.spec, step.spec), remark };
}
