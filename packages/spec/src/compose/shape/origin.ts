// Tracks where each part of a value appears in the user's files, in a hidden property of the value.
import type { Place } from "../source/place.ts";
import type { Mark } from "../source/tree.ts";

const origin = Symbol("origin");

interface Origin {
  /** Positions by mapping key or list index. */
  readonly places: ReadonlyMap<string | number, Place>;
  /** The `!reset` and `!override` tags, by key. */
  readonly marks: ReadonlyMap<string, Mark>;
  /** The original text of values that were transformed, such as relative paths. */
  readonly written: ReadonlyMap<string, string>;
}

const nowhere: Origin = { places: new Map(), marks: new Map(), written: new Map() };

export function withOrigin<T extends object>(value: T, own: Partial<Origin>): T {
  return Object.defineProperty(value, origin, { value: { ...nowhere, ...own } });
}

function originOf(value: object): Origin {
  return (value as { readonly [origin]?: Origin })[origin] ?? nowhere;
}

/** Returns undefined for a value that does not come from a file. */
export function placeOf(owner: object | null | undefined, key: string | number): Place | undefined {
  return owner === null || owner === undefined ? undefined : originOf(owner).places.get(key);
}

export function markOf(owner: object, key: string): Mark | undefined {
  return originOf(owner).marks.get(key);
}

/** Returns the text that the user wrote, if it differs from the value. */
export function writtenAs(owner: object, key: string): string | undefined {
  return originOf(owner).written.get(key);
}

/** Combines the origins of two values when `later` is merged onto `earlier`. */
export function joinOrigins(earlier: object, later: object): Origin {
  const [first, second] = [originOf(earlier), originOf(later)];
  return {
    places: new Map([...first.places, ...second.places]),
    marks: new Map([...first.marks, ...second.marks]),
    written: new Map([...first.written, ...second.written]),
  };
}

/** Gives a derived value the origin of the value that it was derived from. */
export function keepOrigin<T extends object>(from: object, value: T): T {
  return origin in value ? value : withOrigin(value, originOf(from));
}

/** Records the original text for one key of a derived value. */
export function withWritten<T extends object>(
  from: object,
  value: T,
  [key, text]: readonly [string, string],
): T {
  const before = originOf(from);
  return withOrigin(value, { ...before, written: new Map([...before.written, [key, text]]) });
}
