// Detects a pending task that is blocked by the task it replaces, which still holds a resource that it needs.

import type { PortConfig, Task } from "@swarmkit/proto/types";
import { isTerminal, isWanted, publishedPortKey } from "../index.ts";
import type { ReasonCode, WaitReason } from "../placement/index.ts";
import { toMs } from "../text/time.ts";

/** A limited resource that a task needs on its node. */
interface Need {
  /** The scheduler's reason when the resource is taken. */
  readonly code: ReasonCode;
  /** Its name in messages, such as `its port`. */
  readonly what: string;
  /** Whether stopping the older task frees enough for the newer one. */
  frees(older: Task, newer: Task): boolean;
}

const needs: readonly Need[] = [
  {
    code: "host-port",
    what: "its port",
    frees: (older, newer) => {
      const taken = hostPorts(older).map(publishedPortKey);
      return hostPorts(newer).some((port) => taken.includes(publishedPortKey(port)));
    },
  },
  {
    code: "max-replicas",
    what: "its replica slot on the node",
    // The scheduler counts only tasks whose desired state is active.
    frees: (older) => isWanted(older),
  },
  {
    code: "resources",
    what: "the resources that it needs",
    frees: (older, newer) => {
      const freed = reservations(older);
      return [...reservations(newer)].every(([kind, amount]) => amount <= (freed.get(kind) ?? 0));
    },
  },
  {
    code: "volume",
    what: "its volume",
    frees: (older, newer) => {
      const used = clusterVolumes(older);
      return clusterVolumes(newer).some((volume) => used.includes(volume));
    },
  },
];

export interface Predecessor {
  readonly task: Task;
  /** The resource that the newer task is waiting for. */
  readonly what: string;
  /** True if the task is shutting down. Otherwise it runs until the newer task starts, which is a deadlock. */
  readonly isStopping: boolean;
}

/**
 * Finds the task that `task` replaces, if it holds the resource named in the scheduler's reason. `places` are the tasks
 * of the same slot, or of the same node for a global service.
 */
export function findPredecessor(
  task: Task,
  places: readonly Task[],
  reason: WaitReason,
  isInTheWay: (older: Task, newer: Task) => boolean = isAlive,
): Predecessor | undefined {
  const need = needs.find(({ code }) => code === reason.code);
  if (need === undefined) return undefined;
  const older = places.find(
    (other) =>
      other.id !== task.id &&
      other.nodeId !== "" &&
      toMs(other.meta.createdAt) < toMs(task.meta.createdAt) &&
      isInTheWay(other, task) &&
      need.frees(other, task),
  );
  return older && { task: older, what: need.what, isStopping: !isWanted(older) };
}

function isAlive({ status }: Task): boolean {
  return !isTerminal(status.state);
}

/**
 * Also counts a task that terminated after the last scheduling attempt. It was the obstacle then, and the scheduler is
 * about to retry.
 */
export function wasAlive(older: Task, newer: Task): boolean {
  return isAlive(older) || older.meta.version.index > newer.meta.version.index;
}

export type TasksByPlace = ReadonlyMap<number | string, readonly Task[]>;

/** Returns a task's slot, or its node ID if it has no slot. */
export function placeOf({ slot, nodeId }: Task): number | string {
  return slot === 0 ? nodeId : slot;
}

function clusterVolumes({ spec }: Task): readonly string[] {
  return (spec.container?.mounts ?? [])
    .filter(({ type }) => type === "CLUSTER")
    .map(({ source }) => source);
}

/** Returns a task's reservations by resource kind. */
function reservations({ spec }: Task): ReadonlyMap<string, number> {
  const { nanoCpus = 0, memoryBytes = 0, generic = [] } = spec.resources?.reservations ?? {};
  const amounts = new Map([
    ["CPUs", nanoCpus],
    ["memory", memoryBytes],
  ]);
  for (const { namedResourceSpec: named, discreteResourceSpec: discrete } of generic) {
    if (discrete !== undefined) {
      amounts.set(discrete.kind, (amounts.get(discrete.kind) ?? 0) + discrete.value);
    }
    if (named !== undefined) amounts.set(`${named.kind}=${named.value}`, 1);
  }
  return amounts;
}

export function hostPorts({ endpoint }: Task): readonly PortConfig[] {
  return (endpoint?.ports ?? []).filter(
    ({ publishMode, publishedPort }) => publishMode === "HOST" && publishedPort !== 0,
  );
}
