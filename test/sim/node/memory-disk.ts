// The node's `Disk`, in memory and in virtual time.
import { hash } from "node:crypto";
import { relative } from "node:path";
import { isWithin } from "../../../packages/spec/src/local-data/directories.ts";
import type { Listener } from "../../../packages/spec/src/overlay/taken-ports.ts";
import type { Clock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import type { Disk } from "../../../packages/swarmd/src/shell/worker/local-data/disk.ts";
import { fail, type MemoryFiles } from "./memory-files.ts";
import { createArchiver, createCopier, createFinder } from "./memory-programs.ts";

export interface MemoryHost {
  readonly hostname: string;
  readonly clock: Clock;
  readonly keepsMarkers: boolean;
  /** The paths that an export reports as renamed or removed, one in each line. */
  readonly moved: string;
  /** The tasks whose bind source has been mounted over. */
  readonly staleTaskIds: readonly string[];
  readonly listeners: readonly Listener[];
  /** While set, a copy of a directory fails with this text. */
  readonly copyError: string;
  readonly lacksRsync: boolean;
}

const capacity = { bsize: 4096, blocks: 2 ** 25, files: 2 ** 20 };

export function createMemoryDisk(files: MemoryFiles, host: MemoryHost): Disk {
  const { clock, hostname } = host;
  const copier = createCopier(files);
  const finder = createFinder(files);
  const withRsync = <T>(run: () => Promise<T>): Promise<T> =>
    host.lacksRsync ? Promise.reject(new Error("rsync is not installed")) : run();
  let randomCount = 0;
  return {
    ...finder,
    ...createArchiver(files, () => host.moved),
    ...copier,
    copy: (from, to, signal) =>
      host.copyError
        ? Promise.reject(new Error(host.copyError))
        : withRsync(() => copier.copy(from, to, signal)),
    measure: (...parts) => withRsync(() => finder.measure(...parts)),
    hostname: () => hostname,
    now: () => clock.now(),
    sleep: (durationMs) => new Promise((wake) => clock.setTimer(clock.now() + durationMs, wake)),
    randomHex: (bytes) => hash("sha256", `${hostname} ${++randomCount}`).slice(0, 2 * bytes),
    keepsMarkers: async () => host.keepsMarkers,
    seesHostPaths: async () => host.keepsMarkers,
    // This disk has no links.
    listAliasUsers: () => [],
    listInnerMounts: (real) =>
      [...files.mounts.keys()].flatMap((it) =>
        it !== real && isWithin(it, real) ? relative(real, it) : [],
      ),
    locate: (real) => files.originOf(real),
    findListeners: async (ports) => host.listeners.filter(({ port }) => ports.includes(port)),
    listStaleTasks: async () => host.staleTaskIds,
    async stat(path) {
      const { birthtimeMs, changedAt: mtimeMs, content, ino } = files.get(path);
      const size = typeof content === "string" ? content.length : 0;
      const isDirectory = (): boolean => typeof content === "object";
      return { ino, size, birthtimeMs, mtimeMs, isDirectory, isFile: () => !isDirectory() };
    },
    isReadOnly: async (path) => files.fileSystemOf(path).isReadOnly,
    async statfs(path) {
      files.get(path);
      const { freeBlocks = capacity.blocks, isFull, type } = files.fileSystemOf(path);
      return { ...capacity, type, bavail: isFull ? 0 : freeBlocks, ffree: capacity.files };
    },
    identify: async (path) => `${files.get(path).ino}:${files.get(path).birthtimeMs}`,
    opendir: async (path) => toEntries([...files.list(path).keys()]),
    readlink: async (path) => fail("EINVAL", path),
    realpath: async (path) => files.get(path) && path,
    async readFileIfAny(path) {
      const content = files.find(path)?.content;
      return typeof content === "string" ? Buffer.from(content) : undefined;
    },
    async writeFile(path, text) {
      files.get(path.slice(0, path.lastIndexOf("/")));
      files.writeFile(path, text);
    },
    removeFileIfAny: async (path) => files.remove(path),
    makeDirectory: async (path) => files.makeDirectory(path),
    rename: async (from, to) => files.rename(from, to),
    copyOwner: async () => undefined,
  };
}

async function* toEntries(names: readonly string[]): AsyncIterable<{ readonly name: string }> {
  for (const name of names) yield { name };
}
