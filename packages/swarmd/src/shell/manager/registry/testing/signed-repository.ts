// Builds the content of a repository with one image, and its signatures and attestations as cosign lays them out.
import { createHash, createPublicKey, type KeyObject, sign } from "node:crypto";
import { dssePayloadType, signaturePredicate } from "../../../base/image-signature.ts";

export const imageType = "application/vnd.oci.image.manifest.v1+json";
export const indexType = "application/vnd.oci.image.index.v1+json";
const bundleType = "application/vnd.dev.sigstore.bundle.v0.3+json";

export interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly annotations?: Readonly<Record<string, string>>;
}

export interface SigningOptions {
  /** The image that the payload names. By default, the repository's. */
  readonly digest?: string;
  readonly paddingBytes?: number;
  readonly hash?: string;
  readonly dsaEncoding?: "der" | "ieee-p1363";
  /** Changes the payload before it is signed. */
  readonly rewrite?: (payload: string) => string;
  /** The predicate type in the manifest's annotation. */
  readonly annotation?: string;
}

export function toPublicKey(key: KeyObject): string {
  return createPublicKey(key).export({ type: "spki", format: "der" }).toString("base64");
}

export class SignedRepository {
  /** Blobs and manifests by their path in the repository, each after those that it refers to. */
  readonly files: Map<string, string> = new Map();
  readonly referrers: Descriptor[] = [];
  /** The layers of the manifest under the `.sig` tag. */
  readonly simpleLayers: Descriptor[] = [];
  readonly image: Descriptor;
  readonly #config: Descriptor;

  constructor() {
    this.#config = this.addBlob("application/vnd.oci.image.config.v1+json", "{}");
    this.image = this.#add("manifests", imageType, this.#toManifest([]));
  }

  /** The manifests under cosign's tags, by path. */
  get tags(): ReadonlyMap<string, string> {
    const path = `manifests/${this.image.digest.replace(":", "-")}`;
    const tags = new Map<string, string>();
    if (this.referrers.length > 0) tags.set(path, toIndex(this.referrers));
    if (this.simpleLayers.length > 0) tags.set(`${path}.sig`, this.#toManifest(this.simpleLayers));
    return tags;
  }

  addBlob(mediaType: string, content: string): Descriptor {
    return this.#add("blobs", mediaType, content);
  }

  addReferrer(layer: Descriptor, annotation?: string): void {
    const annotations = annotation && { "dev.sigstore.bundle.predicateType": annotation };
    const more = { subject: this.image, ...(annotations && { annotations }) };
    this.referrers.push(this.#add("manifests", imageType, this.#toManifest([layer], more)));
  }

  /** Returns the layer. */
  signSimple(key: KeyObject, options: SigningOptions = {}): Descriptor {
    const { digest = this.image.digest, paddingBytes = 0, rewrite = String } = options;
    const critical = {
      identity: { "docker-reference": "app" },
      image: { "docker-manifest-digest": digest },
      type: "cosign container image signature",
    };
    const payload = rewrite(
      JSON.stringify({ critical, optional: { a: "x".repeat(paddingBytes) } }),
    );
    const layer = {
      ...this.addBlob("application/vnd.dev.cosign.simplesigning.v1+json", payload),
      annotations: { "dev.cosignproject.cosign/signature": toSignature(key, payload, options) },
    };
    this.simpleLayers.push(layer);
    return layer;
  }

  /** Returns the layer. With another predicate type, it is an attestation. */
  signBundle(
    key: KeyObject,
    options: SigningOptions = {},
    predicateType: string = signaturePredicate,
  ): Descriptor {
    const { digest = this.image.digest, paddingBytes = 0, rewrite = String } = options;
    const payload = rewrite(
      JSON.stringify({
        _type: "https://in-toto.io/Statement/v1",
        subject: [{ digest: { sha256: digest.slice("sha256:".length) } }],
        predicateType,
        predicate: { number: this.files.size, a: "x".repeat(paddingBytes) },
      }),
    );
    const signed = `DSSEv1 ${dssePayloadType.length} ${dssePayloadType} ${payload.length} ${payload}`;
    const bundle = {
      mediaType: bundleType,
      verificationMaterial: { publicKey: { hint: "key" } },
      dsseEnvelope: {
        payload: Buffer.from(payload).toString("base64"),
        payloadType: dssePayloadType,
        signatures: [{ sig: toSignature(key, signed, options) }],
      },
    };
    const layer = this.addBlob(bundleType, JSON.stringify(bundle));
    this.addReferrer(layer, options.annotation);
    return layer;
  }

  attest(key: KeyObject, options: SigningOptions = {}): Descriptor {
    return this.signBundle(key, options, "https://spdx.dev/Document");
  }

  #toManifest(layers: readonly Descriptor[], more: object = {}): string {
    const config = this.#config;
    return JSON.stringify({ schemaVersion: 2, mediaType: imageType, config, layers, ...more });
  }

  #add(kind: "blobs" | "manifests", mediaType: string, content: string): Descriptor {
    const digest = `sha256:${createHash("sha256").update(content).digest("hex")}`;
    this.files.set(`${kind}/${digest}`, content);
    return { mediaType, digest, size: content.length };
  }
}

export function toIndex(manifests: readonly Descriptor[]): string {
  return JSON.stringify({ schemaVersion: 2, mediaType: indexType, manifests });
}

function toSignature(key: KeyObject, text: string, options: SigningOptions): string {
  const { hash = "sha256", dsaEncoding = "der" } = options;
  const algorithm = key.asymmetricKeyType === "ed25519" ? null : hash;
  return sign(algorithm, Buffer.from(text), { key, dsaEncoding }).toString("base64");
}
