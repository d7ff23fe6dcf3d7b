// A value in an INI inventory is a Python literal if it parses as one, and otherwise a string.
import type { Entry, Place, Tree } from "@swarmkit/spec/compose";

const depthMax = 50;

const digits = String.raw`\d+(?:_\d+)*`;
const exponent = `e[-+]?${digits}`;
const float = String.raw`(?:(?:${digits})?\.${digits}|${digits}\.)(?:${exponent})?|${digits}${exponent}`;
const integer = String.raw`0x[\da-f_]+|0o[0-7_]+|0b[01_]+|[1-9]\d*(?:_\d+)*|0+`;
const numberPattern = new RegExp(`[-+]?(?:${float}|${integer})`, "iy");
const stringPattern = /(br|rb|[rub]?)('''|"""|'|")((?:\\.|[^\\])*?)\2/iy;

/** Numbers and booleans keep their original text, and get the matching YAML tag. */
export function readPythonValue(text: string, place: Place): Tree {
  return new LiteralReader(text, place).read() ?? { kind: "text", text, isPlain: false, place };
}

/** The methods return undefined if the text is not a literal. */
class LiteralReader {
  readonly #text: string;
  readonly #place: Place;
  #position = 0;

  constructor(text: string, place: Place) {
    this.#text = text;
    this.#place = place;
  }

  read(): Tree | undefined {
    return /^\s*(?:#|$)/.test(this.#text) ? undefined : this.#readItems(/(?:#.*)?$/y, 0, true);
  }

  #take(pattern: RegExp): RegExpExecArray | undefined {
    while (/[ \t]/.test(this.#text.charAt(this.#position))) this.#position += 1;
    pattern.lastIndex = this.#position;
    const match = pattern.exec(this.#text) ?? undefined;
    if (match !== undefined) this.#position = pattern.lastIndex;
    return match;
  }

  #readValue(depth: number): Tree | undefined {
    const place = this.#place;
    if (depth > depthMax) return undefined;
    if (this.#take(/\[/y)) return this.#readItems(/\]/y, depth + 1, false);
    if (this.#take(/\(/y)) return this.#readItems(/\)/y, depth + 1, true);
    if (this.#take(/\{/y)) return this.#readDictionary(depth + 1);
    if (this.#take(/None/y)) return { kind: "nothing", place };
    const boolean = this.#take(/True|False/y);
    const [text] = boolean ?? this.#take(numberPattern) ?? [];
    if (text === undefined) return this.#readStrings();
    const tag = `tag:yaml.org,2002:${boolean === undefined ? "float" : "bool"}`;
    return { kind: "text", text, isPlain: false, tag, place };
  }

  /** A parenthesized item without a comma is not a tuple, just the item. */
  #readItems(end: RegExp, depth: number, isTuple: boolean): Tree | undefined {
    const items: Tree[] = [];
    let hasComma = true;
    while (!this.#take(end)) {
      const item: Tree | undefined = hasComma ? this.#readValue(depth) : undefined;
      if (item === undefined) return undefined;
      items.push(item);
      hasComma = this.#take(/,/y) !== undefined;
    }
    if (isTuple && !hasComma && items.length === 1) return items[0];
    return { kind: "list", items, place: this.#place };
  }

  #readDictionary(depth: number): Tree | undefined {
    const place = this.#place;
    const entries = new Map<string, Entry>();
    let hasComma = true;
    while (!this.#take(/\}/y)) {
      const key: Tree | undefined = hasComma ? this.#readValue(depth) : undefined;
      const value = key !== undefined && this.#take(/:/y) ? this.#readValue(depth) : undefined;
      if (key?.kind !== "text" || value === undefined) return undefined;
      entries.set(key.text, { place, value, mark: undefined });
      hasComma = this.#take(/,/y) !== undefined;
    }
    return { kind: "mapping", entries, place };
  }

  /** Adjacent string literals are concatenated. */
  #readStrings(): Tree | undefined {
    const parts: string[] = [];
    let hasNamedEscape = false;
    for (let match = this.#take(stringPattern); match; match = this.#take(stringPattern)) {
      const [, prefix = "", , body = ""] = match;
      parts.push(/r/i.test(prefix) ? body : body.replace(escapePattern, replaceEscape));
      hasNamedEscape ||= body.includes("\\N{");
    }
    if (parts.length === 0) return undefined;
    const node = {
      kind: "text",
      text: parts.join(""),
      isPlain: false,
      place: this.#place,
    } as const;
    // Unicode character names are not supported. The unknown tag causes the value to be rejected if it is used.
    return hasNamedEscape ? { ...node, tag: "\\N{...}" } : node;
  }
}

const escapePattern =
  /\\(?:([0-7]{1,3})|x(\p{AHex}{2})|u(\p{AHex}{4})|U(00(?:0\p{AHex}|10)\p{AHex}{4})|.)/gu;
const escapes = new Map([..."abfnrtv\\'\""].map((key, at) => [key, "\x07\b\f\n\r\t\v\\'\""[at]]));

function replaceEscape(
  whole: string,
  octal?: string,
  x?: string,
  u?: string,
  long?: string,
): string {
  const hex = x ?? u ?? long;
  if (hex !== undefined) return String.fromCodePoint(Number.parseInt(hex, 16));
  if (octal !== undefined) return String.fromCodePoint(Number.parseInt(octal, 8));
  return escapes.get(whole.slice(1)) ?? whole;
}
