// Decides which file of a backup goes into which volume, and on which node.

import type { BackupEntry, BackupFile, Node, Service } from "@swarmkit/proto/types";
import { meetsConstraints } from "@swarmkit/spec";
import { type RestoreRecord, resolveDumpCommands, splitCommand } from "@swarmkit/spec/backups";
import {
  findCurrent,
  findDirectoryNode,
  findNodeOf,
  findStackHome,
  keyOfSlot,
  type Location,
  listCopies,
  listMounted,
  listSlots,
  locateVolumes,
  sharersOf,
} from "@swarmkit/spec/data-model";
import { toDistinctName } from "@swarmkit/spec/directories";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { findVersionFor } from "@swarmkit/spec/in-force";
import {
  type CurrentCopy,
  isOnNode,
  slotKey,
  slotOfService,
  type VolumeMount,
} from "@swarmkit/spec/local-data";
import { describeHolder, findHolder } from "@swarmkit/spec/local-data-operations";
import { nameSome } from "@swarmkit/spec/parse";
import { hasFeature } from "@swarmkit/spec/policies";
import { copyRecords } from "@swarmkit/spec/records";
import { listRecordsOn } from "@swarmkit/spec/swarm-state";
import { type Outcome, type Refusal, succeed } from "../lib/outcome.ts";
import { hostOf } from "../model/engine-support.ts";
import type { ReadView } from "../store/types.ts";
import { checkNode, isWrittenByMain, listWrittenVolumes, obstacle } from "./backup-plan.ts";
import { listAllVolumes } from "./restore-requests.ts";
import { describeEnclosing, isPath } from "./saved-paths.ts";
import { listStranded } from "./stranded-services.ts";

export interface TargetVolume {
  readonly name: string;
  readonly source: string;
  /** Undefined if the restore command fills the volume. */
  readonly archive: BackupFile | undefined;
  /** Set if the restore command has run and has not filled it. */
  readonly isUnfilled?: boolean;
}

export interface SlotTarget {
  readonly slot: number;
  readonly nodeId: string;
  readonly hostname: string;
  /** Omits those that another slot fills on the same node. */
  readonly volumes: readonly TargetVolume[];
  /** The directories among the omitted volumes. The slot follows them to the node. */
  readonly sharedPaths: readonly string[];
  readonly load: { readonly dump: BackupFile; readonly words: readonly string[] } | undefined;
}

export interface RestorePlan {
  readonly slots: readonly SlotTarget[];
  readonly notes: readonly string[];
}

interface Request {
  readonly view: ReadView;
  readonly service: Service;
  readonly restore: RestoreRecord;
}

/**
 * Invariants of a plan:
 * - Each saved replica goes to at most one slot, its own if that exists. The notes name whatever has no counterpart.
 * - No copy of a volume is filled twice. Slots with the same volume name get different nodes, unless they shared the copy.
 * - A slot that is still on the node where it was saved chooses its node before any slot that has moved.
 */
