// Streams local files and directories, for commands whose data can be larger than memory.

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { lstat, mkdtemp, readdir, rename, rm, stat } from "node:fs/promises";
import { basename, dirname, join, resolve } from "node:path";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { createGunzip } from "node:zlib";
import { CliError } from "../base/errors.ts";
import { describeFileTrouble } from "../base/file-trouble.ts";
import { listTree, type Tree } from "./list-tree.ts";

type Bytes = AsyncIterable<Uint8Array>;

/** All methods throw CliError. */
export interface LocalFiles {
  /** Reads a tar file, or standard input for `-`, and decompresses it if it is gzipped. */
  readArchive(path: string): Promise<Bytes>;
  /** Returns a tar stream whose top entry is the file or directory under the given name. */
  pack(path: string, name: string): Promise<Bytes>;
  /** Extracts a tar stream with one top entry, following the rules of `cp -a`. */
  unpack(archive: Bytes, destination: string): Promise<void>;
  listTree(root: string, filesMax: number): Promise<Tree>;
}

export const localFiles: LocalFiles = { readArchive, pack, unpack, listTree };

async function readArchive(path: string): Promise<Bytes> {
  const stream = path === "-" ? process.stdin : createReadStream(path);
  const name = path === "-" ? "standard input" : path;
  const chunks = explained(stream, name);
  const first = await chunks.next();
  const whole = (async function* (): Bytes {
    if (!first.done) yield first.value;
    yield* chunks;
  })();
  const isGzip = !first.done && first.value[0] === 0x1f && first.value[1] === 0x8b;
  return isGzip ? explained(Readable.from(whole).compose(createGunzip()), name) : whole;
}

async function* explained(stream: Bytes, name: string): AsyncGenerator<Uint8Array> {
  try {
    yield* stream;
  } catch (error) {
    throw error instanceof CliError ? error : fileError(`cannot read ${name}`, error);
  }
}

async function pack(path: string, name: string): Promise<Bytes> {
  const info = await lstat(path).catch((error: unknown) => {
    throw fileError(`cannot read ${path}`, error);
  });
  const [directory, entry, pattern] = info.isDirectory()
    ? [path, ".", "^\\."]
    : [dirname(path), `./${basename(path)}`, ".*"];
  // The S flag leaves the targets of symbolic links unchanged.
  const rule = `,${pattern},${name.replace(/[\\&,~]/g, "\\$&")},S`;
  // macOS and the BSDs have bsdtar.
  const renaming = process.platform === "linux" ? ["--transform", `s${rule}`] : ["-s", rule];
  const tar = startTar([
    "--numeric-owner",
    "--xattrs",
    ...renaming,
    "-C",
    directory,
    "-cf-",
    entry,
  ]);
  tar.input.end();
  return (async function* (): Bytes {
    yield* tar.output;
    await tar.finished;
  })();
}

/** Extracts into a new, empty directory first. There, tar cannot be led elsewhere by an existing link. */
async function unpack(archive: Bytes, destination: string): Promise<void> {
  const isInto = (await stat(destination).catch(() => undefined))?.isDirectory() === true;
  const parent = isInto ? destination : dirname(resolve(destination));
  const scratch = await mkdtemp(
    join(destination.endsWith("/") ? destination : parent, ".swarmctl-cp-"),
  ).catch((error: unknown) => {
    throw fileError(`cannot write to ${destination}`, error);
  });
  try {
    const tar = startTar(["--numeric-owner", "--xattrs", "-C", scratch, "-xpf-"]);
    const [sent, extracted] = await Promise.allSettled([
      pipeline(archive, tar.input),
      tar.finished,
    ]);
    // tar may exit at the end marker, before it has read the padding.
    const isCutOff = sent.status === "rejected" && sent.reason?.code === undefined;
    if (isCutOff) throw sent.reason;
    if (extracted.status === "rejected") throw extracted.reason;
    for (const name of await readdir(scratch)) {
      await place(join(scratch, name), isInto ? join(destination, name) : destination);
    }
  } finally {
    await rm(scratch, { recursive: true, force: true });
  }
}

async function place(from: string, to: string): Promise<void> {
  const isMerge = (await lstat(to).catch(() => undefined))?.isDirectory() === true;
  try {
    if (!isMerge) await rename(from, to);
    else for (const name of await readdir(from)) await place(join(from, name), join(to, name));
  } catch (error) {
    throw error instanceof CliError ? error : fileError(`cannot write ${to}`, error);
  }
}

function startTar(words: readonly string[]) {
  const child = spawn("tar", words);
  let errors = "";
  child.stderr.setEncoding("utf8").on("data", (text: string) => {
    errors ||= text;
  });
  child.stdin.on("error", () => undefined);
  const fail = (why: string): never => {
    throw new CliError("failed", {
      what: "tar failed",
      why,
      remedy: "fix the problem and try again",
    });
  };
  const finished = Promise.all([once(child, "exit"), once(child.stderr, "close")]).then(
    ([[status]]) =>
      status === 0 ? undefined : fail(errors.split("\n")[0] || `exit status ${status}`),
    () => fail("it is not installed on this machine"),
  );
  finished.catch(() => undefined);
  return { input: child.stdin, output: child.stdout, finished };
}

function fileError(what: string, cause: unknown): CliError {
  const parts = { what, why: describeFileTrouble(cause), remedy: "check the path and the file" };
  return new CliError("failed", parts, { cause });
}
