// The real disk: the host's file system, and the confined programs that work on it.
import { randomBytes } from "node:crypto";
import * as fs from "node:fs/promises";
import { hostname } from "node:os";
import { dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { atomicWrite, readFileIfAny, syncDirectory } from "../../base/atomic-file.ts";
import { SwarmdError } from "../../base/errors.ts";
import { keepsMarkers, seesHostPaths } from "../executor/volume-engine.ts";
import { findListeners } from "../network/mesh/port-users.ts";
import type { Disk } from "./disk.ts";
import { finder } from "./find.ts";
import { copier } from "./rsync.ts";
import { listAliasUsers, listInnerMounts, listStaleTasks, locateOrigin } from "./stale-mounts.ts";
import { archiver } from "./tar.ts";
import { scanner } from "./volume-checks.ts";

export const hostDisk: Disk = {
  ...finder,
  ...archiver,
  ...copier,
  ...scanner,
  hostname,
  now: () => Date.now(),
  sleep: (durationMs, signal) => sleep(durationMs, undefined, { ref: false, signal }),
  randomHex: (bytes) => randomBytes(bytes).toString("hex"),
  keepsMarkers,
  seesHostPaths,
  findListeners,
  listStaleTasks,
  listAliasUsers,
  listInnerMounts,
  locate: locateOrigin,
  stat: fs.stat,
  statfs: fs.statfs,
  opendir: fs.opendir,
  readlink: fs.readlink,
  realpath: fs.realpath,
  readFileIfAny,
  removeFileIfAny: (path) => fs.rm(path, { force: true }),
  makeDirectory: async (path) => void (await fs.mkdir(path, { recursive: true })),

  async identify(path) {
    const { birthtimeMs, ino } = await fs.stat(path, { bigint: true });
    return `${ino}:${birthtimeMs}`;
  },

  async writeFile(path, text) {
    try {
      await atomicWrite(path, text, 0o600);
    } catch (error) {
      if (!(error instanceof SwarmdError && error.code === "disk-full")) throw error;
      // A full disk is a reason to move a volume, and the old file's block has room.
      const file = await fs.open(path, "r+").catch(() => Promise.reject(error));
      try {
        await file.write(text.padEnd((await file.stat()).size));
        await file.sync();
      } finally {
        await file.close();
      }
    }
  },

  async rename(from, to) {
    await fs.rename(from, to);
    await syncDirectory(dirname(to));
  },

  isReadOnly: (path) =>
    fs.access(path, fs.constants.W_OK).then(
      () => false,
      (error: NodeJS.ErrnoException) => error.code === "EROFS",
    ),
  async copyOwner(from, to) {
    const info = await fs.stat(from).catch(() => undefined);
    if (info === undefined) return;
    await fs.chown(to, info.uid, info.gid);
    await fs.chmod(to, info.mode);
  },
};
