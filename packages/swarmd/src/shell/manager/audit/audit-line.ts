// The stored form of an audit entry: a JSON object on one line, which starts with the time. Empty fields are omitted,
// and later releases may add fields.
import type { AuditEntry } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";

const textFields = [
  "type",
  "user",
  "keyId",
  "address",
  "request",
  "kind",
  "name",
  "stack",
  "result",
] as const;
const timePrefix = '{"time":"';
const timeEnd = timePrefix.length + "2026-01-02T15:04:05.000Z".length;
/** The wire format's limit. */
const countMax = 2 ** 32 - 1;

export function toAuditLine({ count, fields, timeMs, ...texts }: AuditEntry): string {
  const line = {
    time: new Date(timeMs).toISOString(),
    ...Object.fromEntries(textFields.map((field) => [field, texts[field] || undefined])),
    fields: fields.length === 0 ? undefined : fields,
    count: count === 1 ? undefined : count,
  };
  return JSON.stringify(line);
}

/** Lets a search skip a line without parsing it. NaN if the line does not start with a time. */
export function timeOfLine(line: string): Millis {
  return line.startsWith(timePrefix) ? Date.parse(line.slice(timePrefix.length, timeEnd)) : NaN;
}

/** Returns undefined for a line that is torn or damaged. */
export function parseAuditLine(line: string): AuditEntry | undefined {
  const timeMs = timeOfLine(line);
  if (Number.isNaN(timeMs)) return undefined;
  try {
    const { count = 1, fields = [], ...stored } = JSON.parse(line);
    const texts = Object.fromEntries(textFields.map((field) => [field, stored[field] ?? ""]));
    const isValid =
      Array.isArray(fields) &&
      [...Object.values(texts), ...fields].every((text) => typeof text === "string") &&
      Number.isInteger(count) &&
      count > 0;
    const entry = { timeMs, ...texts, fields, count: Math.min(count, countMax), manager: "" };
    return isValid ? (entry as unknown as AuditEntry) : undefined;
  } catch {
    return undefined;
  }
}
