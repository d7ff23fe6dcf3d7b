// Assembles an image from the running swarmctl, without an engine. The image depends only on the contents of the files,
// so an unchanged installation yields the same digest. Node has its own list of public CA certificates.
import { readFile, realpath } from "node:fs/promises";
import { dirname, join } from "node:path";
import { formatManifest } from "@swarmkit/spec/images";
import { CliError } from "../base/errors.ts";
import { describeFileTrouble } from "../base/file-trouble.ts";
import { listLibatomicLicenses, listLibraries } from "./node-libraries.ts";
import { programParts } from "./program-parts.ts";
import { chunkBytes, describeBlob, type SavedImage } from "./saved-image.ts";
import { packTar, type TarEntry, withDirs } from "./tar.ts";

/** As in the release's image, so that one command line runs either. */
const programDir = "/usr/local/bin";

export const imageRemedy =
  "run the command on a manager, or name an image of swarmkit with --image";

/** `program` is the path of the bundle that is running. */
export async function buildOwnImage(program: string): Promise<SavedImage> {
  if (process.platform !== "linux") throw cannotBuild("this machine does not run Linux");
  const bundle = await realpath(program);
  const libraries = listLibraries();
  // An upgrade that keeps Node sends only the second layer.
  const layers = [
    await packLayer([
      [`${programDir}/node`, process.execPath],
      ...libraries.map((path) => [path, path] as const),
    ]),
    await packLayer([
      [`${programDir}/swarmctl`, bundle],
      ...programParts.map(
        (name) => [`${programDir}/${name}`, join(dirname(bundle), name)] as const,
      ),
      ...listLibatomicLicenses().map((path) => [path, path] as const),
    ]),
  ];
  const searchPath = [...new Set(libraries.map((path) => dirname(path)))].join(":");
  return toImage(layers, [`PATH=${programDir}`, `LD_LIBRARY_PATH=${searchPath}`]);
}

async function packLayer(files: readonly (readonly [to: string, from: string])[]): Promise<Buffer> {
  const entries: TarEntry[] = [];
  for (const [to, from] of files) {
    if (Buffer.byteLength(to) > 100) throw cannotBuild(`the path ${to} is too long`);
    const data = await readFile(from).catch((error: unknown) => {
      throw cannotBuild(`${from}: ${describeFileTrouble(error)}`);
    });
    entries.push({ type: "file", path: to.slice(1), data, mode: 0o755 });
  }
  return Buffer.concat(packTar(withDirs(entries)));
}

function toImage(contents: readonly Buffer[], environment: readonly string[]): SavedImage {
  const blobs = new Map<string, Buffer>();
  const add = (bytes: Buffer): ReturnType<typeof describeBlob> => {
    const blob = describeBlob(bytes);
    blobs.set(blob.digest, bytes);
    return blob;
  };
  const platform = { os: "linux", architecture: process.arch.replace("x64", "amd64") };
  const layers = contents.map((bytes) => ({ ...add(bytes), compression: "none" as const }));
  const rootfs = { type: "layers", diff_ids: layers.map(({ digest }) => digest) };
  const config = JSON.stringify({ ...platform, config: { Env: environment }, rootfs });
  const manifest = { config: add(Buffer.from(config)), layers };
  return {
    manifest,
    manifestBlob: add(Buffer.from(formatManifest(manifest))),
    platform,
    variant: "",
    async *read(digest, offset) {
      const bytes = blobs.get(digest) ?? Buffer.of();
      for (let at = offset; at < bytes.length; at += chunkBytes)
        yield bytes.subarray(at, at + chunkBytes);
    },
    discard: async () => blobs.clear(),
  };
}

function cannotBuild(why: string): CliError {
  return new CliError("failed", {
    what: "cannot make an image of swarmctl",
    why,
    remedy: imageRemedy,
  });
}
