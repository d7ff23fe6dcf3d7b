import { CliError } from "../../base/errors.ts";
import { type LogFlags, logFlags } from "../../cli/flags/log-flags.ts";
import { type LogSearch, needsSearch, showLogSearch } from "../../cli/print/show-log-search.ts";
import { showServiceLogs } from "../../cli/print/show-logs.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { chooseStack } from "../../stack/project/find-project.ts";
import { findStackServices } from "./find-stack.ts";

export const stackLogs: AnyCommand = defineCommand<LogFlags>({
  summary: "Show the logs of a stack",
  examples: [
    ["Follow the logs of all services", "swarmctl stack logs --follow shop"],
    ["Search the last two hours", "swarmctl stack logs --since 2h --grep 'order 1234' shop"],
  ],
  moreArguments: [{ name: "stack" }],
  flags: logFlags,
  async run(context, { more: [name], flags }) {
    const stack = await chooseStack(context, name);
    const services = await findStackServices(context, stack);
    const serviceIds = services.map(({ id }) => id);
    const notFound = services.length === 0 ? stackNotFound(stack) : undefined;
    const select: LogSearch["select"] = async () => [
      { selector: { serviceIds, stacks: [stack] }, notFound },
    ];
    try {
      if (await showLogSearch(context, { what: stack, flags, select })) return;
    } catch (error) {
      // As in Docker, an empty stack is not an error, unless the user searches it.
      if (error !== notFound || needsSearch(flags)) throw error;
    }
    if (services.length === 0) {
      context.tell(`Nothing found in stack: ${stack}\n`);
      return;
    }
    await showServiceLogs(context, serviceIds, { what: stack, flags });
  },
});

function stackNotFound(stack: string): CliError {
  return new CliError("not-found", {
    what: `stack ${stack} not found`,
    why: "it has no services and no retained logs",
    remedy: "run 'swarmctl stack ls' to list stacks",
  });
}
