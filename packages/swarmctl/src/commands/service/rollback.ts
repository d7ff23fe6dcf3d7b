import { type DryRunFlags, dryRunFlags, isDryRun, showTaskPlan } from "../../flags/dry-run.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../flags/wait-flags.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { revisionFlag } from "../../history/revision-flag.ts";
import { findService } from "../../operations/find-object.ts";
import { findTarget, restoreService, toRestore } from "../../operations/service/rollback.ts";
import { rollBack } from "./roll-back.ts";

interface Flags extends DryRunFlags, WaitFlags {
  readonly to: number;
}

export const serviceRollback: AnyCommand = defineCommand<Flags>({
  summary: "Revert a service to its previous configuration, or to an earlier revision",
  argument: { name: "service", completes: "service" },
  flags: { to: revisionFlag, ...dryRunFlags, ...waitFlags },
  async run(context, { names: [wanted], flags }) {
    const service = await findService(context, wanted);
    if (flags.to === undefined) return await rollBack(context, service, flags);
    const target = await findTarget(context, service, flags.to);
    if (isDryRun(flags))
      return await showTaskPlan(context, flags, [{ restoreService: toRestore(service, target) }]);
    const response = await restoreService(context, service, target);
    context.write(`${service.id}\n`);
    await waitAsFlagged(context, flags, response);
  },
});
