// Records in a copy's marker who has used it.
import type { Task } from "@swarmkit/proto/types";
import type { VolumeMount } from "@swarmkit/spec/local-data";
import { slotKey } from "@swarmkit/spec/local-data";
import type { CopyMarker } from "@swarmkit/spec/records";
import { ownerIdOf } from "@swarmkit/spec/releases";
import type { Millis } from "../lib/time.ts";

/** A job that writes to a replica's copy does not become its owner. */
export function withUse<T extends CopyMarker>(
  marker: T,
  task: Task,
  { isWritable }: VolumeMount,
  now: Millis,
): T {
  const { jobIteration, serviceAnnotations: annotations, slot } = task;
  const isReplica = slot > 0 && jobIteration === undefined;
  const usedBy = isReplica ? slotKey(annotations.name, slot) : annotations.name;
  const used = { ...marker, usedBy, usedAt: Math.floor(now) };
  if (!isWritable || (!isReplica && marker.writer !== "")) return used;
  const serviceId = ownerIdOf({ annotations }) ?? task.serviceId;
  return { ...used, writer: isReplica ? usedBy : "", serviceId };
}
