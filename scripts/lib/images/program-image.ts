// Builds images from programs installed on the host, together with their shared libraries.
import { readFileSync, realpathSync } from "node:fs";
import { type TarEntry, withDirs } from "../../../packages/swarmctl/src/local/tar.ts";
import { runOrThrow } from "../base/run.ts";
import { type ImportOptions, importImage } from "./test-image.ts";

export interface ImageContent {
  /** Maps each program's path in the image to its path on the host. `sh` and `env` are always included. */
  readonly programs: Readonly<Record<string, string>>;
  readonly entries?: readonly TarEntry[];
}

export interface ProgramImage extends ImageContent {
  /** In the form `name:tag`. */
  readonly name: string;
}

const always = { "/usr/bin/env": "/usr/bin/env", "/bin/sh": "/bin/sh" };
export const searchPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

/** Imports an image unless the engine already has an identical one with this name. Returns the image ID. */
export async function importPrograms(socketPath: string, image: ProgramImage): Promise<string> {
  return await importImage(socketPath, await buildProgramImage(image));
}

export async function buildProgramImage(image: ProgramImage): Promise<ImportOptions> {
  return {
    name: image.name,
    entries: await collectPrograms(image),
    changes: [`ENV ${searchPath}`],
  };
}

/** Returns all files of the image. */
export async function collectPrograms(image: ImageContent): Promise<readonly TarEntry[]> {
  const programs = Object.entries({ ...image.programs, ...always });
  const libraries = new Set(
    (await Promise.all(programs.map(([, from]) => listLibraries(from)))).flat(),
  );
  return withDirs([
    ...programs.map(([path, from]) => readProgram(path, realpathSync(from))),
    ...[...libraries].sort().map((path) => readProgram(path, path)),
    textEntry("etc/passwd", "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534::/:/bin/sh\n"),
    textEntry("etc/group", "root:x:0:\nnogroup:x:65534:\n"),
    textEntry("etc/nsswitch.conf", "hosts: files dns\n"),
    { type: "directory", path: "root", mode: 0o700 },
    { type: "directory", path: "tmp", mode: 0o1777 },
    { type: "directory", path: "run" },
    { type: "directory", path: "var" },
    { type: "link", path: "var/run", target: "/run" },
    ...(image.entries ?? []),
  ]);
}

/** Lists a program's shared libraries and dynamic loader, as reported by ldd. */
async function listLibraries(program: string): Promise<string[]> {
  const { stdout } = await runOrThrow("ldd", [program]);
  if (stdout.includes("not found"))
    throw new Error(`${program} is missing a shared library:\n${stdout}`);
  // "libc.so.6 => /lib/libc.so.6 (0x…)" or, for the loader, "/lib64/ld-linux-x86-64.so.2 (0x…)".
  return [...stdout.matchAll(/(\/\S+) \(0x[0-9a-f]+\)$/gm)].flatMap(([, path]) => path ?? []);
}

function readProgram(path: string, from: string): TarEntry {
  return { type: "file", path: path.slice(1), data: readFileSync(from), mode: 0o755 };
}

function textEntry(path: string, text: string): TarEntry {
  return { type: "file", path, data: Buffer.from(text) };
}