export function planLoad(request: Request, backup: BackupEntry): Outcome<RestorePlan> {
  const { view, service, restore } = request;
  const { name } = service.spec.annotations;
  const words = restore.command
    ? splitCommand(restore.command)
    : resolveDumpCommands(service.spec, backup.files[0]?.path).restore;
  if (backup.method === "command" && words.length === 0)
    return obstacle(
      `nothing says how to load the backup; run 'swarmctl backup restore ${name} --command COMMAND', or set --restore-command`,
    );
  const saved = Map.groupBy(backup.files, ({ slot }) => slot);
  const own = listSlots(view, service);
  // Scaling leaves gaps in the slot numbers.
  const spare = own.filter((slot) => !saved.has(slot));
  const slots: SlotTarget[] = [];
  const notes: string[] = [];
  const homes = new Map(own.map((slot) => [slot, survey(view, service, slot).homeIds[0]]));
  const placed = new Map(homes);
  const used = new Set<string>();
  const origins = new Map<SlotTarget, string>();
  // A replica that has failed over to another one's node must not take that node from it.
  const hasLeft = ([slot, [file]]: readonly [number, readonly BackupFile[]]): number => {
    const home = view.get("node", homes.get(slot) ?? "");
    return Number(home === undefined || hostOf(home) !== file?.hostname);
  };
  const ordered = [...saved].sort(
    (left, right) => hasLeft(left) - hasLeft(right) || left[0] - right[0],
  );
  for (const [savedSlot, files] of ordered) {
    const slot = own.includes(savedSlot) ? savedSlot : spare.shift();
    if (slot === undefined) continue;
    const [first] = files as [BackupFile];
    for (const { path } of files) used.add(path);
    const load = backup.method === "command" ? { dump: first, words } : undefined;
    const matched = matchVolumes(request, slot, load ? undefined : files);
    if (!matched.ok) return matched;
    const names = matched.value.map((it) => it.name);
    const rivals = slots.filter(({ volumes }) => volumes.some((it) => names.includes(it.name)));
    // Replicas whose directories were saved as one do not compete for a node.
    const alike = rivals.filter((it) => loadsSameArchives(it, { volumes: matched.value }));
    // Replicas that have shared a volume on one node share it again, unless they have parted since.
    const twin = rivals.find(
      (it) =>
        origins.get(it) === first.hostname &&
        !(alike.includes(it) && isFull(request, slot, it.nodeId, placed)) &&
        [undefined, homes.get(it.slot)].includes(homes.get(slot)),
    );
    const others = rivals.filter((it) => !alike.includes(it));
    const place = twin ? succeed(twin) : chooseNode(request, slot, others, placed);
    if (!place.ok) return place;
    const filler = twin ?? alike.find((it) => it.nodeId === place.value.nodeId);
    const volumes = matched.value.filter(
      ({ name }) => !filler?.volumes.some((it) => it.name === name),
    );
    placed.set(slot, place.value.nodeId);
    const shared = matched.value.filter((it) => isPath(it) && !volumes.includes(it));
    const sharedPaths = shared.map((it) => it.name);
    // Without a volume to stage, a dump would be loaded into the live data.
    const ownLoad = filler !== undefined && volumes.length === 0 ? undefined : load;
    const target = { ...place.value, slot, volumes, sharedPaths, load: ownLoad };
    slots.push(target);
    origins.set(target, first.hostname);
    notes.push(...describeUnmatched(request, slot, load ? [] : files, matched.value));
  }
  slots.sort((left, right) => left.slot - right.slot);
  for (const { slot } of backup.files.filter(({ path }) => !used.has(path)))
    notes.push(`the data of replica ${slot} was not restored: ${name} has fewer replicas now`);
  for (const slot of spare) notes.push(`${slotKey(name, slot)} is not in the backup`);
  return succeed({ slots, notes: [...new Set(notes)] });
}

export function loadsSameArchives(
  { volumes: left }: Pick<SlotTarget, "volumes">,
  { volumes: right }: Pick<SlotTarget, "volumes">,
): boolean {
  const isInRight = ({ archive, name }: TargetVolume): boolean =>
    archive !== undefined &&
    right.some((it) => it.name === name && it.archive?.path === archive.path);
  return left.length > 0 && left.length === right.length && left.every(isInRight);
}

/** Also ensures that no other operation holds any of the volumes. */
export function planRestore(request: Request, backup: BackupEntry): Outcome<RestorePlan> {
  const plan = planLoad(request, backup);
  const volumes = plan.ok ? listTargetNames(plan.value) : [];
  const holder = findHolder(request.view, { operation: "restore", volumes });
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

export function listTargetNames({ slots }: RestorePlan): readonly string[] {
  return [...new Set(slots.flatMap(({ volumes }) => volumes.map(({ name }) => name)))];
}

/** A dump cannot fill the `unfilled` volumes, so those on a lost node would start empty, and their data would be given up. */
export function checkStranded(
  { view, service, restore }: Request,
  slot: number,
  unfilled: readonly { readonly name: string }[],
): Refusal | undefined {
  if (acceptsGaps(restore)) return undefined;
  const stranded = locateVolumes(view, slotOfService(service, slot))
    .filter(({ mount, node }) => isNodeLost(node) && unfilled.some((it) => it.name === mount.name))
    .map(({ mount, current }) => `${mount.name} on ${current.record.hostname}`);
  if (stranded.length === 0) return undefined;
  const what = `the backup lacks volume ${stranded.join(", ")}, which is unavailable and would start empty`;
  return obstacle(`${what}; bring its node back, or add --force to continue without that data`);
}

/** A recovery reports missing volumes at its end, and a drill has no data to lose. */
function acceptsGaps({ isForced, isRecovery, volumePrefix }: RestoreRecord): boolean {
  return isForced || isRecovery || volumePrefix !== "";
}

function describeUnmatched(
  { view, service, restore }: Request,
  slot: number,
  archives: readonly BackupFile[],
  matched: readonly TargetVolume[],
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
    ...listWrittenVolumes(view, service, slot)
      .filter(({ name }) => !matched.some((it) => it.name === name))
      .map(({ name }) => `volume ${name} is not in the backup`),
  ];
}

