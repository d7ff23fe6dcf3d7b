import { submit } from "../../operations/admission.ts";
import { adviseRestore } from "../../operations/backups/advise-restore.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { removeEach } from "../../operations/remove-each.ts";
import { hasProtectedData } from "../../operations/rollout/stopping-tasks.ts";
import { awaitGone } from "../../stack/apply/await-gone.ts";

export const serviceRemove: AnyCommand = defineCommand<{ readonly detach: boolean }>({
  summary: "Remove services and their tasks",
  argument: { name: "service", completes: "service", isVariadic: true },
  flags: {
    detach: {
      kind: "switch",
      short: "d",
      summary: "do not wait for tasks with protected data to stop",
    },
  },
  async run(context, { names, flags }) {
    const awaitedIds: string[] = [];
    await removeEach(context, names, async (wanted) => {
      const { id: serviceId, spec } = await findService(context, wanted);
      const filters = { serviceIds: [serviceId] };
      const { tasks } = await context.client.call("ListTasks", { filters });
      await submit(context, "RemoveService", { serviceId });
      if (tasks.some(hasProtectedData)) awaitedIds.push(serviceId);
      await adviseRestore(context, spec.annotations.name, [spec.annotations.name]);
    });
    if (flags.detach !== true) await awaitGone(context, awaitedIds);
  },
});
