// Docker-compatible filter keys for objects that are identified by ID, name and labels.
import type { Cluster, Config, Secret, Volume } from "@swarmkit/proto/types";
import { type FilterKey, type FilterKeys, labelKey, partKey, prefixKey } from "../filter-key.ts";

interface Described {
  readonly id: string;
  readonly spec: {
    readonly annotations: {
      readonly name: string;
      readonly labels: Readonly<Record<string, string>>;
    };
  };
}

/** The keys that every kind of object supports. */
export const commonKeys: Readonly<Record<"id" | "label" | "name", FilterKey<Described>>> = {
  id: prefixKey(({ id }) => id),
  label: labelKey(({ spec }) => spec.annotations.labels),
  name: prefixKey(({ spec }) => spec.annotations.name),
};

export const clusterKeys: FilterKeys<Cluster> = commonKeys;
export const configKeys: FilterKeys<Config> = commonKeys;
export const secretKeys: FilterKeys<Secret> = commonKeys;

export const volumeKeys: FilterKeys<Volume> = {
  availability: {
    words: ["active", "pause", "drain"],
    fits: ({ spec }, wanted) => spec.availability.toLowerCase() === wanted,
  },
  driver: { fits: ({ spec }, name) => spec.driver?.name === name },
  group: { fits: ({ spec }, group) => spec.group === group },
  id: commonKeys.id,
  label: commonKeys.label,
  name: partKey(({ spec }) => spec.annotations.name),
};
