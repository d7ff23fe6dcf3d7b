import { deceptiveCharacters } from "@swarmkit/spec/text";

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

/** JSON allows DEL, the 8-bit controls and bidirectional controls unescaped, and terminals act on them. */
function escapeControls(json: string): string {
  const toEscapes = (text: string): string =>
    text.replace(/./gs, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`);
  return json.replace(/[\u007f-\u009f]/g, toEscapes).replace(deceptiveCharacters, toEscapes);
}

const hidden: ReadonlySet<string> = new Set(["$unknown", "$exact", "registryAuth"]);

function toPlain(key: string, value: unknown): unknown {
  if (hidden.has(key)) return undefined;
  return value instanceof Uint8Array ? Buffer.from(value).toString("base64") : value;
}
