// Checks of the values that a page sends.

export type Check = (value: unknown) => boolean;
export type Fields = Readonly<Record<string, Check>>;

export const text: Check = (value) => typeof value === "string";
export const flag: Check = (value) => typeof value === "boolean";
export const count: Check = integer(0, 2 ** 32 - 1);
export const objectId: Check = matching(/^[\w.-]{1,128}$/);
export const objectIds: Check = list(objectId);
export const name: Check = matching(/^.+$/);

export function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

export function integer(min: number, max: number): Check {
  return (value) =>
    typeof value === "number" && Number.isInteger(value) && value >= min && value <= max;
}

export function matching(pattern: RegExp): Check {
  return (value) => typeof value === "string" && pattern.test(value);
}

export function list(check: Check, lengthMax: number = Infinity): Check {
  return (value) => Array.isArray(value) && value.length <= lengthMax && value.every(check);
}

export function optional(check: Check): Check {
  return (value) => value === undefined || check(value);
}

/** Unknown fields are invalid. */
export function object(fields: Fields): Check {
  return (value) =>
    isRecord(value) &&
    Object.keys(value).every((name) => Object.hasOwn(fields, name)) &&
    Object.entries(fields).every(([name, check]) => check(value[name]));
}

export function union<Tag extends string>(
  tag: string,
  variants: Readonly<Record<Tag, Fields>>,
): Check {
  const checks = new Map<unknown, Check>(
    Object.entries<Fields>(variants).map(([name, fields]) => [
      name,
      object({ ...fields, [tag]: text }),
    ]),
  );
  return (value) => isRecord(value) && checks.get(value[tag])?.(value) === true;
}
