import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import type { FlagRecords } from "../../cli/command/define-command.ts";
import { value } from "../../cli/flags/flag-records.ts";
import { noComma } from "../../cli/parse/commas.ts";
import { parseText } from "../../cli/parse/text.ts";
import type { StoredContext } from "../../client/contexts/context-store.ts";
import { parseManagerPlace } from "../../client/ssh/manager-place.ts";

export const contextFlags: FlagRecords<StoredContext> = {
  // A list, so that a second manager is rejected instead of replacing the first.
  host: {
    kind: "list",
    placeholder: "url",
    summary: "address of the manager, for example ssh://me@manager",
    commas: noComma,
    parse: parseOneHost,
  },
  description: value("text", "description of the context", parseText),
};

/** Validates the address and returns it exactly as typed. */
function parseOneHost([text = "", ...others]: readonly string[]): Parsed<string> {
  if (others.some((other) => other !== text)) {
    return refuse("a context has only one manager", "create one context for each manager");
  }
  const place = parseManagerPlace(text);
  return place.ok ? accept(text) : place;
}
