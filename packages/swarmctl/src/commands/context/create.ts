import { usageError } from "../../base/errors.ts";
import { type AnyCommand, defineCommand } from "../../operations/command/define-command.ts";
import { type ContextFlags, contextFlags, readSwarmFlags } from "./context-flags.ts";
import { switchContext } from "./use.ts";

export const contextCreate: AnyCommand = defineCommand<ContextFlags & { readonly use: boolean }>({
  summary: "Create a context for connecting to a swarm",
  examples: [
    [
      "Connect to a manager over SSH",
      "swarmctl context create production --use --host ssh://root@host-1",
    ],
    [
      "Connect with a credential from 'swarmctl user add'",
      "swarmctl context create production --use --credential-file me.credential",
    ],
  ],
  argument: { name: "name" },
  flags: { ...contextFlags, use: { kind: "switch", summary: "make it the current context" } },
  async run(context, { names: [name], flags }) {
    const swarm = await readSwarmFlags(context, flags);
    if (swarm === undefined) {
      const remedy = "add --host or --credential-file";
      throw usageError(`cannot create context ${name}`, "no manager was specified", remedy);
    }
    await context.contexts.create(name, { ...swarm, description: flags.description ?? "" });
    if (flags.use === true) await switchContext(context, name);
    else context.write(`${name}\n`);
  },
});
