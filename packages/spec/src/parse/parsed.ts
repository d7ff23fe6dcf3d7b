import { collect, type Failure, type Success } from "../result.ts";

interface Noted {
  /** A warning for the user, phrased to follow the flag's name. */
  readonly note?: string;
}

interface Details {
  /** What is wrong with the value, phrased to follow "invalid value …:". */
  readonly why: string;
  /** What to use instead. */
  readonly remedy: string;
}

/** The result of parsing a value that the user supplied. */
export type Parsed<T> = (Success<T> & Noted) | Failure<Details>;

export function accept<T>(value: T, note?: string): Parsed<T> {
  return note === undefined ? { ok: true, value } : { ok: true, value, note };
}

export function refuse(why: string, remedy: string): Parsed<never> {
  return { ok: false, why, remedy };
}

/** Parses every item, or returns the first error. Only the first note is kept. */
export function parseEach<T>(
  items: readonly string[],
  parse: (item: string) => Parsed<T>,
): Parsed<readonly T[]> {
  let note: string | undefined;
  const all = collect<string, T, Details>(items, (item) => {
    const parsed = parse(item);
    if (parsed.ok) note ??= parsed.note;
    return parsed;
  });
  return all.ok ? accept(all.value, note) : all;
}
