// The steps that compare a staging volume with its original by content, and correct the differences that rsync misses.
import { createHash, type Hash } from "node:crypto";
import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { drained } from "../../grpc/drained.ts";
import { runConfined, startConfined } from "./confined.ts";
import { readRecords, sortRecords, writeRecords } from "./records.ts";
import { VolumeError } from "./volume-error.ts";
import { jsonReply, type VolumeReply, type VolumeRequest } from "./volume-request.ts";
import { cacheHashes, type ScanOptions, scanVolume } from "./volume-scan.ts";

/** The types of tmpfs and ramfs, on which a write to a mapped page does not update the ctime, even after a sync. */
const memoryFileSystems: readonly number[] = [0x01021994, 0x858458f6];

/** Hashes files in advance, while the task runs. */
export async function hash(request: VolumeRequest): Promise<VolumeReply> {
  const options = await readScanOptions(request);
  if (!request.query.has("original")) {
    await Promise.all([cacheHashes(options), sync(options)]);
  } else if (!memoryFileSystems.includes((await statfs(options.directory)).type)) {
    // A write to a mapped page updates the ctime only if the page is clean.
    await sync(options);
    await cacheHashes(options);
  }
  // This is the last request before the task is stopped, and a container may have started during the copy.
  if (request.query.has("original"))
    await request.volumes.checkMovable(request.name, request.signal);
  return jsonReply({});
}

/** Returns the volume's digest. A staging volume is also written to disk. */
export async function verify(request: VolumeRequest): Promise<VolumeReply> {
  const options = await readScanOptions(request);
  const isOriginal = request.query.has("original");
  const [digest] = await Promise.all([digestOf(options), isOriginal || sync(options)]);
  return jsonReply({ digest });
}

async function sync({ directory, signal }: ScanOptions): Promise<void> {
  await runConfined({ directory, access: "rw", script: "sync -f .", signal });
}

/** Covers every entry's path, metadata and contents, and which paths share an inode. */
async function digestOf(options: ScanOptions): Promise<string> {
  // A sum does not depend on the order of the inodes, which differs between nodes.
  let sum = 0n;
  let group: { readonly inode: string; readonly hash: Hash } | undefined;
  const closeGroup = (): void => {
    if (group !== undefined) sum += BigInt(`0x${group.hash.digest("hex")}`);
  };
  for await (const entry of scanVolume(options)) {
    if (entry.inode !== group?.inode || entry.isDirectory) {
      closeGroup();
      group = { inode: entry.inode, hash: createHash("sha256") };
    }
    group.hash.update(`${entry.path}\0${entry.metadata}\0${entry.contentHash}\0`, "latin1");
  }
  closeGroup();
  return sum.toString(16);
}

/** Lists the inode and the content hash of every path that is not a directory. */
export async function listManifest(request: VolumeRequest): Promise<VolumeReply> {
  return writeRecords(manifestOf(await readScanOptions(request)));
}

/**
 * Takes the original's manifest, and prepares the staging volume so that the next rsync makes it equal. A file with the
 * wrong contents gets a new mtime, and a hard link that the original does not have is removed.
 */
export async function repair(request: VolumeRequest): Promise<VolumeReply> {
  const over = new AbortController();
  const signal = AbortSignal.any([request.signal, over.signal]);
  const options = await readScanOptions({ ...request, signal });
  const directory = await request.volumes.locateStaging(request.name, signal);
  const sort = (records: AsyncIterable<string>): AsyncIterable<string> =>
    sortRecords(writeRecords(records), dirname(directory), signal);
  const start = (command: string): ReturnType<typeof startConfined> =>
    startConfined({ directory, access: "rw", script: `exec xargs -0 -r ${command} --`, signal });
  try {
    const [touch, remove] = [start("touch -c -h -m"), start("rm")];
    const manifests = mergeManifests(readRecords(request.body), manifestOf(options));
    // Of the links to one inode, those stay that are also linked on the source to the first one.
    let kept: readonly unknown[] = [];
    for await (const record of sort(pairByPath(sort(manifests)))) {
      const [, inode, isStale, originalInode, path] = /^(\S+) (\d) (\S+) (.*)$/s.exec(record) ?? [];
      if (inode !== kept[0]) kept = [inode, originalInode];
      if (originalInode === kept[1] && isStale === "0") continue;
      const { input } = originalInode === kept[1] ? touch : remove;
      input.write(`${path}\0`, "latin1");
      await drained(input, signal);
    }
    for (const { input } of [touch, remove]) input.end();
    await Promise.all([touch.finished, remove.finished]);
    return jsonReply({});
  } finally {
    over.abort();
  }
}

async function readScanOptions(request: VolumeRequest): Promise<ScanOptions> {
  const { volumes, name, query, signal } = request;
  const [key, settleMs] = [query.get("key") ?? "", query.get("settle") ?? ""];
  if (!/^[0-9a-f]{32}$/.test(key) || !/^\d+$/.test(settleMs)) {
    throw new VolumeError(
      400,
      "key must be 32 hexadecimal digits, and settle a number of milliseconds",
    );
  }
  const directory = await volumes.locate(name, signal);
  const settledBefore = Date.now() - Number(settleMs);
  return { directory, key: Buffer.from(key, "hex"), settledBefore, signal };
}

/** No path contains two slashes in a row, so sorting puts the records for one path next to each other. */
async function* manifestOf(options: ScanOptions): AsyncGenerator<string> {
  for await (const { path, inode, isDirectory, contentHash } of scanVolume(options)) {
    if (!isDirectory) yield `${path}//${inode} ${contentHash}`;
  }
}

/** Labels each record with its side, so that the original's sorts first. */
async function* mergeManifests(
  original: AsyncIterable<string>,
  staged: AsyncIterable<string>,
): AsyncGenerator<string> {
  for await (const record of original) yield record.replace("//", "//original ");
  for await (const record of staged) yield record.replace("//", "//staged ");
}

/** Yields `INODE IS_STALE ORIGINAL_INODE PATH` for the paths that exist on both sides. rsync corrects all others. */
async function* pairByPath(records: AsyncIterable<string>): AsyncGenerator<string> {
  let original: Readonly<Record<"path" | "inode" | "contentHash", string>> | undefined;
  for await (const record of records) {
    const match = /^(.*?)\/\/(\w+) (\S+) (\w*)$/s.exec(record);
    if (match === null) throw new VolumeError(400, "the manifest is not valid");
    const [, path = "", side, inode = "", contentHash = ""] = match;
    if (side === "original") original = { path, inode, contentHash };
    else if (path === original?.path) {
      yield `${inode} ${Number(contentHash !== original.contentHash)} ${original.inode} ${path}`;
    }
  }
}
