import { createHash } from "node:crypto";

/**
 * Computes the hashes that operators compare: the fingerprint of a CSR, as shown by `swarmctl node inspect`, and the
 * hash of the CA certificate, as stored in the cluster object.
 */
export function hashOf(pem: Uint8Array | string): string {
  return `sha256:${createHash("sha256").update(pem).digest("hex")}`;
}
