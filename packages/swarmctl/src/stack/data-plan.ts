// Which object of the swarm is a secret or config of the files. Managers change the data of none, so what is new gets an
// object and a name of its own, and services follow.
import { createHmac } from "node:crypto";
import type {
  Config,
  ConfigSpec,
  DeepPartial,
  Driver,
  Secret,
  SecretSpec,
} from "@swarmkit/proto/types";
import { nameOf } from "./present.ts";

/** Tells a secret's content from another without giving it away; on secrets only, which nobody can read. */
export const contentLabel = "swarmkit.ts.content";

/** Hexadecimal digits: enough that no two versions of one secret are taken for each other. */
const digestLength = 12;
const nameLengthMax = 64;

export type DataKind = "secret" | "config";
export type DataObject = Secret | Config;

export interface WantedData {
  readonly kind: DataKind;
  /** As files and services call it. */
  readonly name: string;
  /** The files give the name, so that it stays whatever the data. */
  readonly isNamed: boolean;
  readonly spec: DeepPartial<SecretSpec & ConfigSpec>;
  readonly data: Uint8Array;
}

export type DataStep = { readonly wanted: WantedData } & (
  | { readonly kind: "keep"; readonly object: DataObject }
  /** The same data with other labels. */
  | { readonly kind: "label"; readonly object: DataObject }
  /** Only the manager can tell whether the data is the same: it refuses any other. */
  | { readonly kind: "compare"; readonly object: DataObject; readonly nextName: string | undefined }
  | { readonly kind: "create"; readonly name: string }
  /** The name is the user's, and what is there is something else. */
  | { readonly kind: "conflict"; readonly object: DataObject }
);

export function digestOf({ spec, data }: WantedData, clusterId: string): string {
  const settings = JSON.stringify([toSettings(spec.driver), toSettings(spec.templating)]);
  const hash = createHmac("sha256", `stack ${clusterId}`).update(settings).update(data);
  return hash.digest("hex").slice(0, digestLength);
}

/** The name of a later version. The first one is called as in the files, so that others find it. */
export function versionName(name: string, digest: string): string {
  return `${name.slice(0, nameLengthMax - digestLength - 1)}-${digest}`;
}

/** Whether an object is some version of what the files call so. */
export function isVersionOf(name: string, object: DataObject): boolean {
  const begin = versionName(name, "");
  const other = nameOf(object);
  return (
    other === name || (other.startsWith(begin) && /^[0-9a-f]{12}$/.test(other.slice(begin.length)))
  );
}

/** By a secret's ID, whether the manager has found its data equal to the files'. */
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

/** The spec of an object that is to be made, or to have other labels. */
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
