// The mounts that a deployer may use. Engines know a local volume only by its name, so a stack must have the sole claim to it.
import type { Driver, Mount, MountVolumeOptions, Service } from "@swarmkit/proto/types";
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
import { findServiceStack } from "./ownership.ts";
import type { Problems } from "./scope.ts";

/** A field of a task's spec. */
export interface TaskPlace extends Place {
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
  type: oneOf(["VOLUME", "TMPFS", "CLUSTER"], "a bind mount"),
  source: allowed,
  target: allowed,
  readonly: allowed,
  consistency: allowed,
  // The type is refused already.
  bindOptions: allowed,
  tmpfsOptions: allowed,
  volumeOptions: fields<MountVolumeOptions>({
    nocopy: allowed,
    subpath: allowed,
    labels: labels(new Map()),
    driverConfig: fields<Driver>({
      name: oneOf(["", "local"], "a volume driver"),
      options: adminOnly("a driver option, which can mount a host directory,"),
    }),
  }),
});

export function checkMount(mount: Mount, place: TaskPlace): Problems {
  return [...mountFields(mount, place), ...checkSource(mount, enter(place, "source"))];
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
  if (source.replace(serviceNameTemplate, "").replace(harmlessTemplates, "").includes("{{"))
    return needsAdmin(
      place,
      "a template other than the service's, task's or node's name, ID or slot",
    );
  const pattern = toPattern(source, place.serviceName);
  const problems = ownName(pattern.prefix, place);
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
    return hasDriverSettings(mount) || findServiceStack(view, spec) !== stack;
  });
}

export function hasDriverSettings({ volumeOptions }: Mount): boolean {
  const { name = "", options = {} } = volumeOptions?.driverConfig ?? {};
  return !["", "local"].includes(name) || Object.keys(options).length > 0;
}

/** Data outlives its service. The index knows the slot that last wrote to each copy. */
function hasForeignData(pattern: NamePattern, place: Place): boolean {
  const keyPrefix = escapeKey(pattern.prefix);
  const ofContainers = [...listRecords(place.view, locationRecords, keyPrefix)].filter(([key]) =>
    canMatch({ ...pattern, prefix: keyPrefix }, key),
  );
  if (ofContainers.some(([, { project }]) => project !== place.stack)) return true;
  return [...listRecords(place.view, copyRecords, keyPrefix).values()]
    .filter(({ name, presence }) => canMatch(pattern, name) && presence !== "missing")
    .some(
      ({ name, state, writer }) =>
        state === "remote" || (writer !== "" && !isOwnWriter(writer, name, place)),
    );
}

function isOwnWriter(writer: string, volume: string, { stack, view }: Place): boolean {
  const serviceName = writer.replace(/\.[^.]*$/, "");
  const [service] = view.find("service", { by: "name", name: serviceName });
  if (service !== undefined) return findServiceStack(view, service.spec) === stack;
  if (!serviceName.startsWith(`${stack}_`)) return false;
  // If `shop_eu_db` has written `shop_eu_data`, both probably belonged to a stack `shop_eu`.
  const longerPrefix = serviceName.slice(0, serviceName.indexOf("_", stack.length + 1) + 1);
  return longerPrefix === "" || !volume.startsWith(longerPrefix) || volume.startsWith(serviceName);
}
