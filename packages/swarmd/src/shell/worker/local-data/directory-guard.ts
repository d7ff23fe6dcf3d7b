// Keeps a task from starting on a directory that is not the one in which its slot has had files. Unless the task's data is
// protected, any directory with files will do.
import type { Task } from "@swarmkit/proto/types";
import {
  hostPathOf,
  isDataPath,
  isReplacement,
  localIdentityPrefix,
} from "@swarmkit/spec/directories";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { parseJson, toStringMap } from "@swarmkit/spec/records";
import type { Millis } from "../../../core/lib/time.ts";
import type { PathReport } from "../../../core/local-data/path-reports.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { ExecutorError } from "../executor/port.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import type { Disk } from "./disk.ts";
import { pollDuring } from "./first-files.ts";
import { identifyDirectory, locateExport } from "./host-paths.ts";
import { hasFiles } from "./marker-file.ts";

const answerMsMax: Millis = 5000;
/** A disk that hangs must not hold up the report of the volumes. */
const reportMsMax: Millis = 500;

interface Sighting {
  readonly identity: string;
  /** Never set for a single file, which the engine cannot create again. */
  readonly isEmpty: boolean;
  readonly isFile?: boolean;
}

interface DirectoryGuardOptions {
  readonly engine: VolumeEngine;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly changed: () => void;
}

export class DirectoryGuard {
  /** By path, the identity of the directory, while that has files. */
  readonly identities: Record<string, string> = {};
  /** By path, whether it is on the host's own disk. */
  readonly localPaths: Record<string, boolean> = {};
  readonly #empty = new Set<string>();
  /** By path, where it has last been on a file server. */
  readonly #exports: Record<string, string> = {};
  /** By path, the identity of each single file. */
  readonly #files: Record<string, string> = {};
  readonly #options: DirectoryGuardOptions;
  /** A probe that hangs keeps one of libuv's four threads, so each path has at most one. */
  readonly #probes = new Map<string, Promise<Sighting | undefined>>();
  readonly #threads = new Semaphore(3);
  /** Shares that hang leave one of those threads to the directories that are known to be local. */
  readonly #shareThreads = new Semaphore(2);

  constructor(options: DirectoryGuardOptions) {
    this.#options = options;
  }

