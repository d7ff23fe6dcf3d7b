// Matches the secrets and configs in the files to swarm objects. Their data is immutable, so changed data gets a new
// object with a new name, and services are updated to use it.

import { createHmac } from "node:crypto";
import type {
  Config,
  ConfigSpec,
  DeepPartial,
  Driver,
  Secret,
  SecretSpec,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import { versionPrefixLengthMax } from "@swarmkit/spec/stack";
import { nameOf, type Present } from "../present.ts";

/**
 * Label with a digest that identifies a secret's data without revealing it. Configs need none, because their data is
 * readable.
 */
export const contentLabel: string = otherMarkers.content;

/** Digest length in hex digits, enough to avoid collisions between versions of one secret. */
const digestLength = 12;

export type DataKind = "secret" | "config";
export type DataObject = Secret | Config;

export interface WantedData {
  readonly kind: DataKind;
  /** The name that the files and services use. */
  readonly name: string;
  /** The files set the name explicitly, so it cannot change with the data. */
  readonly isNamed: boolean;
  readonly spec: DeepPartial<SecretSpec & ConfigSpec>;
  readonly data: Uint8Array;
  /** The data is unknown, so the version in use stays. */
  readonly isKept?: true;
}

export type DataStep = { readonly wanted: WantedData } & (
  | { readonly kind: "keep"; readonly object: DataObject }
  /** The data is the same, but the labels differ. */
  | { readonly kind: "label"; readonly object: DataObject }
  /** Only the manager can compare the data. It rejects an update with different data. */
  | { readonly kind: "compare"; readonly object: DataObject; readonly nextName: string | undefined }
  | { readonly kind: "create"; readonly name: string }
  /** The name is fixed, and the existing object has different data. */
  | { readonly kind: "conflict"; readonly object: DataObject }
);

export function digestOf({ spec, data }: WantedData, clusterId: string): string {
  const settings = JSON.stringify([toSettings(spec.driver), toSettings(spec.templating)]);
  const hash = createHmac("sha256", `stack ${clusterId}`).update(settings).update(data);
  return hash.digest("hex").slice(0, digestLength);
}

/** Returns the name of a later version. The first version keeps the plain name, so that other clients can find it. */
export function versionName(name: string, digest: string): string {
  return `${name.slice(0, versionPrefixLengthMax)}-${digest}`;
}

/** Whether an object is a version of the named secret or config. A viewer sees each digit of a digest as x. */
export function isVersionOf(name: string, object: DataObject): boolean {
  const begin = versionName(name, "");
  const other = nameOf(object);
  return (
    other === name ||
    (other.startsWith(begin) && /^(?:[0-9a-f]{12}|x{12})$/.test(other.slice(begin.length)))
  );
}

/** By secret ID, the result of the manager's comparison with the data in the files. */
export type Comparisons = ReadonlyMap<string, "same" | "other">;

export function planData(
  wanted: WantedData,
  present: ReadonlyMap<string, DataObject>,
  clusterId: string,
  comparisons: Comparisons = new Map(),
): DataStep {
  const { name, isNamed } = wanted;
  const digest = digestOf(wanted, clusterId);
  const nextName = isNamed ? undefined : versionName(name, digest);
  const first = present.get(name);
  const next = nextName === undefined ? undefined : present.get(nextName);
  if (first === undefined) {
    return next === undefined ? { wanted, kind: "create", name } : useObject(wanted, next);
  }
  const sameness = comparisons.get(first.id) ?? compare(wanted, first, digest);
  if (sameness === "same") return useObject(wanted, first);
  if (sameness === "unknown") return { wanted, kind: "compare", object: first, nextName };
  if (nextName === undefined) return { wanted, kind: "conflict", object: first };
  return next === undefined ? { wanted, kind: "create", name: nextName } : useObject(wanted, next);
}

/** Without the data and its digests, assumes that the version in use stays. */
export function planHiddenData(wanted: WantedData, present: Present): DataStep {
  const objects: readonly DataObject[] =
    wanted.kind === "secret" ? present.secrets : present.configs;
  const versions = objects.filter((object) => isVersionOf(wanted.name, object));
  const used = new Set(present.services.flatMap(({ spec }) => listDataIds(spec)));
  const object = versions.find(({ id }) => used.has(id)) ?? versions[0];
  return object ? useObject(wanted, object) : { wanted, kind: "create", name: wanted.name };
}

function useObject(wanted: WantedData, object: DataObject): DataStep {
  const labels = Object.entries(wanted.spec.annotations?.labels ?? {});
  const { [contentLabel]: _, ...present } = object.spec.annotations.labels;
  const isSame =
    labels.length === Object.keys(present).length &&
    labels.every(([key, value]) => present[key] === value);
  return { wanted, object, kind: isSame ? "keep" : "label" };
}

function compare(
  { kind, spec, data }: WantedData,
  object: DataObject,
  digest: string,
): "same" | "other" | "unknown" {
  const { driver } = object.spec as SecretSpec;
  const isAlike =
    toSettings(spec.driver) === toSettings(driver) &&
    toSettings(spec.templating) === toSettings(object.spec.templating);
  if (!isAlike) return "other";
  if (kind === "config") return Buffer.compare(data, object.spec.data) === 0 ? "same" : "other";
  if (driver !== undefined) return "same";
  const known = object.spec.annotations.labels[contentLabel];
  if (known === undefined) return "unknown";
  return known === digest ? "same" : "other";
}

function toSettings(driver: DeepPartial<Driver> | undefined): string {
  if (driver === undefined) return "";
  const options = Object.entries(driver.options ?? {}).sort();
  return JSON.stringify([driver.name, options]);
}

/** Builds the spec for creating an object or updating its labels. */
export function toDataSpec(
  wanted: WantedData,
  name: string,
  clusterId: string,
): DeepPartial<SecretSpec & ConfigSpec> {
  const { kind, spec, data } = wanted;
  const hasDigest = kind === "secret" && spec.driver === undefined;
  const labels = {
    ...spec.annotations?.labels,
    ...(hasDigest ? { [contentLabel]: digestOf(wanted, clusterId) } : {}),
  };
  return { ...spec, annotations: { name, labels }, data };
}

/** Returns the IDs of the secrets and configs that a spec refers to. */
export function listDataIds(spec: Pick<ServiceSpec, "task"> | undefined): readonly string[] {
  const { secrets = [], configs = [] } = spec?.task.container ?? {};
  return [...secrets.map(({ secretId }) => secretId), ...configs.map(({ configId }) => configId)];
}
