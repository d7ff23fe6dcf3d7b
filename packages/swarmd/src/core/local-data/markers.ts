// A node's rules for changing the marker of a copy. The managers' index can be outdated, so the marker has the last word.
import type { Task } from "@swarmkit/proto/types";
import { isSuperseded, type VolumeMount, versionOf } from "@swarmkit/spec/local-data";
import { blankMarker, type CopyMarker, type CopyState, toMarker } from "@swarmkit/spec/records";
import { type Outcome, refuse, succeed } from "../lib/outcome.ts";
import type { Millis } from "../lib/time.ts";
import { readClaims, type VolumeClaim } from "../model/volume-claims.ts";
import { withUse } from "../model/volume-use.ts";

/** Within one generation, a marker's state only moves forward. */
const stateOrder: Readonly<Record<CopyState, number>> = {
  blank: 0,
  remote: 0,
  incoming: 1,
  current: 2,
  outdated: 3,
  discarded: 3,
};

/** Whether the marker is the wanted one, or a later version of it. */
export function hasReached(marker: CopyMarker, wanted: CopyMarker): boolean {
  const order =
    marker.generation - wanted.generation || stateOrder[marker.state] - stateOrder[wanted.state];
  return marker.dataId === wanted.dataId && order >= 0;
}

/** Whether the managers decided on the wanted marker in the knowledge of this one. */
export function canReplace(marker: CopyMarker, wanted: VolumeClaim): boolean {
  if (wanted.basedOn === undefined || marker.state === "remote") return false;
  if (marker.generation === 0 || marker.state === "blank") return true;
  if (versionOf(marker) === wanted.basedOn) return true;
  return marker.dataId === wanted.dataId && !isSuperseded(marker) && !hasReached(marker, wanted);
}

/** Returns the marker that the copy must have before the task starts, or why the task must not start. */
export function admitTask(
  marker: CopyMarker,
  task: Task,
  mount: VolumeMount,
  now: Millis,
): Outcome<CopyMarker> {
  const claim = readClaims(task).get(mount.name);
  if (marker.state === "remote") return succeed(marker);
  if (claim === undefined && !mount.isWritable) {
    return succeed(marker.generation === 0 ? marker : withUse(marker, task, mount, now));
  }
  const admitted = claim ? applyClaim(marker, claim) : takeOver(marker, task);
  if (admitted === undefined) {
    return refuse("failed-precondition", `volume ${mount.name} ${describeMismatch(marker)}`);
  }
  const generation = Math.max(1, admitted.generation);
  return succeed(withUse({ ...admitted, generation, state: "current" }, task, mount, now));
}

/** Returns the source's marker once the data has moved, or undefined if the copy is not what the leader has moved. */
export function handOver(
  marker: CopyMarker,
  moved: VolumeClaim,
  move: Pick<CopyMarker, "moveId" | "successor">,
): CopyMarker | undefined {
  const original = applyClaim(marker, moved);
  if (original?.dataId !== moved.dataId || original.generation > Math.max(1, moved.generation))
    return undefined;
  return { ...original, ...move, generation: Math.max(1, moved.generation), state: "outdated" };
}

/** The marker of the copy that a move makes of the original. */
export function toIncoming(original: CopyMarker, moveId: string): CopyMarker {
  const generation = Math.max(1, original.generation) + 1;
  return { ...toMarker(original), generation, state: "incoming", moveId, successor: "" };
}

/** Importing into a current copy is a write. Anywhere else, it creates separate data. */
export function toImported(marker: CopyMarker, freshId: string, now: Millis): CopyMarker {
  const isKept = marker.state === "current" && marker.generation > 0;
  const base = isKept ? marker : { ...blankMarker, dataId: freshId, generation: 1 };
  return { ...base, state: "current", usedBy: "volume import", usedAt: Math.floor(now) };
}

function applyClaim(marker: CopyMarker, claim: VolumeClaim): CopyMarker | undefined {
  if (hasReached(marker, claim)) return isSuperseded(marker) ? undefined : marker;
  if (canReplace(marker, claim)) return toMarker(claim);
  // Nodes that share an engine each reserve the volume, and the first task to start creates it.
  const isNew = claim.basedOn !== undefined && claim.generation === 1 && claim.replaces === "";
  return isNew && marker.state === "current" ? marker : undefined;
}

/** A global task uses what its node has, and so does the task of a leader that keeps no index. */
function takeOver(marker: CopyMarker, task: Task): CopyMarker {
  if (marker.state === "current") return marker;
  const isPerNode = task.slot === 0;
  const fresh = { ...blankMarker, dataId: task.id, isPerNode };
  if (marker.state === "blank" || isPerNode) return fresh;
  const divergedFrom = marker.divergedFrom || marker.dataId;
  return { ...fresh, divergedFrom, divergence: marker.divergence + 1 };
}

function describeMismatch(marker: CopyMarker): string {
  if (marker.state === "blank") return "no longer has its data on this node";
  return isSuperseded(marker)
    ? `is ${marker.state} on this node: its current copy was on ${marker.successor}`
    : "on this node is not the copy that the task was scheduled for";
}

/** Whether the task would start new data on the files of an old copy, which the user has not chosen. */
export function reusesOldCopy(marker: CopyMarker, task: Task, mount: VolumeMount): boolean {
  if (!isSuperseded(marker) || !mount.isWritable) return false;
  const claim = readClaims(task).get(mount.name);
  // Without a claim, a replica comes from a leader that keeps no index, and may have been sent to this very copy.
  if (claim === undefined) return task.slot === 0;
  // A reservation names its task, and a choice names the data that it gives up.
  return claim.dataId !== marker.dataId && claim.replaces === "" && claim.usedBy !== "";
}
