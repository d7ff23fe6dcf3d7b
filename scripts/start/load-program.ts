// A V8 code cache that includes lazily compiled functions. Node.js compiles most functions on first call and omits them
// from its own compile cache, although they account for much of the startup time.
import { promises, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { Script } from "node:vm";
import { crc32 } from "node:zlib";

export interface ProgramText {
  /** The source text, which must be an expression. */
  readonly text: string;
  /** The file that contains the text, and the line offset within it. */
  readonly path: string;
  readonly line: number;
  /** The cache file, unique to this text and Node.js version. Its name starts with `keptPrefix`. */
  readonly keptPath: string;
  /** A cache of fewer functions, which is used while there is no other. */
  readonly interimPath?: string;
}

export interface LoadedProgram<T> {
  /** The value of the expression. */
  readonly value: T;
  /** Saves the code compiled so far. Never rejects. Undefined if the existing cache was used. */
  readonly keep: (() => Promise<void>) | undefined;
}

/** Keeps caches for a few releases that may run alternately, without letting old ones accumulate. */
const keptMax = 4;
/** The file name prefix of cache files. */
export const keptPrefix = "program-";

/** Compiles and evaluates a program, using its code cache if available. */
export function loadProgram<T>(program: ProgramText): LoadedProgram<T> {
  const { text, path, line, keptPath, interimPath } = program;
  const kept = readKept(keptPath);
  const cachedData = kept ?? (interimPath === undefined ? undefined : readKept(interimPath));
  const script = new Script(text, {
    filename: path,
    lineOffset: line,
    ...(cachedData !== undefined && { cachedData }),
  });
  const isUsed = kept !== undefined && script.cachedDataRejected === false;
  // Free these megabytes now, so that startup reuses them. Small buffers share their memory with others.
  if (cachedData !== undefined && cachedData.length > Buffer.poolSize)
    cachedData.buffer.transfer(0);
  return {
    value: script.runInThisContext(),
    keep: isUsed ? undefined : () => write(keptPath, script.createCachedData()),
  };
}

/** Reads a cache file and verifies its trailing checksum, because Node.js would crash on corrupt data. */
function readKept(path: string): Uint8Array<ArrayBuffer> | undefined {
  try {
    const file = readFileSync(path);
    const end = file.length - checksumBytes;
    const kept = file.subarray(0, end);
    return crc32(kept) === file.readUInt32LE(end) ? kept : undefined;
  } catch {
    return undefined;
  }
}

const checksumBytes = 4;

/** Writes a cache file atomically. Errors are ignored, since they only make the next start slower. */
async function write(path: string, bytes: Uint8Array): Promise<void> {
  // Node.js loads `fs.promises` on first access.
  const { mkdir, rename, rm, writeFile } = promises;
  const dir = dirname(path);
  const unfinished = `${path}.${process.pid}`;
  try {
    // Node.js caches the enclosing file, but by default saves that cache only at a clean exit.
    process.getBuiltinModule("node:module").flushCompileCache();
    await mkdir(dir, { recursive: true, mode: 0o700 });
    try {
      const end = Buffer.alloc(checksumBytes);
      end.writeUInt32LE(crc32(bytes));
      await writeFile(unfinished, [bytes, end], { flag: "wx", mode: 0o600, flush: true });
      await rename(unfinished, path);
    } finally {
      await rm(unfinished, { force: true });
    }
    await removeOldest(dir);
  } catch {}
}

async function removeOldest(dir: string): Promise<void> {
  const { readdir, rm, stat } = promises;
  const names = (await readdir(dir)).filter((name) => name.startsWith(keptPrefix));
  const files = await Promise.all(
    names.map(async (name) => {
      const path = `${dir}/${name}`;
      return { path, changed: (await stat(path)).mtimeMs };
    }),
  );
  const old = files.sort((one, other) => other.changed - one.changed).slice(keptMax);
  for (const { path } of old) await rm(path, { force: true });
}
