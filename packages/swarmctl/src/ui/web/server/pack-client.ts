// Packs the running swarmctl for download. The result depends only on a fixed list of program files and on the page's
// address, so it has no secrets, and its checksum survives a restart.
import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";
import { readFile, stat } from "node:fs/promises";
import { machine } from "node:os";
import { basename, dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { pathToFileURL } from "node:url";
import { createGzip } from "node:zlib";
import { makeExecutableHead } from "../../../local/executable.ts";
import { listLibatomicLicenses, listLibraries } from "../../../local/node-libraries.ts";
import { programParts, templatesName } from "../../../local/program-parts.ts";
import { tarHeader, tarPadding } from "../../../local/tar.ts";
import { type ClientKind, formatInstallCommands } from "../../../view-model/client-downloads.ts";

export interface ClientPackage {
  readonly chunks: readonly Uint8Array[];
  readonly digest: string;
}

/** The default export of the file `templatesName`, which scripts/build/client-templates.ts writes. */
export interface ClientTemplates {
  readonly licenses: string;
  /** Launchers and manifests. */
  readonly files: Readonly<Record<ClientKind, readonly TextFile[]>>;
}

export interface ClientSource {
  /** The path of swarmctl's bundle, which has its parts beside it. */
  readonly program: string;
  readonly node: string;
  readonly origin: string;
}

type TextFile = { readonly path: string; readonly mode: number; readonly text: string };
type PackedFile = TextFile | { readonly path: string; readonly mode: number; from: string };

const chunkBytes = 256 * 1024;
const libatomicNotice = `fallback/libatomic.so.1 is GCC's libatomic, as the host's distribution built it.
License: GPL-3.0-or-later WITH GCC-exception-3.1, https://www.gnu.org/licenses/gcc-exception-3.1.html
Source: https://gcc.gnu.org/, and the distribution's source package of GCC.
`;

export async function packClient(kind: ClientKind, source: ClientSource): Promise<ClientPackage> {
  const beside = (name: string): string => join(dirname(source.program), name);
  const templates: ClientTemplates = (await import(pathToFileURL(beside(templatesName)).href))
    .default;
  const files: PackedFile[] = [
    ...templates.files[kind],
    { path: "share/doc/swarmkit/copyright", mode: 0o644, text: templates.licenses },
    { path: "lib/swarmkit/swarmctl.cjs", mode: 0o644, from: source.program },
    ...programParts.map((name) => ({
      path: `lib/swarmkit/${name}`,
      mode: 0o644,
      from: beside(name),
    })),
  ];
  if (kind !== "linux") return await pack(files, "package/");
  const node = { path: "lib/swarmkit/node", mode: 0o755, from: source.node };
  const { chunks, digest } = await pack([...files, node, ...(await listLibatomic())], "");
  const { npm } = formatInstallCommands(source.origin);
  const remedy = `it needs Linux ${machine()} with glibc; on other systems, run '${npm}'`;
  return { chunks: [makeExecutableHead(digest, remedy), ...chunks], digest };
}

/** Of the libraries that Node needs, this is the one that minimal systems lack. */
async function listLibatomic(): Promise<readonly PackedFile[]> {
  const from = listLibraries().find((path) => basename(path).startsWith("libatomic."));
  if (from === undefined) return [];
  const licenses = await Promise.all(listLibatomicLicenses().map((path) => readFile(path, "utf8")));
  const text = [libatomicNotice, ...licenses].join("\n");
  return [
    { path: "lib/swarmkit/fallback/libatomic.so.1", mode: 0o644, from },
    { path: "share/doc/swarmkit/copyright-libatomic", mode: 0o644, text },
  ];
}

/** Reads, compresses and hashes in small steps, so that the server keeps responding. */
async function pack(files: readonly PackedFile[], prefix: string): Promise<ClientPackage> {
  const chunks: Uint8Array[] = [];
  const hash = createHash("sha256");
  // Level 6 would save a tenth of the size, and make the first client wait twice as long.
  const gzip = createGzip({ level: 1, chunkSize: chunkBytes });
  await pipeline(streamTar(files, prefix), gzip, async (output) => {
    for await (const chunk of output) {
      hash.update(chunk);
      chunks.push(chunk);
    }
  });
  return { chunks, digest: hash.digest("hex") };
}

async function* streamTar(
  files: readonly PackedFile[],
  prefix: string,
): AsyncGenerator<Uint8Array> {
  for (const { path, mode, ...content } of files) {
    const data = Buffer.from("text" in content ? content.text : "");
    const size = "from" in content ? (await stat(content.from)).size : data.length;
    yield tarHeader({ type: "file", path: prefix + path, mode, data }, size, 0);
    yield* "from" in content
      ? createReadStream(content.from, { highWaterMark: chunkBytes })
      : [data];
    yield tarPadding(size);
  }
  yield new Uint8Array(1024);
}
