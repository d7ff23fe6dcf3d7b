import { accept, type Parsed, refuse } from "./parsed.ts";

/**
 * Normalizes a Linux capability name as Docker does: `net_admin` becomes CAP_NET_ADMIN. ALL and RESET are unchanged.
 */
export function parseCapability(text: string): Parsed<string> {
  const name = text.trim().toUpperCase();
  if (!/^[A-Z][A-Z0-9_]*$/.test(name)) {
    const why = `"${text}" is not a valid capability name`;
    return refuse(why, "use a name such as NET_ADMIN, and repeat the flag for each capability");
  }
  const isWhole = name === "ALL" || name === "RESET" || name.startsWith("CAP_");
  return accept(isWhole ? name : `CAP_${name}`);
}
