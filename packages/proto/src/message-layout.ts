// Parses the generated descriptor lazily, one message at a time.
import { enums, messages } from "../gen/descriptor.ts";
import { toPropertyName } from "./property-name.ts";

/** One field of a message. */
export interface FieldLayout {
  /** The name in the .proto file. */
  readonly name: string;
  /** The JavaScript property name. */
  readonly property: string;
  /** `Message.property`, for errors. */
  readonly place: string;
  readonly number: number;
  readonly kind: "scalar" | "enum" | "message";
  /** The scalar, enum or message type. For a map, the value type. */
  readonly type: string;
  readonly shape: "singular" | "repeated" | "map";
  /** Whether to write the packed encoding. Both encodings are accepted when reading. */
  readonly isPacked: boolean;
  /** A message that is never absent, or a proto2 scalar that is written even when it is zero. */
  readonly isNonNullable: boolean;
  readonly form: "plain" | "decimal" | "bits";
  readonly oneof: string | undefined;
}

/** A message's fields, sorted by field number, which is also the encoding order. */
export interface MessageLayout {
  readonly name: string;
  /** For example `docker.swarmkit.v1.Mount.BindOptions`. */
  readonly fullName: string;
  readonly fields: readonly FieldLayout[];
}

const layouts = new Map<string, MessageLayout>();

/** Returns the layout of a message type. Throws a RangeError if the type is unknown. */
export function getLayout(name: string): MessageLayout {
  const known = layouts.get(name);
  if (known !== undefined) return known;
  const text = Object.hasOwn(messages, name) ? messages[name] : undefined;
  if (text === undefined) throw new RangeError(`unknown protocol message ${name}`);
  const [fullName = name, ...fields] = text.split("\n");
  const layout = { name, fullName, fields: fields.map((line) => parseField(name, line)) };
  layouts.set(name, layout);
  return layout;
}

/** Reports whether a field tracks presence. Such a field is `undefined` when absent. */
export function isOptional(field: FieldLayout): boolean {
  if (field.shape !== "singular") return false;
  return field.oneof !== undefined || (field.kind === "message" && !field.isNonNullable);
}

/** Reports whether a field is a 64-bit integer represented as a number. No repeated or map field is. */
export function isLongNumber({ type, form }: FieldLayout): boolean {
  return form === "plain" && (type === "uint64" || type === "int64");
}

function parseField(message: string, line: string): FieldLayout {
  const [number, name = "", type = "", ...words] = line.split(" ");
  const property = toPropertyName(name);
  const kind = Object.hasOwn(enums, type)
    ? "enum"
    : Object.hasOwn(messages, type)
      ? "message"
      : "scalar";
  const isRepeated = words.includes("repeated") || words.includes("unpacked");
  return {
    name,
    property,
    place: `${message}.${property}`,
    number: Number(number),
    kind,
    type,
    shape: words.includes("map") ? "map" : isRepeated ? "repeated" : "singular",
    isPacked:
      words.includes("repeated") && kind !== "message" && type !== "string" && type !== "bytes",
    isNonNullable: words.includes("non-nullable"),
    form: words.includes("decimal") ? "decimal" : words.includes("bits") ? "bits" : "plain",
    oneof: words.find((word) => word.startsWith("oneof="))?.slice("oneof=".length),
  };
}
