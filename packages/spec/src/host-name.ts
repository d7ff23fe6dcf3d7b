import { countBytes } from "./template/count-bytes.ts";

/** The maximum length of a Linux hostname, in bytes. */
const hostNameBytesMax = 64;

/** Returns why the hostname is invalid, or undefined if it is valid. Templates are checked after expansion. */
export function findHostNameFault(hostname: string): string | undefined {
  const bytes = countBytes(hostname);
  if (bytes <= hostNameBytesMax) return undefined;
  return `the hostname is ${bytes} characters long, but Linux allows at most ${hostNameBytesMax}`;
}
