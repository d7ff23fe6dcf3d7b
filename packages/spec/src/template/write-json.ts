import {
  isGroup,
  isList,
  isMap,
  isMethod,
  keepsEmpty,
  keysOf,
  noList,
  noMap,
  noValue,
  type TemplateFields,
  type TemplateValue,
} from "./template-values.ts";

/**
 * Serializes a value as single-line JSON, honoring Go's `omitempty` and keeping the full precision of large integers.
 * It is used for lists of ten thousand tasks, so it builds only strings and no intermediate objects.
 */
export function writeJson(value: TemplateValue): string {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object") return JSON.stringify(value);
  if (value === null || value === noValue || value === noMap || value === noList) return "null";
  if (isGroup(value)) return `{${writeFields(value)}}`;
  if (isList(value)) return `[${value.map(writeJson).join(",")}]`;
  if (isMap(value)) {
    const write = (key: string): string =>
      `${JSON.stringify(key)}:${writeJson(value.entries[key] ?? null)}`;
    return `{${keysOf(value).map(write).join(",")}}`;
  }
  return isMethod(value) ? "null" : writeJson(value.json());
}

function writeFields(group: TemplateFields): string {
  const { embeds = [], fields } = group;
  let text = "";
  for (const name of Object.keys(fields)) {
    const value = fields[name] ?? null;
    const field = writeField(group, name, value, embeds.includes(name));
    if (field !== "") text += text === "" ? field : `,${field}`;
  }
  return text;
}

/** Returns an empty string for an omitted field. Field names are Go identifiers, so they need no escaping. */
function writeField(
  group: TemplateFields,
  name: string,
  value: TemplateValue,
  isEmbedded: boolean,
): string {
  if (isEmbedded && isGroup(value)) return writeFields(value);
  if (isEmpty(value) && !keepsEmpty(group, name)) return "";
  return isMethod(value) ? "" : `"${name}":${writeJson(value)}`;
}

/** Go's `omitempty` never omits a struct. */
function isEmpty(value: TemplateValue): boolean {
  if (typeof value !== "object" || value === null) return !value;
  if (isGroup(value)) return false;
  if (isList(value)) return value.length === 0;
  if (isMap(value)) return Object.keys(value.entries).length === 0;
  return !isMethod(value) && value.isEmpty;
}
