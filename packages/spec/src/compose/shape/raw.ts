// Values that are passed through uninterpreted, such as everything under an `x-` key.
import type { Tree } from "../source/tree.ts";
import { type Shape, takeLater } from "./shape.ts";

export type Raw = string | number | boolean | null | readonly Raw[] | RawMapping;
export interface RawMapping extends ReadonlyMap<string, Raw> {}

export function toRaw(tree: Tree): Raw {
  switch (tree.kind) {
    case "nothing":
      return null;
    case "list":
      return tree.items.map(toRaw);
    case "mapping":
      return new Map([...tree.entries].map(([key, { value }]) => [key, toRaw(value)]));
    case "text":
      return tree.isPlain ? toValue(tree.text) : tree.text;
  }
}

/** Converts an unquoted scalar to its YAML type. */
function toValue(text: string): string | number | boolean {
  if (/^(?:true|false)$/i.test(text)) return text.toLowerCase() === "true";
  const isNumber = /^-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?$/.test(text);
  return isNumber && String(Number(text)) === text ? Number(text) : text;
}

function mergeRaw(earlier: Raw, later: Raw): Raw {
  if (later === null) return earlier;
  if (Array.isArray(earlier) && Array.isArray(later)) return [...earlier, ...later];
  if (!isMapping(earlier) || !isMapping(later)) return later;
  const merged = new Map(earlier);
  for (const [key, value] of later) {
    const known = merged.get(key);
    merged.set(key, known === undefined ? value : mergeRaw(known, value));
  }
  return merged;
}

function isMapping(value: Raw): value is RawMapping {
  return value instanceof Map;
}

export const anything: Shape<unknown> = {
  takesNothing: true,
  read: toRaw,
  merge: (earlier, later) => mergeRaw(earlier as Raw, later as Raw),
};

/** Accepts any value. A later file replaces it. */
export const lastOfAnything: Shape<Raw> = { read: toRaw, merge: takeLater };
