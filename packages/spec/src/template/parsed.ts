import { collect, type Failure, type Success } from "../result.ts";

/** An error message for the user. The caller adds the location. */
interface Details {
  readonly message: string;
}

export type Parsed<T> = Success<T> | Failure<Details>;

export function parsed<T>(value: T): Parsed<T> {
  return { ok: true, value };
}

export function failed(message: string): Failure<Details> {
  return { ok: false, message };
}

/** Returns all values, or the first failure. */
export function parseEach<T, U>(
  items: readonly T[],
  parse: (item: T) => Parsed<U>,
): Parsed<readonly U[]> {
  return collect<T, U, Details>(items, parse);
}
