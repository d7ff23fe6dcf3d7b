// A published release for tests, signed with a throwaway key.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { packTar, type TarEntry } from "../../packages/swarmctl/src/local/tar.ts";
import { runOrThrow } from "../lib/base/run.ts";
import { compress } from "../release/compress.ts";
import { describePackage, makeDebianPackage } from "../release/debian-package.ts";
import { type TreeFile, withFiles } from "../release/install-tree.ts";
import { readManifest } from "../release/manifest.ts";
import { ownArchitecture } from "../release/pinned-node.ts";
import { loadPublication, makeOriginFiles, publish } from "../release/publication.ts";
import { readSmallTree } from "./small-release.ts";

export interface ThrowawayKey extends AsyncDisposable {
  /** The GnuPG home directory. */
  readonly home: string;
  readonly name: string;
}

export interface SignedRelease {
  readonly url: string;
  readonly key: ThrowawayKey;
  /** Only changes the names and the control file, not the programs. */
  readonly version?: string;
  /** The default is the small release, which requires built programs. */
  readonly tree?: readonly TreeFile[];
}

export async function makeThrowawayKey(): Promise<ThrowawayKey> {
  const home = mkdtempSync(join(tmpdir(), "swarmkit-key-"));
  const name = "throwaway";
  const generate = ["--passphrase", "", "--quick-generate-key", name, "ed25519", "sign", "never"];
  await runOrThrow("gpg", ["--homedir", home, "--batch", ...generate]);
  const dispose = async (): Promise<void> => {
    await runOrThrow("gpgconf", ["--homedir", home, "--kill", "gpg-agent"]);
    rmSync(home, { recursive: true, force: true });
  };
  return { home, name, [Symbol.asyncDispose]: dispose };
}

/** Writes a release with the Debian package and the archive for this machine, and returns their names. */
export async function writeSignedRelease(
  dir: string,
  { url, key, version = readManifest().version, tree: given }: SignedRelease,
): Promise<{ readonly deb: string; readonly archive: string }> {
  const publication = await loadPublication(url, key.name, key.home);
  const tree = withFiles(given ?? (await readSmallTree()), makeOriginFiles(publication));
  const content = { version, architecture: ownArchitecture(), tree, timeSeconds: 1 };
  const deb = `swarmkit_${version}_${content.architecture}.deb`;
  const archive = `swarmkit-${version}-linux-${content.architecture}.tar.gz`;
  const entries = tree.map((file): TarEntry => ({ type: "file", ...file }));
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, deb), await makeDebianPackage(content));
  writeFileSync(join(dir, archive), await compress(packTar(entries, content.timeSeconds)));
  const debs = [{ name: deb, control: describePackage(content) }];
  await publish(dir, { names: [deb, archive], debs }, publication, content.timeSeconds);
  return { deb, archive };
}
