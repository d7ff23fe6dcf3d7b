// Streams local files and directories, for commands whose data can be larger than memory.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { chmod, lstat, mkdir, mkdtemp, readdir, realpath, stat } from "node:fs/promises";
import { basename, dirname, sep } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { CliError } from "../base/errors.ts";
import { fileError } from "../base/file-trouble.ts";
import { isWindows } from "../base/windows.ts";
import { type NameTree, recordNames } from "./archive-names.ts";
import { describeIrreplaceable } from "./check-destination.ts";
import {
  below,
  checkReadable,
  conflict,
  guard,
  mergeTree,
  openDirectory,
  removeTree,
} from "./file-tree.ts";
import { listTree, type Tree } from "./list-tree.ts";
import { chooseTar, toRenameOptions } from "./tar-dialect.ts";
import { listWindowsTree, packWindowsTree } from "./windows-files.ts";

const shownNamesMax = 20;

const archiveRemedy =
  "save the files as an archive with 'swarmctl task cp TASK:PATH - > files.tar'";

type Bytes = AsyncIterable<Uint8Array>;

/** Whether an archive has one top entry, or the contents of a directory, as for `DIRECTORY/.`. */
export type ArchiveLayout = "entry" | "contents";

/** All methods throw CliError. */
export interface LocalFiles {
  /** Reads a tar file, or standard input for `-`, and decompresses it if it is gzipped. */
  readArchive(path: string): Promise<Bytes>;
  /** Returns a tar stream whose top entry is the file or directory under the given name. */
  pack(path: string, name: string): Promise<Bytes>;
  /**
   * Extracts a tar stream, following the rules of `docker cp`. The only link that is followed is a destination that
   * links to a directory. A damaged archive, a conflict of file types or an entry that cannot be stored changes nothing.
   */
  unpack(archive: Bytes, destination: string, layout: ArchiveLayout): Promise<void>;
  listTree(root: string, filesMax: number): Promise<Tree>;
  /**
   * False only if the path is missing, or has nothing but empty directories and ignored entries. `ignored` has names,
   * which match at any depth, and paths from the directory, which start with a slash.
   */
  hasFiles(path: string, ignored?: readonly string[]): Promise<boolean>;
  /** Resolves symbolic links. Returns the path itself if that fails. */
  realPath(path: string): Promise<string>;
}

export const localFiles: LocalFiles = {
  readArchive,
  pack,
  unpack,
  listTree: isWindows ? listWindowsTree : listTree,
  hasFiles: (path, ignored = []) => hasFiles(path, ignored).catch(({ code }) => code !== "ENOENT"),
  realPath: (path) => realpath(path).catch(() => path),
};

async function hasFiles(root: string, ignored: readonly string[]): Promise<boolean> {
  const tails = [""];
  for (const tail of tails)
    for (const entry of await readdir(root + tail, { withFileTypes: true })) {
      if (ignored.includes(entry.name) || ignored.includes(`${tail}/${entry.name}`)) continue;
      if (!entry.isDirectory()) return true;
      tails.push(`${tail}/${entry.name}`);
    }
  return false;
}

const gzipMagic = Buffer.of(0x1f, 0x8b);
const errorCharactersMax = 2000;

async function readArchive(path: string): Promise<Bytes> {
  const stream = path === "-" ? process.stdin : createReadStream(path);
  const what = `cannot read ${path === "-" ? "standard input" : path}`;
  const chunks = explained(stream, what);
  let start = Buffer.alloc(0);
  // A pipe may deliver a single byte first.
  while (start.length < gzipMagic.length) {
    const next = await chunks.next();
    if (next.done) break;
    start = Buffer.concat([start, next.value]);
  }
  const whole = (async function* (): Bytes {
    yield start;
    yield* chunks;
  })();
  return start.subarray(0, gzipMagic.length).equals(gzipMagic) ? gunzip(whole, what) : whole;
}

async function* explained(stream: Bytes, what: string): AsyncGenerator<Uint8Array> {
  try {
    yield* stream;
  } catch (error) {
    throw fileError(what, error);
  }
}

async function* gunzip(compressed: Bytes, what: string): Bytes {
  const stream = createGunzip();
  // A failure destroys the stream, so the loop below reports it.
  pipeline(compressed, stream).catch(() => undefined);
  try {
    yield* stream;
  } catch (cause) {
    if (cause instanceof CliError) throw cause;
    const why = `its gzip data is truncated or damaged (${(cause as Error).message})`;
    throw new CliError("failed", { what, why, remedy: "use an intact archive" }, { cause });
  }
}

async function pack(path: string, name: string): Promise<Bytes> {
  // tar would skip an unreadable file, and fail only after the receiver had extracted the others.
  const info = await checkReadable(Buffer.from(path));
  if (isWindows) return explained(packWindowsTree(path, name), `cannot read ${path}`);
  const [directory, entry, pattern] = info.isDirectory()
    ? [path, ".", "^\\."]
    : [dirname(path), `./${basename(path)}`, ".*"];
  const naming = toRenameOptions(pattern, name);
  // tar starts with the first read, because Node discards the unread output of a process that has exited.
  return (async function* (): Bytes {
    const tar = startTar(directory, [...naming, "-cf-", entry], "fix the problem and try again");
    tar.input.end();
    yield* tar.output;
    await tar.finished;
  })();
}

