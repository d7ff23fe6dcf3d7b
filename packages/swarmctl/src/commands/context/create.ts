import { accept, type Parsed } from "@swarmkit/spec/words";
import { parseText } from "../../args/text.ts";
import { type AnyCommand, defineCommand } from "../../framework/define-command.ts";
import { parseManagerPlace } from "../../ssh/manager-place.ts";

interface Flags {
  readonly host: string;
  readonly description: string;
}

export const contextCreate: AnyCommand = defineCommand<Flags>({
  summary: "Create a context for connecting to a manager",
  argument: { name: "name" },
  flags: {
    host: {
      kind: "value",
      placeholder: "url",
      summary: "address of the manager, for example ssh://me@manager",
      isRequired: true,
      parse: checkPlace,
    },
    description: {
      kind: "value",
      placeholder: "text",
      summary: "description of the context",
      parse: parseText,
    },
  },
  async run({ contexts, write }, { names: [name], flags: { host = "", description = "" } }) {
    await contexts.create(name, { host, description });
    write(`${name}\n`);
  },
});

/** Validates the address and returns it exactly as typed. */
function checkPlace(text: string): Parsed<string> {
  const place = parseManagerPlace(text);
  return place.ok ? accept(text) : place;
}
