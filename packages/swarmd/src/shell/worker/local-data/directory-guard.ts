// Keeps a task from starting on a directory that is not the one in which its slot has had files. Unless the task's data is
// protected, any directory with files will do.
import type { Task } from "@swarmkit/proto/types";
import { isScratchPath } from "@swarmkit/spec/data-model";
import {
  hostPathOf,
  isBelowMount,
  isDataPath,
  isReplacement,
  localIdentityPrefix,
} from "@swarmkit/spec/directories";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { parseJson, toStringMap } from "@swarmkit/spec/records";
import { isScratch, readKeepLabel } from "../../../core/container/keep-volumes.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { PathReport } from "../../../core/local-data/path-reports.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { ExecutorError } from "../executor/port.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import type { Disk } from "./disk.ts";
import { pollDuring } from "./first-files.ts";
import { findMountPoint, identifyDirectory, locateExport } from "./host-paths.ts";
import { hasFiles } from "./marker-file.ts";
import { MountedDirectories, type Sighting } from "./mounted-directories.ts";

const answerMsMax: Millis = 5000;
/** A disk that hangs must not hold up the report of the volumes. */
const reportMsMax: Millis = 500;

interface DirectoryGuardOptions {
  readonly engine: VolumeEngine;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly changed: () => void;
  readonly tasks: () => readonly Task[];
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
  /** By path. A mount changes the identity, so the host's table of mounts is not read at every look. */
  readonly #mountPoints = new Map<string, Pick<Sighting, "identity" | "mountPoint">>();
  readonly #mounted = new MountedDirectories();
  /** By path, what the task that is starting will mount. */
  readonly #starting = new Map<string, Sighting | undefined>();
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
    for (const path of listProtectedPaths(task))
      if (this.#mounted.has(path)) await this.#glance(path);
    const claimed = readClaims(task, taskMarkers.strictDirectoryClaims);
    const strict = { ...this.#listUnclaimed(task), ...claimed };
    for (const [path, expected] of Object.entries({ ...readClaims(task), ...strict })) {
      const { identity = expected, isEmpty, isFile } = (await this.#check(path, expected)) ?? {};
      // An earlier release has recorded only the type of some file systems.
      if (identity === expected || identity.endsWith(`:${expected}`)) continue;
      if (path in strict ? !isReplacement(identity, expected) : !isEmpty) continue;
      const what = isFile
        ? "is not the file that has had the data"
        : `is ${isEmpty ? "empty, and is " : ""}not the directory that has had the files`;
      throw new ExecutorError("rejected", `bind source path ${what}: ${path}`);
    }
    for (const [path, expected] of Object.entries(readClaims(task, taskMarkers.mountClaims))) {
      const found = await this.#check(path, this.localPaths[path] ? localIdentityPrefix : "");
      const own = this.#exports[path] ?? expected;
      if (expected.startsWith("//") && own !== expected)
        throw new ExecutorError(
          "rejected",
          `bind source path is not on its export: ${path} is on ${own}, but its files are on ${expected}`,
        );
      if (!expected.startsWith("//") && isBelowMount(found?.mountPoint, expected))
        throw new ExecutorError(
          "rejected",
          `bind source path is not on its disk or share: ${path}`,
        );
    }
  }

  /** Throws an `ExecutorError` if the path does not answer in time. */
  async #check(path: string, expected: string): Promise<Sighting | undefined> {
    const probe = this.#probe(path, expected);
    await waitAtMost(this.#options.clock, answerMsMax, probe);
    if (this.#probes.get(path) !== probe) return await probe;
    throw new ExecutorError("unavailable", `cannot check ${path}: a file system is not responding`);
  }

  /** Returns the replaced directories that the managers may not have known of when they assigned the task. */
  #listUnclaimed(task: Task): Record<string, string> {
    const paths = listProtectedPaths(task).filter((it) => !isScratchPath(it, true));
    const expected = paths.map((it) => [it, this.#mounted.findExpected(it, task.id)]);
    return Object.fromEntries(expected.filter(([, identity]) => identity !== undefined));
  }

  /** Must precede the container's start, after which the path may soon name another directory. */
  async noteStart(task: Task): Promise<void> {
    for (const path of listProtectedPaths(task).filter((it) => !this.isClaimed(task, it)))
      this.#starting.set(path, await this.#glance(path));
  }

  /** Returns undefined if the path does not answer in time. */
  async #glance(path: string): Promise<Sighting | undefined> {
    const probe = this.#probe(path, this.localPaths[path] ? localIdentityPrefix : "");
    await waitAtMost(this.#options.clock, answerMsMax, probe);
    return this.#probes.get(path) === probe ? undefined : await probe;
  }

  async #follow(path: string, exit: Promise<unknown>): Promise<void> {
    const before = this.#starting.get(path);
    this.#starting.delete(path);
    const found = before ?? (await this.#probe(path));
    const mounted = this.#mounted.add(path, found, this.#options.clock.now());
    if (mounted === undefined) return;
    await Promise.allSettled([exit]);
    // A look that began before the exit is not the last one.
    await this.#probes.get(path);
    if (this.#mounted.has(path)) await this.#probe(path, mounted.identity);
    this.#mounted.stop(mounted);
    if (mounted.isReplaced) this.#options.changed();
  }

  /** The managers have stored the report. */
  confirm({ directories }: PathReport): void {
    const { changed, clock, tasks } = this.#options;
    const listTaskIds = (): readonly string[] => tasks().map(({ id }) => id);
    for (const path of this.#mounted.confirm(directories, clock.now(), listTaskIds))
      void this.#probe(path).then(changed);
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
    for (const path of listProtectedPaths(task))
      if (!this.isClaimed(task, path)) void this.#follow(path, exit);
    const isOver = async (): Promise<boolean> => {
      await Promise.all(paths.map((it) => this.#probe(it, readClaims(task)[it])));
      return !paths.some((it) => this.#empty.has(it));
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
    const { localPaths } = this;
    const probes = Object.entries(localPaths)
      .filter(([path, isLocal]) => isLocal || this.#empty.has(path))
      .map(([path, isLocal]) => this.#probe(path, isLocal ? localIdentityPrefix : ""));
    if (probes.length > 0) await waitAtMost(this.#options.clock, reportMsMax, Promise.all(probes));
    const directories = { ...this.identities };
    const empty = [...this.#empty];
    const mountPoints = Object.fromEntries(
      [...this.#mountPoints].flatMap(([path, { mountPoint }]) =>
        mountPoint ? [[path, mountPoint]] : [],
      ),
    );
    return {
      directories,
      localPaths,
      empty,
      exports: this.#exports,
      files: this.#files,
      mountPoints,
    };
  }

  /** A path that cannot be read is left to the engine. */
  #probe(path: string, expected = ""): Promise<Sighting | undefined> {
    const look = (): Promise<Sighting | undefined> => this.#threads.run(() => this.#look(path));
    const probe =
      this.#probes.get(path) ??
      (expected.startsWith(localIdentityPrefix) ? look() : this.#shareThreads.run(look)).finally(
        () => this.#probes.delete(path),
      );
    this.#probes.set(path, probe);
    return probe;
  }

  async #look(path: string): Promise<Sighting | undefined> {
    const found = await this.#inspect(path).catch(() => undefined);
    this.#note(path, await this.#mounted.look(this.#options.disk, path, found));
    return found;
  }

  async #inspect(path: string): Promise<Sighting | undefined> {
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
    if (info.isFile()) return { identity, isEmpty: false, isFile: true };
    // A socket or a device holds no data.
    if (!info.isDirectory()) return undefined;
    const real = await disk.realpath(path);
    const isEmpty = !(await hasFiles(disk, path));
    const known = this.#mountPoints.get(path);
    const mountPoint =
      (known?.identity === identity && known.mountPoint) || findMountPoint(disk, real) || "/";
    // The path may have come to name another directory during this look.
    if ((await identifyDirectory(disk, path)) !== identity) return await this.#inspect(path);
    return { identity, isEmpty, real, mountPoint };
  }

  #note(path: string, found: Sighting | undefined): void {
    const { identity, isEmpty = false, isFile } = found ?? {};
    if (found?.mountPoint !== this.#mountPoints.get(path)?.mountPoint) this.#options.changed();
    if (found === undefined) this.#mountPoints.delete(path);
    else this.#mountPoints.set(path, found);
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
  }
}

/** By path, the identity of the directory in which the task's slot has had files. */
export function readClaims(
  { annotations }: Task,
  label: string = taskMarkers.directoryClaims,
): Readonly<Record<string, string>> {
  return toStringMap(parseJson(readLabel(annotations.labels, label) ?? "{}"));
}

function listProtectedPaths(task: Task): readonly string[] {
  const mounts = readKeepLabel(task) === undefined ? [] : (task.spec.container?.mounts ?? []);
  const written = mounts.filter((it) => !it.readonly && !isScratch(task, it));
  return [...new Set(written.map(hostPathOf).filter(isDataPath))];
}

function listPaths({ spec }: Task): readonly string[] {
  return (spec.container?.mounts ?? []).map(hostPathOf).filter(isDataPath);
}
