// Decides what one backup of a service reads, and on which nodes.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isStopped, isWanted } from "@swarmkit/spec";
import {
  type BackupStatus,
  backupMethodPolicy,
  findPreset,
  isExcluded,
  nameMount,
  resolveDumpCommands,
  savesDump,
  supportsBackups,
  toContainerPath,
  toDumpPath,
} from "@swarmkit/spec/backups";
import {
  type Binding,
  bindingsOf,
  describeDoubt,
  findDataNode,
  keyOfSlot,
  listSlotRecords,
  listSlots,
  protectsData,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import { toRequestName } from "@swarmkit/spec/directories";
import { findVersionFor } from "@swarmkit/spec/in-force";
import { serviceOfKeptVolume, takenOverBy } from "@swarmkit/spec/kept-mounts";
import { slotOfService, toVolumeMount } from "@swarmkit/spec/local-data";
import { describeHolder, findHolder } from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { readPolicy } from "@swarmkit/spec/policies";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { describeOtherDirectory } from "../local-data/directories.ts";
import { RestoreHolds } from "../local-data/restore-holds.ts";
import { hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";
import type { FileHead } from "./catalog.ts";
import { describeIdleData, describeUnmountedServer } from "./completeness.ts";
import { checkDataIds, type DataIds, listHandedOver, omitVolumes } from "./data-checks.ts";
import { hasUnclearServer, isWrittenByMain, listDumped } from "./dump-mounts.ts";
import {
  type DumpedPart,
  describePartialDump,
  listDumpedParts,
} from "./restores/partial-volumes.ts";
import {
  asRunning,
  describeObstacle,
  findRunningTask,
  isLogFile,
  listOmissions,
  listSavedData,
  nameData,
  wasArchived,
} from "./saved-data.ts";

export interface SlotSource {
  readonly nodeId: string;
  readonly hostname: string;
  readonly slot: number;
  /** Undefined if none is running. */
  readonly task: Task | undefined;
  /** Set for the command method. */
  readonly dump?: {
    readonly task: Task;
    readonly words: readonly string[];
    readonly file: FileHead;
    readonly parts: readonly DumpedPart[];
  };
  /** The bind mounts that a restore would replace. */
  readonly paths: readonly string[];
  /** The archives. */
  readonly files: readonly Archive[];
}

export interface Archive extends FileHead {
  readonly volume: string;
  /** The task's own volume, if that still has the files. */
  readonly readFrom?: string;
  /** A single file that may have been rotated, and so may have shrunk. */
  readonly isLog?: boolean;
}

export interface BackupPlan {
  readonly method: "command" | "live" | "pause";
  readonly slots: readonly SlotSource[];
  readonly dataIds: DataIds;
  /** Names the data that the backup omits. */
  readonly warning: string;
}

export const noMethod = "the service has no backup method; set --backup-command or --backup-method";

/** `previousIds` are the `dataIds` of the previous backup. */
export function planBackup(
  view: ReadView,
  service: Service,
  previousIds: DataIds = {},
): Outcome<BackupPlan> {
  const words = resolveDumpCommands(service.spec).dump;
  const method = words.length > 0 ? "command" : readPolicy(backupMethodPolicy, service.spec);
  if (method !== "command" && method !== "live" && method !== "pause") return obstacle(noMethod);
  if (method !== "command" && listSavedData(view, asRunning(view, service, 1), 1).length === 0)
    return obstacle(
      describeObstacle(view, service, () => true) ??
        "the service has no data that a backup could save; mount a volume where it writes, or remove its backup settings",
    );
  const holds = new RestoreHolds();
  holds.refresh(view);
  const slots: SlotSource[] = [];
  const unplaced = listUnplacedSlots(view, service);
  for (const slot of listSlots(view, service).filter((it) => !unplaced.includes(it))) {
    const hold = holds.explainData(view, slotOfService(service, slot));
    if (hold !== undefined) return obstacle(hold);
    const source = planSlot(view, asRunning(view, service, slot), slot, words);
    if (!source.ok) return source;
    slots.push(source.value);
  }
  const allIds = listDataIds(view, service);
  const unrelated = [
    ...listUnrelated(view, service, slots),
    ...listTakenOver(view, service),
    ...(method === "command" ? [] : listHandedOver(view, previousIds, allIds)),
  ];
  const dataIds = omitVolumes(allIds, unrelated);
  const loss = checkDataIds(
    service.spec.annotations.name,
    omitVolumes(previousIds, unrelated),
    dataIds,
    listSlots(view, service),
  );
  if (loss !== undefined) return obstacle(loss);
  const warnings = [
    describeUnmountedServer(view, service),
    describePartialDump(view, service),
    describeOmissions(view, service),
    describeUnplaced(service, unplaced),
    describeIdleData(view, service),
  ];
  return succeed({ method, slots, dataIds, warning: warnings.filter(Boolean).join("; ") });
}

/** `words` are the backup command, if there is one. */
function planSlot(
  view: ReadView,
  service: Service,
  slot: number,
  words: readonly string[],
): Outcome<SlotSource> {
  const isDump = words.length > 0;
  const key = keyOfSlot(service, slot);
  const saved = listSavedData(view, service, slot);
  const task = findRunningTask(view, service, slot);
  // A kept volume that is not in the index yet has its files with the running task.
  const indexed = saved.filter((it) => it.location || !(task && serviceOfKeptVolume(it.name)));
  const source = findSourceNode(view, indexed);
  if (!source.ok) return source;
  const other = describeOtherDirectory(view, service.spec.annotations.name, slot);
  if (other !== undefined) return obstacle(other);
  const node =
    isDump || indexed.length === 0 ? task && view.get("node", task.nodeId) : source.value;
  if (node === undefined && isDump && isStopped(service.spec))
    return obstacle(`${service.spec.annotations.name} is stopped, and a dump needs a running task`);
  if (node === undefined) return obstacle(`${key} has no ${isDump ? "running task" : "data yet"}`);
  const head = { slot, hostname: hostOf(node) };
  const archived = isDump ? listBesideDump(view, service, slot) : saved;
  const files = archived.map((it) => ({
    ...head,
    path: toArchivePath(key, it.name),
    source: it.source,
    target: toContainerPath(it.targets[0] ?? ""),
    volume: it.name,
    ...(isLogFile(it) && { isLog: true }),
  }));
  const file = { ...head, source: "", path: toDumpPath(key, findPreset(service.spec)) };
  const paths = saved.flatMap(({ kind, name }) => (kind === "path" ? name : []));
  const parts = isDump ? listDumpedParts(view, service, slot, archived) : [];
  const dump = isDump && task && { dump: { task, words, file, parts } };
  return checkNode(node) ?? succeed({ ...head, nodeId: node.id, task, paths, files, ...dump });
}

function listBesideDump(view: ReadView, service: Service, slot: number): readonly Binding[] {
  const saved = listSavedData(view, service, slot);
  const version = findVersionFor(view, service, { slot, nodeId: "" });
  const isProtected = protectsData(view, service.spec);
  const dumped = isProtected && hasUnclearServer(version) ? [] : listDumped(version, saved);
  return saved.filter(
    (it) => !dumped.includes(it) && (isProtected || wasArchived(view, service, it.name)),
  );
}

/** Returns the replicas without data that the scheduler has found no node for, unless that is true of all. */
export function listUnplacedSlots(view: ReadView, service: Service): readonly number[] {
  // No record says whether a replica has had data in any other kind of mount.
  if (listOmissions(view, service).some(({ source }) => source !== "")) return [];
  const slots = listSlots(view, service);
  const unplaced = slots.filter((slot) => {
    const tasks = view.find("task", { by: "slot", serviceId: service.id, slot });
    const user = slotOfService(service, slot);
    return (
      tasks.every(({ nodeId }) => nodeId === "") &&
      tasks.some((task) => isWanted(task) && task.status.err !== "") &&
      !listSlotRecords(view, service.spec.annotations.name).some((it) => it.slot === slot) &&
      findDataNode(view, user) === undefined
    );
  });
  return unplaced.length === slots.length ? [] : unplaced;
}

function describeUnplaced(service: Service, slots: readonly number[]): string {
  if (slots.length === 0) return "";
  const names = nameSome(slots.map((slot) => keyOfSlot(service, slot)));
  return `the backup omits ${names}, for which there is no node and no data yet`;
}

function listRunningData(view: ReadView, service: Service, slot: number): readonly Binding[] {
  return bindingsOf(view, userOfSlot(view, asRunning(view, service, slot), slot));
}

function listDataIds(view: ReadView, service: Service): DataIds {
  const entries = listSlots(view, service).flatMap((slot) =>
    listRunningData(view, service, slot).flatMap(({ isWritable, location, name }) =>
      isWritable && location ? [[`${name}/${slot}`, location.current.record.dataId]] : [],
    ),
  );
  return Object.fromEntries(entries);
}

/**
 * Returns the volumes whose loss says nothing about the backup: scratch space, the excluded ones, and those of sidecars that
 * have no archive. A main container without any data may be dumping a sidecar's.
 */
function listUnrelated(
  view: ReadView,
  service: Service,
  sources: readonly SlotSource[],
): readonly string[] {
  const slots = listSlots(view, service);
  const mounted = slots.flatMap((slot) => listRunningData(view, service, slot));
  const isUnwanted = ({ role, targets }: Binding): boolean =>
    role === "scratch" || targets.every((it) => isExcluded(service.spec, it));
  const saved = slots.flatMap((slot) => listSavedData(view, service, slot));
  const archived = new Set(sources.flatMap(({ files }) => files.map(({ volume }) => volume)));
  const ofSidecars = saved.filter((it) => !isWrittenByMain(service, it.source));
  const undumped =
    ofSidecars.length === saved.length ? [] : ofSidecars.filter(({ name }) => !archived.has(name));
  return [...mounted.filter(isUnwanted), ...undumped].map(({ name }) => name);
}

/** Returns the anonymous volumes whose files a named volume has now. */
function listTakenOver(view: ReadView, service: Service): readonly string[] {
  return listSlots(view, service).flatMap((slot) => {
    const user = userOfSlot(view, asRunning(view, service, slot), slot);
    const sources = (user.spec.container?.mounts ?? []).flatMap((it) => takenOverBy(it) ?? []);
    return sources.flatMap((source) => toVolumeMount(source, true, user)?.name ?? []);
  });
}

export function describeOmissions(view: ReadView, service: Service): string {
  const isDump = savesDump(service.spec);
  const omitted = listOmissions(view, service).filter((it) => !isExcluded(service.spec, it.target));
  const saved = isDump ? listSavedData(view, service, 1) : [];
  const version = findVersionFor(view, service, { slot: 1, nodeId: "" });
  const covered = [...listDumped(version, saved), ...listBesideDump(view, service, 1)];
  const isCovered = ({ name }: Binding): boolean => covered.some((it) => it.name === name);
  const names = [
    ...new Set([...saved.filter((it) => !isCovered(it)).map(nameData), ...omitted.map(nameMount)]),
  ];
  if (names.length === 0) return "";
  return isDump
    ? `only the command's output is saved, not the files in ${nameSome(names)}; set --protect-data to save them too`
    : `the backup omits ${nameSome(names)}`;
}

/** Names the protected mounts that the service has gained since its latest backup. One replica stands for all. */
export function describeNewData(view: ReadView, service: Service, status: BackupStatus): string {
  const { savedAt, isOutdated, sizes } = status;
  const files = Object.keys(sizes);
  if (savedAt === 0 || isOutdated || files.length === 0 || !protectsData(view, service.spec))
    return "";
  const [slot = 1] = listSlots(view, service);
  const list = savesDump(service.spec) ? listBesideDump : listSavedData;
  const names = list(view, asRunning(view, service, slot), slot)
    .filter(({ name }) => !files.some((it) => it.endsWith(`.${toRequestName(name)}.tar`)))
    .filter(({ name }) => !wasArchived(view, service, name))
    .map(nameData);
  if (names.length === 0) return "";
  return `the latest backup lacks ${nameSome(names)}; run 'swarmctl backup run ${service.spec.annotations.name}'`;
}

export function checkNode(node: Node): Refusal | undefined {
  if (node.status.state !== "READY")
    return obstacle(`node ${hostOf(node)} is ${node.status.state}`);
  if (supportsBackups(node)) return undefined;
  return obstacle(`node ${hostOf(node)} runs Docker's agent or an older swarmd; upgrade it`);
}

export function obstacle(message: string): Refusal {
  return refuse("failed-precondition", message);
}

/** Returns undefined if the slot has no data. A task that has started without its data must not be backed up. */
function findSourceNode(view: ReadView, saved: readonly Binding[]): Outcome<Node | undefined> {
  for (const { location, name, node } of saved) {
    if (location === undefined) continue;
    const alternatives = [...location.alternatives, ...location.current.rivals];
    const doubt = describeDoubt({ ...location, alternatives });
    if (doubt !== undefined) return obstacle(`${doubt}; see 'swarmctl volume ls --local'`);
    if (node === undefined)
      return obstacle(
        `volume ${name} is on ${location.current.record.hostname}, which has left the swarm`,
      );
  }
  const nodes = new Set(
    saved.map(({ location, node }) =>
      location?.current.record.presence === "reserved" ? undefined : node,
    ),
  );
  const volumes = saved.map(({ name }) => name);
  const nodeIds = [...nodes].flatMap((node) => node?.id ?? []);
  const holder = findHolder(view, { operation: "backup", volumes, nodeIds });
  if (holder !== undefined) return obstacle(describeHolder(holder));
  const hosts = [...nodes].flatMap((node) => (node ? hostOf(node) : []));
  if (hosts.length > 1) return obstacle(`the data of one replica is on ${nameSome(hosts)}`);
  return succeed(nodes.size === 1 ? [...nodes][0] : undefined);
}

export function toArchivePath(key: string, volume: string): string {
  return `/${key}.${toRequestName(volume)}.tar`;
}
