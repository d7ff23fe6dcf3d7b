import { type LogFlags, logFlags } from "../../flags/log-flags.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { showServiceLogs } from "../../output/show-logs.ts";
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
