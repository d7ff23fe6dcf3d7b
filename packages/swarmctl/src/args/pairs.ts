import { accept, type Parsed, refuse } from "@swarmkit/spec/words";

export type Pair = readonly [key: string, value: string];

/** Parses `key=value` or `key` items as Docker does: the value is kept verbatim, and a missing value is empty. */
export function parsePairs(items: readonly string[]): Parsed<readonly Pair[]> {
  const pairs = items.map((item): Pair => {
    const equals = item.indexOf("=");
    const key = equals === -1 ? item : item.slice(0, equals);
    return [key.trim(), equals === -1 ? "" : item.slice(equals + 1)];
  });
  const isNameless = pairs.some(([key]) => key === "");
  return isNameless ? refuse("a key is missing", "use key=value") : accept(pairs);
}
