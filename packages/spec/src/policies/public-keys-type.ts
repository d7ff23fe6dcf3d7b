// Public keys for image signatures. A label holds them as base64 DER, and users give them as PEM files.
import { accept, type Parsed, refuse } from "../parse/parsed.ts";
import type { PolicyType } from "./policy.ts";
import { listType } from "./types.ts";

/** The DER prefixes of P-256, P-384 and RSA keys. */
const plainKey =
  /^(?:MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQc|MHYwEAYHKoZIzj0CAQYFK4EEACI|MII...ANBgkqhkiG9w0BAQEF)[A-Za-z0-9+/]{80,1400}={0,2}$/;
/** P-521 and Ed25519 keys. */
const wrappedKey =
  /^(?:MIGbMBAGByqGSM49AgEGBSuBBAAj[A-Za-z0-9+/]{183}|MCowBQYDK2VwAyEA[A-Za-z0-9+/]{43})=$/;
/**
 * A leader of an earlier release knows only the plain keys, and would accept every image if the label had another.
 * Behind this prefix, it sees an RSA key that verifies nothing.
 */
const wrapper = `MIIAAAANBgkqhkiG9w0BAQEF${"A".repeat(24)}`;

function parseKey(text: string): Parsed<string> {
  const key = text.startsWith(wrapper) ? text.slice(wrapper.length) : text;
  return (key === text ? plainKey : wrappedKey).test(key)
    ? accept(key)
    : refuse("it is not an ECDSA P-256, P-384 or P-521, Ed25519 or RSA public key", remedy);
}

function formatKey(key: string): string {
  return wrappedKey.test(key) ? wrapper + key : key;
}

const remedy = "use the cosign.pub that 'cosign generate-key-pair' writes";
const keysType = listType("key", parseKey, formatKey);

/** The message never quotes the text, which may be a private key. */
export function parsePublicKeys(pem: string): Parsed<readonly string[]> {
  const blocks = [...pem.matchAll(/-----BEGIN PUBLIC KEY-----([^-]*)-----END PUBLIC KEY-----/g)];
  if (blocks.length === 0) return refuse("it has no PEM public key", remedy);
  return keysType.parse(keysType.format(blocks.map(([, body = ""]) => body.replace(/\s/g, ""))));
}

export const publicKeysType: PolicyType<readonly string[]> = {
  ...keysType,
  parseFile: parsePublicKeys,
};
