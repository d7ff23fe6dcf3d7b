// Generates packages/proto/gen/descriptor.ts, from which the codecs are compiled. Each message is a single string, so
// the module loads quickly. Each field is on its own line, which keeps diffs small.
import type { Schema, SchemaField } from "./proto-schema.ts";

const PRELUDE = `/** The value names and numbers of every enum. */
export const enums: Readonly<Record<string, Readonly<Record<string, number>>>> = {
`;

const MESSAGES = `
/**
 * Each message is its full name, followed by one line per field, sorted by field number:
 * number, name, type, then any of
 * - \`repeated\`, \`unpacked\` (repeated, one tag each), \`map\` (from string to the type),
 * - \`non-nullable\` (always written), \`decimal\` (a decimal string), \`bits\` (an enum as a number),
 * - \`oneof=name\`, \`deprecated\`.
 */
export const messages: Readonly<Record<string, string>> = {
`;

/** Returns the contents of descriptor.ts, without the header. */
export function formatDescriptor(schema: Schema): string {
  const enums = schema.enums.map((one) => {
    const values = [...one.values].map(([name, value]) => `    ${name}: ${value},\n`).join("");
    return `  ${one.name}: {\n${values}  },\n`;
  });
  const messages = schema.messages.map((message) => {
    const lines = [message.fullName, ...message.fields.map(formatField)];
    return `  ${message.name}: \`${lines.join("\n")}\`,\n`;
  });
  return `${PRELUDE}${enums.join("")}};\n${MESSAGES}${messages.join("")}};\n`;
}

function formatField(field: SchemaField): string {
  const words = [String(field.number), field.name, field.type];
  if (field.shape === "map") words.push("map");
  if (field.shape === "repeated") {
    const isNumeric = field.kind !== "message" && field.type !== "string" && field.type !== "bytes";
    words.push(isNumeric && !field.isPacked ? "unpacked" : "repeated");
  }
  if (field.isNonNullable) words.push("non-nullable");
  if (field.form !== "plain") words.push(field.form);
  if (field.oneof !== undefined) words.push(`oneof=${field.oneof}`);
  if (field.isDeprecated) words.push("deprecated");
  return words.join(" ");
}
