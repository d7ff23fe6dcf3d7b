// A credential is one line with everything that a client needs: a private key, manager addresses and the root CA. It
// is a secret, so no error repeats any part of it.
import { accept, type Parsed, refuse } from "@swarmkit/spec/parse";
import { parseTcpUrl } from "./tcp-url.ts";

export interface Credential {
  /** From `createUserKey`. */
  readonly key: string;
  /** The `HOST:PORT` of at least one users' listener. */
  readonly addresses: readonly string[];
  /** The root CA certificate, in PEM format. */
  readonly ca: string;
}

/** Lets secret scanners recognize a credential. */
const prefix = "SWMCRED-1-";
const remedy = "use the whole line that 'swarmctl user add' printed";

/** The result has only letters, digits, `-` and `_`, which every CI system can mask. */
export function formatCredential({ addresses, ca, key }: Credential): string {
  return prefix + Buffer.from(JSON.stringify({ key, addresses, ca })).toString("base64url");
}

/** Ignores whitespace, because terminals and editors wrap long lines. */
export function parseCredential(text: string): Parsed<Credential> {
  const line = text.replace(/\s/g, "");
  if (!line.startsWith(prefix)) return refuse(`it does not start with ${prefix}`, remedy);
  const { addresses, ca, key } = decode(line.slice(prefix.length));
  const hasAddresses =
    Array.isArray(addresses) && addresses.length > 0 && addresses.every(isAddress);
  return hasAddresses && typeof key === "string" && typeof ca === "string"
    ? accept({ key, addresses, ca })
    : refuse("it is incomplete or damaged", remedy);
}

function decode(text: string): Partial<Record<string, unknown>> {
  try {
    return Object(JSON.parse(Buffer.from(text, "base64url").toString()));
  } catch {
    return {};
  }
}

function isAddress(value: unknown): value is string {
  return typeof value === "string" && parseTcpUrl(`tcp://${value}`).ok;
}
