// Writes and reads the OCI manifest of a pushed image.
import type { Platform } from "@swarmkit/proto/types";

export interface Blob {
  readonly digest: string;
  readonly size: number;
}

export type LayerCompression = "none" | "gzip" | "zstd";

export interface Layer extends Blob {
  readonly compression: LayerCompression;
}

export interface Manifest {
  readonly config: Blob;
  readonly layers: readonly Layer[];
}

export const manifestMediaType = "application/vnd.oci.image.manifest.v1+json";
/** Docker allows 127 layers. */
export const blobsMax = 256;
/** The largest manifest or image configuration. Both are read into memory. */
export const metadataBytesMax: number = 4 * 1024 * 1024;
/** The hash of this text followed by a blob cannot be derived from the blob's digest. */
export const proofPrefix = "swarmkit blob proof\n";

const configMediaType = "application/vnd.oci.image.config.v1+json";
const layerMediaTypes: Readonly<Record<LayerCompression, string>> = {
  none: "application/vnd.oci.image.layer.v1.tar",
  gzip: "application/vnd.oci.image.layer.v1.tar+gzip",
  zstd: "application/vnd.oci.image.layer.v1.tar+zstd",
};

export function isDigest(text: unknown): text is string {
  return typeof text === "string" && /^sha256:[0-9a-f]{64}$/.test(text);
}

/** Depends only on the image's content, so that an unchanged image keeps its digest. */
export function formatManifest({ config, layers }: Manifest): string {
  const describe = (mediaType: string, { digest, size }: Blob): object => ({
    mediaType,
    digest,
    size,
  });
  return JSON.stringify({
    schemaVersion: 2,
    mediaType: manifestMediaType,
    config: describe(configMediaType, config),
    layers: layers.map((layer) => describe(layerMediaTypes[layer.compression], layer)),
  });
}

/** Returns undefined for anything that `formatManifest` would not have written. */
export function parseManifest(text: string): Manifest | undefined {
  try {
    const { config, layers } = JSON.parse(text);
    const manifest = { config: toBlob(config), layers: layers.map(toLayer) };
    const blobs = blobsOf(manifest);
    const isValid = blobs.every(
      ({ digest, size }) => isDigest(digest) && Number.isSafeInteger(size) && size >= 0,
    );
    const isSmall = blobs.length < blobsMax && manifest.config.size <= metadataBytesMax;
    return isValid && isSmall && formatManifest(manifest) === text ? manifest : undefined;
  } catch {
    return undefined;
  }
}

/** An image can have the same layer several times, but lists it here only once. */
export function blobsOf({ config, layers }: Manifest): readonly Blob[] {
  return [...new Map([config, ...layers].map((blob) => [blob.digest, toBlob(blob)])).values()];
}

/** Reads the platform from an image's configuration. */
export function parsePlatform(text: string): Platform | undefined {
  try {
    const { architecture, os } = JSON.parse(text);
    return [architecture, os].every((word) => typeof word === "string" && /^\w{1,32}$/.test(word))
      ? { architecture, os }
      : undefined;
  } catch {
    return undefined;
  }
}

function toBlob({ digest, size }: Blob): Blob {
  return { digest, size };
}

function toLayer(written: Blob & { readonly mediaType: string }): Layer {
  const compressions = Object.keys(layerMediaTypes) as LayerCompression[];
  const compression =
    compressions.find((name) => layerMediaTypes[name] === written.mediaType) ?? "none";
  return { ...toBlob(written), compression };
}
