// The result type that the value parsers and the template engine share. They differ only in how they describe a failure.

export type Success<T> = { readonly ok: true; readonly value: T };
export type Failure<Details> = { readonly ok: false } & Details;

/** Parses every item and returns all values, or the first failure. */
export function collect<Item, T, Details>(
  items: readonly Item[],
  parse: (item: Item) => Success<T> | Failure<Details>,
): Success<readonly T[]> | Failure<Details> {
  const values: T[] = [];
  for (const item of items) {
    const result = parse(item);
    if (!result.ok) return result;
    values.push(result.value);
  }
  return { ok: true, value: values };
}
