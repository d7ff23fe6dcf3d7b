import { enums } from "../gen/descriptor.ts";
import type { EnumName, EnumTypes, TaskState } from "../gen/types.ts";
import { toEnumNumber } from "./wire-write.ts";

/** Maps between an enum's names and numbers. The tables have no inherited keys, so any string is safe to look up. */
interface EnumTable {
  readonly numbers: Readonly<Record<string, number>>;
  /** Indexed by number. Usually sparse. */
  readonly names: readonly (string | undefined)[];
  /** The name of the zero value, which is the default for an absent field. */
  readonly zero: string;
}

const tables = new Map<string, EnumTable>();

/** Returns an enum's table. Tables are built on first use, because most programs need only a few. */
export function getEnum(name: string): EnumTable {
  const known = tables.get(name);
  if (known !== undefined) return known;
  const numbers: Record<string, number> = Object.assign(Object.create(null), enums[name]);
  const names: string[] = [];
  for (const [value, number] of Object.entries(numbers)) names[number] = value;
  const table = { numbers: Object.freeze(numbers), names, zero: names[0] ?? "#0" };
  tables.set(name, table);
  return table;
}

/** Maps each enum's names to their numbers. */
export const enumNumbers: {
  readonly [Name in EnumName]: Readonly<Record<EnumTypes[Name], number>>;
} = Object.defineProperties(
  {},
  Object.fromEntries(
    Object.keys(enums).map((name) => [
      name,
      { enumerable: true, get: () => getEnum(name).numbers },
    ]),
  ),
) as never;

/**
 * Returns the wire number of an enum value, including unknown values such as `#7`. Throws an EncodeError for any other
 * input.
 */
export function enumNumber<Name extends EnumName>(name: Name, value: EnumTypes[Name]): number {
  return toEnumNumber(value, getEnum(name).numbers, name);
}

/** Returns the name for an enum number, or `#` followed by the number if it is unknown. */
export function enumName<Name extends EnumName>(name: Name, number: number): EnumTypes[Name] {
  return (getEnum(name).names[number] ?? `#${number}`) as EnumTypes[Name];
}

/** Returns the number of a task state. A task's state only ever increases. */
export function taskStateNumber(state: TaskState): number {
  return enumNumber("TaskState", state);
}
