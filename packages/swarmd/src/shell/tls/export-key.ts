import type { KeyObject } from "node:crypto";

/** Encodes a private key as unencrypted PKCS#8 PEM. */
export function exportKey(key: KeyObject): string {
  return key.export({ type: "pkcs8", format: "pem" }).toString();
}
