// The value types that policies share.
import { fromDuration, toDuration } from "../duration.ts";
import { parseDuration } from "../parse/duration.ts";
import { formatDuration } from "../parse/format-duration.ts";
import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import type { PolicyType } from "./policy.ts";

export const booleanType: PolicyType<boolean> = {
  placeholder: undefined,
  parse: (text) => {
    const word = text.toLowerCase();
    if (word === "true" || word === "false") return accept(word === "true");
    return refuse("it is not a boolean", "use true or false");
  },
  format: String,
};

/** Milliseconds. */
export const durationType: PolicyType<number> = {
  placeholder: "duration",
  parse: (text) => {
    const parsed = parseDuration(text);
    return parsed.ok ? accept(fromDuration(parsed.value)) : parsed;
  },
  format: (spanMs) => formatDuration(toDuration(spanMs)),
};

/** Milliseconds, or Infinity for `never`. */
export function durationOrNever(
  spanMsMin = 0,
  spanMsMax: number = Number.POSITIVE_INFINITY,
): PolicyType<number> {
  return {
    placeholder: "duration|never",
    choices: ["never"],
    parse: (text) => {
      if (text.toLowerCase() === "never") return accept(Number.POSITIVE_INFINITY);
      const parsed = durationType.parse(text);
      if (!parsed.ok) return refuse(parsed.why, `${parsed.remedy}, or never`);
      if (parsed.value > spanMsMax)
        return refuse("it is too long", `use at most ${durationType.format(spanMsMax)}, or never`);
      if (parsed.value >= spanMsMin) return parsed;
      return refuse("it is too short", `use at least ${durationType.format(spanMsMin)}, or never`);
    },
    format: (spanMs) => (Number.isFinite(spanMs) ? durationType.format(spanMs) : "never"),
  };
}

export function countType(countMax: number): PolicyType<number> {
  return { placeholder: "count", parse: (text) => parseCount(text, countMax), format: String };
}

export function parseCount(text: string, countMax: number): Parsed<number> {
  const count = /^\d{1,10}$/.test(text) ? Number(text) : 0;
  if (count >= 1 && count <= countMax) return accept(count);
  return refuse("it is not a valid count", `use a whole number from 1 to ${countMax}`);
}

export function choiceType<T extends string>(choices: readonly T[]): PolicyType<T> {
  return {
    placeholder: choices.join("|"),
    choices,
    parse: (text) => {
      const choice = choices.find((word) => word === text.toLowerCase());
      return choice === undefined
        ? refuse("it is not a known value", `use one of: ${choices.join(", ")}`)
        : accept(choice);
    },
    format: String,
  };
}

/** Sorted and without duplicates, so that reordering a list changes nothing. */
export function listType<T>(
  placeholder: string,
  parse: (text: string) => Parsed<T>,
  format: (item: T) => string,
  split: (text: string) => readonly string[] = (text) => text.split(","),
): PolicyType<readonly T[]> {
  return {
    placeholder,
    isList: true,
    parse: (text) => {
      const items: T[] = [];
      for (const word of split(text).filter((part) => part.trim() !== "")) {
        const item = parse(word.trim());
        if (!item.ok) return item;
        items.push(item.value);
      }
      const byText = new Map(items.map((item) => [format(item), item]));
      return accept([...byText.keys()].sort().flatMap((key) => byText.get(key) ?? []));
    },
    format: (items) => [...new Set(items.map(format))].sort().join(","),
  };
}
