import type { Task } from "@swarmkit/proto/types";
import { restartAttemptsMax, restartWindow } from "@swarmkit/spec";
import type { Millis } from "../../lib/time.ts";
import { creationTime, statusTime } from "../../model/task-time.ts";
import { type Instance, instanceKey } from "../instance.ts";

/**
 * Maximum number of restart times kept per instance. A windowed policy with a higher limit is effectively unlimited.
 */
const restartTimesMax = 10_000;

interface InstanceHistory {
  readonly last: Task;
  readonly restarts: number;
  /** The creation times of the replacements, oldest first. Kept only for policies with a window. */
  readonly times: readonly Millis[];
}

/**
 * Counts the restarts of each instance. The counts are kept in the leader's memory, and a new leader rebuilds them from
 * the tasks. Instances whose restart policy has no limit are not counted.
 */
export class RestartHistory {
  readonly #byService = new Map<string, Map<string, InstanceHistory>>();

  /** Counts `replacement` as a restart. A new spec version or job run resets the count. */
  record(instance: Instance, replacement: Task): void {
    const limit = restartAttemptsMax(replacement);
    if (limit === 0) return;
    const instances = this.#byService.get(instance.serviceId) ?? new Map();
    this.#byService.set(instance.serviceId, instances);
    const key = instanceKey(instance);
    const known: InstanceHistory | undefined = instances.get(key);
    const isSame = known !== undefined && isOfSameRun(known.last, replacement);
    const earlier = isSame ? known.times : [];
    const hasWindow = restartWindow(replacement) !== undefined;
    instances.set(key, {
      last: replacement,
      restarts: (isSame ? known.restarts : 0) + 1,
      // Only the latest `limit` times can affect the result.
      times: hasWindow
        ? [...earlier, creationTime(replacement)].slice(-Math.min(limit, restartTimesMax))
        : [],
    });
  }

  /** Takes back the restart that was to replace `kept`, if there was one. */
  revoke(instance: Instance, kept: Task): void {
    const instances = this.#byService.get(instance.serviceId);
    const known = instances?.get(instanceKey(instance));
    if (known === undefined || known.last.id === kept.id) return;
    const [restarts, times] = [Math.max(0, known.restarts - 1), known.times.slice(0, -1)];
    instances?.set(instanceKey(instance), { last: kept, restarts, times });
  }

  /** Whether the restart policy's limit allows another restart of this task. */
  hasAttemptLeft(instance: Instance, task: Task): boolean {
    const limit = restartAttemptsMax(task);
    const known = this.#byService.get(instance.serviceId)?.get(instanceKey(instance));
    if (limit === 0 || known === undefined) return true;
    if (!isOfSameRun(known.last, task)) return true;
    const window = restartWindow(task);
    if (window === undefined) return known.restarts < limit;
    const from = statusTime(task) - window;
    return known.times.filter((time) => time >= from).length < limit;
  }

  forgetService(serviceId: string): void {
    this.#byService.delete(serviceId);
  }
}

/** Whether two tasks share a restart count. */
export function isOfSameRun(left: Task, right: Task): boolean {
  return (
    left.specVersion?.index === right.specVersion?.index &&
    left.jobIteration?.index === right.jobIteration?.index
  );
}
