// A mount whose server has its data in memory is in use, even while it has no files.

import type { Task } from "@swarmkit/proto/types";
import { mayBeRunning } from "@swarmkit/spec";
import { normalizeTarget } from "@swarmkit/spec/data-policies";
import { hostPathOf } from "@swarmkit/spec/directories";
import { listVolumeMounts } from "@swarmkit/spec/local-data";
import { splitMark } from "@swarmkit/spec/pods";
import type { FindUnsaved } from "../agent/controller-runner.ts";

export class UnsavedData {
  readonly #tasks: () => readonly Task[];
  /** By task ID, the volumes and host paths. */
  readonly #names = new Map<string, readonly string[]>();

  constructor(tasks: () => readonly Task[]) {
    this.#tasks = tasks;
  }

  /** Returns whether the task has such data. `task` has its kept mounts. */
  async watch(task: Task, exit: Promise<unknown>, find: FindUnsaved): Promise<boolean> {
    const exited = new AbortController();
    void Promise.allSettled([exit]).then(() => exited.abort());
    const paths = (await find(exited.signal)) ?? [];
    const mounts = (task.spec.container?.mounts ?? []).filter(
      (it) => !it.readonly && paths.includes(normalizeTarget(splitMark(it.target)[1])),
    );
    if (mounts.length === 0) return false;
    const volumes = listVolumeMounts(task).filter((it) =>
      mounts.some(({ source }) => source === it.source),
    );
    this.#names.set(task.id, [...volumes.map(({ name }) => name), ...mounts.map(hostPathOf)]);
    return true;
  }

  list(): ReadonlySet<string> {
    for (const id of this.#names.keys())
      if (!this.#tasks().some((it) => it.id === id && mayBeRunning(it))) this.#names.delete(id);
    return new Set([...this.#names.values()].flat());
  }
}
