// Keeps a task from starting on an empty directory that is not the one in which its slot has had files.
import { stat, statfs } from "node:fs/promises";
import { hostname } from "node:os";
import type { Task } from "@swarmkit/proto/types";
import { hostPathOf, isDataPath, localIdentityPrefix } from "@swarmkit/spec/directories";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { parseJson, toStringMap } from "@swarmkit/spec/records";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause, waitAtMost } from "../../base/pause.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { ExecutorError } from "../executor/port.ts";
import { seesHostPaths, type VolumeEngine } from "../executor/volume-engine.ts";
import { hasFiles } from "./marker-file.ts";

const pollMs: Millis = 2000;
const answerMsMax: Millis = 5000;
/** ext4, XFS, Btrfs, ZFS, F2FS and overlayfs. Others may be shared, or renumber their inodes with each mount. */
const localTypes = [0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0xf2f52010, 0x794c7630];

interface DirectoryGuardOptions {
  readonly engine: VolumeEngine;
  readonly clock: Clock;
  readonly changed: () => void;
}

export class DirectoryGuard {
  /** By path, the identity of the directory that has last had files. */
  readonly identities: Record<string, string> = {};
  readonly #options: DirectoryGuardOptions;
  /** A share that hangs must not take all of the process's I/O threads. */
  readonly #lock = new Semaphore(1);

  constructor(options: DirectoryGuardOptions) {
    this.#options = options;
  }

  /** Throws an `ExecutorError` if the task must not start. */
  async admit(task: Task): Promise<void> {
    const text = readLabel(task.annotations.labels, taskMarkers.directoryClaims);
    if (text === undefined) return;
    const claims = toStringMap(parseJson(text));
    const empty = new Map<string, string>();
    await waitAtMost(this.#options.clock, answerMsMax, this.#survey(task, empty));
    for (const [path, identity] of empty) {
      if ((claims[path] ?? identity) === identity) continue;
      const what = "bind source path is empty, and is not the directory that has had the files";
      throw new ExecutorError("rejected", `${what}: ${path}`);
    }
  }

  /** Looks for the first files in the task's directories, for the last time after its exit. Never rejects. */
  async watch(task: Task, exit: Promise<unknown>): Promise<void> {
    const exited = new AbortController();
    void Promise.allSettled([exit]).then(() => exited.abort());
    for (;;) {
      const isLast = exited.signal.aborted;
      const empty = new Map<string, string>();
      await this.#survey(task, empty);
      if (isLast || empty.size === 0) break;
      await pause(this.#options.clock, pollMs, exited.signal);
    }
    // The slot's record may be newer than the last report.
    if (listPaths(task).some((path) => path in this.identities)) this.#options.changed();
  }

  /** Adds the identities of the empty directories to `empty`. A path that cannot be read is left to the engine. */
  async #survey(task: Task, empty: Map<string, string>): Promise<void> {
    const { changed, engine } = this.#options;
    const look = async (path: string): Promise<void> => {
      if (!(await seesHostPaths(engine))) return;
      const identity = await identify(path);
      if (!(await hasFiles(path))) empty.set(path, identity);
      else if (this.identities[path] !== identity) {
        this.identities[path] = identity;
        changed();
      }
    };
    for (const path of listPaths(task))
      await this.#lock.run(() => look(path)).catch(() => undefined);
  }
}

function listPaths({ spec }: Task): readonly string[] {
  return (spec.container?.mounts ?? []).map(hostPathOf).filter(isDataPath);
}

/** Device numbers change with a reboot, and hosts that were cloned from one image have the same inodes. */
async function identify(path: string): Promise<string> {
  const { type } = await statfs(path);
  if (!localTypes.includes(type)) return `type:${type}`;
  const { birthtimeMs, ino } = await stat(path, { bigint: true });
  return `${localIdentityPrefix}${hostname()}:${ino}:${birthtimeMs}`;
}
