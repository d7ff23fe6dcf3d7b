import { spawn } from "node:child_process";
import { createReadStream, existsSync } from "node:fs";
import { readFile, realpath, stat } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { buffer } from "node:stream/consumers";
import { createGzip } from "node:zlib";
import { CliError } from "../../base/errors.ts";
import { describeFileTrouble } from "../../base/file-trouble.ts";
import { InputTooLarge, readWithinLimit } from "../../base/input-limits.ts";
import { version } from "../../base/version.ts";
import type { HostPackage, PackageFormat } from "../../operations/command/host-access.ts";
import { fingerprint, isProgramFile } from "../up/release-files.ts";
import { assemblePackages, hostManifestPath } from "./assemble-package.ts";
import { readContents } from "./package-contents.ts";

const architectures: Readonly<Record<string, string>> = { x64: "amd64", arm64: "arm64" };

/** Throws CliError if the file is not a release package. */
export function readPackage(path: string): Promise<HostPackage> {
  return toPackage(path, async () =>
    Buffer.from(await readWithinLimit(createReadStream(path), "package")),
  );
}

export async function toPackage(path: string, read: () => Promise<Buffer>): Promise<HostPackage> {
  const name = basename(path);
  const [, architecture, format] = /[-_](amd64|arm64)\.(deb|tar\.gz)$/.exec(name) ?? [];
  const what = `cannot use ${path}`;
  if (architecture === undefined) {
    throw new CliError("usage", {
      what,
      why: "the file name does not indicate a package format and CPU architecture",
      remedy:
        "use a release file such as swarmkit_VERSION_amd64.deb or swarmkit-VERSION-linux-amd64.tar.gz",
    });
  }
  try {
    const bytes = await read();
    const { files, packageVersion } = await readContents(bytes, format as PackageFormat);
    const named = /[-_](\d+\.\d+[\w.+~-]*?)(?:-linux)?[-_]a(?:md|rm)64\./.exec(name)?.[1];
    return {
      format: format as PackageFormat,
      architecture,
      version: packageVersion ?? named,
      files,
      load: async () => bytes,
    };
  } catch (error) {
    const parts = {
      what,
      why: describeFileTrouble(error),
      remedy:
        error instanceof InputTooLarge ? error.remedy : "specify a readable, complete release file",
    };
    throw new CliError("failed", parts, { cause: error });
  }
}

/**
 * Describes this program's own installation, using its file list or the npm package's host manifest. Returns no
 * packages if it has neither, as when it runs from source.
 */
export async function findOwnPackages(program: string): Promise<readonly HostPackage[]> {
  const architecture = architectures[process.arch];
  const directory = dirname(await realpath(program));
  const prefix = dirname(dirname(directory));
  if (existsSync(join(prefix, hostManifestPath))) {
    return await assemblePackages(prefix).catch((error: NodeJS.ErrnoException) => {
      throw cannotPack(`${error.path ?? hostManifestPath}: ${describeFileTrouble(error)}`);
    });
  }
  const list = join(directory, "files.txt");
  const text = await readFile(list, "utf8").catch(() => undefined);
  if (text === undefined || process.platform !== "linux" || architecture === undefined) {
    return [];
  }
  const files = new Map<string, string>();
  for (const path of text.split("\n").filter(isProgramFile)) {
    const file = join(prefix, path);
    const { size } = await stat(file).catch((error) => {
      throw cannotPack(`${file}: ${describeFileTrouble(error)}`);
    });
    files.set(path, await fingerprint(path, size, () => readFile(file)));
  }
  return [{ format: "tar.gz", architecture, version, files, load: () => pack(prefix, list) }];
}

async function pack(prefix: string, list: string): Promise<Uint8Array> {
  const words = ["-cf", "-", "--owner=0", "--group=0", "--files-from", list];
  const tar = spawn("tar", words, { cwd: prefix, stdio: ["ignore", "pipe", "pipe"] });
  let errors = "";
  tar.stderr.on("data", (chunk: Buffer) => {
    errors = (errors + chunk.toString()).slice(0, 1000);
  });
  const exited = new Promise((resolve, reject) => {
    tar.on("error", reject);
    tar.on("close", resolve);
  });
  // Higher compression gains little, and every host waits for it.
  const [bytes, exitCode] = await Promise.all([
    buffer(tar.stdout.pipe(createGzip({ level: 1 }))),
    exited,
  ]);
  if (exitCode === 0) return bytes;
  throw cannotPack(errors.trim());
}

function cannotPack(why: string): CliError {
  return new CliError("failed", {
    what: "cannot package the local swarmkit installation",
    why,
    remedy: "specify a release file with --package",
  });
}
