// `--dry-run` for the commands that start, stop or move tasks. The leader computes the plan.
import type { DeepPartial, PlannedChange, Service, ServiceSpec } from "@swarmkit/proto/types";
import { isUnknownCall } from "../client/rpc-error.ts";
import type { CommandContext } from "../context.ts";
import type { FlagRecords, FlagValues } from "../define-command.ts";
import { CliError, CommandExit, exitCodes, usageError } from "../errors.ts";
import { formatTaskPlan } from "../format/task-plan.ts";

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

/** Throws CliError of the kind `failed` if the leader cannot compute plans. */
export async function showTaskPlan(
  { client, write }: CommandContext,
  { exitCode }: FlagValues<DryRunFlags>,
  changes: readonly DeepPartial<PlannedChange>[],
): Promise<void> {
  const plan = await client.call("PlanChanges", { changes }).catch((cause: unknown) => {
    if (!isUnknownCall(cause)) throw cause;
    const parts = {
      what: "cannot show what would happen to the tasks",
      why: "the leader cannot compute plans",
      remedy: "upgrade the managers",
    };
    throw new CliError("failed", parts, { cause });
  });
  write(formatTaskPlan(plan));
  if (exitCode !== true || (plan.tasks.length === 0 && !plan.partial)) return;
  throw new CommandExit(
    (plan.counts["WAIT"] ?? 0) > 0 ? exitCodes["not-converged"] : changesExitCode,
  );
}

export function toUpdate(
  { id: serviceId }: Service,
  spec: ServiceSpec,
): DeepPartial<PlannedChange> {
  return { updateService: { serviceId, spec } };
}
