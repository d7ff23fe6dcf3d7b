// The mounts that a deployer may use. Engines know a local volume only by its name, so a stack must own its data.

import type {
  Driver,
  Mount,
  MountVolumeOptions,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { withKeptMounts } from "@swarmkit/spec/data-model";
import { toKeptPrefix, writtenSourceOf } from "@swarmkit/spec/kept-mounts";
import { mountMarkers } from "@swarmkit/spec/labels";
import { anonymousVolumeName } from "@swarmkit/spec/local-data";
import { hasDriverSettings } from "@swarmkit/spec/local-data-operations";
import { copyRecords, escapeKey, locationRecords } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import { listRecords } from "../records/records.ts";
import {
  adminOnly,
  allowed,
  enter,
  fields,
  labels,
  needsAdmin,
  oneOf,
  ownName,
  type Place,
} from "./field-rules.ts";
import { type BorrowerPlace, checkBind } from "./loan-rules.ts";
import { findOwner, findServiceStack } from "./ownership.ts";
import type { Problems } from "./scope.ts";
import { isOwnData } from "./volume-owners.ts";

/** A field of a task's spec. */
export interface TaskPlace extends BorrowerPlace {
  readonly serviceName: string;
  /** A step of a pod may omit its image, to use that of its container. */
  readonly isStep?: boolean;
}

/** A volume's name up to its first template, which stands for any ending. */
interface NamePattern {
  readonly prefix: string;
  readonly isTemplated: boolean;
}

const serviceNameTemplate = /\{\{\s*\.Service\.Name\s*\}\}/g;
/** Any other template could produce text of the deployer's choice. */
const harmlessTemplates =
  /\{\{\s*\.(?:Task\.(?:Slot|ID|Name)|Service\.ID|Node\.(?:ID|Hostname))\s*\}\}/g;

const mountFields = fields<Mount>({
  type: oneOf(["BIND", "VOLUME", "TMPFS", "CLUSTER"], "a named pipe"),
  source: allowed,
  target: allowed,
  readonly: allowed,
  consistency: allowed,
  // A loan limits these, and the engine ignores or rejects them for the other types.
  bindOptions: allowed,
  tmpfsOptions: allowed,
  volumeOptions: fields<MountVolumeOptions>({
    nocopy: allowed,
    subpath: allowed,
    // The leader derives the names behind these markers again.
    labels: labels(new Map(Object.values(mountMarkers).map((label) => [label, allowed]))),
    driverConfig: fields<Driver>({
      name: oneOf(["", "local"], "a volume driver"),
      options: adminOnly("a driver option, which can mount a host directory,"),
    }),
  }),
});

export function checkMount(mount: Mount, place: TaskPlace): Problems {
  const ofSource =
    mount.type === "BIND"
      ? checkBind(mount, enter(place, "type"))
      : checkSource(mount, enter(place, "source"));
  return [...mountFields(mount, place), ...ofSource];
}

function checkSource({ source, type }: Mount, place: TaskPlace): Problems {
  if (type === "CLUSTER") return checkClusterVolume(source, place);
  return type === "VOLUME" && source !== "" ? checkLocalVolume(source, place) : [];
}

function checkClusterVolume(name: string, place: Place): Problems {
  const [volume] = place.view.find("volume", { by: "name", name });
  if (volume !== undefined && stackOf(volume) === place.stack) return [];
  return needsAdmin(place, `a cluster volume outside stack ${place.stack} (${name})`);
}

function checkLocalVolume(source: string, place: TaskPlace): Problems {
  if (expandHarmless(source, place.serviceName).includes("{{"))
    return needsAdmin(
      place,
      "a template other than the service's, task's or node's name, ID or slot",
    );
  const pattern = toPattern(source, place.serviceName);
  const isAdopted =
    anonymousVolumeName.test(source) && findOwner(place.view, "volume", source) === place.stack;
  const problems = isAdopted ? [] : ownName(pattern.prefix, place);
  if (problems.length > 0) return problems;
  const isShared = place.view
    .find("service", { by: "all" })
    .some((service) => hasOtherClaim(service, pattern, place));
  if (isShared)
    return needsAdmin(
      place,
      `a volume that another stack mounts, or that has driver options (${source}),`,
    );
  return hasForeignData(pattern, place)
    ? needsAdmin(place, `a volume with data from outside stack ${place.stack} (${source})`)
    : [];
}

/** A service gets the anonymous volumes that were kept under its name, even if its spec does not mention them. */
export function checkKeptVolumes(serviceName: string, place: Place): Problems {
  const pattern = { prefix: toKeptPrefix(serviceName), isTemplated: true };
  if (ownName(serviceName, place).length > 0 || !hasForeignData(pattern, place)) return [];
  return needsAdmin(
    place,
    `a name whose anonymous volumes have data from outside stack ${place.stack} (${serviceName})`,
  );
}

/** The leader derives a member's volume from a marker and the service's name, which can together spell another stack's. */
export function checkMemberVolumes(spec: ServiceSpec, place: Place): Problems {
  const given = new Set(spec.task.container?.mounts.map(({ source }) => source));
  const at = { ...place, serviceName: spec.annotations.name, borrower: { spec } };
  return (withKeptMounts(place.view, spec).task.container?.mounts ?? [])
    .filter((it) => writtenSourceOf(it) !== it.source && !given.has(it.source))
    .flatMap(({ source }) => checkLocalVolume(source, at));
}

/** Leaves only the templates whose result the deployer could choose. */
export function expandHarmless(text: string, serviceName: string): string {
  return text.replace(serviceNameTemplate, () => serviceName).replace(harmlessTemplates, "0");
}

function toPattern(source: string, serviceName: string): NamePattern {
  const [prefix = "", ...rest] = source.replace(serviceNameTemplate, () => serviceName).split("{{");
  return { prefix, isTemplated: rest.length > 0 };
}

function canMatch({ isTemplated, prefix }: NamePattern, name: string): boolean {
  return isTemplated ? name.startsWith(prefix) : name === prefix;
}

/** A volume that was created with driver options keeps them for every later mount of its name. */
function hasOtherClaim({ spec }: Service, pattern: NamePattern, { stack, view }: Place): boolean {
  return (spec.task.container?.mounts ?? []).some((mount) => {
    const { source, type } = mount;
    const other = toPattern(source, spec.annotations.name);
    const isSameName = canMatch(pattern, other.prefix) || canMatch(other, pattern.prefix);
    if (type !== "VOLUME" || !other.prefix.startsWith(`${stack}_`) || !isSameName) return false;
    const isOwned = [pattern, other].some(
      (it) => !it.isTemplated && findOwner(view, "volume", it.prefix) === stack,
    );
    return hasDriverSettings(mount) || (!isOwned && findServiceStack(view, spec) !== stack);
  });
}

/** Data outlives its service. */
function hasForeignData(pattern: NamePattern, { stack, view }: Place): boolean {
  const keyPrefix = escapeKey(pattern.prefix);
  const isOfContainer = [...listRecords(view, locationRecords, keyPrefix)]
    .filter(([key]) => canMatch({ ...pattern, prefix: keyPrefix }, key))
    .some(
      ([key, { project }]) =>
        project !== stack && findOwner(view, "volume", key.replaceAll("^", "")) !== stack,
    );
  return (
    isOfContainer ||
    [...listRecords(view, copyRecords, keyPrefix).values()]
      .filter(({ name, presence }) => canMatch(pattern, name) && presence !== "missing")
      .some((copy) => copy.state === "remote" || !isOwnData(view, stack, copy))
  );
}
