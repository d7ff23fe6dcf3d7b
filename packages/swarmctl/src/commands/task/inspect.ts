import type { Task } from "@swarmkit/proto/types";
import { defineInspect } from "../../cli/print/inspect-output.ts";
import { formatTable } from "../../format/table.ts";
import { formatTask } from "../../format/tasks/inspect-task.ts";
import { toSlotTable } from "../../format/tasks/task-table.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { AnyCommand } from "../../operations/command/define-command.ts";
import { findTask } from "../../operations/find-object.ts";
import { loadNodeNames, loadServiceNames } from "../../operations/load-names.ts";

export const taskInspect: AnyCommand = defineInspect({
  kind: "task",
  summary: "Show details of tasks and the history of their slots",
  find: findTask,
  makeText: formatWithParents,
  toDocker: ({ toDockerTask }, task) => toDockerTask(task),
});

async function formatWithParents(task: Task, context: CommandContext): Promise<string> {
  const filters = { serviceIds: [task.serviceId] };
  const [{ tasks }, serviceNames, nodeNames] = await Promise.all([
    context.client.call("ListTasks", { filters }),
    loadServiceNames(context),
    loadNodeNames(context),
  ]);
  const summary = formatTask(task, { serviceNames, nodeNames });
  const sameSlot = tasks.filter(({ slot }) => slot === task.slot);
  if (sameSlot.length === 0) return summary;
  const facts = { serviceNames, nodeNames, nowMs: context.nowMs };
  const parents = formatTable(toSlotTable(sameSlot, facts), context.widthMax);
  return `${summary}\n===> Task Parents\n${parents}`;
}
