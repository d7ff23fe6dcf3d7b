// Exports and imports volumes as tar streams, with GNU tar. Node has no access to extended attributes or holes.

import { chmod, chown, stat } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { pipeline } from "node:stream/promises";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import { fileEntry, readRequestName } from "@swarmkit/spec/directories";
import { wireTexts } from "@swarmkit/spec/text";
import type { TreeFailure } from "../../../core/model/backup-trees.ts";
import { type Confined, runConfined, startConfined } from "./confined.ts";
import { checkRoom } from "./scratch-requests.ts";
import { VolumeError } from "./volume-error.ts";
import { jsonReply, streamReply, type VolumeReply, type VolumeRequest } from "./volume-request.ts";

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

/**
 * With `strict`, the volume must not change. A `trailer` follows the archive, as proof that nothing has cut it short.
 * With `report`, the paths that the archive may lack follow the trailer, one in each line.
 */
export async function exportVolume(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, signal } = request;
  const { directory, file = "" } = await volumes.locateData(name, signal);
  // Status 1 means that a file changed while it was read, which is expected while the volume is in use.
  const tolerance = query.has("strict") ? "" : "|| [ $? = 1 ]";
  // Access and change times differ in every copy, and would keep backups from sharing data.
  const format =
    "--format=posix --pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime";
  const entries = file === "" ? "." : `--transform 's,.*,./${fileEntry},' "./$2"`;
  const reports = query.has("report") && file === "";
  const quiet = `--warning=no-file-ignored ${reports ? "--warning=no-file-changed" : ""}`;
  const create = `${tar} --sparse ${format} --sort=name ${quiet} -cf - ${entries}`;
  const send = `${create} ${tolerance} && printf %s "$1"`;
  const script = reports ? `${refuseOverlong}; : > /started; ${send} && ${listMoved}` : send;
  const words = [query.get("trailer") ?? "", file];
  const program = startConfined({ directory, access: "ro", script, words, signal });
  return reports ? appendVanished(program) : streamReply(program);
}

async function* appendVanished(program: Confined): AsyncGenerator<Uint8Array> {
  yield* streamReply(program);
  for (const [, path] of program.errors().matchAll(/^tar: (.+): File removed before we read it$/gm))
    yield Buffer.from(`${path}\n`);
}

export async function importVolume(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, signal } = request;
  await volumes.checkUnused(name, "any", signal);
  const hasData = await volumes.hasData(name, signal);
  if (hasData && !query.has("replace"))
    throw new VolumeError(409, wireTexts.volumeNotEmpty.format(name));
  return await volumes.withStaging(name, async (staging) => {
    await extract(await volumes.locateStaging(staging, signal), request);
    return jsonReply({ keptAs: await volumes.activate(name, staging, signal) });
  });
}

/** Creates a staging volume beside one that may be in use, and fills it if there is an `archive` or a `tree`. */
export async function restoreVolume(request: VolumeRequest): Promise<VolumeReply> {
  const { volumes, name, query, signal } = request;
  const [saved, own] = [query.get("idShift"), await volumes.idShift()];
  // The task could not use its files, because an archive has the host's numeric owners.
  if (saved && saved !== own) {
    const why = `the backup comes from a node with another userns-remap setting: a container's root was ${saved} there, and is ${own} here`;
    throw new VolumeError(409, `${why}; restore it on a node with the same setting`);
  }
  // Fails for a volume that cannot be replaced.
  await volumes.hasData(name, signal);
  const source = readRequestName(name) ?? query.get("like") ?? undefined;
  const path = source && (await volumes.resolvePath(source, signal));
  const staging = await volumes.stage(name, signal);
  volumes.sweepAfterMove(staging);
  if (query.has("tree")) return jsonReply((await unpackTree(staging, request)) ?? { staging });
  if (query.has("archive")) await extract(await volumes.locateStaging(staging, signal), request);
  else if (path !== undefined) await copyOwner(path, await volumes.locateStaging(staging, signal));
  return jsonReply({ staging });
}

/** A failure of restic is a result, because it can show damage, and otherwise another manager may succeed. */
async function unpackTree(
  staging: string,
  request: VolumeRequest,
): Promise<TreeFailure | undefined> {
  const { volumes, query, signal } = request;
  const repository = request.openRepository?.(signal);
  if (repository === undefined) return { error: "its manager is not running", evidence: "" };
  if (query.has("room")) await checkRoom(volumes, Number(query.get("room")), "free some");
  const directory = await volumes.locateStaging(staging, signal);
  const failure = await repository.restore(directory, query.get("tree") ?? "");
  if (failure === undefined)
    await runConfined({ directory, access: "rw", script: "sync -f .", signal });
  return failure;
}

/** The program that loads a dump needs the access that the user has given it to its directory. */
async function copyOwner(path: string, staged: string): Promise<void> {
  const info = await stat(path).catch(() => undefined);
  if (info === undefined) return;
  await chown(staged, info.uid, info.gid);
  await chmod(staged, info.mode);
}

/**
 * tar accepts an archive that is cut off between two entries. Only tar can tell the end marker from a file's zeros, and
 * `--block-number` makes it report where the marker begins.
 */
async function extract(directory: string, { body, signal }: VolumeRequest): Promise<void> {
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
