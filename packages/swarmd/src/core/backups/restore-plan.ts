// Decides which file of a backup goes into which copy.

import type { BackupEntry, BackupFile } from "@swarmkit/proto/types";
import {
  type RestoreRecord,
  resolveDumpCommands,
  type SlotHost,
  splitCommand,
} from "@swarmkit/spec/backups";
import { type Binding, listMounted, listSlots } from "@swarmkit/spec/data-model";
import { toDistinctName } from "@swarmkit/spec/directories";
import { slotKey, slotOfService } from "@swarmkit/spec/local-data";
import { describeHolder, findHolder } from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { type Outcome, succeed } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";
import { obstacle } from "./backup-plan.ts";
import { matchDump } from "./restore-dumps.ts";
import { NodeChoice } from "./restore-nodes.ts";
import { acceptsGaps, listAllVolumes } from "./restore-requests.ts";
import type { Fill, Load, RestoreRequest } from "./restore-types.ts";
import { describeEnclosing, listSavedData } from "./saved-data.ts";

export interface RestorePlan {
  readonly loads: readonly Load[];
  readonly notes: readonly string[];
}

/** A replica in the backup, and the slot that gets its data. */
interface Replica {
  readonly slot: number;
  readonly files: readonly BackupFile[];
  /** The host on which it was saved. */
  readonly savedOn: string | undefined;
}

type Wanted = Omit<Fill, "users">;

/** A replica that has been given a node. */
interface Assignment extends Replica {
  readonly host: SlotHost;
  readonly wanted: readonly Wanted[];
}

/** Each saved replica goes to at most one slot, and each copy is filled once. The notes name whatever has no counterpart. */
export function planLoad(request: RestoreRequest, backup: BackupEntry): Outcome<RestorePlan> {
  const { service, restore } = request;
  const isDump = backup.method === "command";
  const words = restore.command
    ? splitCommand(restore.command)
    : resolveDumpCommands(service.spec, backup.files[0]?.path).restore;
  if (isDump && words.length === 0)
    return obstacle(
      `nothing says how to load the backup; run 'swarmctl backup restore ${service.spec.annotations.name} --command COMMAND', or set --restore-command`,
    );
  const nodes = new NodeChoice(request);
  const { replicas, notes: unpaired } = pairReplicas(request, backup, nodes);
  const assignments: Assignment[] = [];
  for (const replica of replicas) {
    const wanted = isDump ? matchDump(request, replica.slot) : matchArchives(request, replica);
    if (!wanted.ok) return wanted;
    const host = assignNode(nodes, assignments, replica, wanted.value);
    if (!host.ok) return host;
    assignments.push({ ...replica, host: host.value, wanted: wanted.value });
  }
  const notes = assignments.flatMap((it) =>
    describeUnmatched(request, it.slot, isDump ? [] : it.files, it.wanted),
  );
  const loads = toLoads(assignments, isDump ? words : undefined);
  return succeed({ loads, notes: [...new Set([...notes, ...unpaired])] });
}

/**
 * A saved replica goes to its own slot, or else to one that the backup lacks, because scaling leaves gaps in the numbers.
 * Those that are still on the host where they were saved come first, so that no other takes their node.
 */
function pairReplicas(
  { view, service }: RestoreRequest,
  backup: BackupEntry,
  nodes: NodeChoice,
): { readonly replicas: readonly Replica[]; readonly notes: readonly string[] } {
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
  const notes = [
    ...backup.files
      .filter(({ path }) => !used.has(path))
      .map(
        ({ slot }) =>
          `the data of replica ${slot} was not restored: ${name} has fewer replicas now`,
      ),
    ...spare.map((slot) => `${slotKey(name, slot)} is not in the backup`),
  ];
  return { replicas, notes };
}

/** Replicas that shared a copy when they were saved share it again if they can. Otherwise different data needs different nodes. */
function assignNode(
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
    (it) => it.savedOn === savedOn && nodes.mayJoin(slot, it.host),
  );
  if (sharer !== undefined) return succeed(nodes.join(slot, sharer.host));
  const taken = listWanting((one, other) => !hasSameArchive(one, other)).map(
    ({ host }) => host.nodeId,
  );
  return nodes.choose(slot, taken);
}

export function hasSameArchive(one: Wanted, other: Wanted): boolean {
  return one.archive !== undefined && one.archive.path === other.archive?.path;
}

