// Builds the swarmd and swarmctl image without a registry. Creates a base image from the Node that runs this script,
// then builds the Dockerfile's "prebuilt" target on it. Prints the image ID and size.
//
//   node scripts/build-image.ts [--tag NAME:TAG] [--socket PATH] [--context DIRECTORY]
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { packTar, type TarEntry, withDirs } from "../packages/swarmctl/src/local/tar.ts";
import { builtFiles } from "./build.ts";
import { describeError, say } from "./lib/base/run.ts";
import { callEngine, findEngine } from "./lib/engine/engine-api.ts";
import { findBaseContent } from "./lib/images/base-content.ts";
import { importPrograms } from "./lib/images/program-image.ts";
import { readProgress } from "./lib/images/test-image.ts";

export interface BuildImageOptions {
  readonly socketPath: string;
  /** The name and tag of the new image. */
  readonly tag: string;
  /** The directory that contains the Dockerfile and the built programs. Defaults to the repository root. */
  readonly contextDirectory?: string;
}

export interface BuiltImage {
  readonly id: string;
  readonly sizeBytes: number;
}

const buildTimeoutMs = 300_000;
/** The only file in the build context other than the programs. */
const dockerfile = "Dockerfile";

/** Builds the image, importing the base image first if necessary. The programs must already be built. */
export async function buildImage(options: BuildImageOptions): Promise<BuiltImage> {
  const { socketPath, tag } = options;
  const context = options.contextDirectory ?? resolve(import.meta.dirname, "..");
  const missing = builtFiles.filter((path) => !existsSync(join(context, path)));
  if (missing.length > 0) {
    const remedy = "node scripts/bootstrap.mjs scripts/build.ts";
    throw new Error(`${missing.join(", ")} not found in ${context}: build first: ${remedy}`);
  }
  const base = await ensureBaseImage(socketPath);
  const query = new URLSearchParams({
    dockerfile,
    t: tag,
    target: "prebuilt",
    buildargs: JSON.stringify({ BASE: base }),
    rm: "true",
    forcerm: "true",
  });
  const files = [dockerfile, ...builtFiles].map((path) => readEntry(join(context, path), path));
  // Without a "version" parameter, the engine uses the classic builder, which takes the context as a tar archive.
  const progress = await callEngine(socketPath, {
    method: "POST",
    path: `/build?${query}`,
    body: packTar(withDirs(files)),
    timeoutMs: buildTimeoutMs,
  });
  const { id, output } = readProgress(progress);
  if (id === undefined) throw new Error(`the build produced no image:\n${output}`);
  const image = await callEngine(socketPath, { method: "GET", path: `/images/${id}/json` });
  return { id, sizeBytes: Number(JSON.parse(image).Size) };
}

async function ensureBaseImage(socketPath: string): Promise<string> {
  const name = `swarmkit-base:tools-node-${process.versions.node}`;
  await importPrograms(socketPath, { name, ...findBaseContent() });
  return name;
}

function readEntry(from: string, path: string): TarEntry {
  const mode = path === dockerfile ? 0o644 : 0o755;
  return { type: "file", path, data: readFileSync(from), mode };
}

async function main(): Promise<void> {
  const { values } = parseArgs({
    options: {
      tag: { type: "string", default: "swarmkit:dev" },
      socket: { type: "string" },
      context: { type: "string" },
    },
  });
  const engine = await findEngine(values.socket);
  if (!engine.ok) throw new Error(`cannot build an image: ${engine.reason}`);
  const context = values.context === undefined ? {} : { contextDirectory: resolve(values.context) };
  const options = { socketPath: engine.socketPath, tag: values.tag, ...context };
  const { id, sizeBytes } = await buildImage(options);
  console.log(`${id} ${values.tag} ${(sizeBytes / 1e6).toFixed(1)} MB`);
}

if (import.meta.main) {
  main().catch((error: unknown) => {
    say(`error: ${describeError(error)}`);
    process.exitCode = 1;
  });
}
