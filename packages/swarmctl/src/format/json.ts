/**
 * Formats a protocol object as one line of JSON, with bytes as base64. Omits codec-internal fields and registry
 * credentials.
 */
export function formatJsonLine(value: object): string {
  return `${escapeControls(JSON.stringify(value, toPlain))}\n`;
}

/** Like `formatJsonLine`, but indented. */
export function formatJson(value: object): string {
  return `${escapeControls(JSON.stringify(value, toPlain, 2))}\n`;
}

/** JSON allows DEL and the 8-bit controls unescaped, and terminals act on them. */
function escapeControls(json: string): string {
  return json.replace(
    /[\u007f-\u009f]/g,
    (control) => `\\u00${control.charCodeAt(0).toString(16)}`,
  );
}

const hidden: ReadonlySet<string> = new Set(["$unknown", "$exact", "registryAuth"]);

function toPlain(key: string, value: unknown): unknown {
  if (hidden.has(key)) return undefined;
  return value instanceof Uint8Array ? Buffer.from(value).toString("base64") : value;
}
