// The proxy's configuration file. It contains private keys, so it is one of the task's files in memory.
import { chmodSync, chownSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { gatewayDirectory } from "@swarmkit/spec/gateway";
import { type FilesOwner, filesDirectory, writeFiles } from "../../executor/memory-files.ts";

const configPath = `${gatewayDirectory}/config.yml`;

export interface FileOwner {
  readonly uid: number;
  readonly gid: number;
}

/** The container mounts the directory rather than the file, so that it sees each replacement. */
export function createConfigFile(task: FilesOwner, owner: FileOwner): void {
  const file = { path: configPath, data: Buffer.from("{}"), mode: 0o400, ...owner };
  writeFiles(task, [file], { owners: true });
  chmodSync(join(filesDirectory(task), gatewayDirectory), 0o755);
}

/** Replaces the file atomically. Returns false if the task has no file, because it is not prepared or has stopped. */
export function replaceConfigFile(task: FilesOwner, text: string): boolean {
  const path = join(filesDirectory(task), configPath);
  const old = statSync(path, { throwIfNoEntry: false });
  if (old === undefined) return false;
  // Traefik ignores files with this extension.
  const next = join(dirname(path), "config.next");
  writeFileSync(next, text, { mode: 0o600 });
  chownSync(next, old.uid, old.gid);
  renameSync(next, path);
  return true;
}
