import { EMPTY_ARRAY, EMPTY_BYTES, EMPTY_MAP, SafeMap } from "./empty-values.ts";
import { getEnum } from "./enums.ts";
import { type FieldLayout, getLayout, isOptional } from "./message-layout.ts";

/** An untyped message, for code that handles all message types. */
export interface PlainMessage {
  readonly $unknown?: unknown;
  readonly $exact?: unknown;
  readonly [property: string]: unknown;
}

const defaults = new Map<string, PlainMessage>();

/** Returns the frozen, shared message that empty input decodes to. */
export function defaultMessage(name: string): PlainMessage {
  const known = defaults.get(name);
  if (known !== undefined) return known;
  const message = createMessage(name, {});
  defaults.set(name, Object.freeze(message));
  return message;
}

/** The value of a field that is absent on the wire. */
function defaultValue(field: FieldLayout): unknown {
  if (field.shape === "repeated") return EMPTY_ARRAY;
  if (field.shape === "map") return EMPTY_MAP;
  return isOptional(field) ? undefined : zeroValue(field);
}

/** Returns the zero value of a field's type or, for a map, of its value type. */
function zeroValue(field: FieldLayout): unknown {
  if (field.kind === "message") return defaultMessage(field.type);
  if (field.form === "decimal") return "0";
  if (field.form === "bits") return 0;
  if (field.kind === "enum") return getEnum(field.type).zero;
  if (field.type === "string") return "";
  if (field.type === "bool") return false;
  return field.type === "bytes" ? EMPTY_BYTES : 0;
}

/** Creates a message, recursively filling in defaults for omitted fields. */
export function createMessage(name: string, parts: PlainMessage): PlainMessage {
  const message: { $unknown?: unknown; $exact?: unknown; [property: string]: unknown } = {};
  for (const field of getLayout(name).fields) {
    message[field.property] = fill(field, parts[field.property]);
  }
  if (parts.$unknown !== undefined) message.$unknown = parts.$unknown;
  if (parts.$exact !== undefined) message.$exact = parts.$exact;
  return message;
}

function fill(field: FieldLayout, value: unknown): unknown {
  if (value === undefined) return defaultValue(field);
  if (field.shape === "map") return fillMap(field, value as PlainMessage);
  if (field.kind !== "message") return value;
  if (field.shape === "singular") return createMessage(field.type, value as PlainMessage);
  return (value as readonly PlainMessage[]).map((item) => createMessage(field.type, item));
}

function fillMap(field: FieldLayout, values: PlainMessage): unknown {
  const filled = new SafeMap();
  for (const [key, value] of Object.entries(values)) {
    const isMessage = field.kind === "message";
    filled[key] = isMessage ? createMessage(field.type, value as PlainMessage) : value;
  }
  return filled;
}
