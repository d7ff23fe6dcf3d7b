// Decides which file of a backup goes into which copy.

import type { BackupEntry, BackupFile } from "@swarmkit/proto/types";
import {
  findPreset,
  presetOfDump,
  type RestoreRecord,
  resolveDumpCommands,
  type SlotHost,
  splitCommand,
} from "@swarmkit/spec/backups";
import {
  bindingsOf,
  findDirectory,
  listMounted,
  listSlots,
  protectsData,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import { isOnOwnDisk, isOnShare, isWithin } from "@swarmkit/spec/directories";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { slotKey } from "@swarmkit/spec/local-data";
import { describeHolder, findHolder } from "@swarmkit/spec/local-data-operations";
import { programOf } from "@swarmkit/spec/pods";
import { type Outcome, succeed } from "../../lib/outcome.ts";
import { hostOf } from "../../model/engine-support.ts";
import type { ReadView } from "../../store/types.ts";
import { obstacle } from "../backup-plan.ts";
import { asRunning, describeNested, describeObstacle, findRunningTask } from "../saved-data.ts";
import { describeUnmatched, matchArchives } from "./restore-archives.ts";
import { listStandIns, matchDump } from "./restore-dumps.ts";
import { NodeChoice } from "./restore-nodes.ts";
import { describeOtherHostname } from "./restore-notes.ts";
import { acceptsGaps, listAllVolumes } from "./restore-requests.ts";
import type { Load, RestoreRequest, Wanted } from "./restore-types.ts";

export interface RestorePlan {
  readonly loads: readonly Load[];
  readonly notes: readonly string[];
  /** Whether some saved data has no replica to go to. */
  readonly lacksReplicas: boolean;
}

/** A replica in the backup, and the slot that gets its data. */
interface Replica {
  readonly slot: number;
  readonly files: readonly BackupFile[];
  /** The host on which it was saved. */
  readonly savedOn: string | undefined;
}

/** A replica that has been given a node. */
interface Assignment extends Replica {
  readonly host: SlotHost;
  readonly wanted: readonly Wanted[];
  readonly dump: Load["dump"];
}

/** Each saved replica goes to at most one slot, and each copy is filled once. The notes name whatever has no counterpart. */
export function planLoad(request: RestoreRequest, backup: BackupEntry): Outcome<RestorePlan> {
  const { service, restore } = request;
  const words = restore.command
    ? splitCommand(restore.command)
    : resolveDumpCommands(service.spec, findDump(backup, backup.files)?.path).restore;
  if (backup.method === "command" && words.length === 0)
    return obstacle(
      `nothing says how to load the backup; run 'swarmctl backup restore ${service.spec.annotations.name} --command COMMAND', or set --restore-command`,
    );
  const mismatch = acceptsGaps(restore) ? undefined : describeOtherProgram(request, backup);
  if (mismatch !== undefined)
    return obstacle(`${mismatch}; choose another backup, or add --force to restore it anyway`);
  const nodes = new NodeChoice(
    request,
    backup.files.map(({ source }) => source),
  );
  const { lacksReplicas, replicas, notes: unpaired } = pairReplicas(request, backup, nodes);
  const assignments: Assignment[] = [];
  const notes: string[] = [];
  for (const replica of replicas) {
    const { files, slot } = replica;
    const file = findDump(backup, files);
    const archives = files.filter((it) => it !== file);
    const matched = matchArchives(request, slot, archives, file !== undefined);
    if (!matched.ok) return matched;
    const wanted = file ? matchDump(request, { ...file, slot }, matched.value) : matched;
    if (!wanted.ok) return wanted;
    const names = wanted.value.map(({ name }) => name);
    const nested = !acceptsGaps(restore) && describeNested(request.view, service, slot, names);
    if (nested)
      return obstacle(
        `${nested}, although it has no backup of its own; move it out of that directory, or add --force to keep them only in the old copy`,
      );
    const host = assignNode(request, nodes, assignments, replica, wanted.value);
    if (!host.ok) return host;
    const left = describeLeftVolume(request, host.value, wanted.value);
    if (left !== undefined) return obstacle(left);
    const dump = file && { file, words, standIns: listStandIns(request, host.value, wanted.value) };
    assignments.push({ ...replica, host: host.value, wanted: wanted.value, dump });
    notes.push(...describeUnmatched(request, slot, archives, wanted.value));
    if (file === undefined) notes.push(...describeOtherHostname(request, backup, slot));
  }
  const merges = describeMerges(assignments);
  if (merges.length > 0 && !restore.isForced)
    return obstacle(
      `${merges[0]}; give each replica a mount of its own again, or add --force to accept that`,
    );
  const all = new Set([...notes, ...merges, ...unpaired]);
  return succeed({ loads: toLoads(assignments), notes: [...all], lacksReplicas });
}

/** A slip in `--from` or `--id` would replace protected data with files that its program ignores, or cannot load. */
function describeOtherProgram(
  { view, service, restore }: RestoreRequest,
  backup: BackupEntry,
): string | undefined {
  const { annotations, task } = service.spec;
  if (restore.command !== "" || !protectsData(view, service.spec)) return undefined;
  const [saved, own] = [
    presetOfDump(findDump(backup, backup.files)?.path ?? ""),
    findPreset(service.spec),
  ];
  // MariaDB and MySQL can load each other's dumps.
  if (saved !== undefined && own !== undefined)
    return (saved === "postgres") === (own === "postgres")
      ? undefined
      : `the backup is a dump of ${saved}, but ${annotations.name} has the backup method ${own}`;
  const [other] = view.find("service", { by: "name", name: backup.service });
  if (other === undefined || programOf(other.spec.task) === programOf(task)) return undefined;
  return `the backup is of ${backup.service}, which runs ${programOf(other.spec.task)}, but ${annotations.name} runs ${programOf(task)}`;
}

/** A replica cannot start with its restored data on one node, and the rest on another. */
function describeLeftVolume(
  { view, service, restore }: RestoreRequest,
  { nodeId, slot }: SlotHost,
  wanted: readonly Wanted[],
): string | undefined {
  if (restore.isRecovery || wanted.length === 0) return undefined;
  const isProtected = protectsData(view, service.spec);
  const left = bindingsOf(view, userOfSlot(view, service, slot))
    .filter(({ isWritable, place }) => isWritable && place?.isRequired)
    .filter(({ directory, location }) => location || (isProtected && isOnOwnDisk(directory)))
    .filter(({ node }) => !isNodeLost(node) && node?.id !== nodeId)
    .find(({ name }) => !wanted.some((it) => isWithin(name, it.name)));
  return (
    left &&
    `volume ${left.name} is not in the backup, and would stay on ${left.place?.hostname}; activate that node and restore there${left.location ? ", or run 'swarmctl service move' first" : ""}`
  );
}

/** A copy gets one archive or dump. Replicas that had separate data on one node may mount the same copy now. */
function describeMerges(assignments: readonly Assignment[]): readonly string[] {
  // An archive's path has the slot, and then the name of the volume that was saved.
  const savedAs = ({ archive }: Wanted): string | undefined =>
    archive?.path.replace(/^\/[^.]*\.\d+\./, "");
  return assignments.flatMap(({ host, savedOn, slot, wanted }) =>
    wanted.flatMap((data) => {
      const first = assignments.find(
        (it) => it.host.nodeId === host.nodeId && it.wanted.some(({ name }) => name === data.name),
      );
      const filled = first?.wanted.find(({ name }) => name === data.name);
      if (!filled || filled === data) return [];
      const isSameCopy = first?.savedOn === savedOn && savedAs(filled) === savedAs(data);
      if (!data.isSoleDump && (isSameCopy || hasSameArchive(filled, data))) return [];
      return `replicas ${first?.slot} and ${slot} ${data.isSoleDump ? "have a dump each" : "had separate data"}, but share ${data.name} now, which can get only that of replica ${first?.slot}`;
    }),
  );
}

/** Only archives have a source. */
export function findDump(
  { method }: BackupEntry,
  files: readonly BackupFile[],
): BackupFile | undefined {
  return method === "command" ? files.find(({ source }) => !source) : undefined;
}

/**
 * A saved replica goes to its own slot, or else to one that the backup lacks, because scaling leaves gaps in the numbers.
 * Those that are still on the host where they were saved come first, so that no other takes their node.
 */
function pairReplicas(
  { view, service }: RestoreRequest,
  backup: BackupEntry,
  nodes: NodeChoice,
): Omit<RestorePlan, "loads"> & { readonly replicas: readonly Replica[] } {
  const { name } = service.spec.annotations;
  const slots = listSlots(view, service);
  const hasLeft = ({ savedOn, slot }: Replica): number => {
    const node = nodes.findPresent(slot);
    return Number(node === undefined || hostOf(node) !== savedOn);
  };
  const saved = [...Map.groupBy(backup.files, ({ slot }) => slot)]
    .map(([slot, files]) => ({ slot, files, savedOn: files[0]?.hostname }))
    .sort((left, right) => hasLeft(left) - hasLeft(right) || left.slot - right.slot);
  const spare = slots.filter((slot) => !saved.some((it) => it.slot === slot));
  const replicas = saved.flatMap((replica) => {
    const slot = slots.includes(replica.slot) ? replica.slot : spare.shift();
    return slot === undefined ? [] : { ...replica, slot };
  });
  const used = new Set(replicas.flatMap(({ files }) => files).map(({ path }) => path));
  const unused = backup.files.filter(({ path }) => !used.has(path));
  const notes = [
    ...unused.map(
      ({ slot }) => `the data of replica ${slot} was not restored: ${name} has fewer replicas now`,
    ),
    ...spare.map((slot) => `${slotKey(name, slot)} is not in the backup`),
  ];
  return { replicas, notes, lacksReplicas: unused.length > 0 };
}

/** Replicas that shared a copy when they were saved share it again if they can. Otherwise different data needs different nodes. */
function assignNode(
  request: RestoreRequest,
  nodes: NodeChoice,
  earlier: readonly Assignment[],
  { savedOn, slot }: Replica,
  wanted: readonly Wanted[],
): Outcome<SlotHost> {
  const listWanting = (matches: (one: Wanted, other: Wanted) => boolean): readonly Assignment[] =>
    earlier.filter((it) =>
      it.wanted.some((one) =>
        wanted.some((other) => one.name === other.name && matches(one, other)),
      ),
    );
  const sharer = listWanting(() => true).find(
    (it) =>
      (it.savedOn === savedOn && nodes.mayJoin(slot, it.host)) ||
      wanted.some((data) => shareDirectory(request, data, [slot, it.slot])),
  );
  if (sharer !== undefined) return succeed(nodes.join(slot, sharer.host));
  const taken = listWanting((one, other) => !hasSameArchive(one, other)).map(
    ({ host }) => host.nodeId,
  );
  return nodes.choose(slot, taken);
}

/** A protected directory moves with all of its writers, so a restore cannot part the replicas that have one. */
function shareDirectory(
  { view, service }: RestoreRequest,
  { kind, name }: Wanted,
  slots: readonly [number, number],
): boolean {
  if (kind !== "path" || !protectsData(view, service.spec)) return false;
  const [one, other] = slots.map((it) => findDirectory(view, userOfSlot(view, service, it), name));
  return one !== undefined && !isOnShare(one) && one.nodeId === other?.nodeId;
}

export function hasSameArchive(one: Wanted, other: Wanted): boolean {
  return one.archive !== undefined && one.archive.path === other.archive?.path;
}

/** The first replica that wants a copy fills it, and the others follow. */
function toLoads(assignments: readonly Assignment[]): readonly Load[] {
  const loads = assignments.flatMap(({ dump, host, wanted }) => {
    const neighbors = assignments.filter((it) => it.host.nodeId === host.nodeId);
    const fills = wanted.flatMap((data) => {
      const users = neighbors
        .filter((it) => it.wanted.some(({ name }) => name === data.name))
        .map((it) => it.host);
      return users[0] === host ? { ...data, users } : [];
    });
    // Without a staging volume of its own, a dump would be loaded into another replica's data.
    if (fills.length === 0 && wanted.length > 0) return [];
    return { ...host, fills, dump };
  });
  return loads.sort((left, right) => left.slot - right.slot);
}

/** Each takes up to 1 KiB of the restore's record, which must fit into one transaction. */
const copiesMax = 1500;

/** Also ensures that the plan can be stored, and that no other operation holds any of the data. */
export function planRestore(request: RestoreRequest, backup: BackupEntry): Outcome<RestorePlan> {
  const plan = planLoad(request, backup);
  if (!plan.ok) return plan;
  const volumes = plan.value.loads.flatMap(({ fills }) => fills.map(({ name }) => name));
  if (volumes.length === 0)
    return obstacle(
      describeObstacle(request.view, request.service) ??
        "the service has no volume to restore into",
    );
  if (volumes.length > copiesMax)
    return obstacle(
      `a restore can replace ${copiesMax} volumes, and the service has ${volumes.length}; scale it down first`,
    );
  const { restore, service, view } = request;
  const count = new Set(backup.files.map(({ slot }) => slot)).size;
  if (plan.value.lacksReplicas && protectsData(view, service.spec) && !acceptsGaps(restore))
    return obstacle(
      `the backup has the data of ${count} replicas, and the service has fewer; scale it to ${count}, or add --force to restore only a part`,
    );
  const unreached = describeUnreached(request, plan.value.loads);
  if (unreached !== undefined) return obstacle(unreached);
  const holder = findHolder(request.view, { operation: "restore", volumes: [...new Set(volumes)] });
  return holder === undefined ? plan : obstacle(describeHolder(holder));
}

/** A restore stops only the tasks that mount its data. Any other would keep running on the data of an earlier version. */
function describeUnreached(
  { view, service }: RestoreRequest,
  loads: readonly Load[],
): string | undefined {
  const fills = loads.flatMap((load) => load.fills);
  const filled = new Set(fills.map(({ name }) => name));
  const slots = new Set(fills.flatMap(({ users }) => users.map(({ slot }) => slot)));
  const slot = [...slots].find((it) => {
    const task = findRunningTask(view, service, it);
    if (task === undefined || asRunning(view, service, it) === service) return false;
    return !listMounted(task).some(({ name }) => filled.has(name));
  });
  if (slot === undefined) return undefined;
  return `${slotKey(service.spec.annotations.name, slot)} still has the mounts from before the last update, and would not see the restored data; finish that update or roll it back, and restore again`;
}

/** No new lease is granted during a restore, so it can wait for those that exist. */
export function describeLease(view: ReadView, { serviceId }: RestoreRecord): string | undefined {
  const service = view.get("service", serviceId);
  const volumes = service === undefined ? [] : listAllVolumes(view, service);
  const holder = findHolder(view, { operation: "restore", volumes });
  if (holder === undefined || holder.operation === "move") return undefined;
  return `volume ${holder.volume} ${holder.status}`;
}
