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

/** A slot has run another image than the restored state knows. Only a record that makes it wait outlives the service. */
export interface LaterImageRecord {
  readonly image: string;
  /** The version of the lost spec that had the image, or 0 if unknown. */
  readonly specIndex: number;
  /** A volume's name, or a host path, to which that image has written. */
  readonly name: string;
  readonly nodeId: string;
  readonly hostname: string;
  /** The `toImageKey` of each spec with which the slot must not start, separated by spaces. Empty once the wait is over. */
  readonly staleSpec: string;
}

export const laterImageRecords: RecordKind<LaterImageRecord> = defineRecordKind<LaterImageRecord>(
  resourceKinds.laterImage,
  "The images that replicas have run since the restored state",
  { image: "", specIndex: 0, name: "", nodeId: "", hostname: "", staleSpec: "" },
);

/** Without a slot, returns the prefix of all keys of the service. */
export function laterImageKey(serviceId: string, slot: number | "" = ""): string {
  return `${serviceId}/${slot}`;
}

/** Only another image or a forced update is a decision about the version. */
export function toImageKey(task: TaskSpec): string {
  return `${task.forceUpdate}/${task.container?.image}`;
}

export function isStale({ staleSpec }: { readonly staleSpec: string }, key: string): boolean {
  return staleSpec.split(" ").includes(key);
}

/** An unfinished update leaves slots on two images. Returns the one that the service was given last. */
export function findLatestImage(
  state: SwarmState,
  key: string,
  own: Pick<LaterImageRecord, "image" | "specIndex">,
): string {
  const [serviceId = ""] = key.split("/");
  return [...listRecords(state, laterImageRecords, laterImageKey(serviceId)).values()].reduce(
    (latest, it) => (it.specIndex > latest.specIndex ? it : latest),
    own,
  ).image;
}

/** Returns, by key, the waits of any service whose program would write to their data again under `spec`. */
export function listInheritedImages(
  state: SwarmState,
  spec: ServiceSpec,
): readonly (readonly [key: string, record: LaterImageRecord])[] {
  const { container } = spec.task;
  if (!container?.mounts.length) return [];
  return [...listRecords(state, laterImageRecords)].filter(([key, { image, name, staleSpec }]) => {
    const user = slotOfService({ id: "", spec }, Number(key.split("/")[1]));
    return (
      staleSpec !== "" &&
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
  const key = laterImageKey(service.id, slot);
  const record = findRecord(state, laterImageRecords, key);
  if (!record || !isStale(record, toImageKey(spec))) return undefined;
  const { hostname, name, nodeId } = record;
  const image = findLatestImage(state, key, record);
  const doubt = `it is on ${hostname}, and ${wireTexts.laterImage.format(image)}`;
  return { hostname, nodeId, isRequired: true, doubt: formatDoubt(name, doubt) };
}
