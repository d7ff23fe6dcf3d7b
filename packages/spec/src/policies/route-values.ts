// The values of the route options that are not addresses: headers and sizes.
import { parseBytes } from "../parse/bytes.ts";
import { accept, type Parsed, parseEach, refuse } from "../parse/parsed.ts";

export interface ResponseHeader {
  /** Capitalized, as in `Cache-Control`. */
  readonly name: string;
  /** Printable ASCII. An empty value removes the header. */
  readonly value: string;
}

const headerValueLengthMax = 4096;
/** These headers frame or address a message, so another value would corrupt the connection. */
const framing =
  /^(connection|content-length|host|keep-alive|te|trailer|transfer-encoding|upgrade)$/i;

const parts = {
  comma: /(?:[^",]+|"(?:[^"\\]+|\\.)*"?)+/gs,
  space: /(?:[^"\s]+|"(?:[^"\\]+|\\.)*"?)+/gs,
};

/** Returns the parts that are not empty, with their quotes. An open quote extends to the end. */
export function splitOutsideQuotes(text: string, separator: "comma" | "space"): readonly string[] {
  return text.match(parts[separator]) ?? [];
}

export function parseHeaderName(text: string): Parsed<string> {
  if (!/^[a-z][\w-]{0,63}$/i.test(text)) {
    const remedy = "use up to 64 letters, digits, hyphens and underscores, starting with a letter";
    return refuse(`${JSON.stringify(text)} is not a valid header name`, remedy);
  }
  const name = text.toLowerCase().replace(/(?<=^|-)[a-z]/g, (letter) => letter.toUpperCase());
  return framing.test(name)
    ? refuse(`the header ${name} cannot be set`, "remove it")
    : accept(name);
}

export function parseHeaders(texts: readonly string[]): Parsed<readonly ResponseHeader[]> {
  const headers = parseEach(texts, parseHeader);
  if (!headers.ok) return headers;
  const sorted = headers.value.toSorted((left, right) => (left.name < right.name ? -1 : 1));
  const repeated = sorted.find(({ name }, index) => name === sorted[index + 1]?.name);
  if (repeated === undefined) return accept(sorted);
  return refuse(`the header ${repeated.name} has two values`, "join them in one quoted value");
}

/** The quotes may enclose the value, or the name and the value. */
function parseHeader(text: string): Parsed<ResponseHeader> {
  const remedy = 'use header=NAME:"VALUE", with \\" for a quote inside the value';
  const [, plain, quoted = ""] = /^([^"]*)(?:"((?:[^"\\]|\\.)*)")?$/s.exec(text) ?? [];
  if (plain === undefined) return refuse("a header's quotes are not closed at its end", remedy);
  const [nameText = "", rest] = (plain + quoted.replace(/\\(["\\])/g, "$1")).split(/:(.*)/s);
  if (rest === undefined) return refuse("a header has no value", remedy);
  const name = parseHeaderName(nameText);
  if (!name.ok) return name;
  const value = rest.trim();
  if (value.length <= headerValueLengthMax && /^[ -~]*$/.test(value))
    return accept({ name: name.value, value });
  const limit = `use up to ${headerValueLengthMax} printable ASCII characters, on one line`;
  return refuse(`the value of the header ${name.value} is not valid`, limit);
}

export function formatHeader({ name, value }: ResponseHeader): string {
  return `${name}:${/[\s,"]/.test(value) ? `"${value.replace(/["\\]/g, "\\$&")}"` : value}`;
}

export function parseBodyLimit(text: string): Parsed<number> {
  const bytes = parseBytes(text);
  if (!bytes.ok) return refuse(`body-limit is invalid: ${bytes.why}`, bytes.remedy);
  return bytes.value > 0 ? bytes : refuse("body-limit is zero", "remove it, or use a size");
}

/** Exact, unlike `formatBytes`. */
export function formatBodyLimit(bytes: number): string {
  const units = ["", "k", "m", "g"];
  const power = units.findLastIndex((_, index) => bytes % 1024 ** index === 0);
  return `${bytes / 1024 ** power}${units[power]}`;
}
