import type { DeepPartial, PlanChangesResponse, PlannedChange } from "@swarmkit/proto/types";
import { CommandExit, exitCodes, usageError } from "../../base/errors.ts";
import { formatTaskPlan } from "../../format/tasks/task-plan.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagRecords, FlagValues } from "../../operations/command/define-command.ts";
import { describeTaskPlan, loadCheckedPlan, type PlanOptions } from "../../operations/task-plan.ts";

export interface DryRunFlags {
  readonly dryRun: boolean;
  readonly exitCode: boolean;
}

export const dryRunFlags: FlagRecords<DryRunFlags> = {
  dryRun: {
    kind: "switch",
    summary: "show which tasks would start, stop or move, and change nothing",
  },
  exitCode: {
    kind: "switch",
    summary:
      "with --dry-run, exit with 10 if tasks would change, and with 7 if one would find no node",
  },
};

const changesExitCode = 10;

/** Throws for `--exit-code` alone, because its user expects that nothing is changed. */
export function isDryRun({ dryRun, exitCode }: FlagValues<DryRunFlags>): boolean {
  if (dryRun === true || exitCode !== true) return dryRun === true;
  throw usageError(
    "--exit-code cannot be used alone",
    "it reports the result of a plan",
    "add --dry-run",
  );
}

export async function showTaskPlan(
  context: CommandContext,
  flags: FlagValues<DryRunFlags>,
  changes: readonly DeepPartial<PlannedChange>[],
  options: PlanOptions = {},
): Promise<void> {
  const plan = await loadCheckedPlan(context, changes, options);
  context.report(describeTaskPlan(plan), { write: formatTaskPlan(plan) });
  exitAsFlagged(flags, plan);
}

export function exitAsFlagged(
  { exitCode }: FlagValues<DryRunFlags>,
  { counts, partial, tasks }: Pick<PlanChangesResponse, "counts" | "partial" | "tasks">,
): void {
  if (exitCode !== true || (tasks.length === 0 && !partial)) return;
  throw new CommandExit((counts["WAIT"] ?? 0) > 0 ? exitCodes["not-converged"] : changesExitCode);
}
