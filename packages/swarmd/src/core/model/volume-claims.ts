// A claim tells a node which copy of a volume a task was scheduled for. The node checks it before the task starts.
import type { Task } from "@swarmkit/proto/types";
import { type Labels, readLabel, taskMarkers } from "@swarmkit/spec/labels";
import { blankMarker, type CopyMarker, type CopyRecord, toMarker } from "@swarmkit/spec/records";

export interface VolumeClaim extends CopyMarker {
  /** Set if the node may not have this marker yet: the version of the one that it replaces, or empty. */
  readonly basedOn?: string | undefined;
}

export function toClaim(record: CopyRecord): VolumeClaim {
  if (record.presence !== "reported") return { ...toMarker(record), basedOn: record.basedOn };
  const { dataId, generation, state } = record;
  return { ...blankMarker, dataId, generation, state };
}

export function toClaimsLabel(records: readonly CopyRecord[]): Labels {
  if (records.length === 0) return {};
  const claims = Object.fromEntries(records.map((record) => [record.name, toClaim(record)]));
  const initial = new Map(Object.entries(blankMarker));
  const text = JSON.stringify(claims, (key, value) =>
    initial.get(key) === value ? undefined : value,
  );
  return { [taskMarkers.volumeClaims]: text };
}

/** By volume name. Empty for a task that an older leader has scheduled. */
export function readClaims({ annotations }: Task): ReadonlyMap<string, VolumeClaim> {
  const text = readLabel(annotations.labels, taskMarkers.volumeClaims) ?? "{}";
  const claims = Object.entries<VolumeClaim>(JSON.parse(text));
  return new Map(claims.map(([name, it]) => [name, { ...toMarker(it), basedOn: it.basedOn }]));
}
