import {
  accept,
  formatDuration,
  type Parsed,
  parseBytes,
  parseCpus,
  parseDuration,
  refuse,
} from "../../parse/index.ts";
import type { TextNode } from "../source/tree.ts";
import { refuseKind, type Shape, scalar, takeLater } from "./shape.ts";

/** Any string, number or boolean, as written. */
export const text: Shape<string> = {
  merge: takeLater,
  read: (tree, reading) =>
    tree.kind === "text" ? textOf(tree) : refuseKind(tree, reading, "a string"),
};

/** Normalizes unquoted booleans such as `True` to lowercase. */
export function textOf({ text: written, isPlain }: TextNode): string {
  return isPlain && /^(?:True|TRUE|False|FALSE)$/.test(written) ? written.toLowerCase() : written;
}

export const integer: Shape<number> = scalar((written) => {
  const number = Number(written.replaceAll("_", ""));
  const isNumber = /^[+-]?[0-9_]+$/.test(written) && Number.isSafeInteger(number);
  return isNumber ? accept(number) : refuse(`"${written}" is not an integer`, "use digits only");
});

export const count: Shape<number> = scalar((written) => {
  const number = Number(written.replaceAll("_", ""));
  const isCount = /^\+?[0-9_]+$/.test(written) && Number.isSafeInteger(number);
  return isCount
    ? accept(number)
    : refuse(`"${written}" is not a non-negative integer`, "use digits only");
});

export const decimal: Shape<number> = scalar((written) => {
  const isNumber = /^[+-]?(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:e[+-]?[0-9]+)?$/i.test(written);
  return isNumber
    ? accept(Number(written))
    : refuse(`"${written}" is not a number`, "use a number such as 0.5");
});

/** A number of CPUs. Values that are not a whole number of nano-CPUs are rejected. */
export const cpus: Shape<number> = scalar((written) => {
  const nanoCpus = parseCpus(written);
  return nanoCpus.ok ? accept(nanoCpus.value / 1e9) : nanoCpus;
});

const truths: ReadonlySet<string> = new Set(["true", "yes", "on", "y"]);
const untruths: ReadonlySet<string> = new Set(["false", "no", "off", "n"]);

export const truth: Shape<boolean> = scalar((written) => {
  const word = written.toLowerCase();
  if (truths.has(word)) return accept(true);
  if (untruths.has(word)) return accept(false);
  return refuse(`"${written}" is not a boolean`, "use true or false");
});

const longUnits: Readonly<Record<string, number>> = { d: 24, w: 7 * 24 };

/** A Go duration, extended with days and weeks as in Compose: `1d12h` is `36h0m0s`. */
export const duration: Shape<string> = scalar((written) => {
  const hours = written.replace(/([0-9.]+)([dw])/g, (_, amount: string, unit: string) => {
    return `${Number(amount) * (longUnits[unit] ?? 0)}h`;
  });
  const parsed = parseDuration(hours);
  return parsed.ok ? accept(formatDuration(parsed.value)) : parsed;
});

/** A size in bytes, as the string that Compose prints. */
export const bytes: Shape<string> = scalar(parseSize);

/** A size where -1 means unlimited. */
export const bytesOrUnlimited: Shape<string> = scalar((written) =>
  written.trim() === "-1" ? accept("-1") : parseSize(written),
);

function parseSize(written: string): Parsed<string> {
  // YAML may write large numbers with an exponent.
  const plain = /^[0-9]+e[0-9]{1,2}$/i.test(written) ? String(Number(written)) : written;
  const parsed = parseBytes(/^[0-9_]+$/.test(plain) ? plain.replaceAll("_", "") : plain);
  return parsed.ok ? accept(String(parsed.value)) : parsed;
}

export function choice<T extends string>(...words: readonly T[]): Shape<T> {
  return scalar((written) => {
    const word = words.find((known) => known === written.toLowerCase());
    return word === undefined
      ? refuse(`"${written}" is not a valid value`, `use one of ${words.join(", ")}`)
      : accept(word);
  });
}
