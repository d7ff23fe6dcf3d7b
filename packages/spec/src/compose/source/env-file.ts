// Parses Compose's env file syntax, used by `.env`, `env_file` and `label_file`.
import { invalidEncoding } from "./encoding.ts";
import { interpolate, type Lookup } from "./interpolate.ts";

export type EnvFile =
  | {
      readonly ok: true;
      readonly variables: ReadonlyMap<string, string>;
      /** The line on which each variable begins. */
      readonly lines: ReadonlyMap<string, number>;
      /** Unset variables that values refer to, with their line numbers. */
      readonly unset: readonly { readonly name: string; readonly line: number }[];
    }
  | { readonly ok: false; readonly line: number; readonly why: string; readonly remedy: string };

const blank = "[^\\S\\n]";
/** Matches a variable name and its separator, which is empty if the name has no value. */
const namePattern = new RegExp(`(?:export${blank}+)?([^=:\\n]*)([=:]?)${blank}*`, "y");
const isName = /^[\p{L}\p{N}_.[\]-]+$/u;

class BadLine extends Error {
  readonly remedy: string;

  constructor(why: string, remedy: string) {
    super(why);
    this.remedy = remedy;
  }
}

/** Variables from `outer` take precedence over earlier lines of the file, as the environment does over `.env`. `last` has the lowest. */
export function parseEnvFile(text: string, outer: Lookup, last?: Lookup): EnvFile {
  // In a file with LF line endings, a lone CR is part of a value.
  const lineEnd = text.includes("\n") ? "\r\n" : "\r";
  const reader = new EnvFileReader(text.replaceAll(lineEnd, "\n"), outer, last);
  try {
    reader.read();
    return { ok: true, variables: reader.variables, lines: reader.lines, unset: reader.unset };
  } catch (error) {
    if (!(error instanceof BadLine)) throw error;
    return { ok: false, line: reader.line, why: error.message, remedy: error.remedy };
  }
}

class EnvFileReader {
  readonly variables = new Map<string, string>();
  readonly lines = new Map<string, number>();
  readonly unset: { name: string; line: number }[] = [];
  readonly #text: string;
  readonly #outer: Lookup;
  readonly #last: Lookup | undefined;
  #position = 0;
  /** The line number of the variable being read. */
  line = 1;

  constructor(text: string, outer: Lookup, last: Lookup | undefined) {
    this.#text = text;
    this.#last = last;
    this.#outer = outer;
  }

  read(): void {
    for (;;) {
      this.#skip(/\s*/y);
      if (this.#skip(/#[^\n]*/y) !== undefined) continue;
      if (this.#position >= this.#text.length) return;
      this.#readVariable();
    }
  }

  /** Consumes a match of the pattern at the current position and returns its groups. */
  #skip(pattern: RegExp): readonly (string | undefined)[] | undefined {
    pattern.lastIndex = this.#position;
    const match = pattern.exec(this.#text);
    if (match === null) return undefined;
    this.line += match[0].split("\n").length - 1;
    this.#position = pattern.lastIndex;
    return match;
  }

  #readVariable(): void {
    const [, given = "", separator = ""] = this.#skip(namePattern) ?? [];
    const name = given.trimEnd();
    if (name === "") throw new BadLine("the name before = is missing", "use NAME=VALUE");
    if (/\s/.test(name)) {
      throw new BadLine(
        "a variable name contains a space",
        "use NAME=VALUE, or start the line with # for a comment",
      );
    }
    if (!name.isWellFormed()) throw new BadLine(invalidEncoding.why, invalidEncoding.remedy);
    this.lines.set(name, this.line);
    if (!isName.test(name)) {
      throw new BadLine("a variable name contains invalid characters", "use NAME=VALUE");
    }
    const value = separator === "" ? this.#outer(name) : this.#readValue();
    if (value !== undefined) this.variables.set(name, value);
  }

  #readValue(): string {
    const quote = this.#text[this.#position];
    if (quote !== '"' && quote !== "'") {
      const [line = ""] = this.#skip(/[^\n]*/y) ?? [];
      const end = line.search(/\s#/);
      return this.#expand((end === -1 ? line : line.slice(0, end)).trimEnd());
    }
    const first = this.line;
    const inner = this.#readQuoted(quote);
    if (inner === undefined) throw new BadLine(`a ${quote} is not closed`, `close it`);
    const [rest = ""] = this.#skip(/[^\n]*/y) ?? [];
    if (!/^\s*(?:#.*)?$/.test(rest)) {
      throw new BadLine("there is text after the closing quote", "quote the whole value");
    }
    const last = this.line;
    this.line = first;
    const value =
      quote === "'" ? inner.replaceAll("\\'", "'") : this.#expand(replaceEscapes(inner));
    this.line = last;
    return value;
  }

  /** Uses a loop, because a regular expression overflows the stack on a value of several megabytes. */
  #readQuoted(quote: string): string | undefined {
    const text = this.#text;
    let end = this.#position + 1;
    while (end < text.length && text[end] !== quote) end += text[end] === "\\" ? 2 : 1;
    if (end >= text.length) return undefined;
    const inner = text.slice(this.#position + 1, end);
    this.line += inner.split("\n").length - 1;
    this.#position = end + 1;
    return inner;
  }

  #expand(text: string): string {
    const lookup: Lookup = (name) =>
      this.#outer(name) ?? this.variables.get(name) ?? this.#last?.(name);
    const result = interpolate(text, lookup);
    if (!result.ok) throw new BadLine(result.why, result.remedy);
    for (const name of result.unset) this.unset.push({ name, line: this.line });
    return result.text;
  }
}

const escapes: Readonly<Record<string, string>> = {
  a: "\x07",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
  '"': '"',
  "\\": "\\",
  // Interpolation later turns this back into a literal dollar sign.
  $: "$$",
};

/** Expands backslash escapes in a double-quoted value. Unknown escapes are left unchanged. */
function replaceEscapes(text: string): string {
  return text.replace(/\\(?:0([0-7]{1,3})|(.))/gs, (whole, octal?: string, sign?: string) =>
    octal === undefined
      ? (escapes[sign ?? ""] ?? whole)
      : String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
