// Lets the commands for services and tasks take the names from the Compose file, such as `web` for `shop_web`.

import type { Service } from "@swarmkit/proto/types";
import { stackOf } from "@swarmkit/spec/stack";
import { CliError } from "../../base/errors.ts";
import { serviceName } from "../../format/names.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { AnyCommand, CommandInput } from "../../operations/command/define-command.ts";
import { tellSwarm } from "../../operations/name-swarm.ts";

/**
 * A command that cannot be undone needs the full name. So do `service inspect` and `service update`, whose failure tells
 * scripts to create a service of that name.
 */
export const shortNameCommands: Readonly<Record<"changing" | "reading", readonly string[]>> = {
  reading: [
    ...["service history", "service logs", "service ps", "task logs", "task stats", "task why"],
    ...["job logs", "job ls", "job wait", "image outdated", "port-forward", "backup ls"],
  ],
  changing: [
    ...["service pause", "service promote", "service resume", "service rollback", "service run"],
    ...["service scale", "task debug", "task exec", "job run", "backup run", "backup verify"],
  ],
};

type Input = CommandInput<Record<string, unknown>>;

/** A service that has exactly the given name takes precedence over the project's. */
export async function expandShortNames(
  context: CommandContext,
  { command, input, name }: Readonly<{ command: AnyCommand; input: Input; name: string }>,
): Promise<Input> {
  const isChange = shortNameCommands.changing.includes(name);
  const words = command.argument === undefined ? input.more : input.names;
  if (words.length === 0 || !(isChange || shortNameCommands.reading.includes(name))) return input;
  const { findProject } = await import("../../stack/project/find-project.ts");
  // These commands have always worked beside a broken Compose file.
  const project = await findProject(context).catch((error: unknown) => {
    if (!(error instanceof CliError)) throw error;
  });
  if (project === undefined) return input;
  // A slot or a count may follow, as in `web.2` and `web=3`.
  const keys = words.map((word) => word.replace(/[.=].*/s, "")).filter((key) => key !== "");
  const names = [...keys, ...keys.map(project.toName)];
  if (names.length === 0) return input;
  const { services } = await context.client.call("ListServices", { filters: { names } });
  const expand = (key: string): string => {
    const isMeant = (it: Service): boolean =>
      serviceName(it) === project.toName(key) && stackOf(it) === project.stack;
    const isTaken = services.some((it) => serviceName(it) === key);
    return !isTaken && services.some(isMeant) ? project.toName(key) : key;
  };
  const [first = "", ...others] = words.map((word) => word.replace(/^[^.=]+/, expand));
  if (isChange && input.flags["quiet"] !== true && keys.some((key) => expand(key) !== key))
    tellSwarm(context, `Stack ${project.stack}`);
  return { ...input, [words === input.more ? "more" : "names"]: [first, ...others] };
}
