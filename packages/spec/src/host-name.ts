/** The maximum length of a Linux hostname, in bytes. */
const hostNameBytesMax = 64;

/** Returns why the hostname is invalid, or undefined if it is valid. Templates are checked after expansion. */
export function findHostNameFault(hostname: string): string | undefined {
  const bytes = [...hostname].reduce((sum, character) => sum + countBytes(character), 0);
  if (bytes <= hostNameBytesMax) return undefined;
  return `the hostname is ${bytes} characters long, but Linux allows at most ${hostNameBytesMax}`;
}

/** The length of a character in UTF-8. */
function countBytes(character: string): number {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x80) return 1;
  if (code < 0x800) return 2;
  return code < 0x1_0000 ? 3 : 4;
}
