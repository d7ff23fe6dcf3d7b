// The steps that compare a staging volume with its original by content, and correct the differences that rsync misses.
import { createHash, type Hash } from "node:crypto";
import { statfs } from "node:fs/promises";
import { dirname } from "node:path";
import { drained } from "../../grpc/drained.ts";
import { startConfined } from "./confined.ts";
import type { Call, Scanner } from "./disk.ts";
import { finder } from "./find.ts";
import { readRecords, sortRecords, writeRecords } from "./records.ts";
import { VolumeError } from "./volume-error.ts";
import { cacheHashes, type ScanOptions, scanVolume } from "./volume-scan.ts";

/** The types of tmpfs and ramfs, on which a write to a mapped page does not update the ctime, even after a sync. */
const memoryFileSystems: readonly number[] = [0x01021994, 0x858458f6];

export const scanner: Scanner = {
  async hash(directory, call) {
    const options = toScanOptions(directory, call);
    if (!call.query.original) {
      await Promise.all([cacheHashes(options), finder.sync(directory, call.signal)]);
    } else if (!memoryFileSystems.includes((await statfs(directory)).type)) {
      // A write to a mapped page updates the ctime only if the page is clean.
      await finder.sync(directory, call.signal);
      await cacheHashes(options);
    }
  },

  async verify(directory, call) {
    const [digest] = await Promise.all([
      digestOf(toScanOptions(directory, call)),
      call.query.original || finder.sync(directory, call.signal),
    ]);
    return digest;
  },

  listManifest: (directory, call) => writeRecords(manifestOf(toScanOptions(directory, call))),
  repair,
};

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

/** A file with the wrong contents gets a new mtime, and a hard link that the original does not have is removed. */
async function repair(directory: string, call: Call<"repair">): Promise<void> {
  const over = new AbortController();
  const signal = AbortSignal.any([call.signal, over.signal]);
  const options = toScanOptions(directory, { ...call, signal });
  const sort = (records: AsyncIterable<string>): AsyncIterable<string> =>
    sortRecords(writeRecords(records), dirname(directory), signal);
  const start = (command: string): ReturnType<typeof startConfined> =>
    startConfined({ directory, access: "rw", script: `exec xargs -0 -r ${command} --`, signal });
  try {
    const [touch, remove] = [start("touch -c -h -m"), start("rm")];
    const manifests = mergeManifests(readRecords(call.body), manifestOf(options));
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
  } finally {
    over.abort();
  }
}

function toScanOptions(directory: string, { query, signal }: Call<"hash">): ScanOptions {
  const { key, settle } = query;
  if (!/^[0-9a-f]{32}$/.test(key)) throw new VolumeError(400, "key must be 32 hexadecimal digits");
  return { directory, key: Buffer.from(key, "hex"), settledBefore: Date.now() - settle, signal };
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
