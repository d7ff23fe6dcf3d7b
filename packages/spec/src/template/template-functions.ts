// The built-in functions of Go's text/template, plus SwarmKit's `join`. Their results were compared with Go's.
import { countBytes } from "./count-bytes.ts";
import { failed, type Parsed, parsed } from "./parsed.ts";
import { isMap, isScalar, isTrue, nameType, print, type TemplateValue } from "./template-values.ts";

export type TemplateFunction = (args: readonly TemplateValue[]) => Parsed<TemplateValue>;

/** The maximum length of one function result. */
export const givenLengthMax: number = 4 * 1024 * 1024;
/** The maximum field width in `printf`. */
const widthMax = 1000;

/** `and` and `or` short-circuit, so they are implemented by the evaluator. */
export const templateFunctions: Readonly<Record<string, TemplateFunction>> = {
  join: joinTexts,
  index: indexMap,
  len: (args) => countItems(args, countBytes),
  not: (args) => withOne("not", args, (value) => parsed(!isTrue(value))),
  eq: ([first, ...others]) => {
    if (first === undefined || others.length === 0)
      return failed("eq: expected at least two arguments");
    return compareAny(first, others);
  },
  ne: (args) => compareTwo("ne", args, (order) => order !== 0),
  lt: (args) => compareTwo("lt", args, (order) => order < 0),
  le: (args) => compareTwo("le", args, (order) => order <= 0),
  gt: (args) => compareTwo("gt", args, (order) => order > 0),
  ge: (args) => compareTwo("ge", args, (order) => order >= 0),
  print: (args) => printAll(args, false),
  println: (args) => printAll(args, true),
  printf: (args) =>
    formatTexts(args, (verb, value) =>
      verb.precision === undefined ? formatOne(verb.letter, value) : undefined,
    ),
};

/** The separator is the first argument. */
function joinTexts(args: readonly TemplateValue[]): Parsed<string> {
  const [separator, ...items] = args;
  if (separator === undefined) return failed("join: expected a separator and the strings to join");
  let length = 0;
  for (const item of args) {
    if (typeof item !== "string") return failed("join: all arguments must be strings");
    length += item.length;
  }
  if (length + String(separator).length * items.length > givenLengthMax) {
    return failed(`join: the result is longer than ${givenLengthMax} characters`);
  }
  return parsed(items.join(String(separator)));
}

/** A missing key yields an empty string. */
function indexMap(args: readonly TemplateValue[]): Parsed<TemplateValue> {
  const [map, key, ...more] = args;
  if (map === undefined || !isMap(map) || typeof key !== "string" || more.length > 0) {
    return failed("index: expected a map and a key");
  }
  return parsed((Object.hasOwn(map.entries, key) && map.entries[key]) || "");
}

/** Implements `len`. The length of a string is its number of bytes. */
export function countItems(
  args: readonly TemplateValue[],
  lengthOf: (text: string) => number,
): Parsed<number> {
  return withOne("len", args, (value) => {
    if (typeof value === "string") return parsed(lengthOf(value));
    if (isMap(value)) return parsed(Object.keys(value.entries).length);
    return failed(`len: a ${nameType(value)} has no length`);
  });
}

export function withOne<T extends TemplateValue>(
  name: string,
  [value, ...more]: readonly TemplateValue[],
  run: (value: TemplateValue) => Parsed<T>,
): Parsed<T> {
  return value === undefined || more.length > 0
    ? failed(`${name}: expected one argument`)
    : run(value);
}

function compareTwo(
  name: string,
  [left, right, ...more]: readonly TemplateValue[],
  holds: (order: number) => boolean,
): Parsed<boolean> {
  if (left === undefined || right === undefined || more.length > 0) {
    return failed(`${name}: expected two arguments`);
  }
  if (typeof left === "boolean" && name !== "ne")
    return failed(`${name}: expected numbers or strings`);
  const order = compare(left, right);
  return order.ok ? parsed(holds(order.value)) : order;
}

/** Whether the first value equals any of the others. */
function compareAny(first: TemplateValue, others: readonly TemplateValue[]): Parsed<boolean> {
  for (const other of others) {
    const order = compare(first, other);
    if (!order.ok || order.value === 0) return order.ok ? parsed(true) : order;
  }
  return parsed(false);
}

/** Returns a negative number if `left` sorts first, and 0 if the values are equal. */
export function compare(left: TemplateValue, right: TemplateValue): Parsed<number> {
  const [one, other] = [toPlain(left), toPlain(right)];
  if (typeof one === "object" || typeof other === "object" || nameType(one) !== nameType(other)) {
    return failed(`a ${nameType(left)} cannot be compared with a ${nameType(right)}`);
  }
  return parsed(one < other ? -1 : one > other ? 1 : 0);
}

function toPlain(value: TemplateValue): TemplateValue {
  return isScalar(value) ? value.json() : value;
}

/** Follows Go: `print` adds a space between operands when neither is a string, and `println` always does. */
function printAll(args: readonly TemplateValue[], isLine: boolean): Parsed<string> {
  let text = "";
  for (const [position, value] of args.entries()) {
    const printed = print(value);
    if (!printed.ok) return printed;
    const before = args[position - 1];
    const isApart = isLine || (typeof before !== "string" && typeof value !== "string");
    text += position > 0 && isApart ? ` ${printed.value}` : printed.value;
  }
  return parsed(isLine ? `${text}\n` : text);
}

const verbs = /%(?<flags>[-0]*)(?<width>\d{0,4})(?:\.(?<precision>\d{0,3}))?(?<letter>.?)/gs;

export interface Verb {
  readonly letter: string;
  readonly precision: number | undefined;
}

/** Substitutes values for verbs such as `%5s`. `formatValue` returns undefined if a value does not suit its verb. */
export function formatTexts(
  [format, ...values]: readonly TemplateValue[],
  formatValue: (verb: Verb, value: TemplateValue) => string | undefined,
): Parsed<string> {
  if (typeof format !== "string") return failed("printf: the first argument must be a string");
  let used = 0;
  let problem: string | undefined;
  const text = format.replace(verbs, (whole, flags: string, width: string, ...more: string[]) => {
    if (whole === "%%") return "%";
    const [digits, letter = ""] = more;
    const precision = digits === undefined ? undefined : Number(digits);
    const value = values[used];
    used += 1;
    const printed = value === undefined ? undefined : formatValue({ letter, precision }, value);
    if (printed === undefined || Number(width) > widthMax) problem ??= whole;
    return pad(printed ?? "", Number(width), flags);
  });
  if (problem !== undefined) return failed(`printf: ${problem} does not match its argument`);
  return used < values.length
    ? failed("printf: there are more arguments than format verbs")
    : parsed(text);
}

function pad(text: string, width: number, flags: string): string {
  if (flags.includes("-")) return text.padEnd(width);
  if (!flags.includes("0")) return text.padStart(width);
  const sign = /^-(?=\d)/.exec(text)?.[0] ?? "";
  return sign + text.slice(sign.length).padStart(width - sign.length, "0");
}

/** Formats a value for `%s`, `%v`, `%d`, `%t` or `%q`. */
export function formatOne(letter: string, value: TemplateValue): string | undefined {
  const type = { s: "string", q: "string", d: "number", t: "boolean" }[letter];
  if (letter !== "v" && typeof value !== type) return undefined;
  // Go escapes these control characters differently from JSON.
  if (letter === "q" && /[^\P{Cc}\t\n\r\x80-\x9f]/u.test(String(value))) return undefined;
  const printed = print(value);
  if (!printed.ok) return undefined;
  return letter === "q" ? JSON.stringify(printed.value) : printed.value;
}
