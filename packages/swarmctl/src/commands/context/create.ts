import type { StoredContext } from "../../contexts/context-store.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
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
