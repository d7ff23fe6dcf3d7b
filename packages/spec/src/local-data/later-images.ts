// A snapshot brings back the image of its time, which may not read what a later one has written. A replica must not be
// downgraded unasked.

import type { Service, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { resourceKinds } from "../labels.ts";
import { programOf } from "../pods/writers.ts";
import { defineRecordKind, type RecordKind } from "../records/record-kind.ts";
import { findRecord, listRecords, type SwarmState } from "../swarm-state.ts";
import { wireTexts } from "../text/wire-texts.ts";
import { listMounted } from "./read-model/data.ts";
import type { Place } from "./read-model/places.ts";
import { formatDoubt } from "./task-moves.ts";
import { slotOfService, type VolumeUser } from "./volume-mounts.ts";

/** Exists while a slot waits because it has run another image than its restored service has, and outlives that service. */
export interface LaterImageRecord {
  readonly image: string;
  /** A volume's name, or a host path, to which that image has written. */
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
  /** What `toImageKey` has made of the spec under which the slot must not start. */
  readonly staleSpec: string;
}

export const laterImageRecords: RecordKind<LaterImageRecord> = defineRecordKind<LaterImageRecord>(
  resourceKinds.laterImage,
  "The images that replicas have run since the restored state",
  { image: "", name: "", nodeId: "", hostname: "", staleSpec: "" },
);

/** Without a slot, returns the prefix of all keys of the service. */
export function laterImageKey(serviceId: string, slot: number | "" = ""): string {
  return `${serviceId}/${slot}`;
}

/** Only another image or a forced update is a decision about the version. */
export function toImageKey(task: TaskSpec): string {
  return `${task.forceUpdate}/${task.container?.image}`;
}

/** Returns, by key, the records of any service whose program would write to their data again under `spec`. */
export function listInheritedImages(
  state: SwarmState,
  spec: ServiceSpec,
): readonly (readonly [key: string, record: LaterImageRecord])[] {
  const { container } = spec.task;
  if (!container?.mounts.length) return [];
  return [...listRecords(state, laterImageRecords)].filter(([key, { image, name }]) => {
    const user = slotOfService({ id: "", spec }, Number(key.split("/")[1]));
    return (
      programOf({ ...spec.task, container: { ...container, image } }) === programOf(spec.task) &&
      listMounted(user).some((it) => it.isWritable && it.name === name)
    );
  });
}

export function placeLaterImage(
  state: SwarmState,
  service: Service,
  { slot, spec }: VolumeUser,
): Place | undefined {
  const record = findRecord(state, laterImageRecords, laterImageKey(service.id, slot));
  // While a hook or canaries hold an update, tasks still get the restored spec.
  if (!record || ![service.spec.task, spec].map(toImageKey).includes(record.staleSpec))
    return undefined;
  const { hostname, image, name, nodeId } = record;
  const doubt = `it is on ${hostname}, and ${wireTexts.laterImage.format(image)}`;
  return { hostname, nodeId, isRequired: true, doubt: formatDoubt(name, doubt) };
}
