import { findHoldReason } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { type WaitFlags, waitAsFlagged, waitFlags } from "../../flags/wait-flags.ts";
import { adviseOnPause } from "../../format/explain-update.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findService } from "../../operations/find-object.ts";

export const serviceResume: AnyCommand = defineCommand<WaitFlags>({
  summary: "Resume a service's paused update",
  argument: { name: "service", completes: "service" },
  flags: waitFlags,
  async run(context, { names: [wanted], flags }) {
    const found = await findService(context, wanted);
    if (findHoldReason(found) === "staged") {
      throw new CliError("failed", {
        what: `cannot resume service ${wanted}`,
        why: "it waits for the other pre-deploy hooks of its stack",
        remedy: adviseOnPause(found),
      });
    }
    const serviceId = found.id;
    const { service } = await context.client.call("ResumeUpdate", { serviceId });
    context.write(`${serviceId}\n`);
    const isRollback = service?.updateStatus?.state === "ROLLBACK_STARTED";
    await waitAsFlagged(context, flags, { service, isRollback });
  },
});
