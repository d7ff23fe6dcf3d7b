// Verifies that certificates chain to a trusted root CA.
import { X509Certificate } from "node:crypto";

/** Splits PEM text into its certificates, in order. */
export function splitPem(text: string): readonly string[] {
  return text.match(/-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----/g) ?? [];
}

/**
 * Whether a certificate, with any intermediates that follow it in the PEM text, chains to one of the roots in a bundle.
 * Ignores validity periods. Returns false for input that is not a certificate.
 */
export function isIssuedUnder(certificatePem: string, rootPem: string): boolean {
  try {
    const chain = splitPem(certificatePem).map((pem) => new X509Certificate(pem));
    return leadsToRoot(chain, rootPem);
  } catch {
    // A malformed certificate cannot be verified.
    return false;
  }
}

/** Like `isIssuedUnder`, for parsed certificates. If `nowMs` is given, every certificate must be valid at that time. */
export function leadsToRoot(
  chain: readonly X509Certificate[],
  rootPem: string,
  nowMs?: number,
): boolean {
  const isInTime = ({ validFromDate, validToDate }: X509Certificate): boolean =>
    nowMs === undefined || (validFromDate.getTime() <= nowMs && nowMs < validToDate.getTime());
  const roots = splitPem(rootPem).map((pem) => new X509Certificate(pem));
  for (const [index, certificate] of chain.entries()) {
    if (!isInTime(certificate)) return false;
    if (roots.some((root) => isInTime(root) && certificate.verify(root.publicKey))) return true;
    const issuer = chain[index + 1];
    // A node certificate must not be used to sign other certificates.
    if (!issuer?.ca || !certificate.verify(issuer.publicKey)) return false;
  }
  return false;
}
