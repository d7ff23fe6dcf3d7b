// The records of the Docker API's standalone containers.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "./record-kind.ts";

/** Keyed by the container's escaped name. */
export interface ContainerFields {
  readonly name: string;
  readonly node: string;
  readonly ports: readonly string[];
  readonly volumes: readonly string[];
  readonly bridges: readonly string[];
  readonly project: string;
  /** The container's ID, once the engine has confirmed it. */
  readonly container?: string;
}

export const containerRecords: RecordKind<ContainerFields> = defineRecordKind<ContainerFields>(
  resourceKinds.container,
  "Containers created by the Docker API",
  { name: "", node: "", ports: [], volumes: [], bridges: [], project: "", container: "" },
);

/** Keyed by the volume's escaped name. `nodes` is in the order of first use. */
interface LocationFields {
  readonly nodes: readonly string[];
  readonly project: string;
}

export const locationRecords: RecordKind<LocationFields> = defineRecordKind<LocationFields>(
  resourceKinds.volumeLocation,
  "Nodes that have a volume's data",
  { nodes: [], project: "" },
);
