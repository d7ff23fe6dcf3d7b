// Builds the container image of both programs in `docker load` format, without an engine.
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { packTar, type TarEntry } from "../../packages/swarmctl/src/local/tar.ts";
import { builtFiles } from "../build.ts";
import { findBaseContent } from "../lib/images/base-content.ts";
import { collectPrograms, searchPath } from "../lib/images/program-image.ts";
import { compress } from "./compress.ts";
import type { Architecture } from "./install-tree.ts";

export interface ContainerImage {
  readonly version: string;
  readonly architecture: Architecture;
  readonly timeSeconds: number;
}

/** The image includes the host's libraries and tools, so it can only be built for the host's architecture. */
export async function makeContainerImage(image: ContainerImage): Promise<Uint8Array> {
  const { architecture, timeSeconds, version } = image;
  const entries = [...(await collectPrograms(findBaseContent())), ...readPrograms()];
  const layer = Buffer.concat(packTar(entries, timeSeconds));
  const configuration = JSON.stringify({
    architecture,
    os: "linux",
    created: new Date(timeSeconds * 1000).toISOString(),
    config: readSettings(readFileSync("Dockerfile", "utf8")),
    rootfs: { type: "layers", diff_ids: [`sha256:${digest(layer)}`] },
  });
  const configurationPath = `${digest(Buffer.from(configuration))}.json`;
  const manifest = [
    { Config: configurationPath, RepoTags: [`swarmkit:${version}`], Layers: ["layer.tar"] },
  ];
  const files: readonly TarEntry[] = [
    { type: "file", path: "manifest.json", data: Buffer.from(JSON.stringify(manifest)) },
    { type: "file", path: configurationPath, data: Buffer.from(configuration) },
    { type: "file", path: "layer.tar", data: layer },
  ];
  return await compress(packTar(files, timeSeconds));
}

/** Returns the programs at the same paths as in the Dockerfile. */
function readPrograms(): readonly TarEntry[] {
  return builtFiles.map((path) => ({
    type: "file",
    path: `usr/local/bin/${basename(path, ".cjs")}`,
    mode: 0o755,
    data: readFileSync(path),
  }));
}

/** Reads the image's runtime configuration from the Dockerfile. */
export function readSettings(dockerfile: string): Readonly<Record<string, unknown>> {
  const find = (instruction: string): string => {
    const found = new RegExp(`^${instruction} (.+)$`, "m").exec(dockerfile);
    if (found?.[1] === undefined) throw new Error(`the Dockerfile has no ${instruction}`);
    return found[1];
  };
  return {
    Env: [searchPath, find("ENV")],
    Cmd: JSON.parse(find("CMD")),
    ExposedPorts: { [`${find("EXPOSE")}/tcp`]: {} },
    Volumes: { [find("VOLUME")]: {} },
  };
}

function digest(data: Uint8Array): string {
  return createHash("sha256").update(data).digest("hex");
}
