import { parseTail } from "../../base/parse/tail.ts";
import { type LogFlags, logFlags } from "../../cli/flags/log-flags.ts";
import { selectServices, showLogSearch } from "../../cli/print/show-log-search.ts";
import { showServiceLogs } from "../../cli/print/show-logs.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  type CommandInput,
  defineCommand,
} from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";

export const serviceLogs: AnyCommand = defineCommand<LogFlags>({
  summary: "Show the logs of services",
  examples: [
    [
      "Show the last 100 lines, and follow new ones",
      "swarmctl service logs --follow --tail 100 web",
    ],
    ["Search the last three days", "swarmctl service logs --since 3d --grep ERROR web"],
  ],
  argument: { name: "service", completes: "service", isVariadic: true },
  flags: logFlags,
  async run(given, input) {
    const { context, names, flags } = await readLetterN(given, input);
    const what = names.join(", ");
    if (await showLogSearch(context, { what, flags, select: () => selectServices(context, names) }))
      return;
    const serviceIds: string[] = [];
    for (const name of names) serviceIds.push((await findService(context, name)).id);
    await showServiceLogs(context, serviceIds, { what, flags });
  },
});

type Input = Pick<CommandInput<LogFlags>, "names" | "flags">;

/**
 * Supports Docker's `-n 2` for `--tail 2`. In swarmctl, `-n` is the global `--no-resolve` flag, so the number is parsed
 * as a service name. It is treated as a line count if there is another name and no service has that name.
 */
async function readLetterN(
  context: CommandContext,
  { names, flags }: Input,
): Promise<Input & { readonly context: CommandContext }> {
  const lines = names.find((name) => parseTail(name).ok) ?? "";
  const [first, ...others] = names.filter((name) => name !== lines);
  const tail = parseTail(lines);
  const asTyped = { context, names, flags };
  if (context.resolvesNames || !tail.ok || first === undefined) return asTyped;
  const { services } = await context.client.call("ListServices", { filters: { names: [lines] } });
  if (services.length > 0) return asTyped;
  return {
    context: { ...context, resolvesNames: true },
    names: [first, ...others],
    flags: { ...flags, tail: tail.value },
  };
}
