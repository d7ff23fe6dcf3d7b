import { decodeBase64 } from "../base64.ts";

/** The DER-encoded subject and public key that identify a CA to nodes. */
export interface CertificateIssuer {
  readonly subject: Uint8Array;
  readonly publicKey: Uint8Array;
}

const explicitVersion = 0xa0;

/** Returns the subject and public key of the first certificate in PEM text, or undefined if there is none. */
export function readIssuer(pem: string): CertificateIssuer | undefined {
  const [, body] = /-----BEGIN CERTIFICATE-----([^-]*)-----END/.exec(pem) ?? [];
  if (body === undefined) return undefined;
  const certificate = readParts(decodeBase64(body))[0];
  const content = certificate && readParts(certificate.content)[0];
  if (content === undefined) return undefined;
  const parts = readParts(content.content);
  // The version is optional. It is followed by serial number, algorithm, issuer, validity, subject and public key.
  const [, , , , subject, publicKey] = parts[0]?.tag === explicitVersion ? parts.slice(1) : parts;
  return subject && publicKey && { subject: subject.whole, publicKey: publicKey.whole };
}

interface Part {
  readonly tag: number;
  readonly content: Uint8Array;
  /** The element including its tag and length. */
  readonly whole: Uint8Array;
}

/** Reads consecutive DER elements, stopping at a truncated one. */
function readParts(der: Uint8Array): readonly Part[] {
  const parts: Part[] = [];
  let start = 0;
  while (start + 2 <= der.length) {
    const first = der[start + 1] ?? 0;
    const lengthBytes = first < 0x80 ? 0 : first & 0x7f;
    const contentStart = start + 2 + lengthBytes;
    const length =
      first < 0x80
        ? first
        : der.subarray(start + 2, contentStart).reduce((sum, byte) => sum * 256 + byte, 0);
    const end = contentStart + length;
    if (end > der.length) break;
    const whole = der.subarray(start, end);
    parts.push({ tag: der[start] ?? 0, content: der.subarray(contentStart, end), whole });
    start = end;
  }
  return parts;
}
