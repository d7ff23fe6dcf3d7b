// Runs restic on a directory of this manager's host.
import { randomUUID } from "node:crypto";
import { mkdir, readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { TreeFailure, TreeOrder } from "../../../core/model/backup-trees.ts";
import { messageOf } from "../../base/message-of.ts";
import type { TreeRepository } from "../../base/tree-repository.ts";
import { type Restic, streamIdleMs } from "./restic.ts";
import { Damage } from "./restic-damage.ts";
import { type ResticCall, ResticError } from "./restic-process.ts";

const vanishedMax = 10;
/** restic has saved a snapshot without the files that it could not read. */
const incompleteStatus = 3;
const unconfinedStatus = 99;
/** Excludes a link that restic has saved without its target, because a restore would fail at it. */
const vanishedLine =
  /^error: (?!incomplete metadata.*readlink).*?\bvolume(\/.*?) ?: no such file or directory$/;

/**
 * A container can swap a directory for a link at any moment. restic needs the host's files to reach the repository, so
 * it cannot get its own root directory as tar does. Instead, the kernel follows no link on this mount. A path that ends
 * with `/.` must have no link either. A snapshot has the mount point itself, and so the owner and mode of the volume's root.
 */
const mountVolume = `
set -e
exec 5< "$1"
case $1 in */.) [ "$(readlink /proc/self/fd/5)/." = "$1" ] || { echo "$1 has become a link" >&2; exit 1; } esac
mount -n --no-canonicalize --bind /proc/self/fd/5 "$PWD/volume"
mount -n -o "remount,bind,$2,nodev,nosuid,nosymfollow" "$PWD/volume" || :
[ "$2" = rw ] || findmnt -n -o VFS-OPTIONS -M "$PWD/volume" | grep -q nosymfollow || exit ${unconfinedStatus}
shift 2
exec "$@" 5<&-
`;

/** A restore and a verification can run at once. */
const cachesInUse = new Set<string>();

export class ResticTrees implements TreeRepository {
  readonly #restic: Restic;
  readonly #directory: string;

  /** `directory` is for the mount point. */
  constructor(restic: Restic, directory: string) {
    this.#restic = restic;
    this.#directory = directory;
  }

  async save(directory: string, order: TreeOrder): Promise<readonly string[] | undefined> {
    const restic = this.#restic;
    const words = [
      ...restic.toBackup(order),
      order.parentId ? `--parent=${order.parentId}` : "--force",
      ...((await restic.isOlderThan(15)) ? [] : ["--no-scan"]),
      "volume",
    ];
    const vanished: string[] = [];
    let unread = "";
    const onErrorLine = (line: string): void => {
      const [, path] = vanishedLine.exec(line) ?? [];
      if (path === undefined && line.startsWith("error: ")) unread ||= line;
      if (path !== undefined && vanished.length < vanishedMax) vanished.push(`.${path}`);
    };
    try {
      const call = { ...(await this.#mount(directory, "ro")), words, onErrorLine };
      await restic.run(call, { unlocks: true });
    } catch (error) {
      const status = error instanceof ResticError ? error.status : undefined;
      if (status === unconfinedStatus) return undefined;
      if (unread !== "") throw new Error(`restic: ${restic.mask(unread)}`);
      if (status !== incompleteStatus || vanished.length === 0) throw error;
    }
    return vanished;
  }

  async restore(directory: string, snapshotId: string): Promise<TreeFailure | undefined> {
    const restic = this.#restic;
    const damage = new Damage();
    let skipped = "";
    const onErrorLine = (line: string): void => {
      damage.read(line);
      if (line.startsWith("ignoring error")) skipped ||= line.replace("ignoring", "restic:");
    };
    try {
      const sparse = (await restic.isOlderThan(15)) ? [] : ["--sparse"];
      // The usual cache would hide damage, and without any, restic fetches each directory with a request of its own.
      const words = ["restore", "--no-lock", "--quiet", ...sparse, "--target=.", "--", snapshotId];
      await this.#withEmptyCache(async (flag) => {
        const call = await this.#mount(directory, "rw");
        await restic.run({ ...call, words: [flag, ...words], onErrorLine });
      });
      return undefined;
    } catch (error) {
      const evidence = restic.mask(damage.evidence);
      return { error: restic.mask(skipped) || messageOf(error), evidence };
    }
  }

  async #withEmptyCache(use: (flag: string) => Promise<void>): Promise<void> {
    await mkdir(this.#directory, { recursive: true, mode: 0o700 });
    const cache = join(this.#directory, `cache-${randomUUID()}`);
    cachesInUse.add(cache);
    try {
      await use(`--cache-dir=${cache}`);
    } finally {
      cachesInUse.delete(cache);
      // This includes the caches that a killed swarmd has left.
      for (const name of await readdir(this.#directory)) {
        const path = join(this.#directory, name);
        if (name.startsWith("cache-") && !cachesInUse.has(path))
          await rm(path, { recursive: true, force: true, maxRetries: 3 });
      }
    }
  }

  async #mount(source: string, access: "ro" | "rw"): Promise<Omit<ResticCall, "signal" | "words">> {
    const directory = this.#directory;
    await mkdir(join(directory, "volume"), { recursive: true, mode: 0o700 });
    const namespace = ["unshare", "--mount", "--propagation", "slave"];
    const launcher = [...namespace, "sh", "-c", mountVolume, "sh", source, access];
    return { directory, launcher, idleMs: streamIdleMs, countsFileIo: true };
  }
}
