import { type AnyCommand, defineCommand } from "../../define-command.ts";
import { findTask } from "../find-object.ts";
import { type LogFlags, logFlags } from "../log-flags.ts";
import { showLogs } from "../show-logs.ts";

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
