import { decodeText } from "../args/decode-text.ts";
import type { CommandContext } from "../context.ts";
import { usageError } from "../errors.ts";

/** Reads a text file in any common encoding. The manager validates the PEM in it. */
export async function readPem(context: CommandContext, path: string): Promise<string> {
  const text = decodeText(await context.readInput(path));
  if (text !== undefined) return text;
  const remedy = "convert DER or PKCS #12 to PEM with openssl";
  throw usageError(`cannot use ${path}`, "it is not a text file", remedy);
}
