import type { FieldLayout } from "./message-layout.ts";

/** Returns the wire type of a single value: 0 (varint), 1 (64-bit), 2 (length-delimited) or 5 (32-bit). */
export function wireType(field: FieldLayout): 0 | 1 | 2 | 5 {
  if (field.kind === "message") return 2;
  if (field.type === "string" || field.type === "bytes") return 2;
  if (field.type === "double") return 1;
  return field.type === "float" ? 5 : 0;
}
