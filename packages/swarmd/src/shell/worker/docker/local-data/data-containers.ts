// Lists what runs on a task's data, because a database server shows by its process, whatever has started it.

import type { Task } from "@swarmkit/proto/types";
import { isDataPath } from "@swarmkit/spec/directories";
import { type RunningProgram, toCommandLines } from "@swarmkit/spec/redis";
import { isScratch } from "../../../../core/container/keep-volumes.ts";
import type { Millis } from "../../../../core/lib/time.ts";
import { orAborted } from "../../../base/or-aborted.ts";
import { taskLabels } from "../container-config.ts";
import type { Engine } from "../engine.ts";

/** An entry point can take minutes to start the server. */
export const lookDelaysMs: readonly Millis[] = [0, 1, 1, 2, 4, 8, 15, 30, 60, 180].map(
  (it) => it * 1000,
);
const listMsMax: Millis = 3000;

export interface DataContainer extends RunningProgram {
  readonly id: string;
  /** The engine's IDs of the `processes`. */
  readonly pids: readonly number[];
}

/** Returns the running containers that have data mounts. */
export async function listDataContainers(
  engine: Engine,
  task: Task,
  outer: AbortSignal,
): Promise<readonly DataContainer[]> {
  const signal = AbortSignal.any([outer, AbortSignal.timeout(listMsMax)]);
  const all = await engine.listContainers([`${taskLabels.taskId}=${task.id}`], signal);
  const containers: DataContainer[] = [];
  for (const { Command: command, Id: id, Image: image, Mounts, State } of all) {
    const dataPaths = (Mounts ?? [])
      .filter(({ RW, Type }) => RW && Type !== "tmpfs")
      .filter(({ Destination }) => Destination !== "/etc/hosts")
      .filter(({ Source, Type }) => Type !== "bind" || isDataPath(Source))
      .map(({ Destination }) => Destination)
      .filter((target) => !isScratch(task, { target }));
    if (State !== "running" || dataPaths.length === 0) continue;
    const top = await orAborted(engine.listProcesses(id), signal).catch(() => undefined);
    // The columns are those of `ps -ef`.
    const pids = (top?.Processes ?? []).map(([, pid]) => Number(pid));
    containers.push({ id, image, command, dataPaths, pids, processes: toCommandLines(top) });
  }
  return containers;
}
