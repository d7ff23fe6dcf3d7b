// What a pod has done that the engine does not record. Like the containers, it survives a restart of swarmd.
import { rmSync } from "node:fs";
import { join } from "node:path";
import {
  type FilesOwner,
  filesDirectory,
  readFiles,
  writeFiles,
} from "../../executor/memory-files.ts";
import { lastingOwnerOf } from "../networks/hosts-file.ts";

/** Returns undefined if nothing was recorded. */
export function readProgress(task: FilesOwner, key: string): string | undefined {
  const [data] = readFiles(lastingOwnerOf(task), [`progress/${key}`]) ?? [];
  // A crash between creating the file and writing it leaves it empty.
  return data?.length ? Buffer.from(data).toString() : undefined;
}

export function writeProgress(task: FilesOwner, key: string, text: string): void {
  const file = { path: `progress/${key}`, data: Buffer.from(text), mode: 0o600, uid: 0, gid: 0 };
  writeFiles(lastingOwnerOf(task), [file], { owners: false });
}

export function clearProgress(task: FilesOwner): void {
  rmSync(join(filesDirectory(lastingOwnerOf(task)), "progress"), { recursive: true, force: true });
}
