// Normalizes a service spec, so that equivalent specs compare equal whichever client wrote them. Docker's clients and
// managers fill in defaults that others omit.

import { getCodec } from "@swarmkit/proto";
import type { ContainerSpec, Mount, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { insertDefaults } from "@swarmkit/spec";
import { routesOf } from "@swarmkit/spec/gateway";
import { toWrittenMounts } from "@swarmkit/spec/kept-mounts";
import { otherMarkers, serviceMarkers } from "@swarmkit/spec/labels";
import { isPod, splitService } from "@swarmkit/spec/pods";
import { noProcessesConstraint } from "@swarmkit/spec/policies";
import { restartsLabel } from "@swarmkit/spec/stack";

export type Comparable =
  string | number | boolean | readonly Comparable[] | { readonly [key: string]: Comparable };

export function toComparable(spec: ServiceSpec): Comparable {
  const { task, ...rest } = insertDefaults(spec);
  const { container } = task;
  const tidy: TaskSpec = {
    ...task,
    ...(container === undefined ? {} : { container: tidyPod(tidyContainer(container), spec) }),
    placement: task.placement && {
      ...task.placement,
      // The manager adds this to a deployer's services.
      constraints: task.placement.constraints.filter((text) => text !== noProcessesConstraint),
    },
    networks: task.networks
      // The manager attaches a routed service to the gateway's network. A stack's own attachments have aliases.
      .filter(({ aliases }) => aliases.length > 0 || routesOf(spec).length === 0)
      .map((network) => ({ ...network, aliases: [...network.aliases].sort() }))
      .sort((left, right) => (left.target < right.target ? -1 : 1)),
  };
  // These labels are bookkeeping and do not come from the files.
  const { [restartsLabel]: _, [serviceMarkers.unstated]: __, ...labels } = rest.annotations.labels;
  return toComparableValue({ ...rest, annotations: { ...rest.annotations, labels }, task: tidy });
}

/** Normalizes any part of a spec by removing fields with default values. */
export function toComparableValue(value: unknown): Comparable {
  return strip(value) ?? {};
}

function tidyContainer(container: ContainerSpec): ContainerSpec {
  // Registry credentials do not affect what runs.
  const { pullOptions, ...rest } = container;
  // The manager adds the signatures.
  const { [otherMarkers.signatures]: _, ...labels } = container.labels;
  return { ...rest, labels, mounts: toWrittenMounts(container.mounts).map(tidyMount) };
}

/** Equivalent members can have different encodings. */
function tidyPod(container: ContainerSpec, spec: ServiceSpec): ContainerSpec {
  if (!isPod({ container })) return container;
  const members = splitService(spec).map(({ role, spec: { annotations, task } }) => [
    toComparableValue(role),
    role.kind !== "MAIN" && toComparable({ annotations, task, networks: [] }),
  ]);
  const labels = { ...container.labels, [serviceMarkers.pod]: JSON.stringify(members) };
  return { ...container, labels };
}

/** Ignores `createmountpoint`, which has no effect once the directory exists. */
function tidyMount(mount: Mount): Mount {
  const { createmountpoint, propagation = "RPRIVATE", ...rest } = mount.bindOptions ?? {};
  const isUsual = propagation === "RPRIVATE" && Object.values(rest).every((value) => !value);
  const bindOptions = isUsual
    ? undefined
    : getCodec("MountBindOptions").create({ ...rest, propagation });
  return { ...mount, bindOptions };
}

/** Wrapper messages, in which false and 0 differ from unset. */
const wrapped: ReadonlySet<string> = new Set(["init", "swapBytes", "memorySwappiness"]);
/** Messages whose presence is significant even when they are empty. */
const presences: ReadonlySet<string> = new Set([
  "global",
  "globalJob",
  "replicated",
  "replicatedJob",
]);

/** Maps with user-defined keys. */
const dictionaries: ReadonlySet<string> = new Set([
  "labels",
  "options",
  "driverAttachmentOpts",
  "sysctls",
]);

/** Removes empty values, which are indistinguishable from unset fields. */
function strip(value: unknown, key = ""): Comparable | undefined {
  if (typeof value !== "object" || value === null) {
    return value === "" || value === 0 || value === false ? undefined : (value as Comparable);
  }
  if (value instanceof Uint8Array) return Buffer.from(value).toString("base64");
  if (Array.isArray(value)) {
    return value.length === 0 ? undefined : value.map((item) => strip(item) ?? "");
  }
  if (wrapped.has(key)) return String((value as { readonly value: unknown }).value);
  // In a user-defined map, a key with an empty value is significant.
  const stripInner = dictionaries.has(key) ? (text: unknown) => `=${text}` : strip;
  const entries = Object.entries(value)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([name, inner]) => {
      const stripped = stripInner(inner, name);
      return stripped === undefined ? [] : [[name, stripped] as const];
    });
  return entries.length === 0 && !presences.has(key) ? undefined : Object.fromEntries(entries);
}
