// Handles the requests that start and cancel a restore.

import type {
  CancelRestoreRequest,
  Mount,
  Node,
  RestoreBackupRequest,
  RestoreBackupResponse,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { checkServiceSpec } from "@swarmkit/spec";
import {
  isRestoreActive,
  isRestoreWatched,
  type KeptData,
  newRestore,
  type RestoreRecord,
  restoreCommandPolicy,
  restoreRecords,
} from "@swarmkit/spec/backups";
import { findHostname, findIdentity, identityRecords } from "@swarmkit/spec/clusters";
import {
  findDirectoryNode,
  listCopies,
  listData,
  listSlots,
  sharedSite,
  sharersOf,
  toData,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import { fileEntry, findHomeOf, toDistinctName } from "@swarmkit/spec/directories";
import { inForce } from "@swarmkit/spec/in-force";
import { toPlainMount, withMounts } from "@swarmkit/spec/kept-mounts";
import { serviceMarkers } from "@swarmkit/spec/labels";
import { localVolumesOf, slotKey, slotOfService, toKeptName } from "@swarmkit/spec/local-data";
import { mapMembers } from "@swarmkit/spec/pods";
import { containerPolicies, stickyVolumesPolicy } from "@swarmkit/spec/policies";
import { stackLabel, stackOf } from "@swarmkit/spec/stack";
import type { ControlContext } from "../../control/context.ts";
import { notFound } from "../../control/refusals.ts";
import { type Outcome, refuse, succeed } from "../../lib/outcome.ts";
import { checkRestart } from "../../local-data/earlier-nodes.ts";
import { nothingHeld } from "../../local-data/restore-holds.ts";
import { emptyMeta } from "../../model/empty.ts";
import { listClaims, putClaim, removeClaims } from "../../records/claims.ts";
import { checkFirstUse } from "../../records/manager-support.ts";
import { changeRecord, findRecord, putRecord } from "../../records/records.ts";
import { constrain } from "../../releases/run-spec.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import { obstacle } from "../backup-plan.ts";
import { findKit } from "../repository.ts";
import {
  describeObstacle,
  isPlainVolume,
  listReplaceable,
  listSavedData,
  listSavedPaths,
} from "../saved-data.ts";
import { giveUpRivals } from "./rival-directories.ts";

type QueuedRequest = Omit<RestoreBackupRequest, "serviceId">;

export function restoreBackup(
  request: RestoreBackupRequest,
  tx: WriteTransaction,
  context: Pick<ControlContext, "ids">,
): Outcome<RestoreBackupResponse> {
  const stored = tx.get("service", request.serviceId);
  if (stored === undefined) return notFound("service", request.serviceId);
  return queueRestore(stored, request, tx, context);
}

/** The original of a copy may have been removed. */
export function queueRestore(
  stored: Service,
  { acceptedRisks = [], backupId, nodeId, command, copyName, volumes, force }: QueuedRequest,
  tx: WriteTransaction,
  { ids }: Pick<ControlContext, "ids">,
): Outcome<RestoreBackupResponse> {
  if (nodeId !== "" && tx.get("node", nodeId) === undefined) return notFound("node", nodeId);
  const kit = findKit(tx);
  const refusal = kit.ok ? checkFirstUse(tx, "backups") : kit;
  if (refusal !== undefined) return refusal;
  const parsed = restoreCommandPolicy.type.parse(command);
  if (!parsed.ok)
    return refuse("invalid-argument", `invalid restore command: ${parsed.why}; ${parsed.remedy}`);
  if (stored.spec.replicated === undefined || listReplaceable(tx, stored, 1).length === 0)
    return obstacle(
      describeObstacle(tx, stored) ??
        "only a replicated service with a named local volume or a bind mount can be restored; load any other dump with 'restic dump' and 'swarmctl task exec'",
    );
  const target =
    copyName === "" ? succeed(stored) : createCopy(tx, inForce(tx, stored), copyName, ids());
  if (!target.ok) return target;
  const { name } = target.value.spec.annotations;
  const sources = listReplaceable(tx, target.value, 1).map(({ source }) => source);
  const unknown = volumes.find((volume) => !sources.includes(volume));
  if (unknown !== undefined) return obstacle(`service ${name} does not write to volume ${unknown}`);
  const found = findRecord(tx, restoreRecords, name);
  const old = found?.serviceId === target.value.id ? found : undefined;
  if (found !== undefined && isRestoreActive(found))
    return obstacle(`service ${name} is already being restored; wait, or add --cancel`);
  const stranded = checkRestart(tx, tx.find("task", { by: "service", serviceId: target.value.id }));
  if (stranded !== undefined) return stranded;
  const request = {
    id: ids(),
    serviceId: target.value.id,
    backupId,
    nodeId,
    command,
    chosenVolumes: volumes,
    isForced: force,
    acceptedRisks,
  };
  const { heldCopies, heldVolumes, isIncomplete, isRecovery, lostVolumes, volumePrefix } =
    old ?? newRestore;
  const copy = copyName !== "" && {
    volumePrefix: `${copyName}_`,
    heldVolumes: listAllVolumes(tx, target.value),
    isIncomplete: true,
  };
  const inherited = {
    // The planner may not have removed the job of a canceled restore yet.
    loaderId: found?.loaderId ?? "",
    heldVolumes,
    // A leader of 0.5.0 leaves these behind when it ends a restore.
    heldCopies: isIncomplete ? heldCopies : [],
    kept: old?.isIncomplete ? inheritKept(old) : [],
    isIncomplete,
    volumePrefix,
    batchId: isIncomplete && old?.backupId === backupId ? old.batchId : "",
    survivors: isIncomplete && old?.backupId === backupId ? old.survivors : [],
    isRecovery: isRecovery && isIncomplete,
    lostVolumes: isIncomplete && !force ? lostVolumes : [],
  };
  putRecord(tx, restoreRecords, name, { ...newRestore, ...request, ...inherited, ...copy });
  return succeed({ restoreId: request.id });
}

export function cancelRestore(
  { serviceId }: CancelRestoreRequest,
  tx: WriteTransaction,
): Outcome<object> {
  const name = tx.get("service", serviceId)?.spec.annotations.name;
  if (name === undefined) return notFound("service", serviceId);
  const restore = findRecord(tx, restoreRecords, name);
  if (restore === undefined || restore.phase === "done")
    return obstacle(`service ${name} has no unfinished restore`);
  if (restore.phase === "replacing" && !isRestoreWatched(restore))
    return obstacle(`the volumes of ${name} are being replaced; wait for the restore to finish`);
  const notes = restore.phase === "failed" || isRestoreWatched(restore) ? restore.notes : "";
  if (restore.isRecovery) giveUpRivals(tx, name);
  changeRecord(tx, restoreRecords, name, { ...released, phase: "canceled", notes });
  return succeed({});
}

/** A recovery, a drill and a recreation are incomplete from the start. Any other restore has become so by a swap. */
function inheritKept(old: RestoreRecord): readonly KeptData[] {
  const hasSwapped = !old.isRecovery && old.volumePrefix === "" && old.batchId === "";
  return hasSwapped && old.kept.length === 0 ? listUnrecordedSwaps(old) : old.kept;
}

/** A leader of 0.5.0 records no swaps, so an incomplete restore of its may have replaced any of the data that it holds. */
export function listUnrecordedSwaps({
  heldVolumes,
  isIncomplete,
  savedAt,
}: RestoreRecord): readonly KeptData[] {
  const anywhere = { site: sharedSite, nodeId: "", hostname: "", isCertain: false };
  const names = isIncomplete && savedAt > 0 ? heldVolumes : [];
  return names.map((name) => ({ ...toData(name), ...anywhere, keptAs: toKeptName(name, "*") }));
}

/** Includes the slots that have no task yet, and those of a service that is scaled to zero. */
export function listAllSlots(view: ReadView, service: Service): readonly number[] {
  const tasks = view.find("task", { by: "service", serviceId: service.id });
  const count = Math.max(1, service.spec.replicated?.replicas ?? 0);
  const numbered = Array.from({ length: count }, (_, index) => index + 1);
  return [...new Set([...numbered, ...tasks.map((it) => it.slot), ...listSlots(view, service)])];
}

export function listAllVolumes(view: ReadView, service: Service): readonly string[] {
  const slots = listAllSlots(view, service);
  // Locating a name takes longer the more replicas use it, so one slot stands for all with the same names.
  const namesOf = (slot: number): string =>
    listData(userOfSlot(view, service, slot))
      .map(({ name }) => name)
      .join();
  const saved = [...Map.groupBy(slots, namesOf).values()].flatMap(([slot = 1]) =>
    listSavedData(view, service, slot),
  );
  return [...new Set(saved.map(({ name }) => name))];
}

/** Gives the service other volumes, and takes away its write access to any other data. `files` are the paths of single files. */
export function withVolumes(
  spec: ServiceSpec,
  rename: (source: string) => string,
  files: readonly string[] = [],
): ServiceSpec {
  const { container } = spec.task;
  // A container that reads what another one writes must follow it to the new volume.
  const written = localVolumesOf(spec.task);
  const isolate = (mount: Mount): Mount => {
    if (mount.type === "BIND" && rename(mount.source) !== mount.source) {
      const subpath = files.includes(mount.source) ? fileEntry : "";
      const volumeOptions = { nocopy: true, labels: {}, subpath };
      return {
        ...mount,
        type: "VOLUME",
        source: rename(mount.source),
        bindOptions: undefined,
        volumeOptions,
      };
    }
    if ((mount.readonly && !written.includes(mount.source)) || mount.source === "") return mount;
    const source = isPlainVolume(mount) ? rename(mount.source) : mount.source;
    return { ...mount, source, readonly: mount.readonly || source === mount.source };
  };
  const mounts = container?.mounts.map(isolate) ?? [];
  return { ...spec, task: { ...spec.task, container: container && { ...container, mounts } } };
}

/** Returns the paths that backups have found to be single files. */
export function listFiles(view: ReadView, service: Service, slot: number): readonly string[] {
  return listReplaceable(view, service, slot).flatMap(({ directory, name }) =>
    directory?.isFile ? name : [],
  );
}

/** Only a subpath mounts one file of a volume. */
export function hasSubpaths(node: Node | undefined): boolean {
  return !(Number.parseInt(node?.description?.engine?.engineVersion ?? "", 10) < 26);
}

/** A saved path becomes a volume. The copy reads the stack's other files where they are. */
function withOwnData(view: ReadView, original: Service, name: string): ServiceSpec {
  const user = slotOfService(original, 1);
  const saved = listSavedPaths(view, original, 1);
  const files = listFiles(view, original, 1);
  // The copy may run on any node.
  const lacksSubpaths = !view.find("node", { by: "all" }).every(hasSubpaths);
  const copied = saved.filter((it) => !(lacksSubpaths && files.includes(it)));
  const sources = listSavedData(view, original, 1).map(({ source }) => source);
  const rename = (source: string): string =>
    toData(source).kind === "path" && !copied.includes(source)
      ? source
      : `${name}_${toDistinctName(source, sources)}`;
  const spec = withVolumes(original.spec, rename, files);
  const node = findHomeOf(view, spec) && findDirectoryNode(view, user);
  return node === undefined ? spec : { ...spec, task: constrain(spec.task, `node.id==${node.id}`) };
}

/** The copy has no networks, ports, routes, schedules or stack label, so it neither receives requests nor acts for the original. */
function createCopy(
  tx: WriteTransaction,
  original: Service,
  name: string,
  id: string,
): Outcome<Service> {
  const { annotations, task, replicated } = withOwnData(tx, original, name);
  const kept = [...containerPolicies, stickyVolumesPolicy, restoreCommandPolicy];
  const labels = Object.entries(annotations.labels).filter(
    ([key]) => key === serviceMarkers.pod || kept.some(({ label }) => label === key),
  );
  const { container } = mapMembers(task, ({ spec: own }) => {
    const { [stackLabel]: _, ...others } = own.container?.labels ?? {};
    return { ...own, container: own.container && { ...own.container, labels: others } };
  });
  const spec: ServiceSpec = {
    annotations: { name, labels: Object.fromEntries(labels), indices: [] },
    task: withMounts(
      { ...task, container, networks: [] },
      container?.mounts.map(toPlainMount) ?? [],
    ),
    replicated,
    networks: [],
  };
  const refusal = checkServiceSpec(spec);
  if (refusal !== undefined) return refusal;
  const copy = { id, meta: emptyMeta, spec, pendingDelete: false, specVersion: { index: 0 } };
  if (tx.find("service", { by: "name", name }).length > 0)
    return refuse("already-exists", `service ${name} already exists`);
  // Only the volumes of an earlier copy with the same name may be replaced.
  const taken = listAllVolumes(tx, copy).find(
    (volume) =>
      sharersOf(tx, volume).length > 0 ||
      listCopies(tx, volume).some(({ writer }) => !writer.startsWith(`${name}.`)),
  );
  if (taken !== undefined)
    return obstacle(
      `the copy would use volume ${taken}, which has other data or users; choose another name`,
    );
  tx.create("service", copy);
  passHostnamesOn(tx, original, copy);
  const stack = stackOf(original);
  removeClaims(tx, listClaims(tx, "service", name));
  if (stack)
    putClaim(tx, { kind: "service", name, stack, creator: tx.author, objectId: id, isLent: true });
  return succeed(copy);
}

/** A program may have filed its data under its hostname, and would start empty under another. */
function passHostnamesOn(tx: WriteTransaction, original: Service, copy: Service): void {
  for (const slot of listAllSlots(tx, copy)) {
    const [hostname, old] = [
      findHostname(tx, original.spec, slot),
      findIdentity(tx, copy.spec, slot),
    ];
    if (hostname !== old.hostname)
      putRecord(tx, identityRecords, slotKey(copy.spec.annotations.name, slot), {
        ...old,
        hostname,
      });
  }
}

/** A recovery reports missing volumes at its end, and a drill has no data to lose. */
export function acceptsGaps({ isForced, isRecovery, volumePrefix }: RestoreRecord): boolean {
  return isForced || isRecovery || volumePrefix !== "";
}

export const released: Partial<RestoreRecord> = { ...nothingHeld, isIncomplete: false, kept: [] };
