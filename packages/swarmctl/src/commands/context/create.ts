import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import type { StoredContext } from "../../client/contexts/context-store.ts";
import { contextFlags } from "./context-flags.ts";

export const contextCreate: AnyCommand = defineCommand<StoredContext>({
  summary: "Create a context for connecting to a manager",
  argument: { name: "name" },
  flags: { ...contextFlags, host: { ...contextFlags.host, isRequired: true } },
  async run({ contexts, write }, { names: [name], flags: { host = "", description = "" } }) {
    await contexts.create(name, { host, description });
    write(`${name}\n`);
  },
});
