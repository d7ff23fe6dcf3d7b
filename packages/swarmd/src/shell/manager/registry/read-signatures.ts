// Collects what cosign has stored beside an image. Nothing here is trusted until it has been verified.
import { dssePayloadType, type ImageSignature } from "../../base/image-signature.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { manifestTypes } from "./manifest.ts";
import type { RepositoryReader } from "./repository-reader.ts";

/** For each of the two formats. An image gains one with each signing and each attestation. */
const signaturesMax = 32;
const bundleType = "application/vnd.dev.sigstore.bundle";
const signatureAnnotation = "dev.cosignproject.cosign/signature";

interface Descriptor {
  readonly digest?: string;
  readonly mediaType?: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** The parts of manifests, indexes and bundles that lead to signatures. */
interface Document {
  readonly layers?: readonly Descriptor[];
  readonly manifests?: readonly Descriptor[];
  readonly dsseEnvelope?: {
    readonly payload: string;
    readonly payloadType: string;
    readonly signatures: readonly { readonly sig: string }[];
  };
}

export async function readSignatures(
  reader: RepositoryReader,
  digest: string,
): Promise<readonly ImageSignature[]> {
  const tag = digest.replace(":", "-");
  const signatures: ImageSignature[] = [];
  for (const { annotations, digest: blob } of latest(
    (await readJson(reader, `manifests/${tag}.sig`))?.layers,
  )) {
    const payload = (await read(reader, `blobs/${blob}`))?.toString("base64");
    const signature = annotations?.[signatureAnnotation];
    if (payload !== undefined && signature !== undefined)
      signatures.push({ format: "simple", payload, signature });
  }
  // A registry without the referrers API has an index under a tag instead. It responds to the API in many ways.
  const referrers = await readJson(reader, `referrers/${digest}`).catch(() => undefined);
  const index = referrers?.manifests?.length
    ? referrers
    : await readJson(reader, `manifests/${tag}`);
  // The index does not reliably tell the artifacts' types.
  for (const referrer of latest(index?.manifests))
    signatures.push(...(await readBundle(reader, referrer)));
  return signatures;
}

async function readBundle(
  reader: RepositoryReader,
  { digest }: Descriptor,
): Promise<readonly ImageSignature[]> {
  const [layer] = latest((await readJson(reader, `manifests/${digest}`))?.layers);
  if (!String(layer?.mediaType).startsWith(bundleType)) return [];
  const envelope = (await readJson(reader, `blobs/${layer?.digest}`))?.dsseEnvelope;
  if (envelope?.payloadType !== dssePayloadType || !Array.isArray(envelope.signatures)) return [];
  return envelope.signatures
    .slice(0, 1)
    .map(({ sig }) => ({ format: "dsse", payload: envelope.payload, signature: sig }));
}

/** A digest becomes a part of a URL. */
function latest(descriptors: readonly Descriptor[] | undefined): readonly Descriptor[] {
  const all: readonly Descriptor[] = Array.isArray(descriptors) ? descriptors : [];
  return all
    .filter((descriptor) => /^\w+:[0-9a-f]+$/.test(descriptor?.digest ?? ""))
    .slice(-signaturesMax);
}

async function readJson(reader: RepositoryReader, path: string): Promise<Document | undefined> {
  const body = await read(reader, path);
  try {
    return body && JSON.parse(body.toString());
  } catch {
    return undefined;
  }
}

async function read(reader: RepositoryReader, path: string): Promise<Buffer | undefined> {
  try {
    return Buffer.from(
      (await reader.read(path, path.startsWith("blobs/") ? "*/*" : manifestTypes.join(", "))).body,
    );
  } catch (error) {
    if (error instanceof RefusalError && error.code === "not-found") return undefined;
    throw error;
  }
}
