/** The result of an allocation: either the value, or an error for `Task.status.err` and the conditions to wait for. */
export type Allocation<T> =
  | { readonly ok: true; readonly value: T }
  | {
      readonly ok: false;
      /** What is missing and how to fix it. */
      readonly why: string;
      /** The wait keys that trigger a retry (see `keys.ts`). */
      readonly waitsFor: readonly string[];
    };

export function allocated<T>(value: T): Allocation<T> {
  return { ok: true, value };
}

export function waitFor(why: string, ...waitsFor: readonly string[]): Allocation<never> {
  return { ok: false, why, waitsFor };
}