/** The first replica that wants a copy fills it, and the others follow. `words` load a dump. */
function toLoads(
  assignments: readonly Assignment[],
  words: readonly string[] | undefined,
): readonly Load[] {
  const loads = assignments.flatMap(({ files: [file], host, wanted }) => {
    const neighbors = assignments.filter((it) => it.host.nodeId === host.nodeId);
    const fills = wanted.flatMap((data) => {
      const users = neighbors
        .filter((it) => it.wanted.some(({ name }) => name === data.name))
        .map((it) => it.host);
      return users[0] === host ? { ...data, users } : [];
    });
    // Without a staging volume of its own, a dump would be loaded into another replica's data.
    if (fills.length === 0 && wanted.length > 0) return [];
    return { ...host, fills, dump: words && file && { file, words } };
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
      describeEnclosing(request.view, request.service) ??
        "the service has no volume to restore into",
    );
  if (volumes.length > copiesMax)
    return obstacle(
      `a restore can replace ${copiesMax} volumes, and the service has ${volumes.length}; scale it down first`,
    );
  const holder = findHolder(request.view, { operation: "restore", volumes: [...new Set(volumes)] });
  return holder === undefined ? plan : obstacle(describeHolder(holder));
}

/** No new lease is granted during a restore, so it can wait for those that exist. */
export function describeLease(view: ReadView, { serviceId }: RestoreRecord): string | undefined {
  const service = view.get("service", serviceId);
  const volumes = service === undefined ? [] : listAllVolumes(view, service);
  const holder = findHolder(view, { operation: "restore", volumes });
  if (holder === undefined || holder.operation === "move") return undefined;
  return `volume ${holder.volume} ${holder.status}`;
}

function describeUnmatched(
  { view, service, restore }: RestoreRequest,
  slot: number,
  archives: readonly BackupFile[],
  matched: readonly Wanted[],
): readonly string[] {
  return [
    ...archives
      .filter((file) => !matched.some(({ archive }) => archive === file))
      .map(({ source }) =>
        restore.volumePrefix !== "" &&
        listMounted(slotOfService(service, slot)).some(
          (it) => it.name === source && it.kind === "path",
        )
          ? `${source} was skipped, so the copy reads the live one; a single file needs Docker Engine 26 on all nodes`
          : (describeEnclosing(view, service, (path) => path === source) ??
            `volume ${source} was skipped: the service does not write to it`),
      ),
    ...matched
      .filter(
        ({ archive, source }) =>
          archive && archive.source !== source && restore.volumePrefix === "",
      )
      .map(
        ({ archive, name }) =>
          `volume ${name} was restored from the backup of ${archive?.source}, which the service no longer mounts`,
      ),
    ...listSavedData(view, service, slot)
      .filter(({ name }) => !matched.some((it) => it.name === name))
      .map(({ name }) => `volume ${name} is not in the backup`),
  ];
}

function matchArchives(
  { view, service, restore }: RestoreRequest,
  { files, slot }: Replica,
): Outcome<readonly Wanted[]> {
  const mounts = listSavedData(view, service, slot);
  const volumes: Wanted[] = [];
  const skipped: string[] = [];
  for (const archive of files) {
    const copyName = toDistinctName(
      archive.source,
      files.map(({ source }) => source),
    );
    const sources = [restore.volumePrefix + copyName, archive.source];
    const named = mounts.find(({ source }) => sources.includes(source));
    // A service that was renamed with its stack has renamed volumes too. A source that it still mounts has not been renamed.
    const isMounted = service.spec.task.container?.mounts.some(
      ({ source }) => source === archive.source,
    );
    const mount = named ?? (isMounted ? undefined : findRenamed(archive, files, mounts));
    if (mount === undefined) skipped.push(archive.source);
    else volumes.push({ kind: mount.kind, name: mount.name, source: mount.source, archive });
  }
  if (skipped.length === 0) return succeed(volumes);
  const enclosing = describeEnclosing(view, service, (path) => skipped.includes(path));
  const what = `the backup has volume ${nameSome(skipped)}, which the service does not write to`;
  if (volumes.length === 0) return obstacle(enclosing ?? what);
  if (enclosing !== undefined && !acceptsGaps(restore))
    return obstacle(`${enclosing}, or add --force to restore only the other data`);
  // The skipped volume may have been renamed, and its data would then not match the restored volumes.
  const lacking = mounts.find(({ name }) => !volumes.some((it) => it.name === name));
  if (lacking === undefined || acceptsGaps(restore)) return succeed(volumes);
  return obstacle(
    `${what}, and lacks ${lacking.name}; add --force to restore only the other volumes`,
  );
}

/** Pairs the only archive with the only mount: of all, of the volumes, or of the paths with the same last name. */
function findRenamed(
  archive: BackupFile,
  files: readonly BackupFile[],
  mounts: readonly Binding[],
): Binding | undefined {
  if (mounts.length === 1 && files.length === 1) return mounts[0];
  const endOf = (source: string): string | undefined => /\/[^/]*$/.exec(source)?.[0];
  const isAlike = ({ source }: { readonly source: string }): boolean =>
    endOf(source) === endOf(archive.source);
  const alike = mounts.filter(isAlike);
  return alike.length === 1 && files.filter(isAlike).length === 1 ? alike[0] : undefined;
}
