import { mayBeRunning } from "@swarmkit/spec";
import { savesSnapshots } from "@swarmkit/spec/data-model";
import { describeRefusedStop, readUnmountedDatabase } from "@swarmkit/spec/problems";
import { toPrintable } from "../../format/printable.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { findTask } from "../../operations/find-object.ts";
import { sendWithConsent } from "../../operations/local-data/requests.ts";
import { removeEach } from "../../operations/remove-each.ts";
import { hasProtectedData } from "../../operations/rollout/stopping-tasks.ts";

export const taskRemove: AnyCommand = defineCommand<object>({
  summary: "Remove tasks immediately; their services replace them",
  argument: { name: "task", completes: "task", isVariadic: true },
  flags: {},
  async run(context, { names }) {
    await removeEach(context, names, async (wanted) => {
      const task = await findTask(context, wanted);
      await sendWithConsent(context, { taskId: task.id }, `cannot remove task ${wanted}`, (it) =>
        context.client.call("RemoveTask", it),
      );
      const hasKeys = mayBeRunning(task) && hasProtectedData(task) && savesSnapshots(task.spec);
      const database = readUnmountedDatabase(task);
      if (database !== undefined)
        context.tell(
          `Warning: task ${task.id} loses its database in ${toPrintable(database)}; its node keeps an old copy, unless it has one of an earlier task and this task is recent; check with 'swarmctl volume ls --old'\n`,
        );
      else if (hasKeys || describeRefusedStop(task))
        context.tell(`Warning: task ${task.id} stops even if Redis cannot save its latest keys\n`);
    });
  },
});
