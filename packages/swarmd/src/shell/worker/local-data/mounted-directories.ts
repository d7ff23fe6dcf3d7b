// Remembers which directory a task has mounted until the managers know it, because the host can put another one at the
// path between the task's first write and the node's next look.
import type { Millis } from "../../../core/lib/time.ts";
import type { Disk } from "./disk.ts";
import { identifyDirectory } from "./host-paths.ts";
import { hasFiles } from "./marker-file.ts";

/** The managers keep a report only once they know of the task's start. */
const recordingMs: Millis = 2000;

export interface Sighting {
  readonly identity: string;
  /** Never set for a single file, which the engine cannot create again. */
  readonly isEmpty: boolean;
  readonly isFile?: boolean;
  /** The real path of a directory. */
  readonly real?: string;
  /** Where a directory's file system is mounted. */
  readonly mountPoint?: string;
}

export interface MountedDirectory {
  readonly path: string;
  readonly identity: string;
  readonly real: string;
  readonly since: Millis;
  /** Whether it has files, or the node cannot see that it has none. */
  isUsed: boolean;
  isReplaced: boolean;
  isStopped: boolean;
}

export class MountedDirectories {
  readonly #all = new Set<MountedDirectory>();
  /** By path, a replaced directory that has been reported, and the tasks that were assigned too early for a claim to it. */
  readonly #reported = new Map<string, { identity: string; taskIds: readonly string[] }>();

  add(path: string, found: Sighting | undefined, since: Millis): MountedDirectory | undefined {
    if (found?.real === undefined) return undefined;
    const { identity, isEmpty, real } = found;
    const state = { isUsed: !isEmpty, isReplaced: false, isStopped: false };
    const mounted = { path, identity, real, since, ...state };
    this.#all.add(mounted);
    return mounted;
  }

  has(path: string): boolean {
    return [...this.#all].some((it) => it.path === path);
  }

  /** Call it after a last look. */
  stop(mounted: MountedDirectory): void {
    mounted.isStopped = true;
    if (!(mounted.isUsed && mounted.isReplaced)) this.#all.delete(mounted);
  }

  /** Returns what to report for the path, at which `found` is now. */
  async look(disk: Disk, path: string, found: Sighting | undefined): Promise<Sighting | undefined> {
    const all = [...this.#all].filter((it) => it.path === path);
    for (const it of all) {
      it.isReplaced = it.identity !== found?.identity;
      if (it.isReplaced) it.isUsed ||= !(await isStillEmpty(disk, it).catch(() => false));
      else it.isUsed = found?.isEmpty === false;
    }
    const mounted = all.find((it) => it.isUsed) ?? all.find((it) => !it.isReplaced) ?? all[0];
    return mounted?.isReplaced ? { identity: mounted.identity, isEmpty: !mounted.isUsed } : found;
  }

  /** Returns the replaced directory that a task without a claim must expect. The managers decide for a later task. */
  findExpected(path: string, taskId: string): string | undefined {
    const reported = this.#reported.get(path);
    const lost = [...this.#all].find((it) => it.path === path && it.isUsed && it.isReplaced);
    return lost?.identity ?? (reported?.taskIds.includes(taskId) ? reported.identity : undefined);
  }

  /** The managers have received these identities. Returns the paths that need another report. */
  confirm(
    identities: Readonly<Record<string, string>>,
    now: Millis,
    listTaskIds: () => readonly string[],
  ): readonly string[] {
    const named = [...this.#all].filter((it) => identities[it.path] === it.identity);
    for (const it of named.filter(
      ({ isStopped, since }) => isStopped || now >= since + recordingMs,
    )) {
      this.#all.delete(it);
      if (it.isReplaced)
        this.#reported.set(it.path, { identity: it.identity, taskIds: listTaskIds() });
    }
    return named.filter((it) => it.isReplaced).map((it) => it.path);
  }
}

/** Only a directory behind a link is still within reach. */
async function isStillEmpty(disk: Disk, { identity, real }: MountedDirectory): Promise<boolean> {
  return (await identifyDirectory(disk, real)) === identity && !(await hasFiles(disk, real));
}
