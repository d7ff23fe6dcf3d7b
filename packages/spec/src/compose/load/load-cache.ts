// Keeps loaded files, so that a file is loaded once however many others include or extend it.
import type { Loading } from "./files.ts";
import { Variables } from "./variables.ts";

interface Result<T> {
  readonly value: T;
  /** The variables that were looked up while it was loaded. */
  readonly used: ReadonlyMap<string, string | undefined>;
}

/**
 * Every route to a file can bring other variables, from the `.env` files along the way. A result is reused whenever the
 * variables that it actually used have the same values.
 */
export class LoadCache<T> {
  readonly #results = new Map<string, Result<T>[]>();

  *get(key: string, outer: Variables, load: (variables: Variables) => Loading<T>): Loading<T> {
    const results = this.#results.get(key) ?? [];
    this.#results.set(key, results);
    const known = results.find(({ used }) =>
      [...used].every(([name, value]) => outer.lookup(name) === value),
    );
    if (known !== undefined) return known.value;
    const used = new Map<string, string | undefined>();
    const value = yield* load(
      new Variables((name) => {
        if (!used.has(name)) used.set(name, outer.lookup(name));
        return used.get(name);
      }),
    );
    results.push({ value, used });
    return value;
  }
}
