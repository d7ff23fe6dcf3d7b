// A backup has all of a service's data, or fails. Each function returns the error, unless it says otherwise.

import type { Service } from "@swarmkit/proto/types";
import { backupExcludePolicy, findPreset, isExcluded } from "@swarmkit/spec/backups";
import {
  keyOfSlot,
  listSlotRecords,
  listSlots,
  protectsData,
  roleOf,
} from "@swarmkit/spec/data-model";
import { hostPathOf, isOnShare, isWithin } from "@swarmkit/spec/directories";
import { formatShellLine, nameSome } from "@swarmkit/spec/parse";
import { readPolicy } from "@swarmkit/spec/policies";
import type { ReadView } from "../store/types.ts";
import type { FileHead } from "./catalog.ts";
import { listPossibleData, listServerData } from "./dump-mounts.ts";
import { describePartialDump } from "./restores/partial-volumes.ts";
import {
  asRunning,
  hasBackupMethod,
  listOmissions,
  listReplaceable,
  listSavedData,
  wasArchived,
} from "./saved-data.ts";

/** Without protection, only a path that the latest backup has is required, and `--force` gives it up. */
export function describeDropped(
  view: ReadView,
  service: Service,
  isForced: boolean,
): string | undefined {
  if (!hasBackupMethod(service)) return undefined;
  const { spec } = service;
  const isProtected = protectsData(view, spec);
  // An obstacle can depend on a replica's node.
  const omitted = [...new Set([1, ...(isProtected ? listSlots(view, service) : [])])]
    .flatMap((slot) => listOmissions(view, asRunning(view, service, slot), slot))
    .filter(({ target }) => !isExcluded(spec, target));
  const [first] = omitted;
  if (first !== undefined && isProtected)
    return `${first.obstacle}; ${adviseExclusion(service, first.target)}`;
  const dropped = omitted.find(({ source }) => wasArchived(view, service, source));
  if (isForced || dropped === undefined) return undefined;
  return `${dropped.obstacle}, or save only the other data with ${formatForced(service)}`;
}

/** Returns a warning. A replica that has been scaled away keeps its data, but backups have only that of the present ones. */
export function describeIdleData(view: ReadView, service: Service): string {
  if (!protectsData(view, service.spec)) return "";
  const slots = listSlots(view, service);
  const records = listSlotRecords(view, service.spec.annotations.name);
  const idle = records.map(({ slot }) => slot).filter((slot) => !slots.includes(slot));
  if (idle.length === 0) return "";
  const listCopies = (slot: number): readonly string[] =>
    listSavedData(view, service, slot)
      .filter(({ isUnused, node }) => node !== undefined && !isUnused)
      .map(({ directory, name, node }) => (isOnShare(directory) ? name : `${name} ${node?.id}`));
  const saved = new Set(slots.flatMap(listCopies));
  const names = idle
    .filter((slot) => listCopies(slot).some((it) => !saved.has(it)))
    .map((slot) => keyOfSlot(service, slot));
  if (names.length === 0) return "";
  return `the backup omits the data of ${nameSome(names)}, which the service has kept since it was scaled down; scale it up to save that too, or remove it with 'swarmctl volume rm'`;
}

export function checkServer(view: ReadView, service: Service): string | undefined {
  const partial = describePartialDump(view, service);
  if (partial !== undefined)
    return `${partial}; set --backup-method pause, or give the database a volume of its own; to save only the dump, run ${formatForced(service)}`;
  const why = describeUnmountedServer(view, service);
  const remedy = `save its present data with ${formatForced(service)}, then mount a named volume at its data directory, and restore that backup`;
  return why && `${why}; ${remedy}`;
}

function formatForced({ spec }: Service): string {
  return `'swarmctl backup run --force ${spec.annotations.name}'`;
}

/** Such a server starts empty in each task, and its dump has nothing to be loaded into. */
export function describeUnmountedServer(view: ReadView, service: Service): string | undefined {
  if (findPreset(service.spec) === undefined) return undefined;
  const saved = listSavedData(view, service, 1);
  const omitted = listOmissions(view, service).filter(({ source }) => source !== "");
  const isMounted =
    listServerData(service, listReplaceable(view, service, 1)).length > 0 ||
    listPossibleData(service, saved).length > 0 ||
    omitted.some(({ obstacle }) => obstacle !== undefined);
  return isMounted
    ? undefined
    : "the database is in no named volume or directory that a restore could fill, and is lost with its task";
}

/** An archive stops at the file systems that are mounted inside its directory, and only there. `inner` has their relative paths. */
export function checkInnerMounts(
  view: ReadView,
  service: Service,
  { hostname, source, target = "" }: FileHead,
  inner: readonly string[],
): string | undefined {
  const mounts = service.spec.task.container?.mounts ?? [];
  const sources = mounts.map((it) => hostPathOf(it));
  const excluded = mounts
    .filter((it) => protectsData(view, service.spec) && isExcluded(service.spec, it.target))
    .map(hostPathOf)
    .filter((it) => it !== source && isWithin(it, source))
    .find((it) => !inner.some((one) => isWithin(it, `${source}/${one}`)));
  if (excluded !== undefined)
    return `${excluded} is excluded, but lies inside ${source}, so a restore would replace it too; move it out of that directory, or do not exclude it`;
  const path = inner.find(
    (it) => !sources.includes(`${source}/${it}`) && isRequired(view, service, `${target}/${it}`),
  );
  if (path === undefined) return undefined;
  const what = `another file system is mounted at ${source}/${path} on ${hostname}, and an archive of ${source} would lack its files`;
  return `${what}; give the service a mount of its own for that path; ${adviseExclusion(service, `${target}/${path}`)}`;
}

/** Whether a backup must have what the service writes at this path in a container. */
export function isRequired(view: ReadView, { spec }: Service, target: string): boolean {
  return (
    protectsData(view, spec) && !isExcluded(spec, target) && roleOf(spec, { target }) !== "scratch"
  );
}

function adviseExclusion({ spec }: Service, path: string): string {
  const paths = [...readPolicy(backupExcludePolicy, spec), path].join();
  const words = ["service", "update", spec.annotations.name, "--backup-exclude", paths];
  return `to save only the other data, run 'swarmctl ${formatShellLine(words)}', or in a stack add ${path} to ${backupExcludePolicy.label} in deploy.labels`;
}
