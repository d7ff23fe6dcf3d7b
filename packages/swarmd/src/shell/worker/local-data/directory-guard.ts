// Keeps a task from starting on an empty directory that is not the one in which its slot has had files.
import type { Task } from "@swarmkit/proto/types";
import { hostPathOf, isDataPath, localIdentityPrefix } from "@swarmkit/spec/directories";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { parseJson, toStringMap } from "@swarmkit/spec/records";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause, waitAtMost } from "../../base/pause.ts";
import { Semaphore } from "../../base/semaphore.ts";
import { ExecutorError } from "../executor/port.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import type { Disk } from "./disk.ts";
import { identifyDirectory } from "./host-paths.ts";
import { hasFiles } from "./marker-file.ts";

const pollMs: Millis = 2000;
const answerMsMax: Millis = 5000;

interface DirectoryGuardOptions {
  readonly engine: VolumeEngine;
  readonly disk: Disk;
  readonly clock: Clock;
  readonly changed: () => void;
}

export class DirectoryGuard {
  /** By path, the identity of the directory that has last had files. */
  readonly identities: Record<string, string> = {};
  /** By path, whether it is on the host's own disk. */
  readonly localPaths: Record<string, boolean> = {};
  readonly #options: DirectoryGuardOptions;
  /** A probe that hangs keeps one of libuv's four threads, so each path has at most one. */
  readonly #probes = new Map<string, Promise<string | undefined>>();
  readonly #threads = new Semaphore(3);
  /** Shares that hang leave one of those threads to the directories that are known to be local. */
  readonly #shareThreads = new Semaphore(2);

  constructor(options: DirectoryGuardOptions) {
    this.#options = options;
  }

  /** Throws an `ExecutorError` if the task must not start. */
  async admit(task: Task): Promise<void> {
    for (const [path, expected] of Object.entries(readExpected(task))) {
      const probe = this.#probe(path, expected);
      await waitAtMost(this.#options.clock, answerMsMax, probe);
      if (this.#probes.get(path) === probe)
        throw new ExecutorError(
          "unavailable",
          `cannot check ${path}: a file system is not responding`,
        );
      const identity = (await probe) ?? expected;
      // An earlier release has recorded only the type of some file systems, which lasts until the directory has files.
      if (identity === expected || identity.endsWith(`:${expected}`)) continue;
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
      const probes = listPaths(task).map((path) => this.#probe(path, readExpected(task)[path]));
      if (!(await Promise.all(probes)).some(Boolean) || isLast) break;
      await pause(this.#options.clock, pollMs, exited.signal);
    }
    // The slot's record may be newer than the last report.
    if (listPaths(task).some((path) => path in this.localPaths)) this.#options.changed();
  }

  /** Returns the directory's identity if it is empty. A path that cannot be read is left to the engine. */
  #probe(path: string, expected = ""): Promise<string | undefined> {
    const look = (): Promise<string | undefined> => this.#threads.run(() => this.#look(path));
    const probe =
      this.#probes.get(path) ??
      (expected.startsWith(localIdentityPrefix) ? look() : this.#shareThreads.run(look))
        .catch(() => undefined)
        .finally(() => this.#probes.delete(path));
    this.#probes.set(path, probe);
    return probe;
  }

  async #look(path: string): Promise<string | undefined> {
    const { disk, engine } = this.#options;
    if (!(await disk.seesHostPaths(engine))) return undefined;
    const identity = await identifyDirectory(disk, path);
    const isLocal = identity.startsWith(localIdentityPrefix);
    if (this.localPaths[path] !== isLocal) {
      this.localPaths[path] = isLocal;
      this.#options.changed();
    }
    if (!(await hasFiles(disk, path))) return identity;
    if (this.identities[path] !== identity) {
      this.identities[path] = identity;
      this.#options.changed();
    }
    return undefined;
  }
}

/** By path, the identity of the directory in which the task's slot has had files. */
function readExpected({ annotations }: Task): Readonly<Record<string, string>> {
  return toStringMap(parseJson(readLabel(annotations.labels, taskMarkers.directoryClaims) ?? "{}"));
}

function listPaths({ spec }: Task): readonly string[] {
  return (spec.container?.mounts ?? []).map(hostPathOf).filter(isDataPath);
}
