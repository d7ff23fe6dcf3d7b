import { usageError } from "../../base/errors.ts";
import {
  type ContainerFlags,
  containerFlags,
  processFlags,
} from "../../cli/flags/process-flags.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { checkTerminal, type ExecOptions, execute } from "../../operations/task/exec.ts";
import { findRunning } from "../../operations/task/find-running.ts";

export const taskExec: AnyCommand = defineCommand<ExecOptions & ContainerFlags>({
  summary: "Run a command in a task's container, on any node",
  examples: [
    ["Open a shell in the first replica", "swarmctl task exec -it web.1 sh"],
    [
      "Send a file to a command's standard input",
      "swarmctl task exec -i db psql -U postgres < dump.sql",
    ],
  ],
  argument: { name: "task", completes: "task" },
  moreArguments: [{ name: "command", isVariadic: true, endsFlags: true }],
  flags: {
    ...containerFlags,
    ...processFlags,
    detach: { kind: "switch", short: "d", summary: "run the command in the background" },
    privileged: { kind: "switch", summary: "give the command extended privileges" },
  },
  async run(context, { names: [name], more: command, flags }) {
    if (command.length === 0) {
      throw usageError(
        "the command is missing",
        `there is nothing to run in ${name}`,
        "add it after the task",
      );
    }
    const container = await findRunning(context, name, flags.container);
    const isAttached = flags.detach !== true;
    const keyboard = isAttached ? await context.openKeyboard() : undefined;
    try {
      if (keyboard !== undefined) checkTerminal(keyboard, flags);
      await execute(context, container, command, { keyboard, options: flags });
    } finally {
      keyboard?.close();
    }
  },
});
