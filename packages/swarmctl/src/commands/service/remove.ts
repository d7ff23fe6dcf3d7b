import { submit } from "../../operations/admission.ts";
import { adviseRestore } from "../../operations/backups/advise-restore.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { removeEach } from "../../operations/remove-each.ts";

export const serviceRemove: AnyCommand = defineCommand<object>({
  summary: "Remove services and their tasks",
  argument: { name: "service", completes: "service", isVariadic: true },
  flags: {},
  async run(context, { names }) {
    await removeEach(context, names, async (wanted) => {
      const { id: serviceId, spec } = await findService(context, wanted);
      await submit(context, "RemoveService", { serviceId });
      await adviseRestore(context, spec.annotations.name, [spec.annotations.name]);
    });
  },
});
