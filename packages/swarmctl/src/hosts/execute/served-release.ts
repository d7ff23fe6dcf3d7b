// Downloads a release from a static directory. Only the signed checksums say what belongs to it.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtemp, readFile, realpath, rm, writeFile } from "node:fs/promises";
import { get, type IncomingMessage } from "node:http";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { CliError, usageError } from "../../base/errors.ts";
import { describeFileTrouble } from "../../base/file-trouble.ts";
import { type InputKind, readWithinLimit } from "../../base/input-limits.ts";
import { type Environment, requestHttps } from "../../client/https-request.ts";
import type { ReleaseSource, ServedRelease } from "../../operations/command/host-access.ts";
import { readReleaseSums } from "../up/release-sums.ts";
import { toPackage } from "./host-package.ts";

interface Caller {
  /** The path of the running program. */
  readonly program: string;
  readonly environment: Environment;
  readonly signal: AbortSignal;
}

const redirectsMax = 5;
const downloadMinutesMax = { package: 15, "release-metadata": 1 } as const;
const verifyMsMax = 60_000;
const withBoth = "use --release URL with --release-key FILE, or use --package";
const distrust = "tell the release's publisher";

/** Throws CliError unless the key has signed the release's checksums. */
export async function openRelease(source: ReleaseSource, caller: Caller): Promise<ServedRelease> {
  const readOwn = async (name: string, what: string, remedy: string): Promise<Buffer> =>
    await readFile(join(dirname(await realpath(caller.program)), name)).catch(() => {
      throw usageError(what, "this swarmctl does not include a release's address and key", remedy);
    });
  const url = parseUrl(
    source.url ?? String(await readOwn("release-url", "cannot find the latest release", withBoth)),
  );
  const key =
    source.key ??
    (await readOwn("release-key.gpg", "cannot verify the release", "add --release-key FILE"));
  const sums = await download(`${url}/SHA256SUMS`, "release-metadata", caller);
  const signature = await download(`${url}/SHA256SUMS.sig`, "release-metadata", caller);
  const what = `cannot use the release at ${url}`;
  const fault = await findSignatureFault({ key, signature, sums }, caller);
  if (fault !== undefined) throw new CliError("failed", { what, ...fault });
  const listed = readReleaseSums(sums.toString());
  const [version, ...others] = new Set(listed.map((it) => it.version));
  if (version === undefined || others.length > 0) {
    const why = `SHA256SUMS lists ${version ? "more than one version" : "no package"}`;
    throw new CliError("failed", { what, why, remedy: distrust });
  }
  const packages = listed.map(({ architecture, format, name, sha256 }) => ({
    architecture,
    format,
    name,
    async download() {
      const bytes = await download(`${url}/${name}`, "package", caller);
      if (createHash("sha256").update(bytes).digest("hex") === sha256)
        return await toPackage(name, async () => bytes);
      const why = `${name} does not match its signed checksum`;
      throw new CliError("failed", { what, why, remedy: `try again, or ${distrust}` });
    },
  }));
  return { url, version, packages };
}

/** The error does not repeat the text, which may contain a password. */
function parseUrl(text: string): string {
  const url = URL.parse(text.trim());
  if (url && /^https?:$/.test(url.protocol) && url.href === url.origin + url.pathname)
    return url.href.replace(/\/+$/, "");
  throw usageError(
    "invalid --release",
    "it is not the address of a directory",
    "use 'latest', or an http:// or https:// URL without credentials or a query",
  );
}

/** Follows any redirect, because the signature does not depend on the transport. */
async function download(
  first: string,
  kind: InputKind & keyof typeof downloadMinutesMax,
  caller: Caller,
): Promise<Buffer> {
  const deadline = AbortSignal.timeout(downloadMinutesMax[kind] * 60_000);
  const signal = AbortSignal.any([caller.signal, deadline]);
  try {
    let url = first;
    for (let count = 0; count <= redirectsMax; count += 1) {
      const response = await (url.startsWith("https:")
        ? requestHttps(url, { method: "GET", headers: {}, signal }, caller.environment)
        : new Promise<IncomingMessage>((resolve, reject) => {
            get(url, { agent: false, signal }, resolve).on("error", reject);
          }));
      const { headers, statusCode = 0 } = response;
      if (statusCode === 200) return Buffer.from(await readWithinLimit(response, kind));
      response.destroy();
      if (headers.location === undefined || statusCode >= 400)
        throw new Error(`the server responded with HTTP status ${statusCode}`);
      url = new URL(headers.location, url).href;
    }
    throw new Error(`the server redirected more than ${redirectsMax} times`);
  } catch (cause) {
    const why = deadline.aborted
      ? `timed out after ${downloadMinutesMax[kind]} min`
      : describeFileTrouble(cause) || "the connection failed";
    const remedy = "check the address and the network, or download the files and use --package";
    throw new CliError("failed", { what: `cannot download ${first}`, why, remedy }, { cause });
  }
}

/** Debian 13 has only sqv. The files are in a private directory, which also keeps gpgv from the user's keys. */
async function findSignatureFault(
  files: Readonly<Record<"key" | "signature" | "sums", Uint8Array>>,
  { environment, signal }: Caller,
): Promise<{ readonly why: string; readonly remedy: string } | undefined> {
  const cwd = await mkdtemp(join(tmpdir(), "swarmctl-release-"));
  try {
    for (const [name, bytes] of Object.entries(files)) await writeFile(join(cwd, name), bytes);
    for (const [program = "", ...words] of [["gpgv", "--homedir", cwd], ["sqv"]]) {
      words.push("--keyring", join(cwd, "key"), "signature", "sums");
      const options = { cwd, env: environment, signal, timeout: verifyMsMax };
      const error = await new Promise<{ readonly code?: unknown } | null>((resolve) => {
        execFile(program, words, options, resolve);
      });
      if (error === null) return undefined;
      if (error.code === "ENOENT") continue;
      const why = `${program} finds no valid signature of SHA256SUMS by the release key`;
      return {
        why,
        remedy: `check the address and the key, which must be in binary form, or ${distrust}`,
      };
    }
    return { why: "this host cannot verify signatures", remedy: "install gpgv (GnuPG) or sqv" };
  } finally {
    await rm(cwd, { recursive: true, force: true });
  }
}
