import { type LogFlags, logFlags } from "../../flags/log-flags.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { findTask } from "../../operations/find-object.ts";
import { showLogs } from "../../output/show-logs.ts";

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
