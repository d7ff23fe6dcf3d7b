const controlCharacter = /\p{Cc}/u;

/**
 * Sanitizes untrusted text for one line of a terminal. Newlines and tabs become spaces, and other control characters
 * become `?`, so that the text cannot move the cursor.
 */
export function toPrintable(text: string): string {
  // Fast path for long lists, where almost no cell has a control character.
  if (!controlCharacter.test(text)) return text;
  return text.replace(/[\t\n\r]+/g, " ").replace(/\p{Cc}/gu, "?");
}

/** Like `toPrintable`, but keeps newlines and tabs. */
export function toPrintableLines(text: string): string {
  return text.replace(/(?![\t\n])\p{Cc}/gu, "?");
}