/** Extracts into a new, empty directory first. There, tar cannot be led elsewhere by an existing link. */
async function unpack(archive: Bytes, destination: string, layout: ArchiveLayout): Promise<void> {
  const isInto = (await stat(destination).catch(() => undefined))?.isDirectory() === true;
  const obstacle = isInto ? undefined : await describeIrreplaceable(destination);
  if (obstacle !== undefined) throw conflict(destination, `it is ${obstacle}`);
  const parent = Buffer.from(isInto ? destination : dirname(destination));
  const what = `cannot write to ${destination}`;
  const scratch = await guard(what, () => mkdtemp(`${parent}/.swarmctl-cp-`));
  try {
    // The archive can set the mode of this directory, but the one around it stays private.
    const root = Buffer.from(`${scratch}/root`);
    await guard(what, () => mkdir(root));
    const names: NameTree = new Map();
    await extract(recordNames(archive, names), root.toString());
    await guard(what, () => checkExtracted(root, names, layout === "entry" && !isInto));
    const name = layout === "entry" ? await findTopEntry(root) : undefined;
    const from = name === undefined ? root : below(root, name);
    if (
      !isInto &&
      ["/", sep].includes(destination.slice(-1)) &&
      !(await lstat(from)).isDirectory()
    ) {
      throw fileError(what, new Error("no such directory"));
    }
    const target = isInto ? (name ?? Buffer.from(".")) : Buffer.from(basename(destination));
    await mergeTree(from, below(parent, target));
  } finally {
    await guard(`cannot remove ${scratch}`, () => removeTree(Buffer.from(scratch)));
  }
}

async function extract(archive: Bytes, directory: string): Promise<void> {
  const remedy = `nothing was copied; fix the problem and try again, or ${archiveRemedy}`;
  const tar = startTar(directory, ["-xpf-"], remedy);
  try {
    // tar may exit at the end marker, before it has read the padding. Only its exit status counts.
    for await (const chunk of archive) {
      const error = await new Promise((resolve) => tar.input.write(chunk, resolve));
      if (error) break;
    }
  } finally {
    tar.input.end();
    await tar.finished.catch(() => undefined);
  }
  await tar.finished;
}

async function findTopEntry(root: Buffer): Promise<Buffer> {
  const names = await openDirectory(root, await lstat(root));
  if (names[0] !== undefined && names.length === 1) return names[0];
  throw new CliError("failed", {
    what: "cannot extract the archive",
    why: `it has ${names.length} top-level entries instead of one`,
    remedy: "nothing was copied; to copy the contents of a directory, end its path with /.",
  });
}

/** Avoids -C, whose argument GNU tar unescapes and the tar of Windows converts to the ANSI code page. */
function startTar(cwd: string, words: readonly string[], remedy: string) {
  const { program, options, env } = chooseTar();
  const child = spawn(program, ["--numeric-owner", ...options, ...words], { cwd, env });
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors = (errors + text).slice(0, errorCharactersMax);
  });
  child.stdin.on("error", () => undefined);
  const fail = (why: string): never => {
    throw new CliError("failed", { what: "tar failed", why, remedy });
  };
  const finished = Promise.all([once(child, "exit"), once(child.stderr, "close")]).then(
    ([[status]]) =>
      status === 0
        ? undefined
        : fail(errors.trim().replace(/\r?\n/g, "; ") || `exit status ${status}`),
    () => fail(`it is not installed on this machine, or cannot start in ${cwd}`),
  );
  finished.catch(() => undefined);
  return { input: child.stdin, output: child.stdout, finished };
}

/**
 * tar exits with 0 after it has renamed or skipped an entry, or the file system has merged two names. Throws CliError
 * unless every entry has arrived. With `isRenamed`, the name of the top entry does not matter.
 */
async function checkExtracted(root: Buffer, names: NameTree, isRenamed: boolean): Promise<void> {
  const lost: string[] = [];
  for await (const path of findLost(root, names, isRenamed)) lost.push(path);
  if (lost.length === 0) return;
  const shown = lost.slice(0, shownNamesMax).map((path) => JSON.stringify(path));
  const more = lost.length > shown.length ? ` and ${lost.length - shown.length} more` : "";
  throw new CliError("failed", {
    what: `cannot extract ${shown.join(", ")}${more}`,
    why: "this machine changes such names, merges them with similar names, or cannot create such links",
    remedy: `nothing was copied; copy each file to a new name, or ${archiveRemedy}`,
  });
}

async function* findLost(path: Buffer, names: NameTree, isRenamed = false): AsyncIterable<string> {
  const info = await lstat(path);
  const arrived = await openDirectory(path, info);
  // macOS may store a name in another Unicode form. That is harmless if the original name opens it, and no other does.
  const unclaimed = Map.groupBy(arrived, (name) => name.toString().normalize());
  for (const [key, children] of names) {
    const original = Buffer.from(key, "latin1");
    const name = (isRenamed && names.size === 1 && arrived[0]) || original;
    const entry = below(path, name);
    const isListed = unclaimed.get(name.toString().normalize())?.pop() !== undefined;
    const found = isListed ? await lstat(entry).catch(() => undefined) : undefined;
    if (found?.isDirectory() !== (children !== undefined)) yield original.toString();
    else if (children)
      for await (const lost of findLost(entry, children)) yield `${original}/${lost}`;
  }
  if ((await lstat(path)).mode !== info.mode) await chmod(path, info.mode);
}
