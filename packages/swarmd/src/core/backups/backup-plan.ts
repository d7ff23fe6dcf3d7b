// Decides what one backup of a service reads, and on which nodes.

import type { Node, Service, Task } from "@swarmkit/proto/types";
import { isWanted } from "@swarmkit/spec";
import {
  backupMethodPolicy,
  findPreset,
  resolveDumpCommands,
  supportsBackups,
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
} from "@swarmkit/spec/data-model";
import { toRequestName } from "@swarmkit/spec/directories";
import { isHeld, slotKey, slotOfService } from "@swarmkit/spec/local-data";
import { describeHolder, findHolder } from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { readPolicy } from "@swarmkit/spec/policies";
import { type Outcome, type Refusal, refuse, succeed } from "../lib/outcome.ts";
import { RestoreHolds } from "../local-data/restore-holds.ts";
import { hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";
import type { FileHead } from "./catalog.ts";
import { checkDataIds, type DataIds, listHandedOver, omitVolumes } from "./data-checks.ts";
import {
  isWrittenByMain,
  listOtherMounts,
  listSavedData,
  listSavedPaths,
  listUnsaved,
} from "./saved-data.ts";

export interface SlotSource {
  readonly nodeId: string;
  readonly hostname: string;
  /** Set for the command method, which has one file without a volume. */
  readonly exec?: { readonly task: Task; readonly words: readonly string[] };
  /** The bind mounts that a restore would replace. */
  readonly paths?: readonly string[];
  readonly files: readonly (FileHead & { readonly volume: string })[];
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
  if (method !== "command" && listSavedData(view, service, 1).length === 0)
    return obstacle(
      "the service has no volume without driver options, and no data directory without another service's inside it; use --backup-command",
    );
  const holds = new RestoreHolds();
  holds.refresh(view);
  const slots: SlotSource[] = [];
  const unplaced = listUnplacedSlots(view, service);
  for (const slot of listSlots(view, service).filter((it) => !unplaced.includes(it))) {
    const key = slotKey(service.spec.annotations.name, slot);
    const tasks = view.find("task", { by: "slot", serviceId: service.id, slot });
    const hold = holds.explainData(view, slotOfService(service, slot));
    const saved = listSavedData(view, service, slot);
    const source = hold === undefined ? findSourceNode(view, saved) : obstacle(hold);
    if (!source.ok) return source;
    const task = tasks.find((it) => isWanted(it) && it.status.state === "RUNNING" && !isHeld(it));
    const node = method === "command" ? task && view.get("node", task.nodeId) : source.value;
    if (node === undefined)
      return obstacle(`${key} has no ${method === "command" ? "running task" : "data yet"}`);
    const unusable = checkNode(node);
    if (unusable !== undefined) return unusable;
    const place = {
      nodeId: node.id,
      hostname: hostOf(node),
      paths: listSavedPaths(view, service, slot),
    };
    const file = { slot, hostname: place.hostname, source: "", volume: "" };
    const files = saved.map(({ name, source }) => ({
      ...file,
      path: toArchivePath(key, name),
      source,
      volume: name,
    }));
    slots.push(
      method === "command" && task !== undefined
        ? {
            ...place,
            exec: { task, words },
            files: [{ ...file, path: toDumpPath(key, findPreset(service.spec)) }],
          }
        : { ...place, files },
    );
  }
  const allIds = listDataIds(view, service);
  const unrelated =
    method === "command" ? listUndumped(view, service) : listHandedOver(view, previousIds, allIds);
  const dataIds = omitVolumes(allIds, unrelated);
  const loss = checkDataIds(
    service.spec.annotations.name,
    omitVolumes(previousIds, unrelated),
    dataIds,
    listSlots(view, service),
  );
  if (loss !== undefined) return obstacle(loss);
  const warnings = [describeOmissions(view, service, method), describeUnplaced(service, unplaced)];
  return succeed({ method, slots, dataIds, warning: warnings.filter(Boolean).join("; ") });
}

/** Returns the replicas without data that the scheduler has found no node for, unless that is true of all. */
export function listUnplacedSlots(view: ReadView, service: Service): readonly number[] {
  // No record says whether a replica has had data in any other kind of mount.
  if (listUnsaved(view, service).length > 0) return [];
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

function listDataIds(view: ReadView, service: Service): DataIds {
  const entries = listSlots(view, service).flatMap((slot) =>
    bindingsOf(view, slotOfService(service, slot)).flatMap(({ isWritable, location, name }) =>
      isWritable && location ? [[`${name}/${slot}`, location.current.record.dataId]] : [],
    ),
  );
  return Object.fromEntries(entries);
}

/** Returns the sidecars' volumes, unless the main container has none and so may be dumping a sidecar's data. */
function listUndumped(view: ReadView, service: Service): readonly string[] {
  const all = listSlots(view, service).flatMap((slot) => listSavedData(view, service, slot));
  const others = all.filter(({ source }) => !isWrittenByMain(service, source));
  return others.length === all.length ? [] : others.map(({ name }) => name);
}

function describeOmissions(view: ReadView, service: Service, method: BackupPlan["method"]): string {
  if (method !== "command") {
    const omitted = listUnsaved(view, service);
    return omitted.length === 0 ? "" : `the backup omits ${nameSome(omitted)}`;
  }
  const names = listSavedData(view, service, 1).map(({ source }) => source);
  const ofSidecars = [...names, ...listOtherMounts(service)].filter(
    (it) => !isWrittenByMain(service, it),
  );
  const omitted = new Set([...ofSidecars, ...(names.length < 2 ? [] : names)]);
  if (omitted.size === 0) return "";
  return `only the command's output is saved, not the files in ${nameSome([...omitted])}; back up other data through another service`;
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
