// Adds to a stack's plan what the deployment would do to the tasks.

import { getCodec } from "@swarmkit/proto";
import { CliError } from "../base/errors.ts";
import type { CommandContext } from "../cli/command/context.ts";
import type { FlagValues } from "../cli/command/define-command.ts";
import { type DryRunFlags, exitAsFlagged } from "../cli/flags/dry-run.ts";
import { RpcError } from "../client/rpc-error.ts";
import { toPrintable } from "../format/printable.ts";
import { formatTaskPlan } from "../format/task-plan.ts";
import { loadCheckedPlan } from "../operations/plan-data-loss.ts";
import { toRequests } from "./list-changes.ts";
import type { Prepared } from "./plan-and-check.ts";
import { withoutPlainData } from "./validate-changes.ts";

export async function showStackTasks(
  context: CommandContext,
  flags: FlagValues<DryRunFlags>,
  { changes, plan }: Prepared,
): Promise<void> {
  const early = changes.services.flatMap(toRequests);
  const removedIds = new Set(early.map(({ removeService }) => removeService?.serviceId));
  const pruned = plan.removals.filter(({ id, kind }) => kind === "service" && !removedIds.has(id));
  const isChange = early.length + pruned.length > 0;
  const keptIds = plan.services.flatMap((step) => (step.kind === "keep" ? [step.service.id] : []));
  const requests = [
    // A secret comparison is expected to be rejected when the data differs.
    ...[...changes.objects, ...changes.volumes]
      .map(({ request }) => request)
      .filter(({ updateSecret }) => updateSecret === undefined),
    ...early,
    ...pruned.map(({ id: serviceId }) => ({ removeService: { serviceId } })),
  ].map((request) => getCodec("PlannedChange").create(request));
  try {
    const tasks = await loadCheckedPlan(context, withoutPlainData(requests), { others: keptIds });
    // A stack that is up to date may still have tasks that find no node.
    if (isChange || tasks.tasks.length > 0) context.write(formatTaskPlan(tasks));
    exitAsFlagged(flags, tasks);
  } catch (error) {
    // The rest of the plan is valid, and scripts have relied on it since before managers could plan tasks.
    const isOptional =
      error instanceof RpcError || (error instanceof CliError && error.kind === "failed");
    if (!isOptional || flags.exitCode === true) throw error;
    if (isChange)
      context.tell(
        `Note: the plan lists no tasks: ${toPrintable(error instanceof CliError ? error.parts.why : error.message)}\n`,
      );
  }
}
