// The records that only clients use: swarmctl, and the Docker API for its standalone containers.
import { resourceKinds } from "../labels.ts";
import { defineRecordKind, type RecordKind } from "./record-kind.ts";

/** Keyed by the stack's name. The digest identifies the deployment's files. */
export const deploymentRecords: RecordKind<{ readonly digest: string }> = defineRecordKind(
  resourceKinds.deployment,
  "The newest deployment of each stack",
  { digest: "" },
  ".",
);

/** Keyed by the container's escaped name. `ports`, `volumes` and `bridges` are comma-separated. */
export interface ContainerFields {
  readonly name: string;
  readonly node: string;
  readonly ports: string;
  readonly volumes: string;
  readonly bridges: string;
  readonly project: string;
  /** The container's ID, once the engine has confirmed it. */
  readonly container?: string;
}

export const containerRecords: RecordKind<ContainerFields> = defineRecordKind<ContainerFields>(
  resourceKinds.container,
  "Containers created by the Docker API",
  { name: "", node: "", ports: "", volumes: "", bridges: "", project: "", container: "" },
);

/** Keyed by the volume's escaped name. `nodes` is comma-separated, in the order of first use. */
export const locationRecords: RecordKind<{ readonly nodes: string; readonly project: string }> =
  defineRecordKind(resourceKinds.volumeLocation, "Nodes that have a volume's data", {
    nodes: "",
    project: "",
  });
