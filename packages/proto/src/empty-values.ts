// Default values for absent fields. They are shared by all messages, because most fields are absent.

/**
 * A string-keyed map with no inherited properties such as `constructor`, in which `__proto__` is an ordinary key. It is
 * as safe as a null-prototype object, and faster.
 */
export const SafeMap = function SafeMap() {} as unknown as new () => Record<string, unknown>;
SafeMap.prototype = Object.freeze(Object.create(null));

export const EMPTY_ARRAY: readonly never[] = Object.freeze([]);
export const EMPTY_BYTES: Uint8Array = Object.freeze(new Uint8Array(0));
export const EMPTY_MAP: Readonly<Record<string, never>> = Object.freeze(
  new SafeMap() as Record<string, never>,
);
