import { type WaitFlags, waitAsFlagged, waitFlags } from "../../flags/wait-flags.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findService } from "../../operations/find-object.ts";

export const serviceResume: AnyCommand = defineCommand<WaitFlags>({
  summary: "Resume a service's paused update",
  argument: { name: "service", completes: "service" },
  flags: waitFlags,
  async run(context, { names: [wanted], flags }) {
    const { id: serviceId } = await findService(context, wanted);
    const { service } = await context.client.call("ResumeUpdate", { serviceId });
    context.write(`${serviceId}\n`);
    const isRollback = service?.updateStatus?.state === "ROLLBACK_STARTED";
    await waitAsFlagged(context, flags, { service, isRollback });
  },
});
