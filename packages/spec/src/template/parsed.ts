/** A value, or an error message for the user. The caller adds the location. */
export type Parsed<T> =
  | { readonly ok: true; readonly value: T }
  | { readonly ok: false; readonly message: string };

export function parsed<T>(value: T): Parsed<T> {
  return { ok: true, value };
}

export function failed(message: string): { readonly ok: false; readonly message: string } {
  return { ok: false, message };
}

/** Returns all values, or the first failure. */
export function parseEach<T, U>(
  items: readonly T[],
  parse: (item: T) => Parsed<U>,
): Parsed<readonly U[]> {
  const values: U[] = [];
  for (const item of items) {
    const result = parse(item);
    if (!result.ok) return result;
    values.push(result.value);
  }
  return parsed(values);
}
