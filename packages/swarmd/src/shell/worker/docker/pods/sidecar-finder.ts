// Finds the containers of running sidecars, which a task's status does not describe.
import type { Task } from "@swarmkit/proto/types";
import { taskName } from "@swarmkit/spec";
import { isPod, listLongRunning, toContainerName, withContainer } from "@swarmkit/spec/pods";
import type { Engine } from "../engine.ts";

/** An engine that hangs must not delay the samples of other tasks. */
const timeoutMs = 1000;

export class SidecarFinder {
  readonly #engine: Engine;
  /** By task ID. A sidecar is never restarted within its task. */
  #known = new Map<string, readonly Task[] | undefined>();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /** Adds a task with the ID `TASK/NAME` for each sidecar. Omits a pod that cannot be inspected, whose sum would be wrong. */
  async expand(tasks: readonly Task[]): Promise<readonly Task[]> {
    const find = async (task: Task): Promise<readonly [string, readonly Task[] | undefined]> => [
      task.id,
      this.#known.get(task.id) ?? (await this.#inspect(task).catch(() => undefined)),
    ];
    this.#known = new Map(await Promise.all(tasks.filter(({ spec }) => isPod(spec)).map(find)));
    return tasks.flatMap((task) => (isPod(task.spec) ? (this.#known.get(task.id) ?? []) : task));
  }

  async #inspect(task: Task): Promise<readonly Task[]> {
    const signal = AbortSignal.timeout(timeoutMs);
    const found = [task];
    for (const member of listLongRunning(task.spec).slice(1)) {
      const name = toContainerName(taskName(task), member);
      const info = await this.#engine.findContainer(name, signal);
      if (info?.State.Running !== true) continue;
      const container = { containerId: info.Id, pid: info.State.Pid, exitCode: 0 };
      const id = withContainer(task.id, member.name);
      found.push({ ...task, id, status: { ...task.status, container } });
    }
    return found;
  }
}
