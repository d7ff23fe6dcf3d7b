// The markers on a task that replaces another in order to change its node, and the messages of tasks that wait for one.
import type { Task, Timestamp } from "@swarmkit/proto/types";
import { formatTime } from "../docker/time.ts";
import { readLabel, taskMarkers } from "../labels.ts";
import { isWanted } from "../liveness.ts";
import { compareTaskStates } from "../task-state.ts";

/**
 * - `stop-first` and `start-first`: created by a drain, in that order.
 * - `pull-first`: created by a stop-first update. The old task runs until this one is prepared.
 * - `planned`: created for a move record. It stays READY until the move releases it.
 * - `abandoned`: no other task waits for this one to stop, because it never started or its node was given up.
 */
export type MoveMarker = "stop-first" | "start-first" | "pull-first" | "planned" | "abandoned";

export function moveMarkerOf({ annotations }: Task): MoveMarker | undefined {
  return readLabel(annotations.labels, taskMarkers.move) as MoveMarker | undefined;
}

/** Whether the task is a move's replacement that is not running yet. */
export function isIncoming(task: Task): boolean {
  const isEarly = compareTaskStates(task.status.state, "RUNNING") < 0;
  return isEarly && isWanted(task) && moveMarkerOf(task) !== undefined;
}

/** Whether the task must not start, because its volumes may not have arrived. */
export function isHeld(task: Task): boolean {
  return task.desiredState === "READY" && moveMarkerOf(task) === "planned";
}

/** The node that has the slot's data, if the task was scheduled on another one. */
export function dataLeftOn({ annotations }: Task): string | undefined {
  return readLabel(annotations.labels, taskMarkers.dataLeftOn);
}

const awaitedNodePrefix = "waits for node ";

/** Formats a status such as `waits for node host-1, which has its data: the node is drained`. */
export function formatAwaitedNode(
  name: string,
  hasData: boolean,
  obstacle: string,
  path = "",
): string {
  const data = hasData ? `, which has its data${path && ` in ${path}`}` : "";
  return `${awaitedNodePrefix}${name}${data}: ${obstacle}`;
}

export function readAwaitedHost({ status }: Task): string {
  return status.err.slice(awaitedNodePrefix.length).split(/[,:] /)[0] ?? "";
}

export function awaitsData({ status }: Task): boolean {
  return status.err.includes(", which has its data");
}

export function readAwaitedPath({ status }: Task): string | undefined {
  return /, which has its data in (.*?): /.exec(status.err)?.[1];
}

const awaitedVolumePrefix = "waits for volume ";

/** Formats a status such as `waits for volume data: it has different data on host-1, host-2`. */
export function formatDoubt(volume: string, doubt: string): string {
  return `${awaitedVolumePrefix}${volume}: ${doubt}`;
}

export const splitDataDoubt = "but the task's other data is on";
/** Follows that, before a host's name. */
export const homeDoubt = "; the stack's relative paths are on ";
export const rivalFilesDoubt = "each have files there";
export const differentDataDoubt = "it has different data on ";
export const laterDataDoubt =
  "the replica has written there since the snapshot from which its service was restored";
/** Stands between the name of a global task's node and those of the hosts with the files. */
export const lackedFilesDoubt = " lacks its files, which are only on ";
export const silentNodesDoubt = "cannot be asked";
export const deadMountDoubt = "could not read the file system that was mounted there";
export const reconnectingObstacle = "it is reconnecting";
export const movingObstacle = "the data is being moved";

/** Returns the volume that keeps a task from being scheduled on any node. */
export function readAwaitedVolume({ status }: Task): string | undefined {
  if (status.state !== "PENDING" || !status.err.startsWith(awaitedVolumePrefix)) return undefined;
  return status.err.slice(awaitedVolumePrefix.length, status.err.indexOf(":"));
}

/** Whether the task can run on only one node, and is waiting for it. */
export function isAwaitingNode({ status }: Task): boolean {
  return status.state === "PENDING" && status.err.startsWith(awaitedNodePrefix);
}

/** Whether the task waits for one node or one volume, as opposed to any suitable node. */
export function isAwaitingData(task: Task): boolean {
  return isAwaitingNode(task) || readAwaitedVolume(task) !== undefined;
}

/** The obstacles after which the node's data cannot be copied. */
export const lostNodeObstacles = { down: "it is down", removed: "it was removed" } as const;

export function isAwaitingLostNode({ status }: Task): boolean {
  return Object.values(lostNodeObstacles).some((obstacle) => status.err.endsWith(obstacle));
}

export const unfitObstacle = "it is unfit";
export const repairObstacle = "it is paused for a repair";
const unfitWaitPattern = new RegExp(
  `: (?:${unfitObstacle}|${repairObstacle}|${lostNodeObstacles.down}(?=,))`,
);

export function formatUnfitUntil(time: Timestamp, obstacle: string = unfitObstacle): string {
  return `${obstacle}, so the task starts elsewhere at ${formatTime({ ...time, nanos: 0 }, "T", "Z")}`;
}

/** Returns undefined unless the task is waiting for a node that is unfit or under repair, or for a limited time for one that is down. */
export function readUnfitWait(
  task: Task,
): { readonly name: string; readonly hasData: boolean; readonly isLimited: boolean } | undefined {
  const [head = "", limit] = task.status.err.split(unfitWaitPattern);
  if (!isAwaitingNode(task) || limit === undefined) return undefined;
  const [name = "", data] = head.slice(awaitedNodePrefix.length).split(", ");
  return { name, hasData: data !== undefined, isLimited: limit !== "" };
}

/** A report can skip states, so a task that has exited may never have been seen starting. A move's task cannot start before its release. */
export function hasStarted(task: Task): boolean {
  const isStarted = ["STARTING", "RUNNING", "COMPLETE", "FAILED"].includes(task.status.state);
  return isStarted && moveMarkerOf(task) !== "abandoned" && !isHeld(task);
}

/** Whether the task's node has reported its end. The leader rejects and orphans tasks without their node. */
export function hasStopped({ status }: Task): boolean {
  return ["COMPLETE", "FAILED", "SHUTDOWN"].includes(status.state);
}
