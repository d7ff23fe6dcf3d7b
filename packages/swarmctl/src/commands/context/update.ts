import { usageError } from "../../base/errors.ts";
import { type AnyCommand, defineCommand } from "../../cli/command/define-command.ts";
import { defaultContext, type StoredContext } from "../../client/contexts/context-store.ts";
import { contextFlags } from "./context-flags.ts";

export const contextUpdate: AnyCommand = defineCommand<StoredContext>({
  summary: "Change the manager or the description of a context",
  argument: { name: "context", completes: "context" },
  flags: contextFlags,
  async run({ contexts, write }, { names: [name], flags: { host, description } }) {
    const what = `cannot update context ${name}`;
    if (name === defaultContext) throw usageError(what, "it is built in", "create another context");
    if (host === undefined && description === undefined) {
      throw usageError(what, "no change was specified", "add --host or --description");
    }
    const stored = contexts.read(name);
    await contexts.replace(name, {
      host: host ?? stored.host,
      description: description ?? stored.description,
    });
    write(`${name}\n`);
  },
});