  /** Throws an `ExecutorError` if the task must not start. */
  async admit(task: Task): Promise<void> {
    const strict = readClaims(task, taskMarkers.strictDirectoryClaims);
    for (const [path, expected] of Object.entries({ ...readClaims(task), ...strict })) {
      const probe = this.#probe(path, expected);
      await waitAtMost(this.#options.clock, answerMsMax, probe);
      if (this.#probes.get(path) === probe)
        throw new ExecutorError(
          "unavailable",
          `cannot check ${path}: a file system is not responding`,
        );
      const { identity = expected, isEmpty, isFile } = (await probe) ?? {};
      // An earlier release has recorded only the type of some file systems.
      if (identity === expected || identity.endsWith(`:${expected}`)) continue;
      if (path in strict ? !isReplacement(identity, expected) : !isEmpty) continue;
      const what = isFile
        ? "is not the file that has had the data"
        : `is ${isEmpty ? "empty, and is " : ""}not the directory that has had the files`;
      throw new ExecutorError("rejected", `bind source path ${what}: ${path}`);
    }
  }

  /** Whether the task is protected, and the managers expect files at the path. */
  isClaimed(task: Task, path: string): boolean {
    return path in readClaims(task, taskMarkers.strictDirectoryClaims);
  }

  /** Whether the path is a single file on the host's own disk. False if it does not answer in time. */
  async isLocalFile(path: string): Promise<boolean> {
    await waitAtMost(this.#options.clock, reportMsMax, this.#probe(path, this.identities[path]));
    return path in this.#files && this.localPaths[path] === true;
  }

  /** Looks for the first files in the task's directories, for the last time after its exit. Never rejects. */
  async watch(task: Task, exit: Promise<unknown>): Promise<void> {
    const paths = listPaths(task);
    const isOver = async (): Promise<boolean> => {
      const found = await Promise.all(paths.map((it) => this.#probe(it, readClaims(task)[it])));
      return !found.some((it) => it?.isEmpty);
    };
    await pollDuring(exit, this.#options, isOver);
    // Only a watch shows that no other host writes to a share.
    for (const path of paths) if (!this.localPaths[path]) this.#empty.delete(path);
    // The slot's record may be newer than the last report.
    if (paths.some((path) => path in this.localPaths)) this.#options.changed();
  }

  /** Makes the next reports describe these paths too. */
  include(paths: readonly string[]): void {
    for (const path of paths.filter(isDataPath)) void this.#probe(path);
  }

  /** Describes the directories on the host's own disk and the empty ones as they are now, and the others as they were last seen. */
  async describe(): Promise<PathReport> {
    const { identities: directories, localPaths } = this;
    const probes = Object.entries(localPaths)
      .filter(([path, isLocal]) => isLocal || this.#empty.has(path))
      .map(([path, isLocal]) => this.#probe(path, isLocal ? localIdentityPrefix : ""));
    if (probes.length > 0) await waitAtMost(this.#options.clock, reportMsMax, Promise.all(probes));
    const empty = [...this.#empty];
    return { directories, localPaths, empty, exports: this.#exports, files: this.#files };
  }

  /** A path that cannot be read is left to the engine. */
  #probe(path: string, expected = ""): Promise<Sighting | undefined> {
    const look = (): Promise<Sighting | undefined> => this.#threads.run(() => this.#look(path));
    const probe =
      this.#probes.get(path) ??
      (expected.startsWith(localIdentityPrefix) ? look() : this.#shareThreads.run(look))
        .catch(() => this.#note(path, undefined))
        .finally(() => this.#probes.delete(path));
    this.#probes.set(path, probe);
    return probe;
  }

  async #look(path: string): Promise<Sighting | undefined> {
    const { disk, engine } = this.#options;
    if (!(await disk.seesHostPaths(engine))) return undefined;
    const identity = await identifyDirectory(disk, path);
    const isLocal = identity.startsWith(localIdentityPrefix);
    if (this.localPaths[path] !== isLocal) {
      this.localPaths[path] = isLocal;
      this.#options.changed();
    }
    const exportPath = isLocal ? undefined : await locateExport(disk, path);
    if (exportPath !== undefined) this.#exports[path] = exportPath;
    const info = await disk.stat(path);
    if (info.isFile()) return this.#note(path, { identity, isEmpty: false, isFile: true });
    // A socket or a device holds no data.
    if (!info.isDirectory()) return this.#note(path, undefined);
    return this.#note(path, { identity, isEmpty: !(await hasFiles(disk, path)) });
  }

  #note(path: string, found: Sighting | undefined): Sighting | undefined {
    const { identity, isEmpty = false, isFile } = found ?? {};
    const ofFile = isFile ? identity : undefined;
    if (this.#files[path] !== ofFile) this.#options.changed();
    if (ofFile === undefined) delete this.#files[path];
    else this.#files[path] = ofFile;
    const withFiles = isEmpty || isFile ? undefined : identity;
    if (this.identities[path] !== withFiles || this.#empty.has(path) !== isEmpty)
      this.#options.changed();
    if (withFiles === undefined) delete this.identities[path];
    else this.identities[path] = withFiles;
    if (isEmpty) this.#empty.add(path);
    else this.#empty.delete(path);
    return found;
  }
}

/** By path, the identity of the directory in which the task's slot has had files. */
export function readClaims(
  { annotations }: Task,
  label: string = taskMarkers.directoryClaims,
): Readonly<Record<string, string>> {
  return toStringMap(parseJson(readLabel(annotations.labels, label) ?? "{}"));
}

function listPaths({ spec }: Task): readonly string[] {
  return (spec.container?.mounts ?? []).map(hostPathOf).filter(isDataPath);
}
