// Caches loaded files, so that a file is loaded once no matter how many others include or extend it.

import type { Lookup } from "../source/interpolate.ts";
import type { Loading } from "./files.ts";
import { Variables } from "./variables.ts";

interface Result<T> {
  readonly value: T;
  /** The variables that were looked up while loading the file. */
  readonly used: ReadonlyMap<string, string | undefined>;
  readonly usedAnyCase: ReadonlyMap<string, string | undefined>;
}

/**
 * Each include path to a file can supply different variables, from the `.env` files along that path. A cached result is
 * reused if the variables that it actually used have the same values.
 */
export class LoadCache<T> {
  readonly #results = new Map<string, Result<T>[]>();

  *get(key: string, outer: Variables, load: (variables: Variables) => Loading<T>): Loading<T> {
    const results = this.#results.get(key) ?? [];
    this.#results.set(key, results);
    const known = results.find(
      ({ used, usedAnyCase }) =>
        [...used].every(([name, value]) => outer.lookup(name) === value) &&
        [...usedAnyCase].every(([name, value]) => outer.lookupAnyCase?.(name) === value),
    );
    if (known !== undefined) return known.value;
    const used = new Map<string, string | undefined>();
    const usedAnyCase = new Map<string, string | undefined>();
    const anyCase = outer.lookupAnyCase && memoize(outer.lookupAnyCase, usedAnyCase);
    const value = yield* load(new Variables(memoize(outer.lookup, used), anyCase));
    results.push({ value, used, usedAnyCase });
    return value;
  }
}

function memoize(lookup: Lookup, used: Map<string, string | undefined>): Lookup {
  return (name) => {
    if (!used.has(name)) used.set(name, lookup(name));
    return used.get(name);
  };
}
