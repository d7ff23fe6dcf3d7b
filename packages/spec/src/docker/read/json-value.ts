// A parsed JSON document.

/** Integers are `bigint`, to keep full precision. Numbers with a fraction or exponent are `number`. */
export type JsonValue =
  string | bigint | number | boolean | null | readonly JsonValue[] | JsonObject;

/** Has no prototype, so any key is safe to look up. */
export interface JsonObject {
  readonly [name: string]: JsonValue;
}

export function isJsonList(value: JsonValue): value is readonly JsonValue[] {
  return Array.isArray(value);
}

export function isJsonObject(value: JsonValue): value is JsonObject {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}
