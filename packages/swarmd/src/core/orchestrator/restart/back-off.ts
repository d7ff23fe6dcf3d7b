// Restart back-off: the first restart is immediate, and each further consecutive crash doubles the delay.
import type { Service, Task } from "@swarmkit/proto/types";
import { backOffDelayMs, restartDelay } from "@swarmkit/spec";
import { readPolicy } from "@swarmkit/spec/policies";
import {
  type BackOff,
  backOffOf,
  defaultRestartMaxDelayPolicy,
  restartMaxDelayPolicy,
} from "@swarmkit/spec/releases";
import { findCluster } from "@swarmkit/spec/swarm-state";
import { isEqual } from "../../lib/equal.ts";
import type { Millis } from "../../lib/time.ts";
import { hasFailedToStart } from "../../model/start-failure.ts";
import { creationTime } from "../../model/task-time.ts";
import type { ReadView } from "../../store/types.ts";

/** Doubling a restart delay of zero would achieve nothing. */
const baseDelayMsMin = 1000;
/** Delays vary by this share in either direction, so that replicas do not retry together. */
const jitterShare = 0.2;

export interface Restart {
  readonly task: Task;
  readonly successor: Task;
  /** False if the task is replaced because of its node. */
  readonly isCrash: boolean;
  readonly now: Millis;
}

/** Returns undefined if the service has no back-off. */
export function planBackOff(
  view: ReadView,
  service: Service,
  restart: Restart,
): BackOff | undefined {
  const delayMsMax = findDelayMax(view, service);
  if (delayMsMax === 0) return undefined;
  const { isCrash, now, successor, task } = restart;
  const last = backOffOf(task) ?? { crashes: 0, delayMs: 0 };
  const ranMs = hasFailedToStart(task.status) ? 0 : now - creationTime(task) - last.delayMs;
  const isReset = ranMs >= 2 * delayMsMax || !isEqual(task.spec, successor.spec);
  const earlier = isReset ? 0 : last.crashes;
  if (!isCrash) return { crashes: earlier, delayMs: 0 };
  if (earlier === 0) return { crashes: 1, delayMs: 0 };
  const firstMs = Math.max(baseDelayMsMin, restartDelay(task));
  // At the limit the jitter can only shorten the delay, so the limit is never exceeded.
  const centerMs = backOffDelayMs({ firstMs, maxMs: delayMsMax / (1 + jitterShare) }, earlier - 1);
  return {
    crashes: earlier + 1,
    delayMs: Math.round(centerMs * (1 + jitterShare * toUnitRange(successor.id))),
  };
}

function findDelayMax(view: ReadView, { spec }: Service): Millis {
  const own = readPolicy(restartMaxDelayPolicy, spec);
  if (own !== "default") return own;
  const cluster = findCluster(view);
  return cluster === undefined ? 0 : readPolicy(defaultRestartMaxDelayPolicy, cluster.spec);
}

/** Maps a random ID to a number from -1 to 1. */
function toUnitRange(id: string): number {
  let hash = 0;
  for (const character of id) hash = Math.imul(hash ^ character.charCodeAt(0), 0x9e3779b1);
  return hash / 2 ** 31;
}