function matchVolumes(
  request: Request,
  slot: number,
  files: readonly BackupFile[] | undefined,
): Outcome<readonly TargetVolume[]> {
  const { view, service, restore } = request;
  const mounts = listWrittenVolumes(view, service, slot);
  if (files === undefined) {
    const version = findVersionFor(view, service, { slot, nodeId: "" });
    const others = mounts.filter(({ source }) => !isWrittenByMain(version, source));
    const chosen = restore.chosenVolumes;
    const unloadable = others.find(
      (it) => others.length === mounts.length || chosen.includes(it.source),
    );
    // The program may need the files in its other directories to start.
    const emptied = mounts.filter(
      (it) => !isPath(it) || chosen.length === 0 || chosen.includes(it.source),
    );
    if (unloadable === undefined)
      return (
        checkStranded(request, slot, others) ??
        succeed(emptied.map((it) => ({ ...it, archive: undefined })))
      );
    const why = `only a sidecar writes to volume ${unloadable.source}, and a dump is loaded without sidecars`;
    return obstacle(
      `${why}; restore a volume of the main container, or load the dump with 'swarmctl task exec'`,
    );
  }
  const volumes: TargetVolume[] = [];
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
    else volumes.push({ ...mount, archive });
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
  mounts: readonly VolumeMount[],
): VolumeMount | undefined {
  if (mounts.length === 1 && files.length === 1) return mounts[0];
  const endOf = (source: string): string | undefined => /\/[^/]*$/.exec(source)?.[0];
  const isAlike = ({ source }: { readonly source: string }): boolean =>
    endOf(source) === endOf(archive.source);
  const alike = mounts.filter(isAlike);
  return alike.length === 1 && files.filter(isAlike).length === 1 ? alike[0] : undefined;
}

/** The node of each slot of the service. */
type Placed = ReadonlyMap<number, string | undefined>;

function countOthers(slot: number, nodeId: string, placed: Placed): number {
  return [...placed].filter(([other, id]) => other !== slot && id === nodeId).length;
}

function isFull({ view, service }: Request, slot: number, nodeId: string, placed: Placed): boolean {
  const { spec } = findVersionFor(view, service, { slot, nodeId: "" });
  return countOthers(slot, nodeId, placed) >= (spec.task.placement?.maxReplicas || Infinity);
}

