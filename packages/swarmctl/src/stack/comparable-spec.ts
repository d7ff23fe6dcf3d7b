// A service's spec in a form in which two that mean the same are equal, whoever wrote them: Docker's clients, and
// managers, write out what others leave to defaults.

import { getCodec } from "@swarmkit/proto";
import type { ContainerSpec, Mount, ServiceSpec, TaskSpec } from "@swarmkit/proto/types";
import { insertDefaults } from "@swarmkit/spec";
import { restartsLabel } from "@swarmkit/spec/stack";

export type Comparable =
  | string
  | number
  | boolean
  | readonly Comparable[]
  | { readonly [key: string]: Comparable };

export function toComparable(spec: ServiceSpec): Comparable {
  const { task, ...rest } = insertDefaults(spec);
  const { container } = task;
  const tidy: TaskSpec = {
    ...task,
    ...(container === undefined ? {} : { container: tidyContainer(container) }),
    networks: task.networks
      .map((network) => ({ ...network, aliases: [...network.aliases].sort() }))
      .sort((left, right) => (left.target < right.target ? -1 : 1)),
  };
  // The deployment's own bookkeeping is no part of the files.
  const { [restartsLabel]: _, ...labels } = rest.annotations.labels;
  return toComparableValue({ ...rest, annotations: { ...rest.annotations, labels }, task: tidy });
}

/** Any part of a spec, without the fields that have their default. */
export function toComparableValue(value: unknown): Comparable {
  return strip(value) ?? {};
}

function tidyContainer(container: ContainerSpec): ContainerSpec {
  // Credentials are no part of what runs.
  const { pullOptions, ...rest } = container;
  return { ...rest, mounts: container.mounts.map(tidyMount) };
}

/** A folder that was made is there, whoever wanted it. */
function tidyMount(mount: Mount): Mount {
  const { createmountpoint, propagation = "RPRIVATE", ...rest } = mount.bindOptions ?? {};
  const isUsual = propagation === "RPRIVATE" && Object.values(rest).every((value) => !value);
  const bindOptions = isUsual
    ? undefined
    : getCodec("MountBindOptions").create({ ...rest, propagation });
  return { ...mount, bindOptions };
}

/** Messages that hold a value which may be false or 0 and still says something. */
const wrapped: ReadonlySet<string> = new Set(["init", "swapBytes", "memorySwappiness"]);
/** Messages that say something by being there. */
const presences: ReadonlySet<string> = new Set([
  "global",
  "globalJob",
  "replicated",
  "replicatedJob",
]);

/** Mappings whose keys are the user's own. */
const dictionaries: ReadonlySet<string> = new Set([
  "labels",
  "options",
  "driverAttachmentOpts",
  "sysctls",
]);

/** Without what is empty, which is what a field holds that nobody has set. */
function strip(value: unknown, key = ""): Comparable | undefined {
  if (typeof value !== "object" || value === null) {
    return value === "" || value === 0 || value === false ? undefined : (value as Comparable);
  }
  if (value instanceof Uint8Array) return Buffer.from(value).toString("base64");
  if (Array.isArray(value)) {
    return value.length === 0 ? undefined : value.map((item) => strip(item) ?? "");
  }
  if (wrapped.has(key)) return String((value as { readonly value: unknown }).value);
  // There an empty text says something: that the key is there.
  const stripInner = dictionaries.has(key) ? (text: unknown) => `=${text}` : strip;
  const entries = Object.entries(value)
    .sort(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([name, inner]) => {
      const stripped = stripInner(inner, name);
      return stripped === undefined ? [] : [[name, stripped] as const];
    });
  return entries.length === 0 && !presences.has(key) ? undefined : Object.fromEntries(entries);
}
