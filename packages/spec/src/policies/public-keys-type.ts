// Public keys for image signatures. A label holds them as base64 DER, and users give them as PEM files.
import { accept, type Parsed, refuse } from "../words/parsed.ts";
import type { PolicyType } from "./policy.ts";
import { listType } from "./types.ts";

/** The DER prefixes of P-256, P-384 and RSA keys. */
const supportedKey =
  /^(?:MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQc|MHYwEAYHKoZIzj0CAQYFK4EEACI|MII...ANBgkqhkiG9w0BAQEF)[A-Za-z0-9+/]{80,1400}={0,2}$/;

function parseKey(text: string): Parsed<string> {
  return supportedKey.test(text)
    ? accept(text)
    : refuse("it is not an ECDSA P-256, ECDSA P-384 or RSA public key", remedy);
}

const remedy = "use the cosign.pub that 'cosign generate-key-pair' writes";
const keysType = listType("key", parseKey, String);

/** The message never quotes the text, which may be a private key. */
export function parsePublicKeys(pem: string): Parsed<readonly string[]> {
  const blocks = [...pem.matchAll(/-----BEGIN PUBLIC KEY-----([^-]*)-----END PUBLIC KEY-----/g)];
  if (blocks.length === 0) return refuse("it has no PEM public key", remedy);
  return keysType.parse(blocks.map(([, body = ""]) => body.replace(/\s/g, "")).join(","));
}

export const publicKeysType: PolicyType<readonly string[]> = {
  ...keysType,
  parseFile: parsePublicKeys,
};
