import type { Service } from "@swarmkit/proto/types";
import { findChanges } from "../../diff/find-changes.ts";
import { type DryRunFlags, isDryRun, showTaskPlan } from "../../flags/dry-run.ts";
import { type WaitFlags, waitAsFlagged } from "../../flags/wait-flags.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../framework/context.ts";
import type { FlagValues } from "../../framework/define-command.ts";
import { toRollback } from "../../operations/service/rollback.ts";

/** Reverts a service to its previous spec. */
export async function rollBack(
  context: CommandContext,
  service: Service,
  flags: FlagValues<DryRunFlags & WaitFlags>,
): Promise<void> {
  const request = toRollback(service);
  if (isDryRun(flags)) return await showTaskPlan(context, flags, [{ updateService: request }]);
  const response = await context.client.call("UpdateService", request);
  context.write(`${response.service?.id ?? service.id}\n`);
  const { fields } = findChanges(service.spec, response.service?.spec ?? service.spec);
  // The last good version may be several changes back, and have earlier secrets.
  if (flags.quiet !== true && fields.length > 0)
    context.tell(`${toPrintable(`Rolling back: ${fields.join(", ")}`)}\n`);
  await waitAsFlagged(context, flags, { service: response.service, isRollback: true });
}
