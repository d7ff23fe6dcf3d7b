// Converts a scalar from the YAML library to a tree node, preserving the value as written.
import { CST, type Scalar } from "yaml";
import { decodeBase64 } from "../../base64.ts";
import { decodeUtf8 } from "../../template/utf8.ts";
import { invalidEncoding } from "./encoding.ts";
import type { Place } from "./place.ts";
import type { Problems } from "./problems.ts";
import type { NothingNode, TextNode } from "./tree.ts";
import { findNoBreakSpace, noBreakSpaceText } from "./yaml-errors.ts";

export interface YamlSource {
  readonly text: string;
  readonly placeAt: (offset: number) => Place;
  readonly problems: Problems;
}

const nulls: ReadonlySet<string> = new Set(["", "~", "null", "Null", "NULL"]);

export function readScalar(node: Scalar, source: YamlSource): TextNode | NothingNode {
  const { tag } = node;
  const place = source.placeAt(node.range?.[0] ?? 0);
  const text = readScalarText(node, source);
  const isPlain = node.type === "PLAIN" && !tag?.endsWith(":str");
  if (isPlain && nulls.has(text)) return { kind: "nothing", place };
  return { kind: "text", text, isPlain, place, ...(tag !== undefined && { tag }) };
}

export function readScalarText(node: Scalar, source: YamlSource): string {
  const { placeAt, problems } = source;
  const [start = 0, end = 0] = node.range ?? [];
  const text = resolve(node, source.text.slice(start, end), end === source.text.length);
  if (text === undefined || !text.isWellFormed()) {
    const offset = start + Math.max(source.text.slice(start, end).search(/\p{Cs}/u), 0);
    problems.refuse(placeAt(offset), { what: "a value cannot be read", ...invalidEncoding });
    return "\ufffd";
  }
  const space = node.type === "PLAIN" ? findNoBreakSpace(text) : undefined;
  if (space !== undefined) {
    problems.warn(placeAt(start + space), {
      what: "this value may be misread",
      ...noBreakSpaceText,
    });
  }
  return text;
}

/**
 * Returns the value as Compose reads it, which can differ from the library's. Undefined for binary data that is not
 * text.
 */
function resolve(node: Scalar, written: string, endsFile: boolean): string | undefined {
  const text = node.source ?? String(node.value ?? "");
  if (node.tag === "tag:yaml.org,2002:binary") return decodeUtf8(decodeBase64(text));
  if (node.type === "QUOTE_DOUBLE" && written.includes("\\'")) {
    const source = written.replace(/\\./gs, (escaped) => (escaped === "\\'" ? "'" : escaped));
    return CST.resolveAsScalar({ type: "double-quoted-scalar", source, offset: 0, indent: 0 })
      .value;
  }
  const isBlock = node.type === "BLOCK_LITERAL" || node.type === "BLOCK_FOLDED";
  const lacksLineEnd =
    isBlock && endsFile && written.slice(written.lastIndexOf("\n")).trim() !== "";
  return lacksLineEnd ? text.replace(/\n$/, "") : text;
}
