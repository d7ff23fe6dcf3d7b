import type { CommandContext } from "../../operations/command/context.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";

/** Environment variables that override the current context. */
const variables = ["SWARM_HOST", "SWARM_SOCKET", "SWARM_CREDENTIAL", "SWARM_CONTEXT"];

export const contextUse: AnyCommand = defineCommand<object>({
  summary: "Set the current context",
  argument: { name: "context", completes: "context" },
  flags: {},
  run: (context, { names: [name] }) => switchContext(context, name),
});

export async function switchContext(
  { contexts, environment, tell, write }: CommandContext,
  name: string,
): Promise<void> {
  await contexts.use(name);
  write(`${name}\n`);
  const other = variables.find((variable) => environment[variable]);
  if (other !== undefined) tell(`Note: $${other} is set and overrides the current context\n`);
}
