// Exports and imports volumes as tar streams, with GNU tar. Node has no access to extended attributes or holes.

import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import { fileEntry } from "@swarmkit/spec/directories";
import { type Confined, startConfined, streamOutput } from "./confined.ts";
import type { Archiver, Bytes, Call, DataPlace } from "./disk.ts";
import { VolumeError } from "./volume-error.ts";

const tar = "tar --numeric-owner --xattrs --xattrs-include='*' --acls --warning=no-timestamp";

const blockBytes = 512;
/** This many blocks of zeros end an archive. */
const endMarkerBlocks = 2;

export const reportedPathsMax = 10;
/** tar does not notice a move from a directory that it has yet to read. A move sets only the change time. */
const listMoved = `find . -mindepth 1 -cnewer /started ! -newer /started -prune -print 2> /dev/null | head -n ${reportedPathsMax}`;

/** tar can pack a path that exceeds the kernel's limit, but not unpack it. */
const refuseOverlong = `long=$(find . -path '${"?".repeat(4096)}*' -printf %.100p -quit 2> /dev/null)
[ -z "$long" ] || { printf 'a path over 4 KiB could not be restored, so nothing was saved; shorten %s...' "$long" >&2; exit 2; }`;

export const archiver: Archiver = { pack, unpack };

function pack({ directory, file = "" }: DataPlace, { query, signal }: Call<"export">): Bytes {
  // Status 1 means that a file changed while it was read, which is expected while the volume is in use.
  const tolerance = query.strict ? "" : "|| [ $? = 1 ]";
  // Access and change times differ in every copy, and would keep backups from sharing data.
  const format =
    "--format=posix --pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime";
  const entries = file === "" ? "." : `--transform 's,.*,./${fileEntry},' "./$2"`;
  const reports = query.report && file === "";
  const quiet = `--warning=no-file-ignored ${reports ? "--warning=no-file-changed" : ""}`;
  const create = `${tar} --sparse ${format} --sort=name ${quiet} -cf - ${entries}`;
  const send = `${create} ${tolerance} && printf %s "$1"`;
  const script = reports ? `${refuseOverlong}; : > /started; ${send} && ${listMoved}` : send;
  const words = [query.trailer ?? "", file];
  const program = startConfined({ directory, access: "ro", script, words, signal });
  return reports ? appendVanished(program) : streamOutput(program);
}

async function* appendVanished(program: Confined): AsyncGenerator<Uint8Array> {
  yield* streamOutput(program);
  for (const [, path] of program.errors().matchAll(/^tar: (.+): File removed before we read it$/gm))
    yield Buffer.from(`${path}\n`);
}

/**
 * tar accepts an archive that is cut off between two entries. Only tar can tell the end marker from a file's zeros, and
 * `--block-number` makes it report where the marker begins.
 */
async function unpack(directory: string, body: Bytes, signal: AbortSignal): Promise<void> {
  // tar stops reading at the end marker, and the sender must still be able to finish.
  const script = `${tar} --same-owner --same-permissions --block-number -xf - && cat > /dev/null && sync -f .`;
  const { input, output, finished } = startConfined({ directory, access: "rw", script, signal });
  let bytes = 0;
  async function* count(): AsyncGenerator<Uint8Array> {
    for await (const chunk of body) {
      bytes += chunk.length;
      countBulkData(chunk);
      yield chunk;
    }
  }
  const sent = pipeline(count(), input).catch((error: unknown) => error);
  const [report] = await Promise.all([text(output), finished]);
  const problem = await sent;
  if (problem !== undefined) throw problem;
  const [, marker] = /^block (\d+): \*\* Block of NULs \*\*$/m.exec(report) ?? [];
  if (marker === undefined || bytes < (Number(marker) + endMarkerBlocks) * blockBytes) {
    throw new VolumeError(400, "the input is not a complete tar archive");
  }
}

/** Holds the names of the wanted entries, which can be too many for a command line. */
const entriesFile = ".swarmkit-entries";

/** Extracts only the named entries. The archive may lack some, as it does sockets. */
export async function unpackSome(
  directory: string,
  archive: NodeJS.ReadableStream,
  entries: readonly string[],
  signal: AbortSignal,
  isRecursive = false,
): Promise<void> {
  await writeFile(join(directory, entriesFile), entries.map((it) => `${it}\0`).join(""));
  const selection = `--${isRecursive ? "" : "no-"}recursion --no-wildcards --null --verbatim-files-from -T ${entriesFile}`;
  const extract = `${tar} --same-owner --same-permissions -xf - ${selection} 2> /errors`;
  const lacksOnlySome = `[ -s /errors ] && ! grep -Ev 'Not found in archive$|due to previous errors$' /errors >&2`;
  const script = `{ ${extract} || { ${lacksOnlySome}; }; } && cat > /dev/null && rm ${entriesFile} && sync -f .`;
  const { input, output, finished } = startConfined({ directory, access: "rw", script, signal });
  output.resume();
  const sent = pipeline(archive, input).catch((error: unknown) => error);
  await finished;
  const problem = await sent;
  if (problem !== undefined) throw problem;
}
