// Reads the unpacked output of `docker save`. Its layout depends on the engine's version and image store, but
// manifest.json is always there. That file names one platform, and index.json leads to the others.
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { open, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { Platform } from "@swarmkit/proto/types";
import {
  type Blob,
  formatManifest,
  isDigest,
  type Layer,
  type Manifest,
  parsePlatform,
} from "@swarmkit/spec/images";
import { CliError } from "../base/errors.ts";

export interface SavedImage {
  readonly manifest: Manifest;
  /** The manifest as a blob. Its digest identifies the image. */
  readonly manifestBlob: Blob;
  readonly platform: Platform;
  /** The version of the architecture, such as `v7`. Empty if the image names none. */
  readonly variant: string;
  /** Reads the manifest, the configuration or a layer. */
  read(digest: string, offset: number): AsyncIterable<Uint8Array>;
  discard(): Promise<void>;
}

/** The platforms of one image, starting with the one that the engine prefers. Discarding one discards all. */
export type SavedPlatforms = readonly [SavedImage, ...SavedImage[]];

/** The files of one platform, relative to the directory. */
interface ImageFiles {
  readonly config: string;
  readonly layers: readonly string[];
}

export const chunkBytes: number = 256 * 1024;

/** Omits the platforms that the engine knows but has not pulled. */
export async function readSavedImage(
  directory: string,
  name: string,
  discard: () => Promise<void>,
): Promise<SavedPlatforms> {
  const listed = [
    ...(await readPreferred(directory)),
    ...(await readIndex(directory, "index.json")),
  ];
  const distinct = listed.filter(
    ({ config }, index) => listed.findIndex((other) => other.config === config) === index,
  );
  const results = await Promise.allSettled(distinct.map((files) => readPlatform(directory, files)));
  const [first, ...others] = results.flatMap((result) =>
    result.status === "fulfilled" ? [{ ...result.value, discard }] : [],
  );
  if (first !== undefined) return [first, ...others];
  // The containerd store can run an image whose layers it never fetched, and then saves it without them.
  const remedy = "remove it from your Docker Engine, and pull or build it again";
  throw new CliError(
    "failed",
    { what: `cannot read image ${name}`, why: "Docker has saved it incompletely", remedy },
    { cause: results.find((result) => result.status === "rejected")?.reason },
  );
}

async function readPreferred(directory: string): Promise<readonly ImageFiles[]> {
  try {
    const [{ Config, Layers }] = JSON.parse(
      await readFile(join(directory, "manifest.json"), "utf8"),
    );
    return [{ config: Config, layers: Layers ?? [] }];
  } catch {
    return [];
  }
}

/** Reads an OCI index or manifest. Older engines write none, and newer ones omit what they have not pulled. */
async function readIndex(directory: string, path: string): Promise<readonly ImageFiles[]> {
  try {
    const { config, layers, manifests } = JSON.parse(await readFile(join(directory, path), "utf8"));
    if (manifests === undefined)
      return [{ config: toBlobPath(config), layers: (layers ?? []).map(toBlobPath) }];
    const paths: readonly string[] = manifests.map(toBlobPath);
    return (await Promise.all(paths.map((entry) => readIndex(directory, entry)))).flat();
  } catch {
    return [];
  }
}

function toBlobPath({ digest }: Blob): string {
  if (!isDigest(digest)) throw new Error("a descriptor has no digest");
  return `blobs/${digest.replace(":", "/")}`;
}

async function readPlatform(
  directory: string,
  files: ImageFiles,
): Promise<Omit<SavedImage, "discard">> {
  const configBytes = await readFile(join(directory, files.config));
  const platform = parsePlatform(configBytes.toString());
  const { rootfs, variant } = JSON.parse(configBytes.toString());
  const diffIds: readonly string[] = rootfs.diff_ids ?? [];
  const paths = files.layers.map((path) => join(directory, path));
  // Build tools store attestations as images for the platform "unknown".
  if (platform === undefined || platform.os === "unknown" || paths.length !== diffIds.length)
    throw new Error("the configuration does not match");
  const layers = await Promise.all(paths.map((path, index) => describeLayer(path, diffIds[index])));
  const manifest = { config: describeBlob(configBytes), layers };
  const manifestBytes = Buffer.from(formatManifest(manifest));
  async function* read(
    digest: string,
    offset: number,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const path = paths[layers.findIndex((layer) => layer.digest === digest)];
    if (path !== undefined)
      yield* createReadStream(path, { start: offset, highWaterMark: chunkBytes });
    else yield (digest === manifest.config.digest ? configBytes : manifestBytes).subarray(offset);
  }
  return {
    manifest,
    manifestBlob: describeBlob(manifestBytes),
    platform,
    variant: /^v[\d.]{1,8}$/.test(variant) ? variant : "",
    read,
  };
}

/** Nothing is hashed here. A compressed layer is named by its digest, the configuration has that of a plain one, and the manager verifies both. */
async function describeLayer(path: string, diffId: string | undefined): Promise<Layer> {
  const file = await open(path);
  try {
    const magic = (await file.read(Buffer.alloc(4), 0, 4, 0)).buffer.toString("hex");
    const compression =
      magic === "28b52ffd" ? "zstd" : magic.startsWith("1f8b08") ? "gzip" : "none";
    const digest = compression === "none" ? diffId : `sha256:${path.slice(-64)}`;
    if (!isDigest(digest)) throw new Error(`${path} has no digest`);
    return { digest, size: (await file.stat()).size, compression };
  } finally {
    await file.close();
  }
}

export function describeBlob(bytes: Uint8Array): Blob {
  return {
    digest: `sha256:${createHash("sha256").update(bytes).digest("hex")}`,
    size: bytes.length,
  };
}
