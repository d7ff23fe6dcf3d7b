import type { Annotations, ContainerSpec, Meta } from "@swarmkit/proto/types";

/** The metadata of a new object, before the store sets its version and timestamps. */
export const emptyMeta: Meta = {
  version: { index: 0 },
  createdAt: undefined,
  updatedAt: undefined,
};

/** Annotations with no name and no labels. */
export const emptyAnnotations: Annotations = { name: "", labels: {}, indices: [] };

/** Most lists of most tasks are empty, and the store would otherwise hold and freeze each one separately. */
export const emptyList: readonly never[] = Object.freeze([]);

export const emptyContainer: ContainerSpec = {
  image: "",
  labels: {},
  command: [],
  args: [],
  env: [],
  dir: "",
  user: "",
  mounts: [],
  groups: [],
  secrets: [],
  tty: false,
  hostname: "",
  hosts: [],
  openStdin: false,
  readOnly: false,
  stopSignal: "",
  configs: [],
  isolation: "ISOLATION_DEFAULT",
  pidsLimit: 0,
  sysctls: {},
  capabilityAdd: [],
  capabilityDrop: [],
  ulimits: [],
  oomScoreAdj: 0,
};
