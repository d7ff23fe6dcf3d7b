// The functions of Docker's `--format`. This includes versions of Go's built-in functions for values that service
// templates never see, such as lists. Their results were compared with Docker's.
import { countBytes } from "./count-bytes.ts";
import { failed, type Parsed, parsed, parseEach } from "./parsed.ts";
import {
  compare,
  countItems,
  formatOne,
  formatTexts,
  givenLengthMax,
  type TemplateFunction,
  templateFunctions,
  type Verb,
  withOne,
} from "./template-functions.ts";
import {
  isList,
  isMap,
  isScalar,
  nameType,
  noValue,
  print,
  type TemplateValue,
} from "./template-values.ts";
import { cutBytes, decodeUtf8 } from "./utf8.ts";
import { writeJson } from "./write-json.ts";

/** `and` and `or` are implemented by the evaluator. */
export const outputFunctions: Readonly<Record<string, TemplateFunction>> = {
  ...templateFunctions,
  json: (args) => withOne("json", args, (value) => parsed(writeJson(value))),
  upper: (args) => mapText("upper", args, (text) => mapLetters(text, upper)),
  lower: (args) => mapText("lower", args, (text) => mapLetters(text, (it) => it.toLowerCase())),
  title: (args) => mapText("title", args, (text) => text.replace(firstLetters, upper)),
  split: splitText,
  join: joinItems,
  truncate: truncateText,
  pad: padText,
  index: indexValue,
  slice: sliceValue,
  len: (args) => withOne("len", args, countAny),
  eq: ([first, ...others]) => {
    if (first === undefined || others.length === 0)
      return failed("eq: expected at least two arguments");
    return isAnyEqual(first, others);
  },
  ne: ([left, right, ...more]) => {
    if (left === undefined || right === undefined || more.length > 0) {
      return failed("ne: expected two arguments");
    }
    const equal = isAnyEqual(left, [right]);
    return equal.ok ? parsed(!equal.value) : equal;
  },
  printf: (args) => formatTexts(args, formatValue),
};

/** Matches a letter at the start of the text, or after a character that is not a letter, digit or underscore. */
const firstLetters = /(?<=^|[^\p{L}\p{Nd}_\u{80}-\u{10ffff}]|\s)\p{L}/gu;

function upper(character: string): string {
  const changed = character.toUpperCase();
  // Go maps one character at a time, and leaves characters that would expand to several unchanged.
  return [...changed].length === 1 ? changed : character;
}

function mapLetters(text: string, change: (character: string) => string): string {
  return Array.from(text, change).join("");
}

function mapText(
  name: string,
  args: readonly TemplateValue[],
  change: (text: string) => string,
): Parsed<string> {
  return withOne(name, args, (value) =>
    typeof value === "string"
      ? parsed(change(value))
      : failed(`${name}: expected a string, not a ${nameType(value)}`),
  );
}

function splitText([text, separator, ...more]: readonly TemplateValue[]): Parsed<TemplateValue> {
  if (typeof text !== "string" || typeof separator !== "string" || more.length > 0) {
    return failed("split: expected a string and a separator");
  }
  return parsed(separator === "" ? [...text] : text.split(separator));
}

/** Docker's `join` takes the list first, whereas SwarmKit's takes the separator first. */
function joinItems([items, separator, ...more]: readonly TemplateValue[]): Parsed<string> {
  if (items === undefined || typeof separator !== "string" || more.length > 0) {
    return failed("join: expected a list and a separator");
  }
  if (items === null) return parsed("");
  if (!isList(items) && !isMap(items)) {
    return failed(`join: expected a list and a separator, not a ${nameType(items)}`);
  }
  const texts = parseEach(isList(items) ? items : Object.values(items.entries), print);
  if (!texts.ok) return texts;
  const inOrder = isList(items) ? texts.value : texts.value.toSorted();
  const length = inOrder.reduce((sum, text) => sum + text.length + separator.length, 0);
  if (length <= givenLengthMax) return parsed(inOrder.join(separator));
  return failed(`join: the result is longer than ${givenLengthMax} characters`);
}

function truncateText([text, length, ...more]: readonly TemplateValue[]): Parsed<string> {
  if (typeof text !== "string" || !isCount(length) || more.length > 0) {
    return failed("truncate: expected a string and a length in bytes");
  }
  return parsed(cutBytes(text, length));
}

