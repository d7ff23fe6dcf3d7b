// Parses the indexes, manifests and layers in which cosign stores signatures. Nothing here is verified yet.
import {
  dssePayloadType,
  goFieldOf,
  type ImageSignature,
  signaturePredicate,
} from "../../base/image-signature.ts";
import { fieldOf, parseObject, textOf } from "../../base/json-fields.ts";

const bundleType = "application/vnd.dev.sigstore.bundle";
const signatureAnnotation = "dev.cosignproject.cosign/signature";
const predicateAnnotation = "dev.sigstore.bundle.predicateType";
/** More than any supported key produces. */
const signatureCharactersMax = 2048;

export interface Referrer {
  readonly digest: string;
  /** Annotated as an attestation. Annotations are not signed, and some versions of cosign write them wrongly. */
  readonly isUnlikely: boolean;
}

export type SignatureLayer = Referrer & { readonly size: number } & (
    | { readonly format: "dsse" }
    /** The layer is the payload, and the manifest has its signatures. */
    | { readonly format: "simple"; readonly signatures: readonly string[] }
  );

/** Ignores `artifactType`, which an index under the fallback tag does not report reliably. */
export function readReferrers(index: object | undefined): readonly Referrer[] {
  return descriptorsOf(index, "manifests").map((descriptor) => ({
    digest: textOf(descriptor, "digest"),
    isUnlikely: isAnnotatedAsAttestation(descriptor),
  }));
}

/** Lists a layer once, although the manifest repeats it for each signer of the same payload. */
export function readLayers(manifest: object | undefined): readonly SignatureLayer[] {
  const isUnlikely = isAnnotatedAsAttestation(manifest);
  const byDigest = Map.groupBy(descriptorsOf(manifest, "layers"), (layer) =>
    textOf(layer, "digest"),
  );
  return [...byDigest].flatMap(([digest, layers]): readonly SignatureLayer[] => {
    const claimed = fieldOf(layers[0], "size");
    const size = typeof claimed === "number" ? claimed : 0;
    if (textOf(layers[0], "mediaType").startsWith(bundleType))
      return [{ format: "dsse", digest, size, isUnlikely }];
    const signatures = layers
      .map((layer) => textOf(fieldOf(layer, "annotations"), signatureAnnotation))
      .filter(({ length }) => length > 0 && length <= signatureCharactersMax);
    return signatures.length > 0
      ? [{ format: "simple", digest, size, isUnlikely, signatures }]
      : [];
  });
}

/** Throws if a bundle is malformed. */
export function readSignatures(layer: SignatureLayer, body: Buffer): readonly ImageSignature[] {
  if (layer.format === "simple") {
    const payload = body.toString("base64");
    return layer.signatures.map((signature) => ({ format: "simple", payload, signature }));
  }
  const bundle = parseObject(body);
  if (bundle === undefined) throw new Error("a bundle is not valid JSON");
  const envelope = goFieldOf(bundle, "dsseEnvelope");
  if (goFieldOf(envelope, "payloadType") !== dssePayloadType) return [];
  // The envelope of a bundle has exactly one signature.
  const signature = textOf(fieldOf(fieldOf(envelope, "signatures"), "0"), "sig");
  return [{ format: "dsse", payload: textOf(envelope, "payload"), signature }];
}

/** A digest becomes a part of a URL. */
function descriptorsOf(document: unknown, field: string): readonly unknown[] {
  const descriptors = fieldOf(document, field);
  return Array.isArray(descriptors)
    ? descriptors.filter((entry) => /^\w{1,32}:[0-9a-f]{1,128}$/.test(textOf(entry, "digest")))
    : [];
}

function isAnnotatedAsAttestation(described: unknown): boolean {
  const predicate = textOf(fieldOf(described, "annotations"), predicateAnnotation);
  return predicate !== "" && predicate !== signaturePredicate;
}
