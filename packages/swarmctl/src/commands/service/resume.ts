import { type WaitFlags, waitAsFlagged, waitFlags } from "../../cli/flags/wait-flags.ts";
import { submit } from "../../operations/admission.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";

export const serviceResume: AnyCommand = defineCommand<WaitFlags>({
  summary: "Resume a service's paused update",
  argument: { name: "service", completes: "service" },
  flags: waitFlags,
  async run(context, { names: [wanted], flags }) {
    const found = await findService(context, wanted);
    const serviceId = found.id;
    const { service } = await submit(context, "ResumeUpdate", { serviceId });
    context.report([], { write: `${serviceId}\n` });
    const isRollback = service?.updateStatus?.state === "ROLLBACK_STARTED";
    await waitAsFlagged(context, flags, { service, isRollback });
  },
});
