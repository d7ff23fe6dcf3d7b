// Verifies cosign's signatures of an image, in both of its formats. Managers and nodes share this.
import { createPublicKey, type KeyObject, verify } from "node:crypto";
import { fieldOf, parseObject, textOf } from "./json-fields.ts";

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
export const signaturePredicate = "https://sigstore.dev/cosign/sign/v1";

/** Depending on its version and the format, cosign uses SHA-256 or the hash of the curve's size. */
const curves: Readonly<
  Record<string, { readonly hashes: readonly string[]; readonly rawBytes: number }>
> = {
  prime256v1: { hashes: ["sha256"], rawBytes: 64 },
  secp384r1: { hashes: ["sha384", "sha256"], rawBytes: 96 },
  secp521r1: { hashes: ["sha512", "sha256"], rawBytes: 132 },
};
const rsaHashes = ["sha256", "sha384", "sha512"];

/** Whether the key's owner has signed the image with this digest. Any malformed part makes the signature invalid. */
export function isSignedBy(
  key: string,
  digest: string,
  { format, payload, signature }: ImageSignature,
): boolean {
  try {
    const bytes = Buffer.from(payload, "base64");
    if (!readSignedDigests(format, parseObject(bytes)).includes(digest)) return false;
    const prefix =
      format === "dsse"
        ? `DSSEv1 ${dssePayloadType.length} ${dssePayloadType} ${bytes.length} `
        : "";
    return isAuthentic(
      createPublicKey({ key: Buffer.from(key, "base64"), format: "der", type: "spki" }),
      Buffer.concat([Buffer.from(prefix), bytes]),
      Buffer.from(signature, "base64"),
    );
  } catch {
    return false;
  }
}

/** Reads a field as cosign's parsers do: Go's ignores case, and that of Protocol Buffers also accepts snake case. */
export function goFieldOf(value: unknown, name: string): unknown {
  const wanted = name.toLowerCase();
  if (typeof value !== "object" || value === null) return undefined;
  const field = Object.keys(value).findLast(
    (other) => other.toLowerCase().replaceAll("_", "") === wanted,
  );
  return field === undefined ? undefined : fieldOf(value, field);
}

function isAuthentic(key: KeyObject, signed: Buffer, signature: Buffer): boolean {
  if (key.asymmetricKeyType === "ed25519") return verify(null, signed, key, signature);
  const curve = curves[key.asymmetricKeyDetails?.namedCurve ?? ""];
  // Hardware tokens and key services may return the two numbers of an ECDSA signature without DER.
  const dsaEncoding = signature.length === curve?.rawBytes ? "ieee-p1363" : "der";
  return (curve?.hashes ?? rsaHashes).some((hash) =>
    verify(hash, signed, { key, dsaEncoding }, signature),
  );
}

/** An attestation, such as a vulnerability report, has the same envelope but does not vouch for the image. */
function readSignedDigests(format: ImageSignature["format"], payload: unknown): readonly unknown[] {
  if (format === "simple")
    return [["critical", "image", "docker-manifest-digest"].reduce(goFieldOf, payload)];
  const subjects = fieldOf(payload, "subject");
  if (goFieldOf(payload, "predicateType") !== signaturePredicate || !Array.isArray(subjects))
    return [];
  return subjects.map((subject) => `sha256:${textOf(fieldOf(subject, "digest"), "sha256")}`);
}
