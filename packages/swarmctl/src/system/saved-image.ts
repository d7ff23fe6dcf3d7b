// Reads the unpacked output of `docker save`. Its layout depends on the engine's version and image store, but
// manifest.json is always there.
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
  /** Reads the manifest, the configuration or a layer. */
  read(digest: string, offset: number): AsyncIterable<Uint8Array>;
  discard(): Promise<void>;
}

const chunkBytes = 256 * 1024;

export async function readSavedImage(
  directory: string,
  name: string,
): Promise<Omit<SavedImage, "discard">> {
  try {
    return await readLayout(directory);
  } catch (cause) {
    // The containerd store can run an image whose layers it never fetched, and then saves it without them.
    const remedy = "remove it from your Docker Engine, and pull or build it again";
    throw new CliError(
      "failed",
      { what: `cannot read image ${name}`, why: "Docker has saved it incompletely", remedy },
      { cause },
    );
  }
}

async function readLayout(directory: string): Promise<Omit<SavedImage, "discard">> {
  const [{ Config, Layers }] = JSON.parse(await readFile(join(directory, "manifest.json"), "utf8"));
  const configBytes = await readFile(join(directory, Config));
  const platform = parsePlatform(configBytes.toString());
  const diffIds: readonly string[] = JSON.parse(configBytes.toString()).rootfs.diff_ids ?? [];
  const paths: readonly string[] = (Layers ?? []).map((path: string) => join(directory, path));
  if (platform === undefined || paths.length !== diffIds.length)
    throw new Error("the configuration does not match");
  const layers = await Promise.all(paths.map((path, index) => describeLayer(path, diffIds[index])));
  const manifest = { config: describe(configBytes), layers };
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
  return { manifest, manifestBlob: describe(manifestBytes), platform, read };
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

function describe(bytes: Uint8Array): Blob {
  return {
    digest: `sha256:${createHash("sha256").update(bytes).digest("hex")}`,
    size: bytes.length,
  };
}
