// Extracts the reason from an HTTP error response. The reason appears in logs and task errors, so only text that is
// meant as a reason is used, reduced to one short line.

const reasonLengthMax = 500;

/** JSON fields that hold the reason in Docker plugins, cfssl and other common APIs. */
const reasonFields = ["Err", "errors", "error", "message"] as const;

/** Returns the reason in an error response body, or an empty string. */
export function findReason(body: string): string {
  const text = body.trim();
  // Markup, such as a proxy's error page, is not a usable reason.
  if (text.startsWith("<")) return "";
  if (!/^["[{]/.test(text)) return toReasonLine(text);
  try {
    return toReasonLine(reasonOf(JSON.parse(text)));
  } catch {
    return "";
  }
}

/** Reduces text to one line of limited length, without control characters or URL credentials. */
export function toReasonLine(text: string): string {
  const line = text.replace(/[\p{Cc}\s]+/gu, " ").replace(/:\/\/[^\s/@]*@/g, "://");
  return line.trim().slice(0, reasonLengthMax);
}

function reasonOf(value: unknown): string {
  if (typeof value === "string") return value;
  if (typeof value !== "object" || value === null) return "";
  if (Array.isArray(value)) return value.map(reasonOf).filter(Boolean).join("; ");
  const fields = value as Readonly<Record<string, unknown>>;
  for (const name of reasonFields) {
    const reason = reasonOf(fields[name]);
    if (reason !== "") return reason;
  }
  return "";
}
