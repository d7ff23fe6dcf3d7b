// Keeps a task from mounting a path that leads through a directory that deployers can write to. The absence of a link
// there would prove nothing, because a running container can plant one between this check and the engine's mount.
import { normalize } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { isWithin } from "@swarmkit/spec/directories";
import { readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { followPath, listHostPaths, type Route } from "@swarmkit/spec/loans";
import { parseJson } from "@swarmkit/spec/records";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { waitAtMost } from "../../base/pause.ts";
import { ExecutorError } from "../executor/port.ts";
import type { VolumeEngine } from "../executor/volume-engine.ts";
import type { Disk } from "./disk.ts";

const answerMsMax: Millis = 5000;

interface LoanGuardOptions {
  readonly disk: Disk;
  readonly engine: VolumeEngine;
  readonly clock: Clock;
}

export class LoanGuard {
  readonly #options: LoanGuardOptions;
  /** A lookup that hangs keeps one of libuv's four threads, so each path has at most one. */
  readonly #lookups = new Map<string, Promise<Route>>();

  constructor(options: LoanGuardOptions) {
    this.#options = options;
  }

  /** Throws an `ExecutorError` if the task must not start. */
  async admit(task: Task): Promise<void> {
    const { disk, engine } = this.#options;
    const lent = readLentDirectories(task);
    if (lent.length === 0 || !(await disk.seesHostPaths(engine))) return;
    // The engine normalizes the source of a bind mount, but not the device of a volume.
    const paths = new Set(listHostPaths(task.spec).flatMap((it) => [it, normalize(it)]));
    const passed: (readonly [path: string, real: string, origin: string])[] = [];
    for (const path of paths) {
      const route = await this.#follow(path);
      if (route === undefined)
        throw new ExecutorError(
          "unavailable",
          `cannot check ${path}: a file system is not responding`,
        );
      passed.push(...route.directories.map((it) => [path, it, disk.locate(it)] as const));
    }
    for (const directory of lent) {
      // The task's own paths have answered, so they do not lead through a share that hangs.
      const real = (await this.#follow(directory))?.real ?? directory;
      // The origin reveals a second mount of the directory on the host.
      const origin = disk.locate(real);
      const [path] = passed.find((it) => isWithin(it[1], real) || isWithin(it[2], origin)) ?? [];
      if (path === undefined) continue;
      throw new ExecutorError(
        "rejected",
        `${path} leads through ${directory}, which has been lent to a stack whose containers can redirect it with a symbolic link; mount ${directory} itself, or use a path outside it`,
      );
    }
  }

  /** Returns undefined if the path does not answer in time. */
  async #follow(path: string): Promise<Route | undefined> {
    const lookup =
      this.#lookups.get(path) ??
      findRoute(this.#options.disk, path).finally(() => this.#lookups.delete(path));
    this.#lookups.set(path, lookup);
    await waitAtMost(this.#options.clock, answerMsMax, lookup);
    return this.#lookups.get(path) === lookup ? undefined : await lookup;
  }
}

function readLentDirectories({ annotations }: Task): readonly string[] {
  const paths = parseJson(readLabel(annotations.labels, taskMarkers.lentDirectories) ?? "[]");
  return Array.isArray(paths) ? paths.filter((it) => typeof it === "string") : [];
}

async function findRoute(disk: Disk, path: string): Promise<Route> {
  const lookup = followPath(path);
  let step = lookup.next();
  while (!step.done) step = lookup.next(await disk.readlink(step.value).catch(() => undefined));
  return step.value;
}
