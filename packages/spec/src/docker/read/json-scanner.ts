import { failed, type Parsed, parsed } from "../../template/parsed.ts";
import type { JsonValue } from "./json-value.ts";

/** Maximum nesting of arrays and objects. Docker's own requests have about ten levels. */
const depthMax = 1000;
/** The longest 64-bit integer literal, including its sign. Longer literals fit no field and are read as floats. */
const integerLengthMax = 20;

const space = /[ \t\r\n]*/y;
const digits = /[0-9]+/y;
/** Matches everything except quotes, backslashes and control characters. */
const plainText = /[ !#-[\]-\uffff]*/y;
const hexadecimal = /[0-9a-fA-F]{4}/y;
const loneSurrogates = /\p{Surrogate}/gu;

const literals: readonly (readonly [string, JsonValue])[] = [
  ["true", true],
  ["false", false],
  ["null", null],
];

const escapes: Readonly<Record<string, string>> = {
  '"': '"',
  "\\": "\\",
  "/": "/",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
};

/** Aborts parsing from any depth. It is always caught within this file. */
class SyntaxProblem extends Error {}

/** Parses one JSON document from the start of a string, with the grammar and error messages of Go's parser. */
export class JsonScanner {
  readonly #text: string;
  #at = 0;
  #depth = 0;

  constructor(text: string) {
    this.#text = text;
  }

  readDocument(): Parsed<JsonValue> {
    try {
      return parsed(this.#readValue());
    } catch (error) {
      if (error instanceof SyntaxProblem) return failed(error.message);
      throw error;
    }
  }

  isAtEnd(): boolean {
    this.#match(space);
    return this.#at >= this.#text.length;
  }

  isAt(character: string): boolean {
    this.#match(space);
    return this.#text[this.#at] === character;
  }

  #readValue(): JsonValue {
    this.#match(space);
    const first = this.#text[this.#at] ?? "";
    if (first === '"') return this.#readText();
    if (first === "{") return this.#within(() => this.#readObject());
    if (first === "[") return this.#within(() => this.#readList());
    if (first === "-" || (first >= "0" && first <= "9")) return this.#readNumber();
    for (const [word, value] of literals) {
      if (word[0] === first) return this.#readLiteral(word, value);
    }
    throw this.#unexpected("looking for beginning of value");
  }

  #within<T>(read: () => T): T {
    this.#at += 1;
    this.#depth += 1;
    if (this.#depth > depthMax) throw new SyntaxProblem("exceeded max depth");
    const value = read();
    this.#depth -= 1;
    return value;
  }

  #readObject(): JsonValue {
    const entries: Record<string, JsonValue> = Object.create(null);
    if (this.#skip("}")) return entries;
    do {
      if (!this.isAt('"')) throw this.#unexpected("looking for beginning of object key string");
      const name = this.#readText();
      if (!this.#skip(":")) throw this.#unexpected("after object key");
      entries[name] = this.#readValue();
    } while (this.#skip(","));
    if (!this.#skip("}")) throw this.#unexpected("after object key:value pair");
    return entries;
  }

  #readList(): JsonValue {
    const items: JsonValue[] = [];
    if (this.#skip("]")) return items;
    do items.push(this.#readValue());
    while (this.#skip(","));
    if (!this.#skip("]")) throw this.#unexpected("after array element");
    return items;
  }

  #readLiteral(word: string, value: JsonValue): JsonValue {
    for (const letter of word) {
      if (this.#text[this.#at] !== letter) {
        throw this.#unexpected(`in literal ${word} (expecting '${letter}')`);
      }
      this.#at += 1;
    }
    return value;
  }

  #readNumber(): JsonValue {
    const start = this.#at;
    this.#take("-");
    // No digit may follow a leading zero.
    if (!this.#take("0")) this.#demandDigits("in numeric literal");
    const integerEnd = this.#at;
    if (this.#take(".")) this.#demandDigits("after decimal point in numeric literal");
    if (this.#take("e") || this.#take("E")) {
      if (!this.#take("+")) this.#take("-");
      this.#demandDigits("in exponent of numeric literal");
    }
    const literal = this.#text.slice(start, this.#at);
    const isInteger = this.#at === integerEnd && literal.length <= integerLengthMax;
    return isInteger ? BigInt(literal) : Number(literal);
  }

  #demandDigits(where: string): void {
    if (this.#match(digits) === "") throw this.#unexpected(where);
  }

  #readText(): string {
    this.#at += 1;
    let text = this.#match(plainText);
    if (this.#take('"')) return text;
    while (!this.#take('"')) {
      if (!this.#take("\\")) throw this.#unexpected("in string literal");
      text += this.#readEscape() + this.#match(plainText);
    }
    // Lone surrogates can only come from escapes.
    return text.replace(loneSurrogates, "\ufffd");
  }

  #readEscape(): string {
    if (this.#take("u")) {
      const code = this.#match(hexadecimal);
      if (code !== "") return String.fromCharCode(Number.parseInt(code, 16));
      this.#match(/[0-9a-fA-F]*/y);
      throw this.#unexpected("in \\u hexadecimal character escape");
    }
    const character = escapes[this.#text[this.#at] ?? ""];
    if (character === undefined) throw this.#unexpected("in string escape code");
    this.#at += 1;
    return character;
  }

  /** Consumes the character if it is next. */
  #take(character: string): boolean {
    const isNext = this.#text[this.#at] === character;
    if (isNext) this.#at += 1;
    return isNext;
  }

  /** Like `#take`, but skips whitespace first. */
  #skip(character: string): boolean {
    return this.isAt(character) && this.#take(character);
  }

  #match(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    const [match = ""] = pattern.exec(this.#text) ?? [];
    this.#at += match.length;
    return match;
  }

  #unexpected(where: string): SyntaxProblem {
    const character = this.#text[this.#at];
    if (character === undefined) return new SyntaxProblem("unexpected EOF");
    const shown = character === "'" ? "\\'" : JSON.stringify(character).slice(1, -1);
    return new SyntaxProblem(`invalid character '${character === '"' ? '"' : shown}' ${where}`);
  }
}
