// Builds images from Debian packages and their dependencies, for software that needs more than one binary and its
// libraries. Nothing is installed on this machine, and maintainer scripts do not run.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { type TarEntry, withDirs } from "../../../packages/swarmctl/src/local/tar.ts";
import { runOrThrow, say } from "../base/run.ts";
import { installCondaPackages } from "../debian/conda-programs.ts";
import { findKept, unpackPackages } from "../debian/debian-packages.ts";
import { searchPath } from "./program-image.ts";
import type { ImportOptions } from "./test-image.ts";

export interface DebianImage {
  /** The image reference, as `name:tag`. */
  readonly name: string;
  readonly packages: readonly string[];
  /** Packages from conda-forge, and flags for micromamba. They are installed in `/opt/conda`. */
  readonly conda?: readonly string[];
  /** Shell commands that run once in the unpacked root, in place of the maintainer scripts. */
  readonly setup?: string;
  /** Additional files, keyed by their absolute path in the image. Those that start with `#!` are executable. */
  readonly files?: Readonly<Record<string, string>>;
  /** Dockerfile instructions, limited to those that `docker import --change` accepts. */
  readonly changes: readonly string[];
}

const suite = "bookworm";
const condaPrefix = "/opt/conda";
const basePackages = ["dash", "coreutils"];
const baseSetup = `
mkdir -p -m 1777 /tmp
printf 'root:x:0:0::/root:/bin/sh\\nnobody:x:65534:65534::/:/bin/sh\\n' > /etc/passwd
printf 'root:x:0:\\nnogroup:x:65534:\\n' > /etc/group
rm -rf /usr/share/doc /usr/share/man /usr/share/locale
`;

/** Returns the options for `importImage`. The packages are downloaded once and cached. */
export async function buildDebianImage(image: DebianImage): Promise<ImportOptions> {
  const { name, files = {}, setup = "", conda = [] } = image;
  const packages = [...basePackages, ...image.packages];
  const script = `${baseSetup}${setup}`;
  const archive = `${findKept("debian-image", [suite, packages, script, ...conda])}.tar`;
  if (!existsSync(archive)) await packArchive(archive, packages, conda, script);
  const entries = Object.entries(files).map(
    ([path, text]): TarEntry => ({
      type: "file",
      path: path.slice(1),
      data: Buffer.from(text),
      ...(text.startsWith("#!") && { mode: 0o755 }),
    }),
  );
  return {
    name,
    entries: withDirs(entries),
    archive: readFileSync(archive),
    changes: [`ENV ${searchPath}`, ...image.changes],
  };
}

async function packArchive(
  archive: string,
  packages: readonly string[],
  conda: readonly string[],
  script: string,
): Promise<void> {
  say(`Unpacking ${packages.join(", ")} for an image, once ...`);
  mkdirSync(dirname(archive), { recursive: true });
  const work = mkdtempSync(`${archive}-`);
  try {
    const root = join(work, "root");
    await unpackPackages(suite, packages, root, { withDependencies: true });
    if (conda.length > 0) {
      const relocation = ["--always-copy", "--relocate-prefix", condaPrefix];
      await installCondaPackages(join(root, condaPrefix), [...relocation, ...conda]);
    }
    await runOrThrow("chroot", [root, "/bin/sh", "-euc", script]);
    const packed = join(work, "root.tar");
    await runOrThrow("tar", ["--create", "--file", packed, "--directory", root, "."]);
    renameSync(packed, archive);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
