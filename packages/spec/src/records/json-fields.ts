// Parses the fields of records that hold JSON. An administrator can edit records, and an exception would stop every
// leader in turn, so any text is tolerated.
import { getCodec } from "@swarmkit/proto";
import type { MessageTypes } from "@swarmkit/proto/types";
import type { FieldCodec } from "./record-kind.ts";

type Fields = Readonly<Record<string, unknown>>;

/** `convert` must accept any value. It gets undefined for a missing label or invalid JSON. */
export function json<T>(convert: (value: unknown) => T): FieldCodec<T> {
  return { parse: (text = "") => convert(parseJson(text)), format: JSON.stringify };
}

/** `JSON.parse` accepts a nesting that makes `JSON.stringify` overflow the stack. */
const depthMax = 64;

/** Returns undefined for invalid JSON. */
export function parseJson(text: string): unknown {
  try {
    const value: unknown = JSON.parse(text);
    return isDeeperThan(depthMax, value) ? undefined : value;
  } catch {
    return undefined;
  }
}

/** Returns undefined if the text is damaged. The round trip gives every field its type. */
export function parseMessage<Name extends keyof MessageTypes>(
  name: Name,
  text: string,
): MessageTypes[Name] | undefined {
  const codec = getCodec(name);
  try {
    return codec.decode(codec.encode(codec.create(JSON.parse(text))));
  } catch {
    return undefined;
  }
}

export function parseStringMap(text: string): Readonly<Record<string, string>> {
  return toStringMap(parseJson(text));
}

export function toStringMap(value: unknown): Readonly<Record<string, string>> {
  const entries = Object.entries(isObject(value) ? value : {});
  return Object.fromEntries(
    entries.map(([key, it]) => [key, typeof it === "string" ? it : JSON.stringify(it)]),
  );
}

/** Omits the values that are not numbers. */
export function toNumberMap(value: unknown): Readonly<Record<string, number>> {
  const entries = Object.entries(isObject(value) ? value : {});
  return Object.fromEntries(
    entries.filter((it): it is [string, number] => typeof it[1] === "number"),
  );
}

/** Returns the items of a list that have every field of `example`, with the same type. */
export function selectLike<T extends object>(list: unknown, example: T): readonly (T & Fields)[] {
  const fields = Object.entries(example);
  return (Array.isArray(list) ? list : []).filter(
    (item) => isObject(item) && fields.every(([name, value]) => typeof item[name] === typeof value),
  );
}

function isDeeperThan(depth: number, value: unknown): boolean {
  return (
    isObject(value) &&
    (depth === 0 || Object.values(value).some((it) => isDeeperThan(depth - 1, it)))
  );
}

function isObject(value: unknown): value is Fields {
  return typeof value === "object" && value !== null;
}
