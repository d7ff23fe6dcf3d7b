// Decides when a node that cannot reach a manager starts an exited task again. See docs/inside/orchestration.md.
import type { Mount, Task } from "@swarmkit/proto/types";
import { restartAttemptsMax, restartCondition, restartDelay, restartWindow } from "@swarmkit/spec";
import { leaseDurationMs } from "@swarmkit/spec/fencing";
import { isWritableBind } from "@swarmkit/spec/local-data";
import { listContainers } from "@swarmkit/spec/pods";
import { toMs } from "@swarmkit/spec/text";
import type { Millis } from "../lib/time.ts";
import { isFixed } from "../model/networks/fixed-addresses.ts";
import { hasFailedToStart } from "../model/start-failure.ts";
import type { CallOutcome } from "./call.ts";

/** How long the node tries to register before it acts alone. This outlasts a leader election. */
export const isolationMs: Millis = 10_000;
/** Keeps a restart delay of zero from becoming a busy loop. */
const delayMsMin: Millis = 1000;

/**
 * Whether the task may run again here, although the managers may have replaced it without this node's knowledge. That
 * includes sticky and global tasks, for example after `node rm --force`.
 */
function isSafeToRestart(task: Task): boolean {
  const isOfService = task.serviceId !== "" && task.jobIteration === undefined;
  if (!isOfService || task.desiredState !== "RUNNING") return false;
  if (leaseDurationMs(task) !== undefined || task.volumes.length > 0) return false;
  const mounts = listContainers(task.spec).flatMap(({ spec }) => spec.container?.mounts ?? []);
  return !mounts.some(mayBeShared) && !task.networks.some((network) => isFixed(task, network));
}

/** Any directory of the host can be on a network file system. */
function mayBeShared(mount: Mount): boolean {
  if (mount.type !== "VOLUME") return isWritableBind(mount);
  const { name = "", options = {} } = mount.volumeOptions?.driverConfig ?? {};
  return !mount.readonly && !isPrivateVolume(name, options);
}

/** Whether no other node can write to a volume. A device can be a shared disk, or a directory on a network file system. */
export function isPrivateVolume(
  driver: string,
  options: Readonly<Record<string, string>>,
): boolean {
  const { device = "", type = "" } = options;
  return ["", "local"].includes(driver) && (type === "tmpfs" || (type === "" && device === ""));
}

interface Attempts {
  readonly count: number;
  /** The latest ones, up to the restart policy's limit. */
  readonly times: readonly Millis[];
}

export class LocalRestarts {
  readonly #attempts = new Map<string, Attempts>();
  #isolatedAt: Millis | undefined;

  get hasContact(): boolean {
    return this.#isolatedAt === undefined;
  }

  setContact(hasContact: boolean, now: Millis): void {
    this.#isolatedAt = hasContact ? undefined : (this.#isolatedAt ?? now + isolationMs);
  }

  /** Returns when to restart a task that has exited, or undefined if that is left to the managers. */
  dueAt(task: Task): Millis | undefined {
    if (this.#isolatedAt === undefined) return undefined;
    if (!isSafeToRestart(task) || !this.#isWantedByPolicy(task)) return undefined;
    return Math.max(
      this.#isolatedAt,
      toMs(task.status.timestamp) + Math.max(delayMsMin, restartDelay(task)),
    );
  }

  attemptsOf(taskId: string): Attempts {
    return this.#attempts.get(taskId) ?? { count: 0, times: [] };
  }

  /** An unavailable engine does not use up the task's attempts. */
  record(task: Task, outcome: CallOutcome, now: Millis): void {
    if (outcome.type === "failed" && outcome.isRetryable) return;
    const { count, times } = this.attemptsOf(task.id);
    const latest = [now, ...times].slice(0, restartAttemptsMax(task));
    this.#attempts.set(task.id, { count: count + 1, times: latest });
  }

  forget(taskId: string): void {
    this.#attempts.delete(taskId);
  }

  #isWantedByPolicy(task: Task): boolean {
    const condition = restartCondition(task);
    // An update must learn that its new version cannot start.
    if (condition === "NONE" || hasFailedToStart(task.status)) return false;
    if (condition === "ON_FAILURE" && task.status.state === "COMPLETE") return false;
    const limit = restartAttemptsMax(task);
    const from = toMs(task.status.timestamp) - (restartWindow(task) ?? Number.POSITIVE_INFINITY);
    return limit === 0 || this.attemptsOf(task.id).times.filter((at) => at >= from).length < limit;
  }
}
