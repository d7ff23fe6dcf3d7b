import type { GenericResource } from "@swarmkit/proto/types";

export type GenericResourcesResult =
  | { readonly ok: true; readonly resources: readonly GenericResource[] }
  | { readonly ok: false; readonly message: string };

/**
 * Parses SwarmKit's syntax: comma-separated `kind=value` pairs. A single integer is a count, and other values form a
 * set of names. A kind cannot mix the two (swarmkit api/genericresource/parse.go).
 */
export function parseGenericResources(text: string): GenericResourcesResult {
  const values = new Map<string, string[]>();
  for (const part of text.split(",").map((item) => item.trim())) {
    if (part === "" && text.trim() === "") break;
    const match = /^([^=]+)=(.+)$/.exec(part);
    if (match === null) return refuse(`"${part}" is not in the form kind=value`);
    const [, kind = "", value = ""] = match;
    values.set(kind, [...(values.get(kind) ?? []), value]);
  }
  const resources: GenericResource[] = [];
  for (const [kind, list] of [...values].sort(([left], [right]) => (left < right ? -1 : 1))) {
    const counts = list.filter((value) => /^[+-]?[0-9]+$/.test(value));
    if (counts.length === 0) {
      for (const value of list) resources.push({ namedResourceSpec: { kind, value } });
      continue;
    }
    if (list.length > 1)
      return refuse(`"${kind}" is listed more than once, so its values must be names, not counts`);
    const count = Number(counts[0]);
    if (count < 0) return refuse(`"${kind}" has a negative count`);
    if (!Number.isSafeInteger(count)) return refuse(`"${kind}" has a count that is too large`);
    resources.push({ discreteResourceSpec: { kind, value: count } });
  }
  return { ok: true, resources };
}

function refuse(message: string): GenericResourcesResult {
  return { ok: false, message };
}
