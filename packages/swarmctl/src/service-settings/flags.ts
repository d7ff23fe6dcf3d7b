// Shorthand constructors for flag records.
import { type Parsed, parseEach } from "@swarmkit/spec/words";
import type { ListFlag, SwitchFlag, ValueFlag } from "../framework/define-command.ts";

export function toggle(summary: string, short?: string): SwitchFlag {
  return { kind: "switch", summary, ...(short !== undefined && { short }) };
}

export function value<T>(
  placeholder: string,
  summary: string,
  parse: (text: string) => Parsed<T>,
): ValueFlag<T> {
  return { kind: "value", placeholder, summary, parse };
}

export function list<T>(
  placeholder: string,
  summary: string,
  parse: ListFlag<T>["parse"],
): ListFlag<T> {
  return { kind: "list", placeholder, summary, parse };
}

export function each<T>(
  parse: (item: string) => Parsed<T>,
): (items: readonly string[]) => Parsed<readonly T[]> {
  return (items) => parseEach(items, parse);
}
