// Reads the files of the json-file log driver directly, which is many times faster than the engine's API.
import { type FileHandle, open } from "node:fs/promises";
import type { ContainerInspectInfo } from "dockerode";
import { chunkBytes, type LogRecords } from "../../../log-search/records.ts";

/** All files of a log are open at once. */
const filesMax = 100;

interface LogFile {
  readonly handle: FileHandle;
  readonly ino: bigint;
  readonly mtimeNs: bigint;
  readonly bytes: number;
}

/**
 * Yields the records in the last `bytesMax` of the log. Uses `fallback` if the files have another format or cannot be
 * opened, as when swarmd is not root or runs in a container.
 */
export async function* readLogFiles(
  { HostConfig, LogPath }: ContainerInspectInfo,
  bytesMax: number,
  fallback: () => LogRecords,
): LogRecords {
  const { Type, Config } = HostConfig.LogConfig ?? {};
  const count = Number(Config?.["max-file"] ?? 1);
  const isPlain = Type === "json-file" && (Config?.compress ?? "false") === "false";
  const handles: FileHandle[] = [];
  try {
    const opening = isPlain && count <= filesMax ? openFiles(LogPath, count, handles) : undefined;
    const files = await opening?.catch(() => undefined);
    if (files === undefined) return yield* fallback();
    let excess = files.reduce((sum, { bytes }) => sum + bytes, 0) - bytesMax;
    for (const file of files) {
      yield* readFile(file, Math.max(excess, 0));
      excess -= file.bytes;
    }
  } finally {
    await Promise.all(handles.map((handle) => handle.close()));
  }
}

/** Returns the files, oldest first. Rotation renames a file to a higher number, so counting upward never misses one. */
async function openFiles(path: string, count: number, handles: FileHandle[]): Promise<LogFile[]> {
  const files: LogFile[] = [];
  for (let number = 0; number < count; number++) {
    const handle = await open(number === 0 ? path : `${path}.${number}`).catch((error) => {
      if (number === 0 || error.code !== "ENOENT") throw error;
    });
    if (handle === undefined) continue;
    handles.push(handle);
    const { ino, mtimeNs, size } = await handle.stat({ bigint: true });
    if (files.every((file) => file.ino !== ino))
      files.unshift({ handle, ino, mtimeNs, bytes: Number(size) });
  }
  return files.sort((left, right) => Number(left.mtimeNs - right.mtimeNs));
}

/** Stops at the size that the file had when it was opened, so that a busy task cannot prolong the search. */
async function* readFile({ bytes, handle }: LogFile, start: number): LogRecords {
  for (let position = start; position < bytes;) {
    const buffer = Buffer.allocUnsafe(Math.min(chunkBytes, bytes - position));
    const { bytesRead } = await handle.read({ buffer, position });
    if (bytesRead === 0) return;
    const chunk = buffer.subarray(0, bytesRead);
    yield start > 0 && position === start ? chunk.subarray(chunk.indexOf("\n") + 1) : chunk;
    position += bytesRead;
  }
}
