// Limits on a project's expanded size. Aliases, variables, `extends` and `include` all repeat content, so a small file
// can expand to more than fits in memory.
import type { Place } from "./place.ts";
import type { Problems } from "./problems.ts";

export interface Size {
  readonly values: number;
  readonly characters: number;
}

const valuesMax = 1_000_000;
const charactersMax = 64 * 2 ** 20;
/** More than fit in one env file. */
const variablesMax = 5_000_000;
/** Maximum nesting depth of YAML, including levels reached through aliases. */
export const depthMax = 100;

/** Aborts loading immediately, since continuing would only use more resources. */
export class LimitExceeded extends Error {
  readonly #place: Place | undefined;

  constructor(place: Place | undefined, why: string) {
    super(why);
    this.#place = place;
  }

  report(problems: Problems): void {
    problems.refuse(this.#place, {
      what: "the input is too large",
      why: this.message,
      remedy:
        "reduce the repetition from aliases, variables, extends and include, or split the project",
    });
  }
}

/** Throws LimitExceeded. */
export function checkSize({ values, characters }: Size, place: Place | undefined): void {
  if (values > valuesMax) {
    throw new LimitExceeded(place, `it expands to more than ${valuesMax} values`);
  }
  if (characters > charactersMax) {
    throw new LimitExceeded(place, `it expands to more than ${charactersMax / 2 ** 20} MiB`);
  }
}

export function nestedTooDeeply(place: Place): LimitExceeded {
  return new LimitExceeded(place, `it is nested more than ${depthMax} levels deep`);
}

/** A running total of the expanded size. */
export class Budget implements Size {
  values = 0;
  characters = 0;
  #writtenValues = 0;
  #variables = 0;

  /**
   * Counts values as they are written in a file. All of them are part of the expanded size later, but several files can
   * be parsed before any is expanded. Throws LimitExceeded.
   */
  spendWritten(values: number, findPlace: () => Place): void {
    this.#writtenValues += values;
    if (this.#writtenValues <= valuesMax) return;
    checkSize({ values: this.#writtenValues, characters: 0 }, findPlace());
  }

  /** Counts the variables for interpolation, which take memory even if nothing uses them. Throws LimitExceeded. */
  spendVariables(count: number, path: string): void {
    this.#variables += count;
    if (this.#variables <= variablesMax) return;
    const why = `with ${path}, its env files define more than ${variablesMax} variables`;
    throw new LimitExceeded(undefined, why);
  }

  /** Throws LimitExceeded. */
  spend({ values = 0, characters = 0 }: Partial<Size>, place: Place | undefined): void {
    this.values += values;
    this.characters += characters;
    checkSize(this, place);
  }
}

/** Measures loaded values as if nothing in them were shared, but visits each shared part only once. */
export class Sizes {
  readonly #known = new WeakMap<object, Size>();

  of(value: unknown): Size {
    if (typeof value === "string") return { values: 1, characters: value.length };
    if (typeof value !== "object" || value === null) return { values: 1, characters: 0 };
    const known = this.#known.get(value);
    if (known !== undefined) return known;
    const size = { values: 1, characters: 0 };
    for (const [key, part] of value instanceof Map ? value : Object.entries(value)) {
      const { values, characters } = this.of(part);
      size.values += values;
      size.characters += characters + (value instanceof Map ? String(key).length : 0);
    }
    this.#known.set(value, size);
    return size;
  }
}
