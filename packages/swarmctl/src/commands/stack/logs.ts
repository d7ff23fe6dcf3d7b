import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { type LogFlags, logFlags } from "../../cli/flags/log-flags.ts";
import { showServiceLogs } from "../../cli/print/show-logs.ts";
import { findStackServices } from "./find-stack.ts";

export const stackLogs: AnyCommand = defineCommand<LogFlags>({
  summary: "Show the logs of a stack",
  argument: { name: "stack" },
  flags: logFlags,
  async run(context, { names: [stack], flags }) {
    const services = await findStackServices(context, stack);
    if (services.length === 0) {
      context.tell(`Nothing found in stack: ${stack}\n`);
      return;
    }
    const serviceIds = services.map(({ id }) => id);
    await showServiceLogs(context, serviceIds, { what: stack, flags });
  },
});
