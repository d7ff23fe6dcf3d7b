import type { Service } from "@swarmkit/proto/types";
import { CliError } from "../../base/errors.ts";
import { type DryRunFlags, isDryRun, showTaskPlan } from "../../cli/flags/dry-run.ts";
import { type WaitFlags, waitAsFlagged } from "../../cli/flags/wait-flags.ts";
import { submit } from "../../operations/admission.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import { findChanges } from "../../operations/diff/find-changes.ts";
import { type MessageFlag, recordMessage } from "../../operations/history/messages.ts";
import { toRollback } from "../../operations/service/rollback.ts";

/** Reverts a service to its previous spec. */
export async function rollBack(
  context: CommandContext,
  service: Service,
  flags: FlagValues<DryRunFlags & MessageFlag & WaitFlags>,
): Promise<void> {
  checkPreviousSpec(service);
  const request = toRollback(service);
  if (isDryRun(flags)) return await showTaskPlan(context, flags, [{ updateService: request }]);
  const response = await submit(context, "UpdateService", request);
  context.report([], { write: `${response.service?.id ?? service.id}\n` });
  await recordMessage(context, flags, service, response.service);
  const { fields } = findChanges(service.spec, response.service?.spec ?? service.spec);
  // The last good version may be several changes back, and have earlier secrets.
  if (flags.quiet !== true && fields.length > 0)
    context.report({ kind: "info", text: `Rolling back: ${fields.join(", ")}` });
  await waitAsFlagged(context, flags, { service: response.service, isRollback: true });
}

/** The manager would refuse too, but could not say why the previous spec is gone. */
function checkPreviousSpec({ previousSpec, spec, updateStatus }: Service): void {
  if (previousSpec !== undefined || !updateStatus?.state.startsWith("ROLLBACK")) return;
  const { name } = spec.annotations;
  throw new CliError("failed", {
    what: `service ${name} does not have a previous spec`,
    why: "its failed update has already been rolled back automatically",
    remedy: `deploy a fix; to go further back, choose a revision from 'swarmctl service history ${name}' and pass it to --to`,
  });
}
