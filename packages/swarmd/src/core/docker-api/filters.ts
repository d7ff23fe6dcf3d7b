// Docker API list filters. Each key has values of which any one must match, except for labels, which must all match.
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";

export type Filters = ReadonlyMap<string, readonly string[]>;

/** Maximum number of filter values in one request. */
const valuesMax = 10_000;

/**
 * Parses the `filters` parameter. Go clients send `{"label":{"a=b":true}}`, and others send `{"label":["a=b"]}`. If
 * `known` is given, other keys are rejected.
 */
export function readFilters(text: string | null, known?: readonly string[]): Outcome<Filters> {
  if (text === null || text === "") return succeed(new Map());
  const entries = readEntries(text);
  if (entries === undefined) {
    return refuse(
      "invalid-argument",
      `invalid filter: ${text.slice(0, 100)} does not have the form {"KEY":["VALUE"]}`,
    );
  }
  const unknown = entries.find(([key]) => known !== undefined && !known.includes(key));
  if (unknown !== undefined) return refuse("invalid-argument", `invalid filter '${unknown[0]}'`);
  // A key without values filters nothing.
  return succeed(new Map(entries.filter(([, values]) => values.length > 0)));
}

function readEntries(text: string): readonly (readonly [string, readonly string[]])[] | undefined {
  const filters = parseObject(text);
  if (filters === undefined) return undefined;
  const entries = Object.entries(filters).map(
    ([key, values]) => [key, readValues(values)] as const,
  );
  const count = entries.reduce((sum, [, values]) => sum + (values?.length ?? Infinity), 0);
  if (count > valuesMax) return undefined;
  return entries.map(([key, values = []]) => [key, values]);
}

function parseObject(text: string): object | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function readValues(values: unknown): readonly string[] | undefined {
  if (values === null) return [];
  if (Array.isArray(values))
    return values.every((value) => typeof value === "string") ? values : undefined;
  return isObject(values) ? Object.keys(values) : undefined;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

/** Converts label filters to the Control API's form, in which an empty value matches any value. */
export function readLabels(filters: Filters, key = "label"): Readonly<Record<string, string>> {
  return Object.fromEntries((filters.get(key) ?? []).map(splitLabel));
}

function splitLabel(text: string): readonly [key: string, value: string] {
  const at = text.indexOf("=");
  return at === -1 ? [text, ""] : [text.slice(0, at), text.slice(at + 1)];
}

/** Whether the labels match a `key` or `key=value` filter. */
export function hasLabel(labels: Readonly<Record<string, string>>, asked: string): boolean {
  const [key, value] = splitLabel(asked);
  return Object.hasOwn(labels, key) && (value === "" || labels[key] === value);
}

/** Whether the filter is absent or contains the value. */
export function matches(filters: Filters, key: string, value: string): boolean {
  return filters.get(key)?.includes(value) ?? true;
}

/** Whether the filter is absent or contains a prefix of one of the values. */
export function matchesPrefix(
  filters: Filters,
  key: string,
  ...values: readonly string[]
): boolean {
  const prefixes = filters.get(key);
  if (prefixes === undefined) return true;
  return prefixes.some((prefix) => values.some((value) => value.startsWith(prefix)));
}

/**
 * Whether the filter is absent or contains a substring of the value. `^` and `$` anchor the match. Other regular
 * expression syntax, which Docker supports, is treated literally, because a crafted pattern could hang the manager.
 */
export function matchesPart(filters: Filters, key: string, value: string): boolean {
  const marked = `^${value}$`;
  return filters.get(key)?.some((part) => marked.includes(part)) ?? true;
}
