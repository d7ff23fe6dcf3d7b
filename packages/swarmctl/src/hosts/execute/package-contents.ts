// Reads what a release package contains, without unpacking it.
import { promisify } from "node:util";
import { gunzip } from "node:zlib";
import { parseHeaders } from "../../local/archive-names.ts";
import type { PackageFormat, ReleaseFiles } from "../../operations/command/host-access.ts";
import { fingerprint, isProgramFile } from "../up/release-files.ts";

/** An unpacked release is about 130 MiB. */
const unpackedBytesMax = 512 * 2 ** 20;
const arMagicBytes = 8;
const arHeaderBytes = 60;

export interface PackageContents {
  /** Empty if the package was repacked in a format that only the host's tools can read. */
  readonly files: ReleaseFiles;
  /** The version that dpkg would list. */
  readonly packageVersion: string | undefined;
}

export async function readContents(bytes: Buffer, format: PackageFormat): Promise<PackageContents> {
  if (format === "tar.gz") return { files: await readFiles(bytes, ""), packageVersion: undefined };
  const members = readAr(bytes);
  const control = (await readTar(members.get("control.tar.gz"))).get("control")?.toString();
  return {
    files: await readFiles(members.get("data.tar.gz"), "usr/"),
    packageVersion: /^Version: (\S+)$/m.exec(control ?? "")?.[1],
  };
}

async function readFiles(archive: Buffer | undefined, prefix: string): Promise<ReleaseFiles> {
  const files = new Map<string, string>();
  for (const [name, data] of await readTar(archive)) {
    const path = name.slice(prefix.length);
    if (isProgramFile(path))
      files.set(path, await fingerprint(path, data.length, async () => data));
  }
  return files;
}

/** Returns the entries of a compressed archive by path. Throws if it is corrupt. */
export async function readTar(
  compressed: Buffer | undefined,
): Promise<ReadonlyMap<string, Buffer>> {
  const entries = new Map<string, Buffer>();
  if (compressed === undefined) return entries;
  const options = { maxOutputLength: unpackedBytesMax, chunkSize: 2 ** 20 };
  const tar = await promisify(gunzip)(compressed, options);
  const parser = parseHeaders((path, _type, start, end) => {
    const name = Buffer.from(path, "latin1").toString();
    entries.set(name.replace(/^(\.?\/)+/, ""), tar.subarray(start, end));
  });
  let step = parser.next();
  while (!step.done) step = parser.next(tar.toString("latin1", ...step.value));
  return entries;
}

/** Returns the members of an `ar` archive, the container format of Debian packages. */
function readAr(bytes: Buffer): ReadonlyMap<string, Buffer> {
  const members = new Map<string, Buffer>();
  for (let offset = arMagicBytes; offset < bytes.length;) {
    const name = bytes.toString("latin1", offset, offset + 16).replace(/\/? *$/, "");
    const size = Number.parseInt(bytes.toString("latin1", offset + 48, offset + 58), 10);
    if (!(size >= 0)) break;
    offset += arHeaderBytes;
    members.set(name, bytes.subarray(offset, offset + size));
    offset += size + (size % 2);
  }
  return members;
}
