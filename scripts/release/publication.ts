// Turns a directory of packages into a release that any static web server can serve. One OpenPGP key signs both the
// checksums and the apt repository.
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow } from "../lib/base/run.ts";
import { programFile, type TreeFile } from "./install-tree.ts";

export interface Publication {
  /** The address of the directory, without a trailing slash. */
  readonly url: string;
  /** The binary OpenPGP public key. */
  readonly publicKey: Uint8Array;
  /** The gpg arguments that select the secret key. */
  readonly signer: readonly string[];
}

/** A Debian package in the directory. */
export interface AptEntry {
  readonly name: string;
  readonly control: string;
}

export const sumsName = "SHA256SUMS";
/** Leaves time to enter a passphrase. */
const signTimeoutMs = 300_000;

/** The address is written into a shell script and an apt source, so it may contain no character that they interpret. */
export function parseReleaseUrl(text: string): string {
  if (/^https?:\/\/(?:[\w.-]+|\[[\da-f:]+\])(?::\d+)?(?:\/[\w.~%+/-]*)?$/i.test(text)) {
    return text.replace(/\/+$/, "");
  }
  throw new Error(
    "--url is not the address of a directory; use http:// or https://, without credentials, a query or spaces",
  );
}

/** `key` names a secret key in the GnuPG home directory `home`, which defaults to the caller's. */
export async function loadPublication(
  address: string,
  key: string,
  home?: string,
): Promise<Publication> {
  const url = parseReleaseUrl(address);
  const gpg = ["--batch", ...(home === undefined ? [] : ["--homedir", home])];
  const listed = await runOrThrow("gpg", [...gpg, "--with-colons", "-K", "--", key]);
  const count = listed.stdout.match(/^sec:/gm)?.length ?? 0;
  if (count !== 1) throw new Error(`--signing-key matches ${count} keys; pass a fingerprint`);
  const [fingerprint = ""] = /(?<=^fpr:+)\w+/m.exec(listed.stdout) ?? [];
  const exporting = ["--armor", "--export-options", "export-minimal", "--export", fingerprint];
  const { stdout } = await runOrThrow("gpg", [...gpg, ...exporting]);
  // The body of the armor follows the headers, and ends before the checksum line.
  const [body = ""] = /(?<=\n\n)[\s\S]+?(?=\n[=-])/.exec(stdout) ?? [];
  const signer = [...gpg, "--local-user", key];
  return { url, publicKey: Buffer.from(body, "base64"), signer };
}

/** Returns the files that tell an installed program where its releases are, and who signs them. */
export function makeOriginFiles({ url, publicKey }: Publication): readonly TreeFile[] {
  return [
    programFile("release-url", Buffer.from(`${url}\n`)),
    programFile("release-key.gpg", publicKey),
  ];
}

/** Adds the installer, the key, a flat apt repository and signed checksums to the packages `names` in `dir`. */
export async function publish(
  dir: string,
  packages: { readonly names: readonly string[]; readonly debs: readonly AptEntry[] },
  publication: Publication,
  timeSeconds: number,
): Promise<void> {
  const sign = async (mode: string, input: string, output: string): Promise<void> => {
    const words = ["--yes", "--no-armor", "--digest-algo", "SHA512", "--output", output, mode];
    const options = { cwd: dir, input, timeoutMs: signTimeoutMs };
    await runOrThrow("gpg", [...publication.signer, ...words], options);
  };
  writeFileSync(join(dir, "install.sh"), makeInstaller(publication), { mode: 0o755 });
  writeFileSync(join(dir, "swarmkit.gpg"), publication.publicKey);
  const index = packages.debs.map((entry) => describeForApt(dir, entry)).join("\n");
  writeFileSync(join(dir, "Packages"), index);
  await sign("--clearsign", describeRepository(Buffer.from(index), timeSeconds), "InRelease");
  const sums = sumFiles(dir, [...packages.names, "install.sh", "swarmkit.gpg"]);
  writeFileSync(join(dir, sumsName), sums);
  await sign("--detach-sign", sums, `${sumsName}.sig`);
}

/** Returns checksums in the `sha256sum` format. */
export function sumFiles(dir: string, names: readonly string[]): string {
  const lines = names
    .toSorted()
    .map((name) => `${digest(readFileSync(join(dir, name)))}  ${name}\n`);
  return lines.join("");
}

function makeInstaller({ url, publicKey }: Publication): string {
  const blank = "release_url=''\nrelease_key=''\n";
  const script = readFileSync("install.sh", "utf8");
  if (!script.includes(blank)) throw new Error("install.sh has no place for the address and key");
  const key = Buffer.from(publicKey).toString("base64");
  return script.replace(blank, `release_url='${url}'\nrelease_key='${key}'\n`);
}

function describeForApt(dir: string, { name, control }: AptEntry): string {
  const data = readFileSync(join(dir, name));
  return `${control}Filename: ${name}\nSize: ${data.length}\nSHA256: ${digest(data)}\n`;
}

/** There is no Valid-Until, because nobody signs a static directory again. */
function describeRepository(index: Uint8Array, timeSeconds: number): string {
  return `Origin: SwarmKit
Label: SwarmKit
Date: ${new Date(timeSeconds * 1000).toUTCString()}
SHA256:
 ${digest(index)} ${index.length} Packages
`;
}

function digest(data: Uint8Array): string {
  return createHash("sha256").update(data).digest("hex");
}
