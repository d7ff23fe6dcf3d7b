import { accept } from "@swarmkit/spec/parse";
import { usageError } from "../../base/errors.ts";
import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { noComma } from "../../cli/parse/commas.ts";
import { parseFillableVariables } from "../../cli/parse/environment.ts";
import { type ExecOptions, execute } from "../../operations/task/exec.ts";
import { findRunning } from "../../operations/task/find-running.ts";

export const taskExec: AnyCommand = defineCommand<ExecOptions>({
  summary: "Run a command in a task's container, on any node",
  argument: { name: "task", completes: "task" },
  moreArguments: [{ name: "command", isVariadic: true, endsFlags: true }],
  flags: {
    interactive: { kind: "switch", short: "i", summary: "attach standard input" },
    tty: { kind: "switch", short: "t", summary: "allocate a pseudo-TTY" },
    env: {
      kind: "list",
      short: "e",
      placeholder: "name=value",
      summary: "set an environment variable; a bare name takes its value from your shell",
      commas: noComma,
      parse: parseFillableVariables,
    },
    user: text("u", "user", "user name or ID, optionally as user:group"),
    workdir: text("w", "path", "working directory in the container"),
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
    const container = await findRunning(context, name);
    const isAttached = flags.detach !== true;
    const keyboard = isAttached ? await context.openKeyboard() : undefined;
    try {
      if (flags.tty === true && flags.interactive === true && keyboard?.isTerminal === false) {
        const remedy = "omit --tty, or run the command from a terminal";
        throw usageError("cannot use --tty", "standard input is not a terminal", remedy);
      }
      await execute(context, container, command, { keyboard, options: flags });
    } finally {
      keyboard?.close();
    }
  },
});

function text(short: string, placeholder: string, summary: string) {
  return { kind: "value", short, placeholder, summary, parse: accept<string> } as const;
}
