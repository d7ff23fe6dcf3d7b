import { noValue, type TemplateValue } from "./template-values.ts";

/** Converts a result of `JSON.parse` to a template value. Values that JSON cannot represent become `noValue`. */
export function fromJson(value: unknown): TemplateValue {
  if (typeof value === "string" || typeof value === "number" || typeof value === "boolean") {
    return value;
  }
  if (Array.isArray(value)) return value.map(fromJson);
  if (typeof value !== "object" || value === null) return noValue;
  return {
    entries: Object.fromEntries(Object.entries(value).map(([key, item]) => [key, fromJson(item)])),
  };
}
