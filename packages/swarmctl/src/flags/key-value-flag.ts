import { beforeKeys } from "../args/commas.ts";
import { parseLabels } from "../args/key-values.ts";
import type { ListFlag } from "../framework/define-command.ts";

export type KeyValues = Readonly<Record<string, string>>;

/** A flag that takes key-value pairs, such as labels or driver options. */
export function keyValueFlag(summary: string): ListFlag<KeyValues> {
  return {
    kind: "list",
    placeholder: "key=value",
    summary,
    commas: beforeKeys,
    parse: parseLabels,
  };
}
