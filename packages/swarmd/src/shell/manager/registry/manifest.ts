// Parses image manifests and multi-platform manifest lists.
import type { Platform } from "@swarmkit/proto/types";
import { fieldOf, parseObject, textOf } from "../../base/json-fields.ts";

const listTypes: ReadonlySet<string> = new Set([
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.oci.image.index.v1+json",
]);
export const singleTypes: ReadonlySet<string> = new Set([
  "application/vnd.docker.distribution.manifest.v2+json",
  "application/vnd.oci.image.manifest.v1+json",
]);

/** The media types that engines can run. In older formats, the digest is not the hash of the bytes. */
export const manifestTypes: readonly string[] = [...listTypes, ...singleTypes];

export type ManifestContents =
  | { readonly kind: "list"; readonly platforms: readonly Platform[] }
  /** `config` is the digest of the image configuration, which contains the platform. */
  | { readonly kind: "single"; readonly config: string };

/** Returns undefined if the body is not a manifest. */
export function readManifest(mediaType: string, body: Buffer): ManifestContents | undefined {
  const manifest = parseObject(body);
  if (manifest === undefined) return undefined;
  if (singleTypes.has(mediaType)) {
    return { kind: "single", config: textOf(fieldOf(manifest, "config"), "digest") };
  }
  const manifests = fieldOf(manifest, "manifests");
  if (!listTypes.has(mediaType) || !Array.isArray(manifests)) return undefined;
  const platforms = manifests.map((entry: unknown) => toPlatform(fieldOf(entry, "platform")));
  return { kind: "list", platforms: platforms.filter((platform) => platform !== undefined) };
}

/** Returns the platform in an image configuration, if any. */
export function readConfigPlatform(body: Buffer): Platform | undefined {
  return toPlatform(parseObject(body));
}

function toPlatform(described: unknown): Platform | undefined {
  const os = textOf(described, "os");
  const architecture = textOf(described, "architecture");
  // Build tools list attestations and signatures with the platform "unknown".
  if (os === "" || os === "unknown" || architecture === "unknown") return undefined;
  return { os, architecture };
}
