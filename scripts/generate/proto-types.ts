// Generates packages/proto/gen/types.ts: an interface for each message and a union type for each enum.
import type { Schema, SchemaEnum, SchemaField, SchemaMessage } from "./proto-schema.ts";

const PRELUDE = `/** A message whose fields are optional at every depth. \`create\` fills in the defaults. */
export type DeepPartial<T> = T extends Uint8Array
  ? T
  : T extends readonly (infer Item)[]
    ? readonly DeepPartial<Item>[]
    : T extends object
      ? { readonly [Key in keyof T]?: DeepPartial<T[Key]> | undefined }
      : T;

/**
 * Properties common to all messages.
 *
 * Enums are unions of their value names. If a peer sends a number that this version does not know, the
 * property holds \`#\` and the number, and encoding writes it back.
 */
export interface Message {
  /** The raw tag and value of each unknown field. Encoding appends them after the known fields. */
  readonly $unknown?: readonly Uint8Array[] | undefined;
  /**
   * Exact decimal values, by property name, of 64-bit integers that a number cannot represent. The property
   * holds the nearest number. Encoding writes the exact value unless the property was changed.
   */
  readonly $exact?: Readonly<Record<string, string>> | undefined;
}
`;

/** Returns the contents of types.ts, without the header. */
export function formatTypes(schema: Schema): string {
  return [
    PRELUDE,
    ...schema.enums.map(formatEnum),
    ...schema.messages.map(formatMessage),
    formatNames("MessageTypes", "All message types, by name.", schema.messages),
    "/** The name of a message. */\nexport type MessageName = keyof MessageTypes;\n",
    formatNames("EnumTypes", "All enum types, by name.", schema.enums),
    "/** The name of an enum. */\nexport type EnumName = keyof EnumTypes;\n",
  ].join("\n");
}

/** Formats an indented doc comment. Returns "" if there is no comment. */
export function formatComment(comment: string | undefined, indent: string): string {
  if (comment === undefined) return "";
  const lines = comment
    .trim()
    .split("\n")
    .map((line) => line.trim());
  if (lines.length === 1) return `${indent}/** ${lines[0]} */\n`;
  return `${indent}/**\n${lines.map((line) => `${indent} * ${line}\n`).join("")}${indent} */\n`;
}

/** The union deliberately excludes unknown enum values, so that switches can be exhaustive. */
function formatEnum(one: SchemaEnum): string {
  const names = [...one.values.keys()].map((name) => `\n  | "${name}"`).join("");
  return `${formatComment(one.comment, "")}export type ${one.name} =${names};\n`;
}

function formatMessage(message: SchemaMessage): string {
  const fields = message.fields.map(formatField).join("");
  const head = `${formatComment(message.comment, "")}export interface ${message.name}`;
  return fields === "" ? `${head} extends Message {}\n` : `${head} extends Message {\n${fields}}\n`;
}

function formatField(field: SchemaField): string {
  const type = singleType(field);
  const comment = formatComment(fieldComment(field), "  ");
  if (field.shape === "repeated")
    return `${comment}  readonly ${field.property}: readonly ${type}[];\n`;
  if (field.shape === "map") {
    return `${comment}  readonly ${field.property}: Readonly<Record<string, ${type}>>;\n`;
  }
  return isOptional(field)
    ? `${comment}  readonly ${field.property}?: ${type} | undefined;\n`
    : `${comment}  readonly ${field.property}: ${type};\n`;
}

/** Returns the field's comment, plus notes on constraints that its type does not express. */
function fieldComment(field: SchemaField): string | undefined {
  const notes = [
    ...(field.comment === undefined ? [] : [field.comment]),
    ...(field.form === "decimal" ? ["A 64-bit integer as a decimal string."] : []),
    ...(field.oneof === undefined ? [] : [`At most one of \`${field.oneof}\` is set.`]),
    ...(field.isDeprecated ? ["@deprecated"] : []),
  ];
  return notes.length === 0 ? undefined : notes.join("\n");
}

function isOptional(field: SchemaField): boolean {
  return field.oneof !== undefined || (field.kind === "message" && !field.isNonNullable);
}

function singleType(field: SchemaField): string {
  if (field.form === "decimal") return "string";
  if (field.form === "bits") return "number";
  if (field.kind !== "scalar") return field.type;
  if (field.type === "bytes") return "Uint8Array";
  if (field.type === "bool") return "boolean";
  return field.type === "string" ? "string" : "number";
}

function formatNames(name: string, comment: string, types: readonly { name: string }[]): string {
  const lines = types.map((type) => `  readonly ${type.name}: ${type.name};\n`).join("");
  return `${formatComment(comment, "")}export interface ${name} {\n${lines}}\n`;
}