function padText([text, before, after, ...more]: readonly TemplateValue[]): Parsed<string> {
  if (typeof text !== "string" || !isCount(before) || !isCount(after) || more.length > 0) {
    return failed("pad: expected a string and the numbers of spaces to add before and after it");
  }
  if (text === "") return parsed("");
  if (before + after > givenLengthMax) return failed("pad: too many spaces");
  return parsed(" ".repeat(before) + text + " ".repeat(after));
}

function isCount(value: TemplateValue | undefined): value is number {
  return typeof value === "number" && Number.isInteger(value) && value >= 0;
}

/** `index list 1 "key"` is equivalent to `list[1]["key"]`. */
function indexValue([from, ...keys]: readonly TemplateValue[]): Parsed<TemplateValue> {
  if (from === undefined)
    return failed("index: expected a list or map, followed by indexes or keys");
  let value = from;
  for (const key of keys) {
    const next = indexOnce(value, key);
    if (!next.ok) return next;
    value = next.value;
  }
  return parsed(value);
}

function indexOnce(value: TemplateValue, key: TemplateValue): Parsed<TemplateValue> {
  if (isList(value)) {
    if (!isCount(key))
      return failed(`index: a list index must be a non-negative integer, not a ${nameType(key)}`);
    const item = value[key];
    return item === undefined ? failed(`index out of range: ${key}`) : parsed(item);
  }
  if (!isMap(value) || value === noValue) {
    return failed(`index: cannot index a ${nameType(value)}`);
  }
  if (typeof key !== "string")
    return failed(`index: a map key must be a string, not a ${nameType(key)}`);
  const found = Object.hasOwn(value.entries, key) ? value.entries[key] : undefined;
  return parsed(found ?? (holdsTexts(value.entries) ? "" : noValue));
}

/** For a missing key, Go returns the zero value of the map's element type. */
function holdsTexts(entries: Readonly<Record<string, TemplateValue>>): boolean {
  return Object.values(entries).every((item) => typeof item === "string");
}

function sliceValue([value, ...bounds]: readonly TemplateValue[]): Parsed<TemplateValue> {
  const isSliceable = typeof value === "string" || (value !== undefined && isList(value));
  if (!isSliceable || bounds.length > 2 || !bounds.every(isCount)) {
    return failed("slice: expected a string or list, a start index and an end index");
  }
  const length = typeof value === "string" ? countBytes(value) : value.length;
  const [start = 0, end = length] = bounds as readonly number[];
  if (start > end || end > length) return failed(`slice: index out of range for length ${length}`);
  if (typeof value !== "string") return parsed(value.slice(start, end));
  return parsed(cutBytes(value, end).slice(cutBytes(value, start).length));
}

function countAny(value: TemplateValue): Parsed<number> {
  if (isList(value)) return parsed(value.length);
  const isBytes = isScalar(value) && value.bytes !== undefined;
  return isBytes ? parsed(value.bytes.length) : countItems([value], countBytes);
}

/** An unset value equals only another unset value. */
function isAnyEqual(first: TemplateValue, others: readonly TemplateValue[]): Parsed<boolean> {
  for (const other of others) {
    if (isUnset(first) || isUnset(other)) {
      if (isUnset(first) && isUnset(other)) return parsed(true);
      continue;
    }
    const order = compare(first, other);
    if (!order.ok) return order;
    if (order.value === 0) return parsed(true);
  }
  return parsed(false);
}

function isUnset(value: TemplateValue): boolean {
  return value === null || value === noValue;
}

/** Adds `%f`, precision, and `%s` for non-numeric values to the basic verbs. */
function formatValue({ letter, precision }: Verb, value: TemplateValue): string | undefined {
  if (letter === "f") {
    return typeof value === "number" ? value.toFixed(Math.min(precision ?? 6, 100)) : undefined;
  }
  if (letter === "d" && isScalar(value)) {
    const plain = value.json();
    return typeof plain === "number" || typeof plain === "bigint" ? String(plain) : undefined;
  }
  if (letter === "d" && typeof value === "bigint") return String(value);
  const text = letter === "s" ? toText(value) : formatOne(letter, value);
  if (precision === undefined || text === undefined) return text;
  return letter === "s" ? [...text].slice(0, precision).join("") : undefined;
}

function toText(value: TemplateValue): string | undefined {
  if (isScalar(value) && value.bytes !== undefined) return decodeUtf8(value.bytes);
  if (typeof value === "number" || typeof value === "bigint" || typeof value === "boolean") {
    return undefined;
  }
  const printed = print(value);
  return printed.ok ? printed.value : undefined;
}
