/** The result of parsing a value that the user supplied. */
export type Parsed<T> =
  | {
      readonly ok: true;
      readonly value: T;
      /** A warning for the user, phrased to follow the flag's name. */
      readonly note?: string;
    }
  | {
      readonly ok: false;
      /** What is wrong with the value, phrased to follow "invalid value …:". */
      readonly why: string;
      /** What to use instead. */
      readonly remedy: string;
    };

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
  const values: T[] = [];
  let note: string | undefined;
  for (const item of items) {
    const parsed = parse(item);
    if (!parsed.ok) return parsed;
    values.push(parsed.value);
    note ??= parsed.note;
  }
  return accept(values, note);
}