/** `rivals` get volumes of the same names. */
function chooseNode(
  request: Request,
  slot: number,
  rivals: readonly SlotTarget[],
  placed: Placed,
): Outcome<Pick<SlotTarget, "nodeId" | "hostname">> {
  const { view, service, restore } = request;
  const { spec } = findVersionFor(view, service, { slot, nodeId: "" });
  const { foreign, homeIds, sharers, tied } = survey(view, service, slot);
  const listMissing = ({ id }: Node): readonly Location[] =>
    homeIds.includes(id) ? [] : tied.filter(({ node }) => node?.id !== id);
  const check = (node: Node): ReturnType<typeof chooseNode> => {
    const hostname = hostOf(node);
    const isHome = homeIds.includes(node.id);
    const taken = isHome ? undefined : foreign.find((it) => isOnNode(it, node.id))?.record;
    const why =
      (node.spec.availability !== "ACTIVE" && "is drained or paused") ||
      (!meetsConstraints(spec.task, node) && "does not meet the service's constraints") ||
      (rivals.some((it) => it.nodeId === node.id) && "gets the volume of another replica") ||
      (taken && `has the data of ${taken.writer || taken.usedBy} in volume ${taken.name}`) ||
      (!isHome && isFull(request, slot, node.id, placed) && "has the maximum number of replicas") ||
      checkDirectories(view, service, slot, node);
    const place = succeed({ nodeId: node.id, hostname });
    return checkNode(node) ?? (why ? obstacle(`node ${hostname} ${why}`) : place);
  };
  if (restore.nodeId !== "") {
    const wanted = view.get("node", restore.nodeId);
    if (wanted === undefined) return obstacle("the node for the data has left the swarm");
    const [missing] = listMissing(wanted);
    if (missing === undefined) return checkSharers(request, slot, wanted) ?? check(wanted);
    const what = `the data is used with volume ${missing.mount.name} on ${missing.current.record.hostname}`;
    return obstacle(`${what}; omit --node, or run 'swarmctl service move' first`);
  }
  const rank = (node: Node): readonly number[] => [
    homeIds.includes(node.id) ? 0 : 1,
    listMissing(node).length,
    sharers.filter((it) => !meetsConstraints(it.spec.task, node)).length,
    countOthers(slot, node.id, placed),
    listRecordsOn(view, copyRecords, node.id).length,
  ];
  const nodes = view.find("node", { by: "all" });
  const [best] = nodes
    .filter((node) => check(node).ok)
    .map((node) => ({ node, rank: rank(node) }))
    .sort(
      (left, right) => left.rank.map((it, at) => it - (right.rank[at] ?? 0)).find(Boolean) ?? 0,
    );
  if (best !== undefined) return checkSharers(request, slot, best.node) ?? check(best.node);
  const key = keyOfSlot(service, slot);
  const reasons = nodes.map(check).flatMap((place) => (place.ok ? [] : place.message));
  return obstacle(
    `no node can take the data of ${key}: ${nameSome(reasons)}; add a node, or make one available`,
  );
}

/** A service whose node is lost or drained is down already, and must not delay the restore. */
function checkSharers({ view, service }: Request, slot: number, wanted: Node): Refusal | undefined {
  const stranded = listStranded(view, service, slot, wanted);
  const running = stranded.find(
    ({ home }) => !isNodeLost(home) && home.spec.availability !== "DRAIN",
  );
  if (running === undefined) return undefined;
  return obstacle(`${running.message}; restore on ${hostOf(running.home)}, or change them first`);
}

function checkDirectories(
  view: ReadView,
  service: Service,
  slot: number,
  node: Node,
): string | false {
  const home = findStackHome(view, slotOfService(service, slot));
  if (home !== undefined && findNodeOf(view, home)?.id !== node.id)
    return "does not have the stack's directory (see 'swarmctl stack deploy --home')";
  const hasPaths = listWrittenVolumes(view, service, slot).some(isPath);
  return hasPaths && !hasFeature(node, "host-paths") && "cannot restore bind mounts";
}

interface Survey {
  /** The nodes that have the slot's data. */
  readonly homeIds: readonly (string | undefined)[];
  readonly sharers: readonly Service[];
  /** The other volumes that the users of the slot's volumes need on the same node. */
  readonly tied: readonly Location[];
  /** The copies under the same names that other slots have written. */
  readonly foreign: readonly CurrentCopy[];
}

function survey(view: ReadView, service: Service, slot: number): Survey {
  const names = listWrittenVolumes(view, service, slot).map(({ name }) => name);
  const isWritten = ({ mount }: Location): boolean => names.includes(mount.name);
  const sharers = names.flatMap((name) => sharersOf(view, name)).map((it) => it.service);
  const own = locateVolumes(
    view,
    slotOfService(findVersionFor(view, service, { slot, nodeId: "" }), slot),
  );
  const others = sharers
    .filter(({ id }) => id !== service.id)
    .flatMap((sharer) => locateVolumes(view, slotOfService(sharer, 1)));
  const hasPaths = names.some((name) => isPath({ name }));
  const pathNodes = hasPaths ? [findDirectoryNode(view, slotOfService(service, slot))] : [];
  return {
    homeIds: [...own.filter(isWritten).map(({ node }) => node), ...pathNodes].map((it) => it?.id),
    sharers,
    tied: [...own, ...others].filter(
      (it) => !isWritten(it) && !isNodeLost(it.node) && !it.current.record.isPerNode,
    ),
    foreign: names
      .flatMap((name) => findCurrent(view, listCopies(view, name)))
      .filter(({ record }) => record.writer !== keyOfSlot(service, slot))
      .filter(({ record }) => view.get("service", record.serviceId) !== undefined),
  };
}
