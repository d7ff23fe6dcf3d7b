const lineLength = 64;

/**
 * Normalizes PEM data for comparison: removes headers and text between blocks, and rewraps lines to a fixed length.
 * Returns an empty array if there are no blocks.
 */
export function normalizePem(pem: Uint8Array): Uint8Array {
  let text = "";
  for (const byte of pem) text += String.fromCharCode(byte);
  const blocks = text.matchAll(/-----BEGIN ([A-Z0-9 ]+)-----([^-]*)-----END \1-----/g);
  let normal = "";
  for (const [, label = "", body = ""] of blocks) {
    const content = body.replace(/^.*:.*$/gm, "").replace(/\s/g, "");
    normal += `-----BEGIN ${label}-----\n`;
    for (let start = 0; start < content.length; start += lineLength) {
      normal += `${content.slice(start, start + lineLength)}\n`;
    }
    normal += `-----END ${label}-----\n`;
  }
  return Uint8Array.from(normal, (character) => character.charCodeAt(0));
}
