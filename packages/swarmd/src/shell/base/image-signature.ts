// Verifies cosign's signatures of an image, in both of its formats. Managers and nodes share this.
import { createPublicKey, verify } from "node:crypto";

/** The payload and the signature are in base64. */
export interface ImageSignature {
  /** `simple` is the format before cosign 3. `dsse` is the envelope in a Sigstore bundle. */
  readonly format: "simple" | "dsse";
  readonly payload: string;
  readonly signature: string;
}

export interface VerifiedSignature extends ImageSignature {
  /** The public key, as base64 DER. */
  readonly key: string;
}

export const dssePayloadType = "application/vnd.in-toto+json";
const signaturePredicate = "https://sigstore.dev/cosign/sign/v1";

/** Whether the key's owner has signed the image with this digest. Any malformed part makes the signature invalid. */
export function isSignedBy(
  key: string,
  digest: string,
  { format, payload, signature }: ImageSignature,
): boolean {
  try {
    const bytes = Buffer.from(payload, "base64");
    const prefix =
      format === "dsse"
        ? `DSSEv1 ${dssePayloadType.length} ${dssePayloadType} ${bytes.length} `
        : "";
    const publicKey = createPublicKey({
      key: Buffer.from(key, "base64"),
      format: "der",
      type: "spki",
    });
    // Depending on the format, cosign uses either hash with a P-384 key.
    const hashes =
      publicKey.asymmetricKeyDetails?.namedCurve === "secp384r1"
        ? ["sha384", "sha256"]
        : ["sha256"];
    const signed = Buffer.concat([Buffer.from(prefix), bytes]);
    const isAuthentic = hashes.some((hash) =>
      verify(hash, signed, publicKey, Buffer.from(signature, "base64")),
    );
    return isAuthentic && readSignedDigests(format, bytes.toString()).includes(digest);
  } catch {
    return false;
  }
}

/** An attestation, such as a vulnerability report, has the same envelope but does not vouch for the image. */
function readSignedDigests(format: ImageSignature["format"], text: string): readonly string[] {
  const { critical, predicateType, subject } = JSON.parse(text);
  if (format === "simple") {
    return critical.type === "cosign container image signature"
      ? [critical.image["docker-manifest-digest"]]
      : [];
  }
  if (predicateType !== signaturePredicate) return [];
  return subject.map(
    ({ digest }: { readonly digest: { readonly sha256: string } }) => `sha256:${digest.sha256}`,
  );
}
