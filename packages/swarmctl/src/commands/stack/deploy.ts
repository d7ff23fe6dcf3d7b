import type { ServiceSpec } from "@swarmkit/proto/types";
import { type DryRunFlags, dryRunFlags, isDryRun } from "../../cli/flags/dry-run.ts";
import { type WaitFlags, waitFlags } from "../../cli/flags/wait-flags.ts";
import { confirmRemoval, type YesFlag, yesFlag } from "../../cli/flags/yes-flag.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagRecords,
} from "../../operations/command/define-command.ts";
import { type MessageFlag, messageFlag, toMessage } from "../../operations/history/messages.ts";
import { pushImage } from "../../operations/images/push-image.ts";
import { findNestedVolumes } from "../../operations/local-data/check-image-volumes.ts";
import { printFindings } from "../../operations/print-findings.ts";
import { applyPlan } from "../../stack/apply/apply.ts";
import type { Prepared } from "../../stack/check/plan-and-check.ts";
import { specsOf } from "../../stack/history/judge-revisions.ts";
import { formatPlan } from "../../stack/plan/format-plan.ts";
import type { StackPlan } from "../../stack/plan/plan.ts";
import { type PlanFlags, planFlags, withPreparedStack } from "../../stack/prepare.ts";
import { showStackTasks } from "./show-tasks.ts";

type Flags = PlanFlags & DryRunFlags & MessageFlag & WaitFlags & YesFlag;

const flagRecords: FlagRecords<Flags> = {
  ...planFlags,
  message: {
    ...messageFlag.message,
    summary: "describe the deployment in the history (default: the project's Git commit)",
  },
  ...dryRunFlags,
  dryRun: { kind: "switch", summary: "show the plan without changing anything" },
  ...yesFlag,
  ...waitFlags,
};

export const stackDeploy: AnyCommand = defineCommand<Flags>({
  summary: "Create or update a stack from Compose files",
  moreArguments: [{ name: "stack" }],
  flags: flagRecords,
  async run(context, { more: [name], flags }) {
    const isPlan = isDryRun(flags);
    await withPreparedStack(context, { flags, name }, async (prepared, images) => {
      const { plan } = prepared;
      if (flags.quiet !== true || isPlan) context.write(formatPlan(plan));
      if (flags.detach === true) warnOfUnorderedUpdates(context, plan);
      if (isPlan) return await showStackTasks(context, flags, prepared);
      if (flags.yes !== true) await askFirst(context, plan);
      const target = { stack: plan.stack, isBuild: true };
      for (const image of images) await pushImage(context, image, target, flags.quiet === true);
      const options = { isDetached: flags.detach === true, isQuiet: flags.quiet === true };
      const message = flags.message ?? toMessage(await context.describeCommit(prepared.input.dir));
      const specs = listPlannedSpecs(prepared);
      await applyPlan(context, prepared, options, { message, specs });
      if (!options.isDetached) printFindings(context, await findNestedVolumes(context, specs));
    });
  },
});

/** Includes the services that are not in the files, unless they are pruned. */
function listPlannedSpecs({ input, plan }: Prepared): readonly ServiceSpec[] {
  const specs = new Map(
    specsOf(input.present, plan.stack).map((spec) => [spec.annotations.name, spec]),
  );
  for (const step of plan.services)
    if (step.kind !== "keep") specs.set(step.wanted.name, step.spec);
  for (const { kind, name } of plan.removals) if (kind === "service") specs.delete(name);
  return [...specs.values()];
}

/** Managers enforce dependencies only when a service first starts. Ordering updates requires this command to wait. */
function warnOfUnorderedUpdates({ tell }: CommandContext, { services }: StackPlan): void {
  const changed = new Set(
    services.flatMap(({ kind, wanted }) => (kind === "keep" ? [] : [wanted.name])),
  );
  for (const step of services) {
    if (step.kind !== "update" || !step.changes.replacesTasks) continue;
    const { name, dependencies } = step.wanted;
    const awaited = [...dependencies].find(
      ([other, { condition }]) => condition !== "started" && changed.has(other),
    );
    if (awaited === undefined) continue;
    const remedy = "omit --detach to update services in depends_on order";
    tell(`Warning: ${name} is updated without waiting for ${awaited[0]}; ${remedy}\n`);
  }
}

/** On a terminal, asks for confirmation before anything is permanently removed. */
async function askFirst(context: CommandContext, { services, removals }: StackPlan): Promise<void> {
  const lost = [
    ...services.flatMap(({ kind, wanted }) => (kind === "replace" ? [wanted.name] : [])),
    ...removals.flatMap(({ name, isOldVersion }) => (isOldVersion === true ? [] : [name])),
  ];
  await confirmRemoval(context, lost, {
    what: "nothing was changed",
    remedy: "omit --prune to keep objects that are not in the Compose files",
  });
}
