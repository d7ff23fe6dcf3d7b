import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { type LogFlags, logFlags } from "../../cli/flags/log-flags.ts";
import { showLogs } from "../../cli/print/show-logs.ts";
import { findTask } from "../../operations/find-object.ts";

export const taskLogs: AnyCommand = defineCommand<LogFlags>({
  summary: "Show the logs of a task",
  argument: { name: "task", completes: "task" },
  flags: logFlags,
  async run(context, { names: [name], flags }) {
    const task = await findTask(context, name);
    const selector = { serviceIds: [], nodeIds: [], taskIds: [task.id] };
    await showLogs(context, { what: name, selector, tasks: [task], flags });
  },
});
