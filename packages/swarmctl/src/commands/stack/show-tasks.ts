// Adds to a stack's plan what the deployment would do to the tasks.

import { CliError } from "../../base/errors.ts";
import { type DryRunFlags, exitAsFlagged } from "../../cli/flags/dry-run.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { formatTaskPlan } from "../../format/tasks/task-plan.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import { describeTaskPlan, loadCheckedPlan } from "../../operations/task-plan.ts";
import type { Prepared } from "../../stack/check/plan-and-check.ts";
import { listRequests, withoutPlainData } from "../../stack/check/validate-changes.ts";

export async function showStackTasks(
  context: CommandContext,
  flags: FlagValues<DryRunFlags>,
  { changes, input, plan }: Prepared,
): Promise<void> {
  // Hidden values decide which tasks are replaced.
  if (plan.isRedacted) return exitAsFlagged(flags, { counts: {}, partial: true, tasks: [] });
  const isChange =
    changes.services.length > 0 || plan.removals.some(({ kind }) => kind === "service");
  const keptIds = plan.services.flatMap((step) => (step.kind === "keep" ? [step.service.id] : []));
  const requests = listRequests({ ...input, changes, plan }).map(({ request }) => request);
  try {
    const tasks = await loadCheckedPlan(context, withoutPlainData(requests), {
      others: keptIds,
      stack: plan.stack,
      home: input.home ?? {},
      isReviewed: true,
    });
    // A stack that is up to date may still have tasks that find no node.
    if (isChange || tasks.tasks.length > 0)
      context.report(describeTaskPlan(tasks), { write: formatTaskPlan(tasks) });
    exitAsFlagged(flags, tasks);
  } catch (error) {
    // The rest of the plan is valid, and scripts have relied on it since before managers could plan tasks.
    const isOptional =
      error instanceof RpcError || (error instanceof CliError && error.kind === "failed");
    if (!isOptional || flags.exitCode === true) throw error;
    if (isChange)
      context.report({
        kind: "note",
        text: `the plan lists no tasks: ${error instanceof CliError ? error.parts.why : error.message}`,
      });
  }
}
